/**
 * P3: decides which purges have to wait for which sessions. A purge whose drain began at revision r waits for every session
 * that was opened before r, or that covers earlier sessions, until that session reports that everything up to r has drained
 * on its node.
 *
 * One number for each session is enough, its *drain watermark*: the revision at which the session was opened, or the highest
 * revision that it has reported as drained. A session does not delay a purge whose drain began at or below this watermark.
 * Therefore a purge may begin exactly when its drain began at or below the lowest watermark of all sessions. The check has
 * the same cost for any number of streams and sessions.
 *
 * A session also names the streams that its node has taken up again after it had released them. Only the purges of these
 * streams wait. One stream whose clients never stop must not delay the purges of all later ones (P5). An operator can decide
 * to discard what such clients write. That removes this second condition, but never the first.
 *
 * A purge must not begin if its drain is beyond `coveredIndex`: a session may have been opened just before the drain and not
 * be known here yet. Pure bookkeeping without a clock. `SessionLeases` decides when a session ends.
 */
import { drainRevisionOf } from '../../catalog/milestones.js';
import type { Incarnation, Revision, SessionId, SessionRecord, StreamRecord } from '../../catalog/types.js';
import type { TakenUpStream, WaitingSessions } from '../api/session-api.js';
import type { LogIndex } from '../../shared/ids.js';

/** Limit of waiting purges that are remembered. Further ones wait too; the purger's regular poll checks them again. */
const WAITING_PURGES_MAX = 100_000;
const NODE_IDS_MAX = 20;

interface SessionDrain {
  readonly nodeId: string;
  /** The lease has ended. The session is kept until the deadline of its last upload. */
  readonly isExpired: boolean;
  readonly drainWatermark: Revision;
  readonly takenUp: readonly TakenUpStream[];
}

interface Waiting {
  readonly drainRevision: Revision;
  readonly discardNewWrites: boolean;
}

/** Both in ascending order. */
interface Sorted {
  readonly sessions: readonly SessionDrain[];
  readonly drains: readonly Revision[];
}

export class SessionBarrier {
  readonly #sessions = new Map<SessionId, SessionDrain>();
  readonly #waiting = new Map<Incarnation, Waiting>();
  /** The sessions that name a stream as taken up again. */
  readonly #takenUp = new Map<Incarnation, Set<SessionId>>();
  #coveredIndex: LogIndex = 0;
  /** The lowest watermark. Infinity without sessions. Undefined: must be computed again. */
  #lowest: number | undefined = Infinity;
  #sorted: Sorted | undefined;
  /** The revision up to which {@link takeFreed} has already returned the purges that no longer wait. */
  #freedUpTo = 0;
  /** A session has stopped naming a stream since the last {@link takeFreed}. */
  #letGo = false;

  /** All sessions opened at or before this index are known here. 0: the sessions are not loaded yet. */
  get coveredIndex(): LogIndex {
    return this.#coveredIndex;
  }

  cover(index: LogIndex): void {
    this.#coveredIndex = Math.max(this.#coveredIndex, index);
  }

  /** Adds or updates a session. `takenUp`: the streams that it names although their drains are below the watermark. */
  set(
    { id, nodeId, state }: Pick<SessionRecord, 'id' | 'nodeId' | 'state'>,
    drainWatermark: Revision,
    takenUp: readonly TakenUpStream[] = [],
  ): void {
    const before = this.#sessions.get(id);
    const isExpired = state === 'EXPIRED';
    const isSame = before?.drainWatermark === drainWatermark && before.isExpired === isExpired;
    if (isSame && before.takenUp.length === 0 && takenUp.length === 0) return;
    this.#name(id, before?.takenUp ?? [], takenUp);
    this.#sessions.set(id, { nodeId, isExpired, drainWatermark, takenUp });
    this.#sorted = undefined;
    if (before !== undefined && before.drainWatermark === this.#lowest) this.#lowest = undefined;
    else if (this.#lowest !== undefined) this.#lowest = Math.min(this.#lowest, drainWatermark);
  }

  delete(id: SessionId): void {
    const before = this.#sessions.get(id);
    if (before === undefined) return;
    this.#name(id, before.takenUp, []);
    this.#sessions.delete(id);
    this.#sorted = undefined;
    if (before.drainWatermark === this.#lowest) this.#lowest = undefined;
  }

  /** True if the purge of a DRAINING stream may begin. If not, {@link takeFreed} returns the stream later. */
  readyToBegin(stream: StreamRecord): boolean {
    const { incarnation } = stream;
    const drainRevision = drainRevisionOf(stream);
    const { discardNewWrites } = stream.purge;
    const wanted: Waiting = { drainRevision, discardNewWrites };
    if (this.#isFree(incarnation, wanted)) {
      this.#forget(incarnation);
      return true;
    }
    const known = this.#waiting.get(incarnation);
    if (known?.drainRevision === drainRevision && known.discardNewWrites === discardNewWrites) return false;
    if (this.#waiting.size < WAITING_PURGES_MAX || known !== undefined) {
      this.#waiting.set(incarnation, wanted);
      this.#sorted = undefined;
      // A new session that covers earlier ones may have lowered the lowest watermark since the last `takeFreed`. This purge
      // must be returned when the watermark is back at its old value.
      this.#freedUpTo = Math.min(this.#freedUpTo, this.#freeUpTo());
    }
    return false;
  }

  /** The stream was paused or changed in another way. If its purge still has to wait, the purger asks again. */
  streamChanged({ incarnation }: StreamRecord): void {
    this.#forget(incarnation);
  }

  /** Returns the purges that no longer have to wait. Each is returned once. */
  takeFreed(): readonly Incarnation[] {
    const freeUpTo = this.#freeUpTo();
    const isSame = freeUpTo === this.#freedUpTo && !this.#letGo;
    this.#freedUpTo = freeUpTo;
    this.#letGo = false;
    if (isSame) return [];
    const freed: Incarnation[] = [];
    for (const [incarnation, waiting] of this.#waiting) {
      if (this.#isFree(incarnation, waiting)) freed.push(incarnation);
    }
    for (const incarnation of freed) this.#forget(incarnation);
    return freed;
  }

  get waitingPurges(): number {
    return this.#waiting.size;
  }

  /** The number of {@link waitingPurges} that wait only because nodes have taken the stream up again. */
  get stillSentTo(): number {
    let count = 0;
    for (const [incarnation, { drainRevision, discardNewWrites }] of this.#waiting) {
      const isNamed = !discardNewWrites && this.#takenUp.has(incarnation);
      if (isNamed && this.#isDrained(drainRevision)) count += 1;
    }
    return count;
  }

  /** The number of purges that wait for a session: it has not drained them, or it names their streams. */
  waitingOn(id: SessionId): number {
    const session = this.#sessions.get(id);
    if (session === undefined) return 0;
    const { drainWatermark } = session;
    const { drains } = this.#sort();
    const named = session.takenUp.filter(({ incarnation }) => {
      const waiting = this.#waiting.get(incarnation);
      return waiting !== undefined && !waiting.discardNewWrites && waiting.drainRevision <= drainWatermark;
    });
    return drains.length - countUpTo(drains, (drain) => drain <= drainWatermark) + named.length;
  }

  /** The highest drain revision of all waiting purges. Undefined: no purge waits. */
  get highestAwaited(): Revision | undefined {
    return this.#sort().drains.at(-1);
  }

  /** The number of sessions that at least one purge waits for. */
  get awaitedSessions(): number {
    const { sessions } = this.#sort();
    const highest = this.highestAwaited;
    return highest === undefined ? 0 : countUpTo(sessions, (session) => session.drainWatermark < highest);
  }

  /** The sessions that a purge waits for: they have not drained the stream, or they name it. */
  waitingFor({ incarnation, drainRevision, purge }: StreamRecord): WaitingSessions {
    const { sessions } = this.#sort();
    const count =
      drainRevision === undefined
        ? 0
        : countUpTo(sessions, (session) => session.drainWatermark < drainRevision);
    const nodeIds = new Set<string>();
    const heardNodeIds = new Set<string>();
    for (let at = 0; at < count && nodeIds.size < NODE_IDS_MAX; at++) {
      const { nodeId = '', isExpired = false } = sessions[at] ?? {};
      nodeIds.add(nodeId);
      if (!isExpired) heardNodeIds.add(nodeId);
    }
    const silentNodeIds = [...nodeIds].filter((nodeId) => !heardNodeIds.has(nodeId));
    const naming = purge.discardNewWrites ? [] : [...(this.#takenUp.get(incarnation) ?? [])];
    const takenUp = naming
      .flatMap((id) => {
        const session = this.#sessions.get(id);
        const named = session?.takenUp.find((one) => one.incarnation === incarnation);
        return session === undefined || named === undefined
          ? []
          : [{ nodeId: session.nodeId, lastSeenTimeMs: named.lastSeenTimeMs }];
      })
      .sort((a, b) => b.lastSeenTimeMs - a.lastSeenTimeMs)
      .slice(0, NODE_IDS_MAX);
    return { count, nodeIds: [...nodeIds], silentNodeIds, takenUp };
  }

  /** The number of streams that a session names. */
  takenUpBy(id: SessionId): number {
    return this.#sessions.get(id)?.takenUp.length ?? 0;
  }

  #isFree(incarnation: Incarnation, { drainRevision, discardNewWrites }: Waiting): boolean {
    return this.#isDrained(drainRevision) && (discardNewWrites || !this.#takenUp.has(incarnation));
  }

  #isDrained(drainRevision: Revision): boolean {
    return drainRevision <= this.#freeUpTo();
  }

  /** Purges whose drain began at or below this revision wait for no watermark. */
  #freeUpTo(): number {
    return Math.min(this.#coveredIndex, this.#lowestWatermark());
  }

  #name(id: SessionId, before: readonly TakenUpStream[], after: readonly TakenUpStream[]): void {
    for (const { incarnation } of after) {
      const naming = this.#takenUp.get(incarnation);
      if (naming === undefined) this.#takenUp.set(incarnation, new Set([id]));
      else naming.add(id);
    }
    if (before.length === 0) return;
    const stays = new Set(after.map(({ incarnation }) => incarnation));
    for (const { incarnation } of before) {
      if (stays.has(incarnation)) continue;
      const naming = this.#takenUp.get(incarnation);
      naming?.delete(id);
      if (naming?.size === 0) this.#takenUp.delete(incarnation);
      this.#letGo = true;
    }
  }

  #forget(incarnation: Incarnation): void {
    if (this.#waiting.delete(incarnation)) this.#sorted = undefined;
  }

  #lowestWatermark(): number {
    if (this.#lowest === undefined) {
      this.#lowest = Infinity;
      for (const { drainWatermark } of this.#sessions.values())
        this.#lowest = Math.min(this.#lowest, drainWatermark);
    }
    return this.#lowest;
  }

  #sort(): Sorted {
    this.#sorted ??= {
      sessions: [...this.#sessions.values()].sort((a, b) => a.drainWatermark - b.drainWatermark),
      drains: Array.from(this.#waiting.values(), ({ drainRevision }) => drainRevision).sort((a, b) => a - b),
    };
    return this.#sorted;
  }
}

/** The number of items at the start of a sorted list for which `isWithin` is true. Binary search. */
function countUpTo<T>(sorted: readonly T[], isWithin: (item: T) => boolean): number {
  let low = 0;
  let high = sorted.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (isWithin(sorted[middle] as T)) low = middle + 1;
    else high = middle;
  }
  return low;
}
