/** The cluster: validates changes of membership, and converts the views of the leader and of a node to messages. */
import type { BackupStatus } from '../../backup/watched-place.js';
import { STREAM_STATES } from '../../catalog/types.js';
import type { AddMemberRequest__Output } from '../../../generated/sexton/v1/AddMemberRequest.js';
import type { Alarm__Output } from '../../../generated/sexton/v1/Alarm.js';
import type { GetLeaderStatusResponse__Output } from '../../../generated/sexton/v1/GetLeaderStatusResponse.js';
import type { GetNodeStatusResponse__Output } from '../../../generated/sexton/v1/GetNodeStatusResponse.js';
import type { Member__Output } from '../../../generated/sexton/v1/Member.js';
import type { MemberLink__Output } from '../../../generated/sexton/v1/MemberLink.js';
import type { MemberProgress__Output } from '../../../generated/sexton/v1/MemberProgress.js';
import type { NodeRole__Output } from '../../../generated/sexton/v1/NodeRole.js';
import type { ObjectStoreStatus__Output } from '../../../generated/sexton/v1/ObjectStoreStatus.js';
import type { AlarmView } from '../../node/api/alarm.js';
import type {
  LeaderView,
  LinkView,
  MemberView,
  NewMember,
  NodeView,
  PeerView,
} from '../../node/api/cluster-api.js';
import type { PendingRetentions } from '../../node/api/retentions-api.js';
import type { Configuration, Member, MemberId, Role } from '../../raft/types.js';
import { unlessEmpty, unlessZero } from '../../../shared/absent.js';
import { worstFirst } from '../../../shared/vocabulary/alarm-table.js';
import { isHostPort } from '../../../shared/host-port.js';
import {
  toDuration,
  toOptionalDuration,
  toPositiveDuration,
  toSignedDuration,
  toTimestamp,
} from '../convert/time.js';
import { Violations } from '../convert/violations.js';
import { type LivePurgeView, toPurgeSummary, toStoreLoad } from '../purges/messages.js';
import { toStream, WIRE_STATE } from '../streams/messages.js';

// ------------------------------------------------------------------------------------------------- requests

const DIRECTORY_ID = /^[0-9a-f]{32}$/;
/** Enough for a DNS name and a port. */
const ADDRESS_LENGTH_MAX = 260;

export function fromAddMember(request: AddMemberRequest__Output): NewMember {
  const { memberId, address, httpAddress, directoryId } = request;
  const violations = new Violations();
  if (!isHostPort(address) || address.length > ADDRESS_LENGTH_MAX) {
    violations.add('address', 'must be host:port, where clients and members reach the new node');
  }
  if (httpAddress !== '') violations.add('http_address', 'is not supported yet and must be empty');
  if (directoryId !== '' && !DIRECTORY_ID.test(directoryId)) {
    violations.add('directory_id', 'must be empty or 32 lower-case hexadecimal digits');
  }
  violations.throwIfAny();
  return { id: unlessZero(memberId), address, directoryId: unlessEmpty(directoryId) };
}

/** PromoteMember and RemoveMember. */
export function fromMemberId(request: { readonly memberId: MemberId }): MemberId {
  const violations = new Violations();
  if (request.memberId === 0) violations.add('member_id', 'is required');
  violations.throwIfAny();
  return request.memberId;
}

// -------------------------------------------------------------------------------------------------- answers

export function toMember(view: MemberView, directoryId = ''): Member__Output {
  return {
    memberId: view.id,
    address: view.address,
    httpAddress: view.httpAddress ?? '',
    role: view.role === 'voter' ? 'MEMBER_ROLE_VOTER' : 'MEMBER_ROLE_LEARNER',
    directoryId,
  };
}

/** Voters and learners, by id. */
export function toMembers(
  configuration: Configuration,
  httpAddresses?: ReadonlyMap<MemberId, string>,
): Member__Output[] {
  const wire = (member: Member, role: 'voter' | 'learner'): Member__Output =>
    toMember(
      { id: member.id, address: member.address, httpAddress: httpAddresses?.get(member.id), role },
      member.directoryId,
    );
  return [
    ...configuration.voters.map((member) => wire(member, 'voter')),
    ...configuration.learners.map((member) => wire(member, 'learner')),
  ].sort((a, b) => a.memberId - b.memberId);
}

/** One member of a configuration. If the configuration does not contain it, the result has only the id. */
export function toMemberById(configuration: Configuration, id: MemberId): Member__Output {
  const member = toMembers(configuration).find(({ memberId }) => memberId === id);
  return (
    member ?? { memberId: id, address: '', httpAddress: '', role: 'MEMBER_ROLE_UNSPECIFIED', directoryId: '' }
  );
}

const WIRE_PROGRESS = {
  leader: 'REPLICATION_STATE_UNSPECIFIED',
  probe: 'REPLICATION_STATE_PROBE',
  replicate: 'REPLICATION_STATE_REPLICATE',
  snapshot: 'REPLICATION_STATE_SNAPSHOT',
} as const satisfies Record<PeerView['progress'], string>;

const WIRE_LINK = {
  heard: 'LINK_STATE_HEARD',
  silent: 'LINK_STATE_SILENT',
  unknown: 'LINK_STATE_UNSPECIFIED',
} as const satisfies Record<LinkView['state'], string>;

const WIRE_ROLE = {
  follower: 'NODE_ROLE_FOLLOWER',
  preCandidate: 'NODE_ROLE_PRE_CANDIDATE',
  candidate: 'NODE_ROLE_CANDIDATE',
  leader: 'NODE_ROLE_LEADER',
  learner: 'NODE_ROLE_LEARNER',
} as const satisfies Record<Role, string>;

export function toLeaderStatus(
  view: LeaderView,
  live?: LivePurgeView,
  backups?: BackupStatus,
  retentions?: PendingRetentions,
): GetLeaderStatusResponse__Output {
  const { summary, nextPurge } = view;
  const leader = view.peers.find((peer) => peer.id === view.leaderId);
  return {
    ...view,
    leader: toMember(leader ?? { id: view.leaderId, address: view.leaderAddress, role: 'voter' }),
    revision: summary.revision,
    leaderSince: toTimestamp(view.leaderSinceMs),
    members: view.peers.map(toMemberProgress),
    streamCounts: STREAM_STATES.filter((state) => summary.streams[state] > 0).map((state) => ({
      state: WIRE_STATE[state],
      count: summary.streams[state],
    })),
    purges: toPurgeSummary(view),
    retentionsSuspending: retentions?.suspending ?? 0,
    retentionsRestoring: retentions?.restoring ?? 0,
    openSessions: summary.sessions.OPEN,
    objectStore: toObjectStore(view),
    appliedDigest: Buffer.from(summary.digest, 'hex'),
    alarms: worstFirst(view.alarms).map(toAlarm),
    links: view.links.map(toLink),
    featureLevelWaitsFor: [...view.featureLevelWaitsFor],
    lastBackupTime: toTimestamp(backups?.lastBackupMs),
    backupsLocked: backups?.isLocked ?? false,
    nextPurge: nextPurge
      ? { ...nextPurge, stream: nextPurge.stream ? toStream(nextPurge.stream, live) : null }
      : null,
  };
}

function toLink({ from, to, state, lastHeardMs, clock }: LinkView): MemberLink__Output {
  return { from, to, state: WIRE_LINK[state], lastHeard: toOptionalDuration(lastHeardMs), ...toClock(clock) };
}

function toClock(clock: LinkView['clock']): Pick<MemberLink__Output, 'clockOffset' | 'clockOffsetError'> {
  if (clock === undefined) return { clockOffset: null, clockOffsetError: null };
  return { clockOffset: toSignedDuration(clock.offsetMs), clockOffsetError: toDuration(clock.errorMs) };
}

function toAlarm({ kind, memberId, message, raisedMs }: AlarmView): Alarm__Output {
  return { kind: `ALARM_KIND_${kind}`, memberId: memberId ?? 0, message, raiseTime: toTimestamp(raisedMs) };
}

/** Paused purges and differing members are not problems of the store. */
function toObjectStore({ objectStore, purge }: LeaderView): ObjectStoreStatus__Output {
  const { stopKind, store } = purge;
  const unprobed = store === undefined ? 'the leader has not probed it yet' : undefined;
  const notReadyReason = purge.lacksRecentLook === true ? unprobed : purge.notReadyReason;
  const isStoreProblem = stopKind === 'storage' || stopKind === 'foreignMarker' || stopKind === 'starting';
  const problem =
    isStoreProblem && notReadyReason !== undefined ? notReadyReason.replace(/^storage: /, '') : '';
  const { versioning = 'never', limits = [], clockOffsetMs, clockErrorMs = 0 } = store?.capabilities ?? {};
  return {
    description: objectStore,
    ready: problem === '',
    problem,
    load: toStoreLoad(purge),
    versioned: versioning !== 'never',
    enforcesExpiry: store?.capabilities.requestExpiry ?? false,
    conditionalDelete: store?.capabilities.conditionalDelete ?? false,
    deleteBatchLimit: store?.capabilities.deleteBatchMax ?? 0,
    limits: [...limits],
    ...toClock(clockOffsetMs === undefined ? undefined : { offsetMs: clockOffsetMs, errorMs: clockErrorMs }),
    probeTime: toTimestamp(store?.probedMs),
  };
}

function toMemberProgress(peer: PeerView): MemberProgress__Output {
  return {
    member: toMember(peer, peer.directoryId),
    matchIndex: peer.matchIndex,
    appliedIndex: peer.appliedIndex ?? 0,
    trailingEntries: Math.max(0, peer.trailingEntries),
    lastContact: toOptionalDuration(peer.lastContactMs),
    reachable: peer.reachable,
    alarmsReported: peer.alarmsReported,
    state: WIRE_PROGRESS[peer.progress],
    promotable: peer.role === 'learner' && peer.promotionObstacle === undefined,
    promotionObstacle: peer.promotionObstacle ?? '',
    digestEqualIndex: peer.digestEqualIndex ?? 0,
    snapshotBytesSent: peer.snapshot?.sentBytes ?? 0,
    snapshotBytesApproximate: peer.snapshot?.approximateBytes ?? 0,
    ...toClock(peer.clock),
  };
}

export function toNodeStatus(
  view: NodeView,
  leaderAddress: string,
  backupTo = '',
  unlinkedMemberIds: readonly number[] = [],
  backupsShareDisk = false,
): GetNodeStatusResponse__Output {
  const { core } = view;
  return {
    ...view,
    backupTo,
    backupsShareDisk,
    unlinkedMemberIds: [...unlinkedMemberIds],
    role: roleOf(view),
    term: core.term,
    votedFor: core.votedFor ?? 0,
    leaderId: core.leader ?? 0,
    leaderAddress,
    commitIndex: core.commitIndex,
    appliedIndex: core.appliedIndex,
    lastLogIndex: core.lastIndex,
    diskFreeBytes: view.diskFreeBytes ?? 0,
    startTime: toTimestamp(view.startedMs),
    eventLoopLag: toDuration(view.eventLoopLagMs),
    // A duration of 0 was too short to measure.
    diskSyncP50: toPositiveDuration(view.diskSyncP50Ms),
    diskSyncP99: toPositiveDuration(view.diskSyncP99Ms),
    members: toMembers(core.configuration, view.httpAddresses),
    appliedDigest: Buffer.from(view.digest, 'hex'),
    alarms: worstFirst(view.alarms).map(toAlarm),
    links: view.links.map(toLink),
  };
}

function roleOf({ removed, joining, core }: NodeView): NodeRole__Output {
  if (removed) return 'NODE_ROLE_REMOVED';
  return joining ? 'NODE_ROLE_JOINING' : WIRE_ROLE[core.role];
}
