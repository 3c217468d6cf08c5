/** Converts the answers of the leader and of the members to what the status page shows. */
import type { Alarm__Output } from '../../generated/sexton/v1/Alarm.js';
import type { GetNodeStatusResponse__Output } from '../../generated/sexton/v1/GetNodeStatusResponse.js';
import type { MemberLink__Output } from '../../generated/sexton/v1/MemberLink.js';
import type { MemberProgress__Output } from '../../generated/sexton/v1/MemberProgress.js';
import type { ObjectStoreStatus__Output } from '../../generated/sexton/v1/ObjectStoreStatus.js';
import type { Pause__Output } from '../../generated/sexton/v1/Pause.js';
import type { Purge__Output } from '../../generated/sexton/v1/Purge.js';
import type { Session__Output } from '../../generated/sexton/v1/Session.js';
import type { Stream__Output } from '../../generated/sexton/v1/Stream.js';
import { durationMs } from '../../rpc/plain-values.js';
import { alarmAdvice, describeAlarm, worstFirst } from '../../shared/vocabulary/alarm-table.js';
import { blockedLabel } from '../../shared/vocabulary/deleted-stream.js';
import { holderOf } from '../../shared/vocabulary/session-holders.js';
import { fromTimestamp } from '../../service/server/convert/time.js';
import type {
  AlarmRow,
  LeaderPart,
  MemberRole,
  MemberRow,
  NextPurgeRow,
  PauseFacts,
  PhaseName,
  PurgeRow,
  SessionRow,
  StorePart,
  StreamStateName,
} from './status-document.js';
import type { LeaderAnswer } from './status-sources.js';

const ALARMS_MAX = 100;

type NodeStatus = GetNodeStatusResponse__Output;

export function toLeaderPart(
  { status, purges, sessions }: LeaderAnswer,
  asOfTimeMs: number | undefined,
): LeaderPart {
  const { summary } = purges;
  const { nextPurge } = status;
  const streams = { ACTIVE: 0, DELETED: 0, PURGING: 0, PURGED: 0 };
  for (const { state, count } of status.streamCounts)
    streams[withoutPrefix(state, 'STREAM_STATE_') as StreamStateName] = count;
  return {
    memberId: status.leader?.memberId ?? 0,
    address: status.leader?.address ?? '',
    term: status.term,
    sinceTimeMs: fromTimestamp(status.leaderSince) ?? 0,
    asOfTimeMs: asOfTimeMs ?? 0,
    commitIndex: status.commitIndex,
    revision: status.revision,
    membershipChangePending: status.membershipChangePending,
    unreportedVoters: status.members.filter(
      ({ member, alarmsReported }) => member?.role === 'MEMBER_ROLE_VOTER' && !alarmsReported,
    ).length,
    features: {
      level: status.featureLevel,
      levelMax: status.featureLevelMax,
      waitsFor: status.featureLevelWaitsFor,
    },
    streams,
    purges: {
      rows: purges.purges.map(toPurgeRow),
      hasMore: purges.nextPageToken !== '',
      next: nextPurge && {
        stream: nextPurge.stream && toNextPurgeRow(nextPurge.stream),
        streamCount: nextPurge.streamCount,
      },
      stopMessage: summary?.stopMessage ?? '',
      pause: toPauseFacts(summary?.clusterPause ?? {}),
      objectsDeleted: summary?.objectsDeletedTotal ?? 0,
      bytesDeleted: summary?.bytesDeletedTotal ?? 0,
      lateObjects: summary?.lateObjectsTotal ?? 0,
      sweepsRetrying: summary?.sweepsRetrying ?? 0,
    },
    sessions: {
      open: status.openSessions,
      rows: sessions?.map((each) => toSessionRow(each, status.alarms)) ?? null,
    },
    store: toStorePart(status.objectStore),
  };
}

function toNextPurgeRow(stream: Stream__Output): NextPurgeRow {
  const { tenant, name, incarnation, prefix, deletedBy, state, purgeAfter } = stream;
  const purgeAfterMs = state === 'STREAM_STATE_DELETED' ? (fromTimestamp(purgeAfter) ?? 0) : null;
  return { tenant, name, incarnation, prefix, deletedBy, purgeAfterMs };
}

const BASIS = {
  ESTIMATE_BASIS_AT_LEAST: 'atLeast',
  ESTIMATE_BASIS_FOLDERS: 'about',
  ESTIMATE_BASIS_LISTED: 'exactly',
} as const;

export function toPurgeRow(purge: Purge__Output): PurgeRow {
  const { stream, estimate, waitingNodeIds, silentNodeIds, unsettledNodeIds } = purge;
  const status = stream?.purge;
  const phase = withoutPrefix(status?.phase, 'PURGE_PHASE_') as PhaseName;
  const nextTime = phase === 'WAITING' ? stream?.purgeAfter : (purge.waitEndTime ?? status?.nextAttemptTime);
  const basis = BASIS[estimate?.basis as keyof typeof BASIS];
  return {
    tenant: stream?.tenant ?? '',
    name: stream?.name ?? '',
    incarnation: stream?.incarnation ?? 0,
    prefix: stream?.prefix ?? '',
    phase,
    isHeld: Boolean(stream?.hold),
    pause: toPauseFacts(status?.pause ?? { pauseTime: status?.pauseTime ?? null }),
    awaitsApproval: status?.awaitsApproval ?? false,
    deletedBy: stream?.deletedBy ?? '',
    objectsDeleted: status?.objectsDeleted ?? 0,
    bytesDeleted: status?.bytesDeleted ?? 0,
    objectsPerSecond: purge.objectsPerSecond,
    willFree: purge.willFree && { objects: purge.willFree.objectCount, bytes: purge.willFree.byteCount },
    attempts: status?.attempts ?? 0,
    left:
      estimate === null || basis === undefined
        ? null
        : { basis, objects: estimate.objectsLeft, timeMs: durationMs(estimate.timeLeft) ?? null },
    nextTimeMs: fromTimestamp(nextTime ?? null) ?? 0,
    blockedReason: blockedLabel(
      withoutPrefix(status?.blockedReason, 'BLOCKED_REASON_'),
      status?.lastError ?? '',
    ),
    lastError: status?.lastError ?? '',
    waitingSessions: status?.waitingSessions ?? 0,
    nodes: waitingNodeIds.map((id) => ({
      id,
      isSilent: silentNodeIds.includes(id),
      hasFailedUpload: unsettledNodeIds.includes(id),
    })),
    takenUp: purge.takenUp.map(({ nodeId, lastSeenTime }) => ({
      id: nodeId,
      lastSeenTimeMs: fromTimestamp(lastSeenTime) ?? 0,
    })),
  };
}

function toPauseFacts({
  reason = '',
  pausedBy = '',
  pauseTime = null,
}: Partial<Pause__Output>): PauseFacts | null {
  const pauseTimeMs = fromTimestamp(pauseTime);
  return pauseTimeMs === undefined ? null : { reason, pausedBy, pauseTimeMs };
}

function toSessionRow(session: Session__Output, alarms: readonly Alarm__Output[]): SessionRow {
  const isOpen = session.state === 'SESSION_STATE_OPEN';
  const holder = holderOf({
    ...session,
    nodeKind: withoutPrefix(session.nodeKind, 'NODE_KIND_') || undefined,
  });
  // The helper reports a version only while it can use the node. Without the alarm, it may just have started.
  const isUnidentified =
    holder === 'helper' && session.libraryLevel !== undefined && session.nodeVersion === undefined;
  return {
    id: session.sessionId,
    nodeId: session.nodeId,
    isOpen,
    isNodeDown: isOpen && isUnidentified && alarms.some(({ kind }) => kind === 'ALARM_KIND_INGEST_NODE_DOWN'),
    openTimeMs: fromTimestamp(session.openTime) ?? 0,
    leaseMs: durationMs(session.leaseRemaining) ?? 0,
    waitingPurges: session.waitingPurges,
    takenUpStreams: session.takenUpStreams,
  };
}

function toStorePart(store: ObjectStoreStatus__Output | null): StorePart {
  const load = store?.load;
  return {
    description: store?.description ?? '',
    problem: store?.problem ?? '',
    probeTimeMs: fromTimestamp(store?.probeTime ?? null) ?? 0,
    deleteBatchMax: store?.deleteBatchLimit ?? 0,
    isVersioned: store?.versioned ?? false,
    clockOffsetMs: durationMs(store?.clockOffset) ?? null,
    clockErrorMs: durationMs(store?.clockOffsetError) ?? null,
    requestsInFlight: load?.requestsInFlight ?? 0,
    requestsWaiting: load?.requestsWaiting ?? 0,
    concurrencyLimit: load?.concurrencyLimit ?? 0,
    concurrencyMax: load?.concurrencyMax ?? 0,
    requestsPerSecond: load?.requestsPerSecond ?? 0,
    requestsPerSecondMax: load?.requestsPerSecondMax ?? 0,
    throttledTotal: load?.throttledTotal ?? 0,
    quietMs: durationMs(load?.quiet) ?? 0,
  };
}

/** The alarms of the leader and of each member, once each. The worst come first, so that the limit omits only the mildest. */
export function toAlarms(
  leader: LeaderAnswer | undefined,
  members: readonly (NodeStatus | undefined)[],
): { readonly alarms: readonly AlarmRow[]; readonly alarmsOmitted: number } {
  const found = new Map<string, AlarmRow>();
  const ofLeader = leader?.status.alarms ?? [];
  // A member and the leader may describe one condition with different figures.
  const others = members
    .flatMap((status) => status?.alarms ?? [])
    .filter(
      ({ kind, memberId }) => !ofLeader.some((each) => each.kind === kind && each.memberId === memberId),
    );
  for (const alarm of [...ofLeader, ...others]) {
    const row = toAlarm(alarm);
    const key = JSON.stringify([row.kind, row.memberId, row.message]);
    if (!found.has(key)) found.set(key, row);
  }
  const alarms = worstFirst([...found.values()]);
  return { alarms: alarms.slice(0, ALARMS_MAX), alarmsOmitted: Math.max(0, alarms.length - ALARMS_MAX) };
}

function toAlarm({ kind: wireKind, memberId, message, raiseTime }: Alarm__Output): AlarmRow {
  const kind = withoutPrefix(wireKind, 'ALARM_KIND_');
  const { severity, title } = describeAlarm(kind);
  return {
    kind,
    severity,
    title,
    advice: alarmAdvice(kind, memberId),
    memberId,
    message,
    raiseTimeMs: fromTimestamp(raiseTime) ?? 0,
  };
}

const ROLES: Readonly<Record<string, MemberRole>> = {
  NODE_ROLE_LEADER: 'leader',
  NODE_ROLE_FOLLOWER: 'follower',
  NODE_ROLE_PRE_CANDIDATE: 'candidate',
  NODE_ROLE_CANDIDATE: 'candidate',
  NODE_ROLE_LEARNER: 'learner',
  NODE_ROLE_JOINING: 'joining',
  NODE_ROLE_REMOVED: 'removed',
};

interface OwnAnswer {
  readonly value: NodeStatus | undefined;
  readonly asOfTimeMs: number | undefined;
  readonly problem: string | undefined;
}

export interface MemberFacts {
  readonly id: number;
  readonly address: string;
  readonly isVoter: boolean;
  /** What it says about itself. */
  readonly own: OwnAnswer | undefined;
  /** What the leader says about it. Undefined: there is no leader. */
  readonly progress: MemberProgress__Output | undefined;
  /** What this node measures. Undefined: it is this node. */
  readonly link: MemberLink__Output | undefined;
}

export function toMemberRow({ id, address, isVoter, own, progress, link }: MemberFacts): MemberRow {
  const status = own?.value;
  const measured = progress ?? link;
  const errorMs = durationMs(measured?.clockOffsetError) ?? null;
  return {
    id,
    address,
    isVoter,
    role: status === undefined ? null : (ROLES[status.role] ?? null),
    term: status?.term ?? null,
    diskSyncP50Ms: durationMs(status?.diskSyncP50) ?? null,
    diskSyncP99Ms: durationMs(status?.diskSyncP99) ?? null,
    diskFreeBytes: status?.diskFreeBytes || null,
    version: status?.version ?? '',
    asOfTimeMs: own?.asOfTimeMs ?? 0,
    problem: own?.problem ?? '',
    isSilent: progress?.reachable === false,
    // The distance is unknown until the member has stored something for this leader.
    entriesBehind: progress === undefined || progress.matchIndex === 0 ? null : progress.trailingEntries,
    lastContactMs: durationMs(progress === undefined ? link?.lastHeard : progress.lastContact) ?? null,
    // The error of a measured clock is half of the round trip in which it was measured.
    roundTripMs: errorMs === null ? null : 2 * errorMs,
    clockOffsetMs: durationMs(measured?.clockOffset) ?? null,
    note: noteOf(progress),
  };
}

function noteOf(progress: MemberProgress__Output | undefined): string {
  if (progress === undefined) return '';
  const { snapshotBytesSent: sent, snapshotBytesApproximate: whole, promotable } = progress;
  if (whole > 0) return `receives a snapshot, ${Math.min(99, Math.floor((100 * sent) / whole))} %`;
  return promotable ? 'can be promoted' : progress.promotionObstacle;
}

/** UNSPECIFIED, and a value that this version does not know, become ''. */
export function withoutPrefix(value: string | number | undefined, prefix: string): string {
  const name = typeof value === 'string' && value.startsWith(prefix) ? value.slice(prefix.length) : '';
  return name === 'UNSPECIFIED' ? '' : name;
}
