/**
 * Purges: validates their requests, and converts their state to messages. That state is the committed progress, refined by what the
 * leader knows now, because the leader deliberately commits progress only rarely.
 */
import { decodePurgeQueueKey, decodeStreamListKey } from '../../catalog/keys.js';
import { nameViolations } from '../../catalog/names.js';
import { largerTotals, totalsOf } from '../../catalog/purges/totals.js';
import { reliesOnClock, tombstoneOf } from '../../catalog/streams/milestones.js';
import type { CatalogSummary, Pause, RetryPurge, SetPurgePaused, StreamRecord } from '../../catalog/types.js';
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
import type { LeaderSessions, WaitingSessions } from '../../node/api/session-api.js';
import type {
  ActivePurge,
  PurgeStatus as LivePurges,
  PurgeStopKind,
  RetryingSweep,
} from '../../purge/purge-status.js';
import { unlessEmpty, unlessZero } from '../../../shared/absent.js';
import { assertNever } from '../../../shared/assert.js';
import { extensionText } from '../../../shared/vocabulary/extended-grace.js';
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
  const phases = new Set<PhaseName>(request.phases.length === 0 ? UNFINISHED : request.phases);
  request.phases.forEach((phase: string | number, at) => {
    if (typeof phase === 'number' || phase === 'PURGE_PHASE_UNSPECIFIED') {
      violations.add(`phases[${at}]`, `has the unknown value ${phase}`);
    }
  });
  const pageSize = pageSizeOf(request.pageSize, violations);
  const bound = ['ListPurges', tenant ?? null, [...phases].sort()];
  const position = decodePageToken(request.pageToken, bound, validateKey, violations);
  violations.throwIfAny();
  return { tenant, phases, pageSize, position, nextToken: (next) => encodePageToken(next, bound) };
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

/** Only the leader has this information. */
export interface LivePurgeView {
  readonly purges: LivePurges;
  readonly purgesPaused: boolean;
  readonly nowMs: number;
  readonly active: ReadonlyMap<number, ActivePurge>;
  readonly retryingSweeps: ReadonlyMap<number, RetryingSweep>;
  /** Sessions that delay the purge of a DRAINING stream: it begins only when every session has drained it (P3). */
  readonly waitingFor: (record: StreamRecord) => WaitingSessions;
  readonly objectionTo: (record: StreamRecord) => string | undefined;
}

export function livePurgeView(
  purges: LivePurges,
  summary: CatalogSummary,
  nowMs: number,
  sessions: Pick<LeaderSessions, 'waitingFor' | 'objectionTo'> | undefined,
): LivePurgeView {
  const active = new Map(purges.active.map((purge) => [purge.incarnation, purge]));
  const waitingFor = (record: StreamRecord): WaitingSessions => sessions?.waitingFor(record) ?? NOBODY;
  const retryingSweeps = new Map(purges.retryingSweeps.map((sweep) => [sweep.incarnation, sweep]));
  const objectionTo = (record: StreamRecord): string | undefined => sessions?.objectionTo(record);
  return {
    purges,
    purgesPaused: summary.purgesPaused,
    nowMs,
    active,
    retryingSweeps,
    waitingFor,
    objectionTo,
  };
}

const NOBODY: WaitingSessions = { count: 0, nodeIds: [], silentNodeIds: [], takenUp: [] };

/** The sessions that a purge waits for after the point of no return. */
export function waitingSessions(record: StreamRecord, live: LivePurgeView | undefined): WaitingSessions {
  const phase = purgePhase(record, live);
  const isEmptied = phase === 'PURGE_PHASE_VERIFYING' && record.purge.emptied !== undefined;
  return live !== undefined && (isEmptied || phase === 'PURGE_PHASE_DRAINING')
    ? live.waitingFor(record)
    : NOBODY;
}

function isInGrace(record: StreamRecord, live: LivePurgeView): boolean {
  const aheadMs = reliesOnClock(record) ? live.purges.committedAheadMs : 0;
  return live.nowMs - aheadMs < tombstoneOf(record).purgeAfterMs;
}

/** Why a stream in the phase WAITING stays DELETED although it is due. */
function objectionTo(record: StreamRecord, live: LivePurgeView | undefined): string | undefined {
  if (live === undefined || record.awaitsApproval || isInGrace(record, live)) return undefined;
  return live.objectionTo(record);
}

function extensionOf(record: StreamRecord): string | undefined {
  if (record.deleteLagMs === undefined || record.awaitsApproval || !reliesOnClock(record)) return undefined;
  return extensionText(record, tombstoneOf(record).purgeAfterMs);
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

const WIRE_BASIS = {
  atLeast: 'ESTIMATE_BASIS_AT_LEAST',
  folders: 'ESTIMATE_BASIS_FOLDERS',
  listed: 'ESTIMATE_BASIS_LISTED',
} as const satisfies Record<NonNullable<ActivePurge['estimate']>['basis'], EstimateBasis>;

export type PhaseName = PurgePhase__Output;

/** Undefined while ACTIVE, because there is nothing to purge. */
export function purgePhase(record: StreamRecord, live: LivePurgeView | undefined): PhaseName | undefined {
  if (record.state === 'ACTIVE') return undefined;
  if (record.state === 'PURGED') return 'PURGE_PHASE_DONE';
  // Holds and approvals have no phases of their own, so that programs from before them still conclude the right thing.
  if (record.hold !== undefined || record.purge.paused || live?.purgesPaused === true)
    return 'PURGE_PHASE_PAUSED';
  if (record.awaitsApproval) return 'PURGE_PHASE_WAITING';
  const heldBack = live?.purges.heldBack.get(record.incarnation);
  if (heldBack !== undefined)
    return heldBack.blockedReason === 'NONE' ? 'PURGE_PHASE_RETRYING' : 'PURGE_PHASE_BLOCKED';
  // HELD applies only to purges that would run now. One that waits for its time or is blocked keeps its own
  // phase.
  const ready = live?.purges.stopKind === undefined ? 'PURGE_PHASE_QUEUED' : 'PURGE_PHASE_HELD';
  switch (record.purge.phase) {
    case 'NONE':
    case 'WAITING':
      if (live === undefined || isInGrace(record, live)) return 'PURGE_PHASE_WAITING';
      return live.objectionTo(record) === undefined ? ready : 'PURGE_PHASE_WAITING';
    case 'DRAINING': {
      if (live === undefined) return 'PURGE_PHASE_DRAINING';
      const { count, takenUp } = live.waitingFor(record);
      return count + takenUp.length > 0 ? 'PURGE_PHASE_DRAINING' : ready;
    }
    case 'RUNNING': {
      if (record.purge.emptied !== undefined) return 'PURGE_PHASE_VERIFYING';
      if (live === undefined) return 'PURGE_PHASE_RUNNING';
      const active = live.active.get(record.incarnation);
      if (active === undefined) return ready;
      return active.step === 'verifying' || active.step === 'committing'
        ? 'PURGE_PHASE_VERIFYING'
        : 'PURGE_PHASE_RUNNING';
    }
    case 'RETRYING':
      return 'PURGE_PHASE_RETRYING';
    case 'BLOCKED':
      return 'PURGE_PHASE_BLOCKED';
    case 'DONE':
      return 'PURGE_PHASE_DONE';
    default:
      return assertNever(record.purge.phase);
  }
}

export function toPurgeStatus(record: StreamRecord, live?: LivePurgeView): PurgeStatus__Output | null {
  const phase = purgePhase(record, live);
  if (phase === undefined) return null;
  const { purge } = record;
  const active = live?.active.get(record.incarnation);
  const waiting = waitingSessions(record, live);
  const heldBack = live?.purges.heldBack.get(record.incarnation);
  const failure = record.state === 'PURGED' ? live?.retryingSweeps.get(record.incarnation) : heldBack;
  const { blockedReason } = heldBack ?? purge;
  const waitReason =
    phase === 'PURGE_PHASE_WAITING' ? (objectionTo(record, live) ?? extensionOf(record)) : undefined;
  return {
    phase,
    ...totalsOf(active === undefined ? purge : largerTotals(purge, active)),
    attempts: Math.min(purge.attempts + (isTried(record, live) ? 1 : 0), 0xffff_ffff),
    lastError: failure?.lastError ?? purge.lastError ?? waitReason ?? '',
    lastErrorTime: toTimestamp(failure?.failedTimeMs ?? purge.lastErrorTimeMs),
    nextAttemptTime: toTimestamp(failure?.nextTryTimeMs ?? nextAttemptTimeMs(record)),
    blockedReason: `BLOCKED_REASON_${blockedReason === 'NONE' ? 'UNSPECIFIED' : blockedReason}`,
    beginTime: toTimestamp(purge.beginTimeMs),
    pauseTime: toTimestamp(purge.pauseTimeMs),
    pause: toPause(purge.pause),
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
