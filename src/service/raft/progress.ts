/**
 * What a leader knows about one follower, and how much it may send to it. The leader creates one record for each
 * other member when it takes office, and drops all of them when it steps down.
 *
 *                 accepted                        rejected, unreachable
 *     probe -----------------------> replicate --------------------------> probe
 *       |  one request at a time       |  pipelined, limited by a window
 *       |                              |
 *       +---- entries compacted -------+--> snapshot -- sent, failed, timed out, caught up --> probe
 *                                              nothing is sent
 *
 * Invariant: 0 <= matchIndex < nextIndex. R15: matchIndex only grows, and only by the follower's own answers.
 */
import { ByteWindow } from './byte-window.js';
import type { RaftConfig } from './config.js';
import type { LogIndex, MemberId, PeerStatus } from './types.js';

/**
 * A new leader knows only its own log, so every follower starts as a `probe`. The first accepted request shows where
 * the logs agree; from there the leader can `replicate` at full speed. A follower that needs compacted entries gets a
 * `snapshot` first.
 */
type ProgressState =
  /**
   * The leader looks for the point where the logs agree, one request at a time. `paused`: a request is on its way;
   * the next one waits for its answer or for the answer to a heartbeat.
   */
  | { readonly kind: 'probe'; paused: boolean }
  /**
   * The logs agree up to matchIndex. The leader sends entries ahead of the answers; `window` holds the open requests.
   */
  | { readonly kind: 'replicate'; readonly window: ByteWindow }
  /**
   * The follower needs entries that are compacted here. The leader sends it nothing until the snapshot stream ends.
   */
  | { readonly kind: 'snapshot'; readonly sinceTick: number };

export class Progress {
  readonly id: MemberId;
  isVoter: boolean;
  /**
   * The tick of the last answer. A new leader starts it at its first tick: every follower gets one full election
   * timeout.
   */
  #lastContactTick: number;
  /** It has answered this leader at least once (R28). */
  hasAnswered = false;
  /** The latest read round that the follower has confirmed (R22). */
  readSequence = 0;
  /** The commit index in the last append request to this follower. */
  sentCommitIndex: LogIndex = 0;
  /**
   * A request has had no answer since the last heartbeat. The leader sends an empty one to ask whether it arrived.
   */
  pingDue = false;

  #matchIndex: LogIndex = 0;
  #nextIndex: LogIndex;
  #state: ProgressState = { kind: 'probe', paused: false };

  constructor(options: { id: MemberId; isVoter: boolean; nextIndex: LogIndex; nowTick: number }) {
    this.id = options.id;
    this.isVoter = options.isVoter;
    this.#nextIndex = options.nextIndex;
    this.#lastContactTick = options.nowTick;
  }

  /** The follower's log agrees with the leader's up to here, and is durable up to here. */
  get matchIndex(): LogIndex {
    return this.#matchIndex;
  }

  /** The first entry of the next append request. */
  get nextIndex(): LogIndex {
    return this.#nextIndex;
  }

  get kind(): ProgressState['kind'] {
    return this.#state.kind;
  }

  /** The follower answered anything. */
  answered(nowTick: number): void {
    this.#lastContactTick = nowTick;
    this.hasAnswered = true;
  }

  /** Since its last answer, or since this leader began to track it. */
  silentTicks(nowTick: number): number {
    return nowTick - this.#lastContactTick;
  }

  /** A follower that has not answered yet counts as active for the first election timeout. */
  isRecentlyActive(nowTick: number, config: RaftConfig): boolean {
    return this.silentTicks(nowTick) < config.electionTicks;
  }

  /** Whether the leader must wait for an answer before it sends more entries. */
  isPaused(config: RaftConfig): boolean {
    switch (this.#state.kind) {
      case 'probe':
        return this.#state.paused;
      case 'replicate': {
        const { count, bytes } = this.#state.window;
        return count >= config.maxInflightMessages || bytes >= config.maxInflightBytes;
      }
      case 'snapshot':
        return true;
    }
  }

  /** The leader sent an append request with entries up to `lastIndex` (nextIndex - 1 if it had none). */
  sent(lastIndex: LogIndex, bytes: number): void {
    if (this.#state.kind === 'probe') {
      this.#state.paused = true;
    } else if (this.#state.kind === 'replicate' && lastIndex >= this.#nextIndex) {
      this.#state.window.add(lastIndex, bytes);
      this.#nextIndex = lastIndex + 1;
    }
  }

  /**
   * The follower holds everything up to `matchIndex`. `logStart`: the leader can send entries after this index only.
   */
  accepted(matchIndex: LogIndex, logStart: LogIndex): void {
    if (matchIndex < this.#matchIndex) return;
    this.#matchIndex = matchIndex;
    if (this.#state.kind === 'replicate') {
      this.#state.window.release(matchIndex);
      this.#nextIndex = Math.max(this.#nextIndex, matchIndex + 1);
    } else if (this.#state.kind === 'probe' || matchIndex >= logStart) {
      // Also from `snapshot`: the follower caught up in another way, and the log reaches back far enough again.
      this.#state = { kind: 'replicate', window: new ByteWindow() };
      this.#nextIndex = matchIndex + 1;
    }
  }

  /**
   * The follower's log differs at `conflictIndex`. `candidate` is the highest index at which the logs can agree.
   * Returns false for a late answer, which later requests have overtaken.
   */
  rejected(conflictIndex: LogIndex, candidate: LogIndex): boolean {
    switch (this.#state.kind) {
      case 'snapshot':
        return false;
      case 'replicate':
        if (conflictIndex <= this.#matchIndex) return false;
        break;
      case 'probe':
        if (conflictIndex !== this.#nextIndex - 1) return false;
        break;
    }
    const next = Math.max(Math.min(conflictIndex, candidate + 1), this.#matchIndex + 1);
    this.#becomeProbe(next);
    return true;
  }

  /** A lost request must not stop a follower forever. Any sign of life allows the next probe. */
  heartbeatAnswered(): void {
    if (this.#state.kind === 'probe') this.#state.paused = false;
    else if (this.#state.kind === 'replicate' && this.#matchIndex < this.#nextIndex - 1) this.pingDue = true;
  }

  /** The connection broke. The open requests are probably lost. */
  unreachable(): void {
    if (this.#state.kind === 'replicate') this.#becomeProbe(this.#matchIndex + 1);
  }

  /** The follower needs entries that are compacted. */
  needsSnapshot(nowTick: number): void {
    this.#state = { kind: 'snapshot', sinceTick: nowTick };
  }

  /**
   * The driver reports that the snapshot at `index` arrived. R15: only the follower's own answer moves matchIndex,
   * because the report may belong to the stream of an earlier term.
   */
  snapshotArrived(index: LogIndex): void {
    if (this.#state.kind === 'snapshot') this.#becomeProbe(Math.max(this.#matchIndex, index) + 1);
  }

  /**
   * The next attempt waits for the answer to a heartbeat. A dead follower must not get one snapshot after the other.
   */
  snapshotFailed(): void {
    if (this.#state.kind !== 'snapshot') return;
    this.#becomeProbe(this.#matchIndex + 1);
    this.#state = { kind: 'probe', paused: true };
  }

  snapshotTimedOut(nowTick: number, config: RaftConfig): boolean {
    return this.#state.kind === 'snapshot' && nowTick - this.#state.sinceTick >= config.snapshotTimeoutTicks;
  }

  #becomeProbe(nextIndex: LogIndex): void {
    this.#state = { kind: 'probe', paused: false };
    this.#nextIndex = nextIndex;
    this.pingDue = false;
  }

  status(nowTick: number, config: RaftConfig): PeerStatus {
    return {
      id: this.id,
      progress: this.kind,
      matchIndex: this.#matchIndex,
      nextIndex: this.#nextIndex,
      recentlyActive: this.isRecentlyActive(nowTick, config),
      lastContactTicks: nowTick - this.#lastContactTick,
    };
  }
}
