/**
 * The purger. It runs only on the leader, for one term. The node's leadership starts it with a signal that fires as soon as
 * leadership ends; nothing of the purger survives that signal. docs/internals/purge.md describes the protocol.
 *
 * The purger does not decide who leads and keeps no state between terms: everything that must survive is in the log.
 */
import { setMaxListeners } from 'node:events';
import { whyOutdated } from '../catalog/cluster/recovery.js';
import type { ObjectStore } from '../objectstore/object-store.js';
import { Throttle } from '../objectstore/pacing/throttle.js';
import { onAbort } from '../../shared/abort.js';
import type { Clock } from '../../shared/clock.js';
import type { Logger } from '../../shared/logger.js';
import type { Random } from '../../shared/random.js';
import { SharedRound } from '../../shared/shared-round.js';
import type { Tracer } from '../../shared/tracing.js';
import { propose, type PurgeEnvironment } from './environment.js';
import { IdleTimes } from './idle-times.js';
import { noPurgeMetrics, type PurgeMetrics } from './metrics.js';
import { resolvePurgeOptions, type PurgeOptions } from './options.js';
import { ConfirmedKeys } from './pass/confirmed-keys.js';
import type { CheckedCluster } from './purge-cluster.js';
import type { PurgeStatus, PurgeStopKind } from './purge-status.js';
import { watchStalls } from './stall-watch.js';
import { BatchSize } from './store/batch-size.js';
import { BucketOwnership, type CatalogIdentity } from './store/ownership-marker.js';
import { Remainders } from './store/remainders.js';
import { StoreReadiness } from './store/store-readiness.js';
import { StoreRequests } from './store/store-requests.js';
import { watchGracePeriods } from './streams/grace-watch.js';
import { MarkerWatch } from './streams/marker-watch.js';
import { NoProgressCounter } from './streams/no-progress-counter.js';
import { PurgeScheduler } from './streams/scheduler.js';
import { SweepLane } from './sweep/lane.js';
import { RecreatedStreams, type RecreatedPolicy } from './sweep/recreated-streams.js';
import { resolveSweepAfter } from './sweep/schedule.js';

export interface PurgerDeps {
  /** Bound to this node's term. */
  readonly cluster: CheckedCluster;
  readonly store: ObjectStore;
  /** The cluster clock. */
  readonly clock: Clock;
  /** How far {@link clock} is ahead of real time, because committed time is ahead. Default: 0. */
  readonly committedAheadMs?: () => number;
  readonly random: Random;
  readonly logger: Logger;
  readonly options: PurgeOptions;
  /** Fires when leading ends. */
  readonly signal: AbortSignal;
  readonly metrics?: PurgeMetrics;
  /** Default: no tracing. */
  readonly tracer?: Tracer | undefined;
  /** P8: sweeps after PURGED, see `resolveSweepAfter`. Default: an hour and a day. */
  readonly sweepAfterMs?: readonly number[];
  /** P9: the id of a cluster whose marker on the bucket is replaced by ours. Default: none. */
  readonly takeOverBucketFrom?: string | undefined;
  /** The id of a lost bucket that this one replaces (P9), see `--bucket-replaces`. Default: none. */
  readonly bucketReplaces?: string | undefined;
  /** P10: tells this catalog's marker from that of a lost catalog with the same name. Default: they are not told apart. */
  readonly identity?: CatalogIdentity;
  /** What to do with a stream that was re-created outside Sexton below a purged prefix (P12). Default: adopt. */
  readonly recreatedPolicy?: RecreatedPolicy;
  /** Resolves when a scan of the bucket is planned, and rejects only after the signal. Default: there are no scans. */
  readonly requestScan?: () => Promise<void>;
}

export interface Purger {
  /** The live view. It is cheap enough to call several times a second. */
  status(): PurgeStatus;
  /**
   * Resolves soon after the signal, when no request is sent any more and no timer remains. Rejects only with an
   * AssertionError or a FatalError; everything has stopped by then too.
   */
  readonly done: Promise<void>;
}

/** Throws INVALID_ARGUMENT for options out of bounds. */
export function startPurger(deps: PurgerDeps): Purger {
  const { cluster, store, clock, random, signal } = deps;
  const options = resolvePurgeOptions(deps.options);
  const metrics = deps.metrics ?? noPurgeMetrics;
  const logger = deps.logger.child({ component: 'purge', term: cluster.term });

  const leading = new AbortController();
  setMaxListeners(0, leading.signal); // One for each request in flight. The throttle bounds them: this is not a leak.
  const forget = onAbort(signal, () => leading.abort(signal.reason));

  const throttle = new Throttle(
    {
      initialLimit: options.requestConcurrencyInitial,
      maxLimit: options.requestConcurrencyMax,
      requestsPerSecondMax: options.requestsPerSecondMax,
      quietInitialMs: options.quietInitialMs,
      quietMaxMs: options.quietMaxMs,
    },
    clock,
    random,
    (inFlight, limit) => {
      metrics.concurrency(inFlight, limit);
    },
  );
  const batchSize = new BatchSize(options.deleteBatchMax);
  const ownership = new BucketOwnership({
    store,
    clock,
    logger,
    clusterId: cluster.clusterId,
    identity: deps.identity,
    takeOverFrom: deps.takeOverBucketFrom,
    bucketReplaces: deps.bucketReplaces,
    random,
    boundId: () => cluster.summary().bucketId,
    bind: async (bucketId, replaces) => {
      await propose(env, { kind: 'bindBucket', bucketId, replaces });
    },
  });
  const readiness = new StoreReadiness({
    ownership,
    bucketDoubt: () => cluster.bucketDoubt(),
    store,
    clock,
    random,
    logger,
    metrics,
    probeIntervalMs: options.probeIntervalMs,
    backoff: { initialMs: options.transientBackoffInitialMs, maxMs: options.transientBackoffMaxMs },
    onProbed: ({ deleteBatchMax }) => {
      batchSize.setMax(Math.min(options.deleteBatchMax, deleteBatchMax));
    },
  });
  const env: PurgeEnvironment = {
    cluster,
    store,
    clock,
    committedAheadMs: deps.committedAheadMs ?? (() => 0),
    random,
    logger,
    metrics,
    options,
    leading: leading.signal,
    requests: new StoreRequests(throttle, clock, metrics, leading.signal),
    tracer: deps.tracer,
    batchSize,
    ownership,
    remainders: new Remainders(store, clock, leading.signal),
    leadership: new SharedRound(async () => {
      const knowledge = await cluster.confirmHistory();
      await cluster.confirmLeadership();
      return knowledge;
    }),
    noProgress: new NoProgressCounter(),
    idleTimes: { purge: new IdleTimes(), sweep: new IdleTimes() },
    confirmed: new ConfirmedKeys(),
    sweepAfterMs: resolveSweepAfter(deps.sweepAfterMs),
    recreatedPolicy: deps.recreatedPolicy ?? 'adopt',
    recreated: new RecreatedStreams(clock),
    capabilities: () => readiness.capabilities,
  };

  let bug: { readonly error: unknown } | undefined;
  const onUnrecoverable = (error: unknown): void => {
    bug ??= { error };
    leading.abort(error);
  };
  const scheduler = new PurgeScheduler(env, readiness, onUnrecoverable);
  const sweeps = new SweepLane(env, readiness, onUnrecoverable);
  const markers = new MarkerWatch(env, readiness, deps.requestScan ?? (() => Promise.resolve()));

  const run = async (): Promise<void> => {
    try {
      const watch = watchGracePeriods(env, readiness, scheduler.heldBack).catch(onUnrecoverable);
      const stalls = watchStalls({
        env,
        scheduler,
        sweeps,
        isStopped: () => stopOf(env, readiness) !== undefined,
      }).catch(onUnrecoverable);
      await Promise.all([scheduler.run(), sweeps.run(), watch, stalls, markers.run().catch(onUnrecoverable)]);
    } finally {
      forget();
      leading.abort(new Error('the purger has ended'));
    }
    if (bug !== undefined) throw bug.error;
  };

  return {
    done: run(),
    status: () => describe(env, scheduler, sweeps, readiness, markers),
  };
}

interface Stop {
  readonly kind: PurgeStopKind;
  readonly because: string;
}

/** A reason that stops all purges. The order is the order in which an operator must resolve them. */
function stopOf(env: PurgeEnvironment, readiness: StoreReadiness): Stop | undefined {
  if (env.leading.aborted) return { kind: 'starting', because: 'leadership is over' };
  if (env.cluster.inDoubt()) {
    return { kind: 'stateInDoubt', because: 'members differ, and no majority shows whose state is right' };
  }
  const summary = env.cluster.summary();
  const storeStop = storeStopOf(env, readiness);
  // A recovery needs the bucket, so the marker comes first. The outdated catalog has its own alarm.
  if (summary.pausedByRestore)
    return storeStop?.kind === 'foreignMarker'
      ? storeStop
      : { kind: 'restored', because: `${whyOutdated(summary)}; see docs/operating/backup.md` };
  const obstacle = env.cluster.historyObstacle();
  if (obstacle !== undefined) return storeStop ?? { kind: 'starting', because: obstacle };
  return summary.purgesPaused ? { kind: 'paused', because: 'paused' } : storeStop;
}

function storeStopOf(env: PurgeEnvironment, readiness: StoreReadiness): Stop | undefined {
  if (readiness.notReadyReason === undefined) return undefined;
  if (readiness.isStarting) return { kind: 'starting', because: 'the object store has not been probed yet' };
  const because = readiness.notReadyReason;
  if (!readiness.isUsable) return { kind: 'storage', because };
  if (env.ownership.obstacle !== undefined) return { kind: 'foreignMarker', because };
  return { kind: env.cluster.bucketDoubt()?.isShown === true ? 'storage' : 'starting', because };
}

function describe(
  env: PurgeEnvironment,
  scheduler: PurgeScheduler,
  sweeps: SweepLane,
  readiness: StoreReadiness,
  markers: MarkerWatch,
): PurgeStatus {
  const { throttle } = env.requests;
  const { oldestPendingMs } = scheduler;
  const stop = stopOf(env, readiness);
  let blockedChecks = 0;
  for (const { blockedReason } of scheduler.heldBack.all.values())
    if (blockedReason !== 'NONE') blockedChecks++;
  return {
    running: stop === undefined,
    stopKind: stop?.kind,
    notReadyReason: stop?.because,
    active: scheduler.attempts.map((attempt) => attempt.describe()),
    retryingSweeps: sweeps.retrying,
    stalled: [...env.idleTimes.purge.stalled, ...env.idleTimes.sweep.stalled],
    heldBack: scheduler.heldBack.all,
    blockedChecks,
    committedAheadMs: env.committedAheadMs(),
    rebornStreams: env.recreated.list(),
    markedStreams: markers.marked,
    markersProblem: markers.problem,
    waiting: scheduler.waiting,
    concurrencyLimit: throttle.limit,
    concurrencyMax: env.options.requestConcurrencyMax,
    requestsInFlight: throttle.inFlight,
    requestsWaiting: throttle.waiting,
    requestsPerSecond: throttle.requestsPerSecond,
    requestsPerSecondMax: env.options.requestsPerSecondMax,
    throttledTotal: throttle.throttledTotal,
    quietMs: throttle.quietMs,
    oldestPendingAgeMs:
      oldestPendingMs === undefined ? undefined : Math.max(0, env.clock.wallMs() - oldestPendingMs),
    store: readiness.found,
  };
}
