/**
 * Purges: validates their requests, and converts their state to messages. That state is the committed progress, refined by what the
 * leader knows now, because the leader deliberately commits progress only rarely.
 */
import { type RecoveryPhase, recoveryPhaseOf } from '../../catalog/cluster/recovery.js';
import { decodePurgeQueueKey, decodeStreamListKey } from '../../catalog/keys.js';
import { nameViolations } from '../../catalog/names.js';
import { largerTotals, totalsOf } from '../../catalog/purges/totals.js';
import { postponedByLeaderMs, reliesOnClock } from '../../catalog/streams/milestones.js';
import type { Pause, RetryPurge, SetPurgePaused, StreamRecord } from '../../catalog/types.js';
import type { DrainWait__Output } from '../../../generated/sexton/v1/DrainWait.js';
import type { EstimateBasis } from '../../../generated/sexton/v1/EstimateBasis.js';
import type { ListPurgesRequest__Output } from '../../../generated/sexton/v1/ListPurgesRequest.js';
import type { Pause__Output } from '../../../generated/sexton/v1/Pause.js';
import type { PausePurgesRequest__Output } from '../../../generated/sexton/v1/PausePurgesRequest.js';
import type { PurgeEstimate__Output } from '../../../generated/sexton/v1/PurgeEstimate.js';
import { PurgePhase, type PurgePhase__Output } from '../../../generated/sexton/v1/PurgePhase.js';
import type { PurgeStatus__Output } from '../../../generated/sexton/v1/PurgeStatus.js';
import type { PurgeSummary__Output } from '../../../generated/sexton/v1/PurgeSummary.js';
import type { ResumePurgesRequest__Output } from '../../../generated/sexton/v1/ResumePurgesRequest.js';
import type { RetryPurgeRequest__Output } from '../../../generated/sexton/v1/RetryPurgeRequest.js';
import type { StopReason } from '../../../generated/sexton/v1/StopReason.js';
import type { StoreLoad__Output } from '../../../generated/sexton/v1/StoreLoad.js';
import type { LeaderView } from '../../node/api/cluster-api.js';
import type { WaitingSessions } from '../../node/api/session-api.js';
import { extensionText } from '../../node/status/extended-purges.js';
import { type LeaderFacts, type Step, stepOf } from '../../node/status/waits-for.js';
import type {
  ActivePurge,
  PurgeStatus as LivePurges,
  PurgeStopKind,
  RetryingSweep,
} from '../../purge/purge-status.js';
import { unlessEmpty, unlessZero } from '../../../shared/absent.js';
import {
  pageSizeOf,
  targetOf,
  tenantFilterOf,
  toWrite,
  type WriteRequest,
} from '../convert/common-fields.js';
import {
  decodePageToken,
  encodePageToken,
  type KeyValidator,
  type PagePosition,
} from '../convert/page-token.js';
import { toDuration, toPositiveDuration, toTimestamp } from '../convert/time.js';
import { Violations } from '../convert/violations.js';
import { toApproval, toGraceEnd } from '../guards/messages.js';
import { NOBODY, toWaits } from './waits.js';

// ------------------------------------------------------------------------------------------------- requests

/**
 * ListPurges goes through two lists: first the queue, ordered by deadline, then purged streams, ordered by
 * name.
 */
export const PURGE_LIST_STAGE = { queue: 0, purged: 1 } as const;

const validateKey: KeyValidator = (after, stage) => {
  if (stage === PURGE_LIST_STAGE.queue) decodePurgeQueueKey(after);
  else decodeStreamListKey(after);
};

export interface ListPurgesCall {
  /** Undefined: all tenants. */
  readonly tenant: string | undefined;
  readonly name: string | undefined;
  readonly phases: ReadonlySet<PhaseName>;
  readonly pageSize: number;
  readonly position: PagePosition | undefined;
  readonly nextToken: (position: PagePosition) => string;
}

const UNFINISHED: readonly PhaseName[] = Object.values(PurgePhase).filter(
  (phase) => phase !== 'PURGE_PHASE_UNSPECIFIED' && phase !== 'PURGE_PHASE_DONE',
);

export function fromListPurges(request: ListPurgesRequest__Output): ListPurgesCall {
  const violations = new Violations();
  const tenant = tenantFilterOf(request, violations);
  const { name } = request;
  if (name !== undefined) violations.addAll(nameViolations(name, 'unicode', 'name'));
  if (name !== undefined && tenant === undefined)
    violations.add('name', 'cannot be combined with all_tenants');
  const phases = new Set<PhaseName>(request.phases.length === 0 ? UNFINISHED : request.phases);
  request.phases.forEach((phase: string | number, at) => {
    if (typeof phase === 'number' || phase === 'PURGE_PHASE_UNSPECIFIED') {
      violations.add(`phases[${at}]`, `has the unknown value ${phase}`);
    }
  });
  const pageSize = pageSizeOf(request.pageSize, violations);
  const bound = ['ListPurges', tenant ?? null, [...phases].sort(), ...(name === undefined ? [] : [name])];
  const position = decodePageToken(request.pageToken, bound, validateKey, violations);
  violations.throwIfAny();
  return { tenant, name, phases, pageSize, position, nextToken: (next) => encodePageToken(next, bound) };
}

export function fromRetryPurge(request: RetryPurgeRequest__Output): WriteRequest<RetryPurge> {
  const { discardNewWrites } = request;
  return toWrite({ kind: 'retryPurge', ...targetOf(request), discardNewWrites }, request);
}

/** PausePurges and ResumePurges. Without a target: the whole cluster. */
export function fromSetPurgePaused(
  request: PausePurgesRequest__Output | ResumePurgesRequest__Output,
  paused: boolean,
): WriteRequest<SetPurgePaused> {
  const violations = new Violations();
  const { target } = request;
  // In the encoded command, an empty name means the whole cluster. An empty name in a target must never become that.
  if (target) violations.addAll(nameViolations(target.name, 'unicode', 'target.name'));
  violations.throwIfAny();
  const { tenant = '', name } = target ?? {};
  const incarnation = unlessZero(target?.incarnation);
  const reason = 'reason' in request ? unlessEmpty(request.reason) : undefined;
  return toWrite({ kind: 'setPurgePaused', tenant, name, incarnation, paused, reason }, request);
}

// -------------------------------------------------------------------------------------------------- answers

export interface LivePurgeView extends LeaderFacts {
  readonly active: ReadonlyMap<number, ActivePurge>;
  readonly retryingSweeps: ReadonlyMap<number, RetryingSweep>;
}

export function livePurgeView(
  { purge, summary, recovery, nowMs }: LeaderView,
  sessions: LeaderFacts['sessions'],
): LivePurgeView {
  const active = new Map(purge.active.map((each) => [each.incarnation, each]));
  const retryingSweeps = new Map(purge.retryingSweeps.map((sweep) => [sweep.incarnation, sweep]));
  return { purge, summary, recovery, nowMs, sessions, active, retryingSweeps };
}

/** The sessions that a purge waits for after the point of no return. */
export function waitingSessions(record: StreamRecord, live: LivePurgeView | undefined): WaitingSessions {
  const phase = purgePhase(record, live);
  const isEmptied = phase === 'PURGE_PHASE_VERIFYING' && record.purge.emptied !== undefined;
  const isWaiting = isEmptied || phase === 'PURGE_PHASE_DRAINING';
  return (isWaiting ? live?.sessions?.waitingFor(record) : undefined) ?? NOBODY;
}

/** Why a stream in the phase WAITING stays DELETED beyond its first deadline. */
function delayOf(record: StreamRecord, live: LivePurgeView | undefined): string | undefined {
  if (record.awaitsApproval) return undefined;
  if (live !== undefined && stepOf(record, live) === 'CONSENT') return live.sessions?.objectionTo(record);
  return postponedByLeaderMs(record) > 0 && reliesOnClock(record) ? extensionText(record) : undefined;
}

function drainWait({ count, takenUp }: WaitingSessions): DrainWait__Output {
  if (count > 0) return 'DRAIN_WAIT_SESSIONS';
  return takenUp.length > 0 ? 'DRAIN_WAIT_CLIENTS_STILL_SENDING' : 'DRAIN_WAIT_UNSPECIFIED';
}

const WIRE_STOP = {
  paused: 'STOP_REASON_PAUSED',
  restored: 'STOP_REASON_RESTORED',
  stateInDoubt: 'STOP_REASON_STATE_IN_DOUBT',
  storage: 'STOP_REASON_STORAGE_NOT_READY',
  foreignMarker: 'STOP_REASON_FOREIGN_MARKER',
  starting: 'STOP_REASON_LEADER_STARTING',
} as const satisfies Record<PurgeStopKind, StopReason>;

const WIRE_RECOVERY = {
  none: 'RECOVERY_PHASE_NONE',
  writersWait: 'RECOVERY_PHASE_WRITERS_WAIT',
  unfinished: 'RECOVERY_PHASE_UNFINISHED',
} as const satisfies Record<RecoveryPhase, string>;

const WIRE_BASIS = {
  atLeast: 'ESTIMATE_BASIS_AT_LEAST',
  folders: 'ESTIMATE_BASIS_FOLDERS',
  listed: 'ESTIMATE_BASIS_LISTED',
} as const satisfies Record<NonNullable<ActivePurge['estimate']>['basis'], EstimateBasis>;

export type PhaseName = PurgePhase__Output;

const PHASE_OF_STEP = {
  BLOCK: 'PURGE_PHASE_BLOCKED',
  RETRY: 'PURGE_PHASE_RETRYING',
  GRACE_PERIOD: 'PURGE_PHASE_WAITING',
  CONSENT: 'PURGE_PHASE_WAITING',
  DRAIN: 'PURGE_PHASE_DRAINING',
  CONFIRMATION: 'PURGE_PHASE_VERIFYING',
  LEADER: 'PURGE_PHASE_HELD',
  TURN: 'PURGE_PHASE_QUEUED',
  REMOVAL: 'PURGE_PHASE_RUNNING',
} as const satisfies Record<Step, PhaseName>;

/** Undefined while ACTIVE, because there is nothing to purge. Without `live`, this is the committed phase. */
export function purgePhase(record: StreamRecord, live: LivePurgeView | undefined): PhaseName | undefined {
  if (record.state === 'ACTIVE') return undefined;
  if (record.state === 'PURGED') return 'PURGE_PHASE_DONE';
  const { phase, paused, emptied } = record.purge;
  // Holds and approvals have no phases of their own, so that programs from before them still conclude the right thing.
  if (record.hold !== undefined || paused || live?.summary.purgesPaused === true) return 'PURGE_PHASE_PAUSED';
  if (record.awaitsApproval || phase === 'NONE') return 'PURGE_PHASE_WAITING';
  if (live === undefined) return emptied === undefined ? `PURGE_PHASE_${phase}` : 'PURGE_PHASE_VERIFYING';
  const step = stepOf(record, live);
  const work = step === 'REMOVAL' ? live.active.get(record.incarnation)?.step : undefined;
  return work === 'verifying' || work === 'committing' ? 'PURGE_PHASE_VERIFYING' : PHASE_OF_STEP[step];
}

export function toPurgeStatus(record: StreamRecord, live?: LivePurgeView): PurgeStatus__Output | null {
  const phase = purgePhase(record, live);
  if (phase === undefined) return null;
  const { purge } = record;
  const active = live?.active.get(record.incarnation);
  const waiting = waitingSessions(record, live);
  const heldBack = live?.purge.heldBack.get(record.incarnation);
  const failure = record.state === 'PURGED' ? live?.retryingSweeps.get(record.incarnation) : heldBack;
  const { blockedReason } = heldBack ?? purge;
  const delay = phase === 'PURGE_PHASE_WAITING' ? delayOf(record, live) : undefined;
  return {
    phase,
    ...totalsOf(active === undefined ? purge : largerTotals(purge, active)),
    attempts: Math.min(purge.attempts + (isTried(record, live) ? 1 : 0), 0xffff_ffff),
    lastError: failure?.lastError ?? purge.lastError ?? delay ?? '',
    lastErrorTime: toTimestamp(failure?.failedTimeMs ?? purge.lastErrorTimeMs),
    nextAttemptTime: toTimestamp(failure?.nextTryTimeMs ?? nextAttemptTimeMs(record)),
    blockedReason: `BLOCKED_REASON_${blockedReason === 'NONE' ? 'UNSPECIFIED' : blockedReason}`,
    beginTime: toTimestamp(purge.beginTimeMs),
    pauseTime: toTimestamp(purge.pauseTimeMs),
    pause: toPause(purge.pause),
    laterPause: toPause(purge.laterPause),
    lateObjectsDeleted: record.sweep.objectsFound,
    waitingSessions: waiting.count,
    drainTime: toTimestamp(purge.drainTimeMs),
    drainWait: drainWait(purge.emptied === undefined ? waiting : NOBODY),
    emptiedRevision: purge.emptied?.revision ?? 0,
    wasEmptied: purge.wasEmptied === true,
    discardNewWrites: purge.discardNewWrites,
    awaitsApproval: record.awaitsApproval === true,
    approval: toApproval(record.approval),
    graceEnd: toGraceEnd(record.graceEnd),
    gracePeriodRaised: record.gracePeriodRaised === true,
    lateEvents: toLateEvents(record),
    deleteNote: record.deleteNote ?? '',
    waitsFor: live === undefined ? [] : toWaits(record, live),
  };
}

function toLateEvents({ lateEvents }: StreamRecord): PurgeStatus__Output['lateEvents'] {
  if (lateEvents === undefined) return null;
  const { firstTimeMs, latestTimeMs, sender } = lateEvents;
  return { firstTime: toTimestamp(firstTimeMs), latestTime: toTimestamp(latestTimeMs), sender };
}

/**
 * The catalog counts only failed attempts. One more is running now, or was the last one, which proved the
 * prefix empty.
 */
function isTried({ state, incarnation, purge }: StreamRecord, live: LivePurgeView | undefined): boolean {
  if (state === 'PURGED' || purge.emptied !== undefined) return true;
  return live === undefined ? purge.phase === 'RUNNING' : live.active.has(incarnation);
}

function nextAttemptTimeMs({ state, purge, sweep }: StreamRecord): number | undefined {
  return state === 'PURGED' ? sweep.nextTimeMs : purge.nextAttemptTimeMs;
}

/** Null while there is no listing. */
export function toEstimate(active: ActivePurge | undefined): PurgeEstimate__Output | null {
  if (active?.estimate === undefined) return null;
  const { basis, objectsLeft } = active.estimate;
  const { objectsPerSecond } = active;
  return {
    basis: WIRE_BASIS[basis],
    objectsLeft,
    timeLeft: objectsPerSecond > 0 ? toDuration((objectsLeft / objectsPerSecond) * 1000) : null,
  };
}

export function toStoreLoad(purges: LivePurges): StoreLoad__Output {
  return { ...purges, quiet: toPositiveDuration(purges.quietMs) };
}

/** Each stream is counted once by its phase. Individually paused streams are also counted as paused. */
export function toPurgeSummary({
  summary,
  purge: purges,
  clientsStillSending,
}: Pick<LeaderView, 'summary' | 'purge' | 'clientsStillSending'>): PurgeSummary__Output {
  const { blockedChecks } = purges;
  return {
    waiting: summary.streams.DELETED - purges.heldBack.size,
    running: summary.purges.RUNNING,
    retrying: summary.purges.RETRYING + purges.heldBack.size - blockedChecks,
    blocked: summary.purges.BLOCKED + blockedChecks,
    draining: summary.purges.DRAINING,
    paused: summary.pausedStreams,
    clusterPaused: summary.purgesPaused || purges.lacksRecentLook === true,
    pauseReason: summary.purgesPaused ? pauseReason(summary) : 'PAUSE_REASON_UNSPECIFIED',
    clusterPause: toPause(summary.pause),
    oldestPendingAge: toPositiveDuration(purges.oldestPendingAgeMs),
    objectsDeletedTotal: summary.objectsDeletedTotal,
    bytesDeletedTotal: summary.bytesDeletedTotal,
    lateObjectsTotal: summary.objectsSweptTotal,
    stopReason: purges.stopKind === undefined ? 'STOP_REASON_UNSPECIFIED' : WIRE_STOP[purges.stopKind],
    stopMessage: purges.notReadyReason ?? '',
    sweepsRetrying: purges.retryingSweeps.filter(({ isKept }) => isKept !== true).length,
    clientsStillSending,
    rebornStreams: purges.rebornStreams.length,
    recoveryPhase: WIRE_RECOVERY[recoveryPhaseOf(summary)],
  };
}

function toPause(pause: Pause | undefined): Pause__Output | null {
  if (pause === undefined) return null;
  return { reason: pause.reason, pausedBy: pause.by ?? '', pauseTime: toTimestamp(pause.timeMs) };
}

function pauseReason({
  pausedByRestore,
}: LeaderView['summary']): 'PAUSE_REASON_OPERATOR' | 'PAUSE_REASON_RESTORED' {
  return pausedByRestore ? 'PAUSE_REASON_RESTORED' : 'PAUSE_REASON_OPERATOR';
}
