/**
 * Converts messages to the client's own types (`client/types.ts`): streams and purges. `cluster.ts` converts the status
 * of the cluster. These functions are pure and never throw. Values from a newer server become 'UNKNOWN' or are ignored.
 */
import type { Duration, Duration__Output } from '../../generated/google/protobuf/Duration.js';
import type { Timestamp, Timestamp__Output } from '../../generated/google/protobuf/Timestamp.js';
import type { Approval__Output } from '../../generated/sexton/v1/Approval.js';
import type { Purge__Output } from '../../generated/sexton/v1/Purge.js';
import type { PurgeEstimate__Output } from '../../generated/sexton/v1/PurgeEstimate.js';
import type { PurgeStatus__Output } from '../../generated/sexton/v1/PurgeStatus.js';
import type { PurgeSummary__Output } from '../../generated/sexton/v1/PurgeSummary.js';
import type { StoreLoad__Output } from '../../generated/sexton/v1/StoreLoad.js';
import type { Stream__Output } from '../../generated/sexton/v1/Stream.js';
import type { StreamEvent__Output } from '../../generated/sexton/v1/StreamEvent.js';
import type { Received } from '../../rpc/received.js';
import {
  BLOCKED_REASONS,
  DRAIN_WAITS,
  ESTIMATE_BASES,
  PAUSE_REASONS,
  PURGE_PHASES,
  STOP_REASONS,
  STREAM_EVENT_TYPES,
  STREAM_STATES,
} from '../../shared/enum-names.js';
import type {
  Approval,
  Purge,
  PurgeEstimate,
  PurgeStatus,
  PurgeSummary,
  StoreLoad,
  Stream,
  StreamEvent,
  StreamState,
} from '../types.js';

// ------------------------------------------------------------------------------------ small values

/** Returns undefined if the field is absent. */
export function timeMs(timestamp: Timestamp__Output | null | undefined): number | undefined {
  return timestamp ? timestamp.seconds * 1000 + Math.floor(timestamp.nanos / 1_000_000) : undefined;
}

/**
 * Keeps fractions, because a disk write may take a third of a millisecond. Returns undefined if the field is absent.
 */
export function durationMs(duration: Duration__Output | null | undefined): number | undefined {
  return duration ? duration.seconds * 1000 + duration.nanos / 1_000_000 : undefined;
}

export function wireDuration(ms: number): Duration {
  const seconds = Math.trunc(ms / 1000);
  return { seconds, nanos: Math.round((ms - seconds * 1000) * 1_000_000) };
}

export function wireTimestamp(ms: number): Timestamp {
  const seconds = Math.floor(ms / 1000);
  return { seconds, nanos: Math.floor(ms - seconds * 1000) * 1_000_000 };
}

export function hex(bytes: Uint8Array | string): string {
  return typeof bytes === 'string' ? bytes : Buffer.from(bytes).toString('hex');
}

/**
 * Returns the name of an enum value without its prefix. Returns undefined for UNSPECIFIED, and 'UNKNOWN' for a value
 * that is not in `known`. (A value that only a newer server knows arrives as a number.)
 */
export function enumName<Name extends string>(
  value: string | number,
  prefix: string,
  known: readonly Name[],
): Name | 'UNKNOWN' | undefined {
  if (typeof value !== 'string' || !value.startsWith(prefix)) return 'UNKNOWN';
  const suffix = value.slice(prefix.length);
  return suffix === 'UNSPECIFIED' ? undefined : (known.find((name) => name === suffix) ?? 'UNKNOWN');
}

// ----------------------------------------------------------------------------------------- streams

export function streamState(value: string | number): StreamState {
  return enumName(value, 'STREAM_STATE_', STREAM_STATES) ?? 'UNKNOWN';
}

export function toStream(wire: Received<Stream__Output>): Stream {
  return {
    tenant: wire.tenant,
    name: wire.name,
    incarnation: wire.incarnation,
    state: streamState(wire.state),
    prefix: wire.prefix,
    labels: wire.labels,
    revision: wire.revision,
    etag: wire.etag,
    tombstoneRevision: wire.tombstoneRevision === 0 ? undefined : wire.tombstoneRevision,
    drainRevision: wire.drainRevision === 0 ? undefined : wire.drainRevision,
    createdBy: wire.createdBy,
    deletedBy: wire.deletedBy,
    createTimeMs: timeMs(wire.createTime),
    deleteTimeMs: timeMs(wire.deleteTime),
    purgeAfterMs: timeMs(wire.purgeAfter),
    purgeTimeMs: timeMs(wire.purgeTime),
    reusableAfterMs: timeMs(wire.reusableAfter),
    purge: wire.purge ? toPurgeStatus(wire.purge) : undefined,
    hold: wire.hold
      ? { reason: wire.hold.reason, heldBy: wire.hold.heldBy, holdTimeMs: timeMs(wire.hold.holdTime) }
      : undefined,
  };
}

function toPurgeStatus(wire: Received<PurgeStatus__Output>): PurgeStatus {
  return {
    phase: enumName(wire.phase, 'PURGE_PHASE_', PURGE_PHASES) ?? 'UNKNOWN',
    objectsDeleted: wire.objectsDeleted,
    bytesDeleted: wire.bytesDeleted,
    uploadsAborted: wire.uploadsAborted,
    attempts: wire.attempts,
    lastError: wire.lastError,
    lastErrorTimeMs: timeMs(wire.lastErrorTime),
    nextAttemptTimeMs: timeMs(wire.nextAttemptTime),
    blockedReason: enumName(wire.blockedReason, 'BLOCKED_REASON_', BLOCKED_REASONS),
    beginTimeMs: timeMs(wire.beginTime),
    pauseTimeMs: timeMs(wire.pauseTime),
    lateObjectsDeleted: wire.lateObjectsDeleted,
    waitingSessions: wire.waitingSessions,
    drainTimeMs: timeMs(wire.drainTime),
    drainWait: enumName(wire.drainWait, 'DRAIN_WAIT_', DRAIN_WAITS),
    discardNewWrites: wire.discardNewWrites,
    awaitsApproval: wire.awaitsApproval ?? false,
    approval: toApproval(wire.approval),
    gracePeriodRaised: wire.gracePeriodRaised ?? false,
    versionsDeleted: wire.versionsDeleted ?? 0,
  };
}

export function toApproval(wire: Approval__Output | null | undefined): Approval | undefined {
  return wire ? { approvedBy: wire.approvedBy, approveTimeMs: timeMs(wire.approveTime) } : undefined;
}

/** Returns undefined for an event type that this client does not know. The revision of the event still counts. */
export function toEvent(wire: Received<StreamEvent__Output>): StreamEvent | undefined {
  const type = enumName(wire.type, 'STREAM_EVENT_TYPE_', STREAM_EVENT_TYPES);
  if (type === undefined || type === 'UNKNOWN' || !wire.stream) return undefined;
  return { kind: 'event', type, revision: wire.revision, stream: toStream(wire.stream) };
}

// ------------------------------------------------------------------------------------------ purges

export function toPurge(wire: Purge__Output): Purge | undefined {
  if (!wire.stream) return undefined;
  return {
    stream: toStream(wire.stream),
    waitingNodeIds: wire.waitingNodeIds,
    silentNodeIds: wire.silentNodeIds,
    objectsPerSecond: wire.objectsPerSecond,
    bytesPerSecond: wire.bytesPerSecond,
    estimate: wire.estimate ? toEstimate(wire.estimate) : undefined,
    willFree: wire.willFree ?? undefined,
    takenUp: wire.takenUp.map(({ nodeId, lastSeenTime }) => ({
      nodeId,
      lastSeenTimeMs: timeMs(lastSeenTime),
    })),
  };
}

function toEstimate({ basis, objectsLeft, timeLeft }: PurgeEstimate__Output): PurgeEstimate {
  return {
    basis: enumName(basis, 'ESTIMATE_BASIS_', ESTIMATE_BASES) ?? 'UNKNOWN',
    objectsLeft,
    timeLeftMs: durationMs(timeLeft),
  };
}

export function toStoreLoad(wire: StoreLoad__Output | null | undefined): StoreLoad {
  return {
    requestsInFlight: wire?.requestsInFlight ?? 0,
    concurrencyLimit: wire?.concurrencyLimit ?? 0,
    concurrencyMax: wire?.concurrencyMax ?? 0,
    requestsPerSecondMax: wire?.requestsPerSecondMax ?? 0,
    requestsPerSecond: wire?.requestsPerSecond ?? 0,
    requestsWaiting: wire?.requestsWaiting ?? 0,
    throttledTotal: wire?.throttledTotal ?? 0,
    quietMs: durationMs(wire?.quiet),
  };
}

export function toPurgeSummary(wire: PurgeSummary__Output | null | undefined): PurgeSummary {
  return {
    waiting: wire?.waiting ?? 0,
    running: wire?.running ?? 0,
    retrying: wire?.retrying ?? 0,
    blocked: wire?.blocked ?? 0,
    paused: wire?.paused ?? 0,
    clusterPaused: wire?.clusterPaused ?? false,
    pauseReason: wire ? enumName(wire.pauseReason, 'PAUSE_REASON_', PAUSE_REASONS) : undefined,
    oldestPendingAgeMs: durationMs(wire?.oldestPendingAge),
    objectsDeletedTotal: wire?.objectsDeletedTotal ?? 0,
    bytesDeletedTotal: wire?.bytesDeletedTotal ?? 0,
    lateObjectsTotal: wire?.lateObjectsTotal ?? 0,
    stopReason: wire ? enumName(wire.stopReason, 'STOP_REASON_', STOP_REASONS) : undefined,
    stopMessage: wire?.stopMessage ?? '',
    sweepsRetrying: wire?.sweepsRetrying ?? 0,
    draining: wire?.draining ?? 0,
    clientsStillSending: wire?.clientsStillSending ?? 0,
    rebornStreams: wire?.rebornStreams ?? 0,
  };
}
