/**
 * Decides when sessions end. Leases are measured with this leader's monotonic clock only, so that a jump of a wall clock
 * neither shortens nor lengthens them.
 *
 *   OPEN     The lease lasts one TTL from each grant. A new leader does not know the grants of its predecessor. It grants
 *            every session one TTL from the time at which it takes over.
 *   EXPIRED  The session is kept until the deadline of its last upload has passed. Two conditions must hold: committed
 *            time is past `settledAfterMs`, and this leader has measured the rest of the lease and then one upload
 *            deadline. A session that was closed before its lease ended still has such a rest. Committed time alone is not
 *            enough: it follows wall clocks, and one that jumps ahead would end the wait at once.
 *
 * One exception: if the session of a gateway or of a Parseable node ended before this leader took over, committed time alone ends the
 * wait. Measuring again would add minutes to all purges at each restart. If a majority of the clocks also jumps ahead, a late write
 * counts like one from a client that bypasses the gateway, and is left to the sweeps.
 *
 * The leader waits a little longer than it promised, because the holder's clock may run slower.
 * `takeDue` returns each session once, and again only after `retry`.
 *
 * A helper's session has no lease that could end: Parseable's node would not stop writing at that time. Its TTL only shows when it was
 * last renewed.
 */
import type { SessionId, SessionRecord } from '../../catalog/types.js';
import { holderOf } from '../../../shared/vocabulary/session-holders.js';
import { compareSessions } from '../api/session-api.js';
import { ReturningFleet } from './returning-fleet.js';

/**
 * Extra wait as a part of a lease or deadline. Quartz clocks differ by 0.01 %, bad virtual machines by one or two percent.
 */
const CLOCK_RATE_SLACK = 0.1;
/** Holders renew when two thirds of the lease are left. With less than this part left, one has missed a renewal. */
const LATE_REST = 1 / 3;

interface Lease {
  readonly record: SessionRecord;
  /** OPEN: the end that was promised to the holder. EXPIRED: the deadline of its last upload. Monotonic. */
  readonly endMs: number;
  /** It was renewed late at least once. */
  readonly wasLate: boolean;
  /** `takeDue` has returned it, and the entry that ends it is in flight. */
  isEnding: boolean;
}

export class SessionLeases {
  readonly #leases = new Map<SessionId, Lease>();
  readonly #fleet = new ReturningFleet();
  /** The last result of {@link ordered}. */
  #ordered: readonly SessionRecord[] = [];
  /** The sessions that were learned or forgotten since then. Undefined: too many to remember. */
  #changed: Set<SessionId> | undefined = new Set();

  get(id: SessionId): SessionRecord | undefined {
    return this.#leases.get(id)?.record;
  }

  get all(): readonly SessionRecord[] {
    return Array.from(this.#leases.values(), ({ record }) => record);
  }

  /** In the order of lists. Sorting is cheap while most of them are in order already. */
  get ordered(): readonly SessionRecord[] {
    const changed = this.#changed;
    if (changed?.size === 0) return this.#ordered;
    const records =
      changed === undefined
        ? this.all
        : this.#ordered
            .filter(({ id }) => !changed.has(id))
            .concat([...changed].flatMap((id) => this.get(id) ?? []));
    this.#ordered = records.toSorted(compareSessions);
    this.#changed = new Set();
    return this.#ordered;
  }

  /** Records a session that was opened or has expired in applied state. Repeating the call changes nothing. */
  learn(record: SessionRecord, nowMs: number, wallMs: number): void {
    const known = this.#leases.get(record.id);
    if (known?.record.state === record.state) return;
    const measuredEndMs =
      record.state === 'OPEN'
        ? nowMs + record.ttlMs
        : Math.max(nowMs, leaseOverMs(record, known, nowMs)) + record.uploadDeadlineMs;
    const { nodeKind, settledAfterMs } = record;
    const isInherited = known === undefined && nodeKind !== undefined && settledAfterMs !== undefined;
    const endMs = isInherited ? Math.min(measuredEndMs, nowMs + settledAfterMs - wallMs) : measuredEndMs;
    this.#leases.set(record.id, { record, endMs, wasLate: false, isEnding: false });
    this.#noteChange(record.id);
  }

  forget(id: SessionId): void {
    this.#leases.delete(id);
    this.#noteChange(id);
  }

  /** False if the session has expired, or the entry that ends it is in flight. */
  isHeld(id: SessionId, nowMs: number): boolean {
    const lease = this.#leases.get(id);
    return lease?.record.state === 'OPEN' && !lease.isEnding && !this.#isDue(lease, nowMs);
  }

  /** The holder counts one TTL from when it sent its request, which was before `nowMs`. */
  renew(id: SessionId, nowMs: number): void {
    const lease = this.#leases.get(id);
    if (lease?.record.state !== 'OPEN') return;
    const wasLate = lease.wasLate || lease.endMs - nowMs < lease.record.ttlMs * LATE_REST;
    if (wasLate && !lease.wasLate) this.#fleet.renewedLate(nowMs);
    this.#leases.set(id, { ...lease, endMs: nowMs + lease.record.ttlMs, wasLate });
  }

  remainingMs(id: SessionId, nowMs: number): number {
    return Math.max(0, (this.#leases.get(id)?.endMs ?? 0) - nowMs);
  }

  /** Whether the session would have expired by now, if no fleet were returning. */
  isPostponed(id: SessionId, nowMs: number): boolean {
    const lease = this.#leases.get(id);
    return lease !== undefined && dueMs(lease) <= nowMs && nowMs < this.#postponedDueMs(lease);
  }

  /** How long purges still wait for a session if nobody renews it. */
  goneInMs(id: SessionId, nowMs: number): number {
    const lease = this.#leases.get(id);
    if (lease === undefined) return 0;
    const { state, uploadDeadlineMs } = lease.record;
    const afterLeaseMs = state === 'OPEN' ? uploadDeadlineMs * (1 + CLOCK_RATE_SLACK) : 0;
    return Math.max(0, this.#postponedDueMs(lease) - nowMs) + afterLeaseMs;
  }

  /** Sessions whose next step is due, at most `max`. `isKept`: an EXPIRED session stays for now. */
  takeDue(
    nowMs: number,
    wallMs: number,
    max: number,
    isKept?: (record: SessionRecord) => boolean,
  ): readonly SessionId[] {
    const due: SessionId[] = [];
    for (const [id, lease] of this.#leases) {
      if (due.length === max) break;
      if (lease.isEnding || !this.#isDue(lease, nowMs)) continue;
      if (lease.record.settledAfterMs !== undefined && wallMs <= lease.record.settledAfterMs) continue;
      if (lease.record.state === 'EXPIRED' && isKept?.(lease.record) === true) continue;
      lease.isEnding = true;
      due.push(id);
    }
    return due;
  }

  /** Refuses all further reports, because another session replaces this one. */
  revoke(id: SessionId): void {
    const lease = this.#leases.get(id);
    if (lease !== undefined) lease.isEnding = true;
  }

  /** The entry that should end the session was not committed, or changed nothing. */
  retry(id: SessionId): void {
    const lease = this.#leases.get(id);
    if (lease !== undefined) lease.isEnding = false;
  }

  #noteChange(id: SessionId): void {
    if ((this.#changed?.add(id).size ?? 0) > this.#leases.size) this.#changed = undefined;
  }

  #isDue(lease: Lease, nowMs: number): boolean {
    if (nowMs < this.#postponedDueMs(lease)) return false;
    return lease.record.state !== 'OPEN' || holderOf(lease.record) !== 'helper';
  }

  #postponedDueMs(lease: Lease): number {
    return lease.record.state === 'OPEN' ? this.#fleet.postponed(dueMs(lease)) : dueMs(lease);
  }
}

/**
 * The latest time at which the holder of an EXPIRED session may have started an upload. If another client closed the session,
 * the holder continues until its lease ends by its own clock, which may be slower. A new leader does not know when the lease
 * was granted, but knows that it was before it began to lead.
 */
function leaseOverMs(record: SessionRecord, known: Lease | undefined, nowMs: number): number {
  if (holderOf(record) === 'helper') return nowMs;
  const { ttlMs } = record;
  return known === undefined ? nowMs + ttlMs * (1 + CLOCK_RATE_SLACK) : dueMs(known);
}

function dueMs({ record, endMs }: Lease): number {
  const lengthMs = record.state === 'OPEN' ? record.ttlMs : record.uploadDeadlineMs;
  return endMs + lengthMs * CLOCK_RATE_SLACK;
}
