/**
 * Linearizable reads without a log entry (thesis §6.4). Two queues: the leader's rounds, and a follower's requests to
 * its leader.
 *
 * R22: a round notes the commit index. Then a majority confirms that this node still leads, by answering a heartbeat
 * that was sent after that. Heartbeats carry the sequence number of the latest round and the answers return it. One
 * answer therefore confirms all rounds up to it, and the next heartbeat replaces a lost one.
 *
 * Requests gather until a round starts, at most one in each batch of effects. {@link MAX_ROUNDS} rounds run at the same time.
 * R23: identifiers are never reused, neither for a retry nor after a restart (etcd #20418: an old round answered a
 * reused identifier, and the read was stale).
 */
import type { LogIndex, MemberId } from './types.js';

/** A higher limit sends more heartbeats for fewer reads each. A lower one makes the next read wait longer. */
const MAX_ROUNDS = 4;

export interface ReadRequest {
  /** The member that gets the answer: this node, for its own driver, or a follower. */
  readonly from: MemberId;
  readonly context: number;
}

interface Round {
  readonly sequence: number;
  /** The commit index when the round began. Covers everything acknowledged before its requests came. */
  readonly index: LogIndex;
  readonly requests: readonly ReadRequest[];
}

/** The reads of a leader. Exists for one term of leadership. */
export class LeaderReads {
  readonly #maxPending: number;
  #sequence = 0;
  #waiting: ReadRequest[] = [];
  #rounds: Round[] = [];
  #pending = 0;

  constructor(maxPending: number) {
    this.#maxPending = maxPending;
  }

  /** The number of the latest round. Heartbeats carry it. */
  get sequence(): number {
    return this.#sequence;
  }

  get canStart(): boolean {
    return this.#waiting.length > 0 && this.#rounds.length < MAX_ROUNDS;
  }

  /** Returns false if too many reads are waiting. */
  add(request: ReadRequest): boolean {
    if (this.#pending >= this.#maxPending) return false;
    this.#pending++;
    this.#waiting.push(request);
    return true;
  }

  /** Starts a round for all waiting requests. The caller must send a heartbeat with the new `sequence` next. */
  start(commitIndex: LogIndex): void {
    this.#sequence++;
    this.#rounds.push({ sequence: this.#sequence, index: commitIndex, requests: this.#waiting });
    this.#waiting = [];
  }

  /** A majority has answered heartbeats up to `sequence`. Removes and returns the rounds that this confirms. */
  confirm(sequence: number): readonly Round[] {
    let count = 0;
    while (count < this.#rounds.length && (this.#rounds[count] as Round).sequence <= sequence) count++;
    if (count === 0) return [];
    const confirmed = this.#rounds.splice(0, count);
    for (const { requests } of confirmed) this.#pending -= requests.length;
    return confirmed;
  }

  /** Removes and returns all unanswered requests. The leadership that they relied on is over (R24). */
  abandon(): readonly ReadRequest[] {
    const requests = [...this.#rounds.flatMap((round) => round.requests), ...this.#waiting];
    this.#rounds = [];
    this.#waiting = [];
    this.#pending = 0;
    return requests;
  }
}

/** One request to the leader, for the reads that had gathered on this follower. */
interface Forwarded {
  readonly token: number;
  readonly contexts: readonly number[];
  readonly expiresAtTick: number;
  /** This node's commit index when it asked. The answer must cover it. */
  readonly commitIndex: LogIndex;
}

/** The reads of a follower. Exists as long as it follows one leader in one term. */
export class ForwardedReads {
  readonly #maxPending: number;
  #waiting: number[] = [];
  /** Sorted by expiry, because each request gets the same time. */
  #sent: Forwarded[] = [];
  #pending = 0;

  constructor(maxPending: number) {
    this.#maxPending = maxPending;
  }

  get canSend(): boolean {
    return this.#waiting.length > 0 && this.#sent.length < MAX_ROUNDS;
  }

  /** Returns false if too many reads are waiting. */
  add(context: number): boolean {
    if (this.#pending >= this.#maxPending) return false;
    this.#pending++;
    this.#waiting.push(context);
    return true;
  }

  /** Combines all waiting reads into one request, identified by `token`. */
  send(token: number, asked: Pick<Forwarded, 'expiresAtTick' | 'commitIndex'>): void {
    this.#sent.push({ token, contexts: this.#waiting, ...asked });
    this.#waiting = [];
  }

  /** Removes and returns the request that an answer belongs to. Undefined for a late or repeated answer. */
  answered(token: number): Pick<Forwarded, 'contexts' | 'commitIndex'> | undefined {
    const at = this.#sent.findIndex((each) => each.token === token);
    const [found] = at < 0 ? [] : this.#sent.splice(at, 1);
    if (found !== undefined) this.#pending -= found.contexts.length;
    return found;
  }

  /** Removes and returns the reads whose request or answer was lost. */
  expire(nowTick: number): readonly number[] {
    if (this.#sent.length === 0 || (this.#sent[0] as Forwarded).expiresAtTick > nowTick) return [];
    const expired = this.#sent.filter((each) => each.expiresAtTick <= nowTick);
    this.#sent = this.#sent.filter((each) => each.expiresAtTick > nowTick);
    const contexts = expired.flatMap((each) => each.contexts);
    this.#pending -= contexts.length;
    return contexts;
  }

  abandon(): readonly number[] {
    const contexts = [...this.#sent.flatMap((each) => each.contexts), ...this.#waiting];
    this.#sent = [];
    this.#waiting = [];
    this.#pending = 0;
    return contexts;
  }
}
