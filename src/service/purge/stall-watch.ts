/**
 * Finds the purges and sweeps that are due, neither held nor paused, and without progress. It reads the queues of the catalog itself,
 * and therefore also notices work that hangs or is never started. Only alarms depend on it.
 */
import { purgeObstacleOf } from '../catalog/guards/rules.js';
import { lifecycleStateOf } from '../catalog/lifecycle.js';
import { sweepTimeOf } from '../catalog/purges/sweeps.js';
import { reliesOnClock, tombstoneOf } from '../catalog/streams/milestones.js';
import { sleep } from '../../shared/clock.js';
import { isUnrecoverable } from '../../shared/fatal.js';
import { MINUTE_MS } from '../../shared/time-units.js';
import type { PurgeEnvironment } from './environment.js';
import type { DueWork } from './idle-times.js';
import type { PurgeScheduler } from './streams/scheduler.js';
import type { SweepLane } from './sweep/lane.js';

const ROUND_MS = MINUTE_MS;
/** Of each queue. Work that is stuck moves to the front as the work before it ends. */
const WATCHED_MAX = 1_000;

export interface StallWatchDeps {
  readonly env: PurgeEnvironment;
  readonly scheduler: PurgeScheduler;
  readonly sweeps: SweepLane;
  /** All purges are stopped, which has an alarm of its own. */
  readonly isStopped: () => boolean;
}

/** Runs until `env.leading` aborts. Throws only bugs and fatal errors. */
export async function watchStalls(deps: StallWatchDeps): Promise<void> {
  const { clock, idleTimes, leading, logger } = deps.env;
  for (;;) {
    await sleep(clock, ROUND_MS, leading);
    if (leading.aborted) return;
    try {
      idleTimes.purge.passed(ROUND_MS, deps.isStopped() ? [] : await duePurges(deps));
      idleTimes.sweep.passed(ROUND_MS, deps.isStopped() ? [] : await dueSweeps(deps));
    } catch (error) {
      if (isUnrecoverable(error)) throw error;
      if (!deps.env.leading.aborted) logger.warn({ err: error }, 'could not check the progress of purges');
    }
  }
}

async function duePurges({ env, scheduler }: StallWatchDeps): Promise<DueWork[]> {
  const due: DueWork[] = [];
  const nodesWait = env.cluster.hasSessionAlarm() ? 'alarm' : 'nodes';
  for await (const stream of env.cluster.pendingPurges()) {
    const { incarnation, state, purge } = stream;
    if (state === 'ACTIVE' || state === 'PURGED') continue;
    const dueForMs = env.clock.wallMs() - tombstoneOf(stream).purgeAfterMs;
    if (dueForMs < 0 || due.length === WATCHED_MAX) break;
    if (state === 'DELETED' && reliesOnClock(stream) && dueForMs < env.committedAheadMs()) continue;
    const look = scheduler.heldBack.all.get(incarnation);
    const isBlocked = purge.phase === 'BLOCKED' || (look?.blockedReason ?? 'NONE') !== 'NONE';
    if (isBlocked || purgeObstacleOf(stream) !== undefined) continue;
    const lastError = purge.phase === 'RETRYING' ? purge.lastError : look?.lastError;
    const ownWait = lastError === undefined && !scheduler.isTrying(incarnation) ? 'turn' : 'nothing';
    const waitsFor = env.cluster.noteSessionWait(stream) ? nodesWait : ownWait;
    due.push({ stream, step: lifecycleStateOf(stream), waitsFor, lastError });
  }
  return due;
}

async function dueSweeps({ env, sweeps }: StallWatchDeps): Promise<DueWork[]> {
  const due: DueWork[] = [];
  const failures = new Map(sweeps.retrying.map((sweep) => [sweep.incarnation, sweep]));
  for await (const stream of env.cluster.pendingSweeps()) {
    const dueMs = sweepTimeOf(stream);
    if (dueMs === undefined) continue;
    if (dueMs > env.clock.wallMs() || due.length === WATCHED_MAX) break;
    const { isKept = false, lastError } = failures.get(stream.incarnation) ?? {};
    if (isKept || purgeObstacleOf(stream) !== undefined) continue;
    const waitsFor = lastError === undefined && !sweeps.isTrying(stream.incarnation) ? 'turn' : 'nothing';
    due.push({ stream, step: dueMs, waitsFor, lastError });
  }
  return due;
}
