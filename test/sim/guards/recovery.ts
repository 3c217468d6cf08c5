/**
 * What people do to get data back: they undelete a stream after the backup that will be restored, and they copy a purged stream
 * back from a replica. `oracle.ts` demands that no earlier delete removes such objects.
 */
import type { StreamRecord } from '../../../src/service/catalog/types.js';
import { wireDuration } from '../../../src/rpc/plain-values.js';
import type { SimulatedBucket } from '../object-store.js';
import type { Prng } from '../prng.js';
import type { Actor } from './actor.js';

/** A sweep takes fewer objects without metadata for late uploads. */
export const RECOGNISED_OBJECTS_MIN = 10;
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

type Target = Pick<StreamRecord, 'tenant' | 'name' | 'incarnation'>;

/** The DELETED streams that the last look holds back. Only the leader knows them, and shows them as BLOCKED. */
export async function listHeldBack(admin: Actor): Promise<readonly Target[]> {
  const listed = await admin.call('ListPurges', { allTenants: true, phases: ['PURGE_PHASE_BLOCKED'] });
  type Listed = { readonly purges: readonly { readonly stream: Target & { state: string } }[] } | undefined;
  return ((listed as Listed)?.purges ?? [])
    .filter(({ stream }) => stream.state === 'STREAM_STATE_DELETED')
    .map(({ stream: { tenant, name, incarnation } }) => ({ tenant, name, incarnation }));
}

/** An admin undeletes each of those streams, or purges it anyway. `only`: the others are left alone. */
export async function decideHeldBack(admin: Actor, random: Prng, only?: readonly Target[]): Promise<void> {
  for (const target of await listHeldBack(admin)) {
    if (only?.every(({ incarnation }) => incarnation !== target.incarnation)) continue;
    if (random.chance(0.5)) await admin.call('UndeleteStream', target);
    else await admin.call('RetryPurge', { ...target, discardNewWrites: true });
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

/** An admin finishes the recovery, and overrides every objection. The purger's own rules must then save what was lost. */
export async function finishRegardless(admin: Actor): Promise<void> {
  type Answer = { readonly objections: readonly { readonly name: string }[] } | undefined;
  const ignore =
    ((await admin.call('FinishRecovery', {})) as Answer)?.objections.map(({ name }) => name) ?? [];
  if (ignore.length > 0) await admin.call('FinishRecovery', { ignore });
}
