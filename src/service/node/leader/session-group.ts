/**
 * Sessions that a purge waits for in the same way: they have the same scope, and their reports have the same meaning. One number,
 * the lowest watermark, therefore decides for the whole group. A cluster has about one group for each limited principal.
 */
import { isInScope, type StreamScope } from '../../catalog/sessions/scope.js';
import type { Revision, SessionId } from '../../catalog/types.js';
import { countUpTo } from '../../../shared/sorted.js';
import type { TakenUpStream } from '../api/session-api.js';

export interface SessionDrain {
  readonly id: SessionId;
  readonly nodeId: string;
  /** The lease has ended. The session is kept until the deadline of its last upload. */
  readonly isExpired: boolean;
  readonly drainWatermark: Revision;
  readonly takenUp: readonly TakenUpStream[];
}

/** A stream that is DRAINING. */
export interface DrainingPurge {
  readonly tenant: string;
  readonly name: string;
  readonly tombstoneRevision: Revision;
  readonly drainRevision: Revision;
  readonly discardNewWrites: boolean;
}

export class SessionGroup {
  readonly #scope: StreamScope | undefined;
  readonly #countsDeletes: boolean;
  readonly #sessions = new Map<SessionId, SessionDrain>();
  /** The number of sessions at each watermark. Most have the same one, so the lowest is found among few. */
  readonly #countAt = new Map<Revision, number>();
  /** Undefined: must be computed again. */
  #lowest: number | undefined = Infinity;
  #sorted: readonly SessionDrain[] | undefined;

  constructor(scope: StreamScope | undefined, countsDeletes: boolean) {
    this.#scope = scope;
    this.#countsDeletes = countsDeletes;
  }

  get size(): number {
    return this.#sessions.size;
  }

  get(id: SessionId): SessionDrain | undefined {
    return this.#sessions.get(id);
  }

  set(id: SessionId, session: SessionDrain): void {
    this.delete(id);
    const { drainWatermark } = session;
    this.#sessions.set(id, session);
    this.#countAt.set(drainWatermark, (this.#countAt.get(drainWatermark) ?? 0) + 1);
    if (this.#lowest !== undefined) this.#lowest = Math.min(this.#lowest, drainWatermark);
  }

  delete(id: SessionId): void {
    const watermark = this.#sessions.get(id)?.drainWatermark;
    this.#sorted = undefined;
    if (watermark === undefined) return;
    this.#sessions.delete(id);
    const left = (this.#countAt.get(watermark) ?? 0) - 1;
    if (left > 0) this.#countAt.set(watermark, left);
    else this.#countAt.delete(watermark);
    if (left === 0 && watermark === this.#lowest) this.#lowest = undefined;
  }

  isAbout(purge: DrainingPurge): boolean {
    return isInScope(this.#scope, purge);
  }

  /** The watermark that the purge needs from each of these sessions. 0: the stream is outside their scope. */
  needs(purge: DrainingPurge): Revision {
    if (!this.isAbout(purge)) return 0;
    return this.#countsDeletes ? purge.tombstoneRevision : purge.drainRevision;
  }

  /** Infinity without sessions. */
  get lowestWatermark(): number {
    this.#lowest ??= this.#countAt
      .keys()
      .reduce((lowest, watermark) => Math.min(lowest, watermark), Infinity);
    return this.#lowest;
  }

  /** Furthest behind first. */
  get sorted(): readonly SessionDrain[] {
    this.#sorted ??= [...this.#sessions.values()].sort((a, b) => a.drainWatermark - b.drainWatermark);
    return this.#sorted;
  }

  /** The number of sessions whose watermark is below `revision`. They are the first ones of {@link sorted}. */
  countBelow(revision: Revision): number {
    return countUpTo(this.sorted, ({ drainWatermark }) => drainWatermark < revision);
  }
}
