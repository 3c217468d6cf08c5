/**
 * What a purge waits for: the one answer behind its phase, the list of purges and the status. It only describes. The gate and apply
 * decide whether a purge may advance.
 */
import { isInherited, type Recovery } from '../../catalog/cluster/recovery.js';
import { pauseCauseOf, personsPauseOf } from '../../catalog/purges/pauses.js';
import { undecidedEventsOf } from '../../catalog/streams/late-events.js';
import { postponedByLeaderMs, reliesOnClock, tombstoneOf } from '../../catalog/streams/milestones.js';
import type { CatalogSummary, StreamRecord } from '../../catalog/types.js';
import type { PurgeStatus } from '../../purge/purge-status.js';
import type { LeaderSessions } from '../api/session-api.js';

/** What the purge would wait for without any guard. */
export type Step =
  | 'BLOCK'
  | 'RETRY'
  | 'GRACE_PERIOD'
  | 'CONSENT'
  | 'DRAIN'
  | 'CONFIRMATION'
  | 'LEADER'
  | 'TURN'
  | 'REMOVAL';

/** `PurgeWaitKind` in `purge.proto` explains them. */
export type WaitKind =
  | Step
  | 'HOLD'
  | 'DELETED_IN_RECOVERY'
  | 'PAUSE'
  | 'RECOVERY'
  | 'OUTDATED_CATALOG'
  | 'CLUSTER_PAUSE'
  | 'APPROVAL'
  | 'LATE_EVENTS'
  | 'EXTENSION';

/** Only the leader has this information. */
export interface LeaderFacts {
  readonly purge: PurgeStatus;
  readonly summary: CatalogSummary;
  readonly recovery: Recovery;
  /** Committed time, as it would be stamped now. */
  readonly nowMs: number;
  /** Undefined: the leader has only begun to lead. */
  readonly sessions: Pick<LeaderSessions, 'waitingFor' | 'objectionTo'> | undefined;
}

/** The most important one comes first. Empty only for a stream that is ACTIVE or PURGED. */
export function waitsOf(stream: StreamRecord, facts: LeaderFacts): readonly WaitKind[] {
  if (stream.state === 'ACTIVE' || stream.state === 'PURGED') return [];
  const { summary, recovery, purge } = facts;
  const guards = present([
    stream.hold !== undefined && 'HOLD',
    pauseCauseOf(stream) === 'DELETED_IN_RECOVERY' && 'DELETED_IN_RECOVERY',
    personsPauseOf(stream) !== undefined && 'PAUSE',
    recovery.phase === 'unfinished' && isInherited(stream, recovery) && 'RECOVERY',
    summary.pausedByRestore && 'OUTDATED_CATALOG',
    (summary.pausedByRestore ? summary.pause !== undefined : summary.purgesPaused) && 'CLUSTER_PAUSE',
    stream.awaitsApproval === true && 'APPROVAL',
  ]);
  const step = stepOf(stream, facts);
  // A hold stops the clock of the grace period.
  const isInGrace = stream.hold === undefined && isInGracePeriod(stream, facts);
  const isPause = purge.stopKind === 'paused' || purge.stopKind === 'restored';
  const waits = present([
    ...guards,
    (step === 'BLOCK' || step === 'RETRY') && step,
    undecidedEventsOf(stream) !== undefined && 'LATE_EVENTS',
    isInGrace && (postponedByLeaderMs(stream) > 0 && reliesOnClock(stream) ? 'EXTENSION' : 'GRACE_PERIOD'),
    // No session is asked while a guard stops the purge.
    guards.length === 0 && (step === 'CONSENT' || step === 'DRAIN' || step === 'CONFIRMATION') && step,
    !isPause && (purge.stopKind !== undefined || purge.lacksRecentLook === true) && 'LEADER',
  ]);
  return waits.length > 0 ? waits : [step];
}

/** For a stream that is DELETED or PURGING. */
export function stepOf(stream: StreamRecord, facts: LeaderFacts): Step {
  const { purge, sessions } = facts;
  const heldBack = purge.heldBack.get(stream.incarnation);
  if (heldBack !== undefined) return heldBack.blockedReason === 'NONE' ? 'RETRY' : 'BLOCK';
  const ready = purge.stopKind === undefined ? 'TURN' : 'LEADER';
  if (stream.state === 'DELETED') {
    if (isInGracePeriod(stream, facts)) return 'GRACE_PERIOD';
    return sessions?.objectionTo(stream) === undefined ? ready : 'CONSENT';
  }
  const { phase, emptied } = stream.purge;
  if (phase === 'BLOCKED') return 'BLOCK';
  if (phase === 'RETRYING') return 'RETRY';
  if (phase === 'DRAINING') {
    const { count = 0, takenUp = [] } = sessions?.waitingFor(stream) ?? {};
    return count + takenUp.length > 0 ? 'DRAIN' : ready;
  }
  if (emptied !== undefined) return 'CONFIRMATION';
  return purge.active.some(({ incarnation }) => incarnation === stream.incarnation) ? 'REMOVAL' : ready;
}

/** Committed time may be ahead. A grace period lasts until the members' clocks too show the time that the operator was told. */
function isInGracePeriod(stream: StreamRecord, { nowMs, purge }: LeaderFacts): boolean {
  if (stream.state !== 'DELETED') return false;
  const aheadMs = reliesOnClock(stream) ? purge.committedAheadMs : 0;
  return nowMs - aheadMs < tombstoneOf(stream).purgeAfterMs;
}

function present(kinds: readonly (WaitKind | false)[]): readonly WaitKind[] {
  return kinds.filter((kind) => kind !== false);
}
