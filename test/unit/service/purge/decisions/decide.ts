/** Runs one step of the purger on a generated listing, while the wall clock stands still, and describes what it has decided. */
import type { Command, StreamRecord } from '../../../../../src/service/catalog/types.js';
import type { ObjectStore } from '../../../../../src/service/objectstore/object-store.js';
import { Throttle } from '../../../../../src/service/objectstore/pacing/throttle.js';
import type { PurgeEnvironment } from '../../../../../src/service/purge/environment.js';
import { PurgeFailure } from '../../../../../src/service/purge/failure.js';
import { IdleTimes } from '../../../../../src/service/purge/idle-times.js';
import { noPurgeMetrics } from '../../../../../src/service/purge/metrics.js';
import { resolvePurgeOptions } from '../../../../../src/service/purge/options.js';
import { ConfirmedKeys } from '../../../../../src/service/purge/pass/confirmed-keys.js';
import { BatchSize } from '../../../../../src/service/purge/store/batch-size.js';
import type { BucketOwnership } from '../../../../../src/service/purge/store/ownership-marker.js';
import { Remainders } from '../../../../../src/service/purge/store/remainders.js';
import type { StoreReadiness } from '../../../../../src/service/purge/store/store-readiness.js';
import { StoreRequests } from '../../../../../src/service/purge/store/store-requests.js';
import { watchGracePeriods } from '../../../../../src/service/purge/streams/grace-watch.js';
import { HeldBackStreams } from '../../../../../src/service/purge/streams/held-back-streams.js';
import { lastLook } from '../../../../../src/service/purge/streams/last-look.js';
import { NoProgressCounter } from '../../../../../src/service/purge/streams/no-progress-counter.js';
import { PurgeAttempt } from '../../../../../src/service/purge/streams/purge-attempt.js';
import { runPurge } from '../../../../../src/service/purge/streams/purge-job.js';
import { NOTHING_FOUND, runSweep } from '../../../../../src/service/purge/sweep/job.js';
import { RecreatedStreams } from '../../../../../src/service/purge/sweep/recreated-streams.js';
import { SweepAttempt } from '../../../../../src/service/purge/sweep/sweep-attempt.js';
import { silentLogger } from '../../../../../src/shared/logger.js';
import { SharedRound } from '../../../../../src/shared/shared-round.js';
import { DAY_MS, MINUTE_MS } from '../../../../../src/shared/time-units.js';
import { seededRandom, VirtualClock } from '../../../../support/clocks.js';
import { FakeCatalog, FakeLeader } from '../../../../support/fake-purge-cluster.js';
import { MemoryObjectStore } from '../../../../support/memory-object-store.js';
import type { Listing } from './listings.js';

const CATALOG = new FakeCatalog(new VirtualClock());
CATALOG.create('app');
const DELETED = CATALOG.markDeleted('app');
const SUMMARY = CATALOG.summary();
const OPTIONS = resolvePurgeOptions({});

/** `verdict`: one word. `details`: the messages, the proposed commands, and what is left in the bucket. */
export async function decide(listing: Listing): Promise<{ verdict: string; details: string }> {
  const clock = new VirtualClock();
  clock.wallMs = () => listing.nowMs;
  const bucket = bucketOf(listing, clock);
  const stream = recordOf(listing);
  const proposed: Command[] = [];
  const leader = leaderOf(listing, stream, proposed);
  const env = environmentOf(listing, bucket, leader);
  const [verdict, ...more] =
    listing.stage === 'grace' ? await watch(env, clock, leader) : await clock.run(run(env, stream));
  // The watch sees only the keys after the start of its one request.
  if (listing.stage === 'grace') more.push(bucket.requests[0]?.request);
  return { verdict, details: JSON.stringify([more, proposed, bucket.leftBelow('')]) };
}

type Result = [verdict: string, ...more: unknown[]];

async function watch(env: PurgeEnvironment, clock: VirtualClock, leader: FakeLeader): Promise<Result> {
  let result: Result = ['quiet'];
  const heldBack = new HeldBackStreams(env);
  heldBack.note = (_stream, failure) => {
    result = ['held', failure.message];
  };
  const watching = watchGracePeriods(
    env,
    { notReadyReason: undefined } as unknown as StoreReadiness,
    heldBack,
  );
  await clock.advance(6 * MINUTE_MS);
  leader.depose();
  await watching;
  return result;
}

async function run(env: PurgeEnvironment, stream: StreamRecord): Promise<Result> {
  if (stream.state === 'PURGED') {
    const outcome = await runSweep(new SweepAttempt(env, stream), NOTHING_FOUND);
    return [outcome.kind === 'failed' && outcome.isKept ? 'kept' : outcome.kind, outcome];
  }
  const attempt = new PurgeAttempt(env, stream, true, () => 1);
  if (stream.state === 'PURGING') return [(await runPurge(attempt)).kind];
  try {
    await lastLook(attempt.deletion);
    return ['passed'];
  } catch (error) {
    if (!(error instanceof PurgeFailure)) throw error;
    return [error.blockedReason, error.message];
  }
}

function recordOf(listing: Listing): StreamRecord {
  const { stage, discard, purgedMs } = listing;
  const hasBegun = stage !== 'grace' && stage !== 'look';
  return {
    ...DELETED,
    prefix: listing.prefix,
    prefixReusable: listing.chosenPrefix !== undefined,
    createTimeMs: listing.createdMs,
    deleteTimeMs: listing.deletedMs,
    realDeleteTimeMs: listing.realDeletedMs,
    purgeAfterMs: listing.deadlineMs + listing.postponedMs,
    postponedMs: listing.postponedMs,
    ...(hasBegun && { state: 'PURGING' }),
    // The fence is so high that the sweep need not raise it.
    ...(stage === 'sweep' && {
      state: 'PURGED',
      purgeTimeMs: purgedMs,
      reusableAfterMs: listing.nowMs + DAY_MS,
    }),
    purge: {
      ...DELETED.purge,
      discardNewWrites: discard !== 'no',
      ...(discard === 'dot folders too' && { discardsDotFolders: true }),
      ...(hasBegun && { phase: stage === 'sweep' ? 'DONE' : 'RUNNING', beginTimeMs: listing.beganMs }),
      ...(stage === 'confirming' && { emptied: { revision: 20, countsExact: true }, wasEmptied: true }),
      ...(stage === 'refilled' && { wasEmptied: true }),
    },
  };
}

function bucketOf({ entries, pageKeys }: Listing, clock: VirtualClock): MemoryObjectStore {
  const versioning = entries.some(({ form }) => form === 'old version') ? 'enabled' : 'never';
  const bucket = new MemoryObjectStore({ clock, latencyMs: 0, pageKeys, versioning });
  // With these, `pstats/` is an internal stream, and a prefix in `web/` lies inside another stream.
  bucket.put('.parseable/.parseable.json');
  bucket.put('web/.stream/.stream.json');
  for (const { key, body, storedMs, form } of entries) {
    if (form.startsWith('upload')) bucket.putUpload(key, storedMs);
    else bucket.put(key, body, storedMs);
    if (form === 'old version') bucket.remove(key);
  }
  return bucket;
}

/** Adds the two facts that the bucket of the tests does not keep. */
function storeOf({ entries }: Listing, bucket: MemoryObjectStore): ObjectStore {
  const store = bucket.as('leader');
  const marked = <T extends { key: string }>(items: readonly T[], form: string, mark: Partial<T>): T[] =>
    items.map((item) =>
      entries.some((each) => each.form === form && each.key === item.key) ? { ...item, ...mark } : item,
    );
  return {
    ...store,
    async listObjects(options, call) {
      const page = await store.listObjects(options, call);
      return { ...page, items: marked(page.items, 'link', { isLink: true }) };
    },
    async listUploads(options, call) {
      const page = await store.listUploads(options, call);
      return { ...page, items: marked(page.items, 'upload of unknown age', { isAgeUnknown: true }) };
    },
  };
}

/** It accepts every command, and applies none. */
function leaderOf(listing: Listing, stream: StreamRecord, proposed: Command[]): FakeLeader {
  return Object.assign(new FakeLeader(CATALOG, () => 0), {
    stream: () => stream,
    pendingPurges: () => [stream],
    summary: () => ({ ...SUMMARY, sessions: { ...SUMMARY.sessions, OPEN: Number(listing.hasSession) } }),
    lostRevisions: () => (listing.isRestored ? [{ after: 100, upTo: 200 }] : []),
    maySweep: () => true,
    propose(command: Command) {
      proposed.push(command);
      return Promise.resolve({ ok: true });
    },
  });
}

function environmentOf(listing: Listing, bucket: MemoryObjectStore, cluster: FakeLeader): PurgeEnvironment {
  const { clock } = bucket;
  const leading = cluster.signal;
  const store = storeOf(listing, bucket);
  const random = seededRandom(1);
  const capabilities = { ...bucket.capabilities, clockOffsetMs: listing.clockOffsetMs };
  const throttle = new Throttle({ ...OPTIONS, initialLimit: 4, maxLimit: 4 }, clock, random, () => undefined);
  return {
    cluster,
    store,
    clock,
    random,
    leading,
    committedAheadMs: () => listing.aheadMs,
    capabilities: () => capabilities,
    logger: silentLogger,
    metrics: noPurgeMetrics,
    options: OPTIONS,
    requests: new StoreRequests(throttle, clock, noPurgeMetrics, leading),
    batchSize: new BatchSize(1_000),
    ownership: {
      obstacle: undefined,
      obstacleNow: () => Promise.resolve(undefined),
    } as unknown as BucketOwnership,
    remainders: new Remainders(store, clock, leading),
    leadership: new SharedRound(() => Promise.resolve('recent' as const)),
    noProgress: new NoProgressCounter(),
    idleTimes: { purge: new IdleTimes(), sweep: new IdleTimes() },
    confirmed: new ConfirmedKeys(),
    sweepAfterMs: [DAY_MS],
    recreatedPolicy: 'alarm',
    recreated: new RecreatedStreams(clock),
  };
}
