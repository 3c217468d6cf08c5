/**
 * What people do to get data back: they undelete a stream after the backup that will be restored, and they copy a purged stream
 * back from a replica. `oracle.ts` demands that no earlier delete removes such objects.
 */
import type { StreamRecord } from '../../../src/catalog/types.js';
import { wireDuration } from '../../../src/rpc/plain-values.js';
import type { SimulatedBucket } from '../object-store.js';
import type { Prng } from '../prng.js';
import type { Actor } from './actor.js';

/** A sweep takes fewer objects without metadata for late uploads. */
const RECOGNISED_OBJECTS_MIN = 10;
/** The copy must be complete before the first sweep begins. */
const BEFORE_SWEEP_MS = 500;

type Call = (method: string, request: object) => Promise<unknown>;

/** Deletes a stream, calls `backUp`, and undeletes it. The grace period ends before or after the loss of the cluster. */
export async function undeleteAfter<Backup>(backUp: () => Backup, call: Call, random: Prng): Promise<Backup> {
  const stream = { tenant: 'acme', name: 'revived' };
  await call('CreateStream', { ...stream, prefix: random.pick(['', 'acme/revived/']) });
  await call('DeleteStream', { ...stream, gracePeriod: wireDuration(random.pick([70_000, 150_000])) });
  const backup = backUp();
  await call('UndeleteStream', stream);
  return backup;
}

/** An admin decides about the DELETED streams that are shown as BLOCKED. */
export async function decideBlocked(admin: Actor, random: Prng): Promise<void> {
  const listed = await admin.call('ListPurges', { allTenants: true, phases: ['PURGE_PHASE_BLOCKED'] });
  type Listed = { readonly purges: readonly { readonly stream: Record<string, unknown> }[] } | undefined;
  for (const { stream } of (listed as Listed)?.purges ?? []) {
    const { tenant, name, incarnation, state } = stream;
    if (state !== 'STREAM_STATE_DELETED') continue;
    if (random.chance(0.5)) await admin.call('UndeleteStream', { tenant, name, incarnation });
    else await admin.call('RetryPurge', { tenant, name, incarnation, discardNewWrites: true });
  }
}

/** The owners of purged streams. */
export class Replica {
  readonly #bucket: SimulatedBucket;
  readonly #random: Prng;
  readonly #decided = new Set<number>();

  constructor(bucket: SimulatedBucket, random: Prng) {
    this.#bucket = bucket;
    this.#random = random;
  }

  /** Perhaps copies the stream back, once. `removed`: the objects that its purge removed. Returns how many data files to write. */
  copyBack({ state, incarnation, prefix, sweep }: StreamRecord, removed: number): number {
    const nowMs = Math.floor(this.#bucket.wallMs());
    const isInTime = sweep.done === 0 && nowMs < (sweep.nextTimeMs ?? 0) - BEFORE_SWEEP_MS;
    if (state !== 'PURGED' || !isInTime || this.#decided.has(incarnation)) return 0;
    this.#decided.add(incarnation);
    if (removed === 0 || this.#random.chance(0.3)) return 0;
    if (removed < RECOGNISED_OBJECTS_MIN) {
      const body = Buffer.from(JSON.stringify({ 'created-at': '2020-01-01T00:00:00Z' }));
      this.#bucket.contents.put({ key: `${prefix}.stream/.stream.json`, body, lastModifiedMs: nowMs });
    }
    return removed;
  }
}
