/**
 * The purge of one stream, as a sequence of steps:
 *
 *   beginPurge applied (P1) -> data -> metadata (P7) -> uploads -> proof by listing (P4) -> markPurged
 *                               ^                                         | something is left
 *                               +-----------------------------------------+ (a few rounds, then RETRYING)
 *
 * Beside a distributed Parseable, the proof leads to markEmptied instead, and the stream releases its slot (P15). When all nodes have
 * answered, another attempt lists again, and commits markPurged. If something has appeared meanwhile, the purge starts over.
 * No attempt begins or succeeds while Parseable's own delete of the prefix is unfinished (`writers-delete.ts`).
 *
 * Every step may end with a failure of the store or with a stop. `settle` converts either into one outcome and, if the
 * stream's phase changes, into one log entry. Nothing here waits for a retry: the stream releases its slot, and the
 * scheduler starts it again later (P5).
 */
import { layoutOf } from '../../bucket-layout/layouts.js';
import { lifecycleStateOf, type LifecycleState } from '../../catalog/lifecycle.js';
import { drainRevisionOf } from '../../catalog/streams/milestones.js';
import type { BeginDrain, BeginPurge, Remainder, StreamRecord } from '../../catalog/types.js';
import { OWNERSHIP_MARKER_KEY } from '../../objectstore/reserved-keys.js';
import { allInOrder } from '../../../shared/all-in-order.js';
import { backoffMs } from '../../../shared/backoff.js';
import { errorText } from '../../../shared/error-text.js';
import { isUnrecoverable } from '../../../shared/fatal.js';
import { failureName } from '../../../shared/tracing.js';
import { discardCommand } from '../command-text.js';
import { propose, storeOffsetMs, type PurgeEnvironment } from '../environment.js';
import { OR_CLOCK } from '../evidence/findings.js';
import { firstWriteMsOf } from '../evidence/rules.js';
import { PurgeFailure, PurgeStopped, type StopReason, StreamRecreated } from '../failure.js';
import { abortUploads } from '../pass/abort-uploads.js';
import { deleteAll, findLeft } from '../pass/delete-all.js';
import { olderLeft } from '../pass/listing.js';
import type { PrefixDeletion } from '../pass/prefix-deletion.js';
import { retried } from '../pass/request-retry.js';
import { firstSweepTimeMs } from '../sweep/schedule.js';
import type { PurgeAttempt } from './purge-attempt.js';
import { assertNotReturned } from './returned-stream.js';
import { assertNoWritersDelete, awaitWritersDelete } from './writers-delete.js';

export type AttemptOutcome =
  | { readonly kind: 'purged' }
  /** The prefix is empty, and the stream waits for nodes to confirm. */
  | { readonly kind: 'emptied' }
  /** The next attempt time is committed. `storeWide`: probe the store before starting anything else. */
  | { readonly kind: 'retrying' | 'blocked'; readonly storeWide: boolean }
  /** Nothing was committed about it. The scheduler checks the record again after a short time. */
  | { readonly kind: 'stopped'; readonly because: StopReason };

/** Consecutive attempts without progress before the stream is BLOCKED and an operator must look. With the backoff: minutes. */
const NO_PROGRESS_TRIES_MAX = 8;

/**
 * The latest first sweep after a purge that found a new incarnation, so that the alarm comes soon even if the prefix is
 * never reusable.
 */
const RECREATED_SWEEP_MS_MAX = 300_000;

/** Commits the point of no return of a DELETED stream. Undefined: the catalog refused, because the stream has changed. */
export function beginDrain(env: PurgeEnvironment, stream: StreamRecord): Promise<StreamRecord | undefined> {
  return begun(env, { kind: 'beginDrain', incarnation: stream.incarnation }, ['DRAINING', 'PURGING']);
}

/** Begins the purge of a stream that every session has drained (P3). Undefined: see {@link beginDrain}. */
export function beginPurge(env: PurgeEnvironment, stream: StreamRecord): Promise<StreamRecord | undefined> {
  const { incarnation } = stream;
  const drainRevision = drainRevisionOf(stream);
  return begun(env, { kind: 'beginPurge', incarnation, drainRevision }, ['PURGING']);
}

async function begun(
  env: PurgeEnvironment,
  command: BeginDrain | BeginPurge,
  expected: readonly LifecycleState[],
): Promise<StreamRecord | undefined> {
  const { kind, incarnation } = command;
  const result = await propose(env, command);
  if (!result.ok) {
    const { reason, message } = result.refusal;
    env.logger.info({ incarnation, reason }, `${kind} refused: ${message}`);
    return undefined;
  }
  const applied = env.cluster.stream(incarnation); // P1: only the state applied here counts.
  if (applied === undefined || !expected.includes(lifecycleStateOf(applied))) return undefined;
  if (kind === 'beginPurge')
    env.logger.info({ event: 'purge.begun', ...logFieldsOf(applied) }, 'purge begins');
  return applied;
}

function logFieldsOf({ incarnation, tenant, name, prefix }: StreamRecord): object {
  return { incarnation, tenant, stream: name, prefix };
}

/** Purges a stream that is PURGING here. Throws only bugs and fatal errors. */
export async function runPurge(attempt: PurgeAttempt): Promise<AttemptOutcome> {
  const { env, stream } = attempt.deletion;
  const log = logFieldsOf(stream);
  let outcome: AttemptOutcome;
  try {
    await awaitWritersDelete(attempt.deletion);
    const recreated = await (stream.purge.emptied === undefined
      ? deleteAllButNewIncarnation(attempt.deletion)
      : listAgain(attempt.deletion));
    await allInOrder([assertNoWritersDelete(attempt.deletion), assertSameBucket(attempt.deletion)]);
    outcome = await finish(attempt, recreated);
  } catch (error) {
    outcome = await settle(attempt, error, log);
  }
  env.metrics.attemptFinished(outcome.kind, env.clock.monotonicMs() - attempt.deletion.startedMs);
  if (attempt.deletion.span !== undefined) attempt.deletion.span.outcome = outcome.kind;
  return outcome;
}

/**
 * Deletes everything of the deleted incarnation (P4, P12). If its writer has begun a new incarnation meanwhile, the
 * deletion is complete when everything left below the prefix is younger than the new incarnation; the next sweep handles
 * the new incarnation. If objects of both incarnations lie side by side, an operator must decide: nothing shows which
 * object belongs to which incarnation.
 */
async function deleteAllButNewIncarnation(deletion: PrefixDeletion): Promise<StreamRecreated | undefined> {
  try {
    await assertNotReturned(deletion);
    await deleteAll(deletion);
    return undefined;
  } catch (error) {
    if (!(error instanceof StreamRecreated)) throw error;
    deletion.step = 'verifying';
    const older = await olderLeft(deletion, firstWriteMsOf(error));
    if (older === undefined) return error;
    throw new PurgeFailure(
      'STREAM_REBORN',
      `nothing more is deleted below ${JSON.stringify(deletion.stream.prefix)}: ${error.message} ${OR_CLOCK}, and ` +
        `${older} is older. To keep the new stream, remove only what was written before that time: Sexton then adopts it. ` +
        `To purge both, stop the clients and run \`${discardCommand(deletion.stream)}\``,
      { cause: error },
    );
  }
}

/**
 * P15: after the nodes have answered. Deletes no object, because a node may have loaded the stream from it: the committed failure first
 * voids the answers. Returns a new incarnation that is alone below the prefix.
 */
async function listAgain(deletion: PrefixDeletion): Promise<StreamRecreated | undefined> {
  const { env, stream, verifier } = deletion;
  deletion.step = 'verifying';
  try {
    await abortUploads(deletion);
    if ((await findLeft(deletion)) === undefined && env.cluster.nodesVerdict(stream) !== 'occupied')
      return undefined;
    await retried(deletion, 'listMetadata', stream.prefix, () => verifier.assertNoNewIncarnation());
  } catch (error) {
    if (!(error instanceof StreamRecreated)) throw error;
    if ((await olderLeft(deletion, firstWriteMsOf(error))) === undefined) return error;
  }
  const text = `something was written below ${JSON.stringify(stream.prefix)} while the nodes forgot the stream, so its purge starts over`;
  throw new PurgeFailure('retrying', text, { noProgress: true });
}

/** P4: a server can return from a restart with an empty bucket of the same name, in which an empty listing proves nothing. */
async function assertSameBucket(deletion: PrefixDeletion): Promise<void> {
  const { env, stopSignal } = deletion;
  const obstacle = await retried(deletion, 'readMarker', OWNERSHIP_MARKER_KEY, () =>
    env.requests.run('list', stopSignal, () => env.ownership.obstacleNow(env.leading)),
  );
  if (obstacle !== undefined) throw new PurgeFailure('retrying', obstacle, { storeWide: true });
}

/** Commits the result of a complete listing. */
async function finish(
  attempt: PurgeAttempt,
  recreated: StreamRecreated | undefined,
): Promise<AttemptOutcome> {
  const { deletion } = attempt;
  const { env, stream, progress } = deletion;
  deletion.step = 'committing';
  await attempt.commitsSettled();
  const remainders = await env.remainders.of(stream, env.capabilities());
  deletion.assertMayProceed();
  const facts = { ...logFieldsOf(stream), objectsDeleted: progress.totals.objectsDeleted };
  // Parseable knows a stream only by its name, so the helper ignores every other prefix.
  const isKnownToNodes = stream.prefix === layoutOf(stream).defaultPrefix(stream.tenant, stream.name);
  const verdict = isKnownToNodes ? env.cluster.nodesVerdict(stream) : 'forgotten';
  // A session may have begun since this attempt did. No node is asked to forget a name that a new stream already uses.
  if (
    recreated === undefined
      ? verdict !== 'forgotten'
      : verdict === 'awaited' && stream.purge.emptied !== undefined
  ) {
    await markEmptied(deletion);
    env.logger.info(facts, 'prefix emptied; waiting until the nodes have forgotten the stream');
    return { kind: 'emptied' };
  }
  await markPurged(deletion, remainders, recreated !== undefined);
  if (recreated === undefined)
    env.logger.info({ event: 'purge.finished', ...facts }, 'stream purged, its prefix is proved empty');
  else
    env.logger.warn(
      { event: 'purge.finished', ...facts, newLife: recreated.key },
      `stream purged; ${recreated.message}`,
    );
  return { kind: 'purged' };
}

async function markEmptied({ env, stream, progress }: PrefixDeletion): Promise<void> {
  const { incarnation, purge } = stream;
  if (purge.emptied !== undefined) return;
  const result = await propose(env, {
    kind: 'markEmptied',
    incarnation,
    ...progress.totals,
    countsExact: progress.isExact,
  });
  if (!result.ok) throw new PurgeFailure('retrying', `markEmptied was refused: ${result.refusal.message}`);
}

async function markPurged(
  deletion: PrefixDeletion,
  remainders: readonly Remainder[],
  isRecreated: boolean,
): Promise<void> {
  const { env, stream, progress } = deletion;
  const nowMs = env.clock.wallMs();
  const reusableAfterMs = deletion.fence.reusableAfterMs({
    nowMs,
    capabilities: env.capabilities(),
    storeOffsetMs: storeOffsetMs(env),
    marginMs: env.options.clockMarginMs,
    prefixReusable: stream.prefixReusable,
  });
  const { totals, isExact } = progress;
  const result = await propose(env, {
    kind: 'markPurged',
    incarnation: stream.incarnation,
    ...totals,
    // Every stream of Parseable has metadata. If nothing was there, a node has emptied the prefix, perhaps without a count.
    countsExact: isExact && (totals.objectsDeleted > 0 || layoutOf(stream).deployment === undefined),
    mayRemain: isRecreated ? [...remainders, 'NEW_INCARNATION'] : remainders,
    reusableAfterMs,
    // The next sweep handles a new incarnation as soon as the catalog may reassign the prefix.
    nextSweepTimeMs: isRecreated
      ? Math.min(reusableAfterMs, Math.ceil(nowMs + RECREATED_SWEEP_MS_MAX))
      : firstSweepTimeMs(env.sweepAfterMs, nowMs),
  });
  if (result.ok) return;
  deletion.assertMayProceed(); // A hold that was committed first is a stop, not a failure.
  throw new PurgeFailure('retrying', `markPurged was refused: ${result.refusal.message}`);
}

async function settle(attempt: PurgeAttempt, thrown: unknown, log: object): Promise<AttemptOutcome> {
  const { env, progress } = attempt.deletion;
  try {
    await attempt.commitsSettled();
    if (isUnrecoverable(thrown)) throw thrown;
    if (env.leading.aborted) return { kind: 'stopped', because: 'leadership' };
    if (thrown instanceof PurgeStopped) {
      if (thrown.because === 'paused' && progress.hasUncommitted) await attempt.record({ phase: 'RUNNING' });
      return { kind: 'stopped', because: thrown.because };
    }
    return await commitFailure(attempt, thrown, log);
  } catch (error) {
    if (isUnrecoverable(error)) throw error;
    if (env.leading.aborted || error instanceof PurgeStopped)
      return { kind: 'stopped', because: 'leadership' };
    env.logger.error(
      { event: 'purge.error', ...log, err: error, while: errorText(thrown) },
      'could not commit the result of a purge attempt',
    );
    return { kind: 'stopped', because: 'gone' };
  }
}

async function commitFailure(attempt: PurgeAttempt, thrown: unknown, log: object): Promise<AttemptOutcome> {
  const { deletion } = attempt;
  const { env } = deletion;
  const failure =
    thrown instanceof PurgeFailure
      ? thrown
      : new PurgeFailure('retrying', `unexpected: ${errorText(thrown)}`, { cause: thrown });
  if (failure !== thrown)
    env.logger.error(
      { event: 'purge.error', ...log, err: thrown },
      'unexpected error in a purge, will retry',
    );

  const { outcome, blockedReason } = judged(deletion, failure);
  deletion.span?.failed(blockedReason === 'NONE' ? failureName(failure.cause ?? failure) : blockedReason);
  const nextAttemptTimeMs = nextAttemptTimeMsOf(deletion, failure, outcome);
  const nextAttemptTime = new Date(nextAttemptTimeMs).toISOString();
  const facts = { ...log, err: failure.message, step: deletion.step, nextAttemptTime };
  if (outcome === 'blocked')
    env.logger.warn({ event: 'purge.blocked', ...facts }, 'purge blocked, an operator must act');
  else env.logger.warn({ event: 'purge.retrying', ...facts }, 'purge failed, will retry');
  const phase = outcome === 'blocked' ? 'BLOCKED' : 'RETRYING';
  const lastError = failure.message;
  const recorded = await attempt.record({ phase, blockedReason, lastError, nextAttemptTimeMs });
  if (!recorded) return { kind: 'stopped', because: 'gone' };
  return { kind: outcome, storeWide: failure.storeWide };
}

/** A failure that should be temporary, but repeats without progress, is reported as blocked. */
function judged(
  { env, stream }: PrefixDeletion,
  failure: PurgeFailure,
): Pick<PurgeFailure, 'outcome' | 'blockedReason'> {
  const { outcome, blockedReason, noProgress } = failure;
  const tries = env.noProgress.ended(stream.incarnation, noProgress);
  if (outcome === 'blocked' || tries < NO_PROGRESS_TRIES_MAX) return { outcome, blockedReason };
  return { outcome: 'blocked', blockedReason: 'NO_PROGRESS' };
}

/** Exponential with equal jitter. An attempt that removed something restarts the backoff, because the store works. */
function nextAttemptTimeMsOf(
  { env, progress, stream }: PrefixDeletion,
  { noProgress }: PurgeFailure,
  outcome: PurgeFailure['outcome'],
): number {
  const { options } = env;
  const backoff =
    outcome === 'blocked'
      ? { initialMs: options.blockedBackoffInitialMs, maxMs: options.blockedBackoffMaxMs }
      : { initialMs: options.transientBackoffInitialMs, maxMs: options.transientBackoffMaxMs };
  const step = progress.removalsThisTry > 0 && !noProgress ? 1 : stream.purge.attempts + 1;
  return Math.ceil(env.clock.wallMs() + backoffMs(backoff, step, env.random));
}
