/**
 * The state that all purges of one leadership term share, and the two calls that they make to the cluster: propose and
 * confirm leadership. `purger.ts` builds it once; it is discarded when leadership ends.
 */
import { tombstoneOf } from '../catalog/streams/milestones.js';
import type { Command, CommandResult, StreamRecord } from '../catalog/types.js';
import type { Capabilities, ObjectStore } from '../objectstore/object-store.js';
import { abortable } from '../../shared/abort.js';
import { backoffMs } from '../../shared/backoff.js';
import { delay, type Clock } from '../../shared/clock.js';
import { SextonError } from '../../shared/errors.js';
import { isUnrecoverable } from '../../shared/fatal.js';
import { ALLOWED, type Knowledge } from '../gate/history-knowledge.js';
import type { Logger } from '../../shared/logger.js';
import type { Random } from '../../shared/random.js';
import type { SharedRound } from '../../shared/shared-round.js';
import type { Span, Tracer } from '../../shared/tracing.js';
import { Rules } from './evidence/rules.js';
import { PurgeStopped } from './failure.js';
import type { IdleTimes } from './idle-times.js';
import type { PurgeMetrics } from './metrics.js';
import type { ResolvedPurgeOptions } from './options.js';
import type { ConfirmedKeys } from './pass/confirmed-keys.js';
import type { CheckedCluster } from './purge-cluster.js';
import type { BatchSize } from './store/batch-size.js';
import type { BucketOwnership } from './store/ownership-marker.js';
import type { Remainders } from './store/remainders.js';
import type { StoreRequests } from './store/store-requests.js';
import type { NoProgressCounter } from './streams/no-progress-counter.js';
import type { RecreatedPolicy, RecreatedStreams } from './sweep/recreated-streams.js';

export interface PurgeEnvironment {
  readonly cluster: CheckedCluster;
  readonly store: ObjectStore;
  /** The cluster clock: never behind committed time. */
  readonly clock: Clock;
  /** How far committed time, and therefore {@link clock}, is ahead of real time. 0 unless a member's clock was wrong. */
  readonly committedAheadMs: () => number;
  readonly random: Random;
  readonly logger: Logger;
  readonly metrics: PurgeMetrics;
  readonly options: ResolvedPurgeOptions;
  /** Fires when leadership ends, or when a bug was found: everything stops. */
  readonly leading: AbortSignal;
  readonly requests: StoreRequests;
  /** Undefined: tracing is off. */
  readonly tracer?: Tracer | undefined;
  /** The purge or sweep that this environment is for, if it is traced. */
  readonly span?: Span | undefined;
  readonly batchSize: BatchSize;
  /** Confirms by a quorum round trip that this node still leads (P2). */
  readonly leadership: SharedRound<Knowledge>;
  readonly noProgress: NoProgressCounter;
  readonly idleTimes: Readonly<Record<'purge' | 'sweep', IdleTimes>>;
  readonly confirmed: ConfirmedKeys;
  /** P9: whether the bucket is ours. */
  readonly ownership: BucketOwnership;
  readonly remainders: Remainders;
  /** P8: when a purged prefix is swept, after PURGED. */
  readonly sweepAfterMs: readonly number[];
  /** P12: what to do with a stream that its writer has created again below a purged prefix. */
  readonly recreatedPolicy: RecreatedPolicy;
  readonly recreated: RecreatedStreams;
  /** The result of the last probe. Nothing starts before the first probe has succeeded. */
  capabilities(): Capabilities;
}

/**
 * For fences: the store's clock minus real time. {@link PurgeEnvironment.capabilities} measures the offset from committed
 * time. Used alone, it would lengthen every fence by the amount that committed time is ahead.
 */
export function storeOffsetMs(env: PurgeEnvironment): number {
  return (env.capabilities().clockOffsetMs ?? 0) + env.committedAheadMs();
}

/** A directory has the leader's clock, which confirms nothing. Other stores have one until a probe finds none. */
export function storeHasClock({ store }: PurgeEnvironment, probed: Capabilities | undefined): boolean {
  return store.directory === undefined && (probed === undefined || probed.clockOffsetMs !== undefined);
}

/**
 * The time of a delete, to be compared with the times of objects. A tombstone lies in the future if it was stamped while committed
 * time was ahead. Committed time has run at half speed since then, which gives the earliest possible real time.
 * `streams/delete-times.ts` commits that time, because it cannot be derived once the clocks have passed the tombstone.
 */
export function realDeleteTimeMs(env: PurgeEnvironment, stream: StreamRecord): number {
  const { deleteTimeMs } = tombstoneOf(stream);
  const knownMs = stream.realDeleteTimeMs ?? deleteTimeMs;
  const committedMs = env.clock.wallMs();
  const realMs = committedMs - env.committedAheadMs();
  if (knownMs <= realMs) return knownMs;
  return Math.max(0, Math.floor(realMs - 2 * Math.max(0, committedMs - deleteTimeMs)));
}

/** The rules about the objects of a deleted stream, by the clocks and the catalog as they are now. */
export function rulesOf(env: PurgeEnvironment, stream: StreamRecord): Rules {
  return new Rules(stream, {
    deletedMs: realDeleteTimeMs(env, stream),
    committedAheadMs: env.committedAheadMs(),
    lostRevisions: env.cluster.lostRevisions(),
  });
}

/** Attempts at a proposal that is refused for lack of capacity. After the last one the purge attempt fails. */
const CROWDED_TRIES_MAX = 10;
const CROWDED_BACKOFF = { initialMs: 100, maxMs: 5_000 };

/**
 * Proposes a command and waits until it is applied here. A refusal by the catalog is returned, not thrown. Throws
 * PurgeStopped when this node no longer leads or cannot know the outcome: the next leader reads the outcome from the log.
 */
export async function propose(env: PurgeEnvironment, command: Command): Promise<CommandResult> {
  for (let tries = 1; ; tries++) {
    try {
      return await abortable(env.cluster.propose(command, env.span), env.leading);
    } catch (error) {
      throwIfNotLeading(env, error);
      const crowded = error instanceof SextonError && error.advice === 'later';
      if (!crowded || tries === CROWDED_TRIES_MAX) throw error;
      const waitMs = error.retryAfterMs ?? backoffMs(CROWDED_BACKOFF, tries, env.random);
      await delay(env.clock, waitMs, env.leading);
    }
  }
}

/** All purges and sweeps wait during a pause, and while the leader cannot rule out a rollback (P10). */
export function mustAllWait({ cluster }: PurgeEnvironment): boolean {
  return cluster.summary().purgesPaused || !ALLOWED[cluster.knowledge()].schedule;
}

/**
 * Confirms leadership by a quorum round trip that began after this call (P2). Returns what the rollback check before that round has
 * shown (P10). Throws PurgeStopped when the round fails.
 */
export async function confirmLeadership(env: PurgeEnvironment): Promise<Knowledge> {
  try {
    return await abortable(env.leadership.answer(), env.leading);
  } catch (error) {
    throwIfNotLeading(env, error);
    throw error;
  }
}

function throwIfNotLeading(env: PurgeEnvironment, error: unknown): void {
  if (isUnrecoverable(error)) throw error;
  if (env.leading.aborted) throw new PurgeStopped('leadership');
  if (!(error instanceof SextonError)) return;
  if (error.advice === 'other-node' || error.advice === 'same-request') throw new PurgeStopped('leadership');
}
