/** Makes the document for one viewer from what the node has read for all. The API's own rules decide what a viewer's limits hide. */
import type { Alarm, NodeStatus, Session, Stream } from '../../generated/plain-types.js';
import type { Alarm__Output } from '../../generated/sexton/v1/Alarm.js';
import type { GetNodeStatusResponse__Output } from '../../generated/sexton/v1/GetNodeStatusResponse.js';
import * as plain from '../../generated/to-plain.js';
import type { StreamLimits } from '../../service/access/roles.js';
import type { PurgeReceipt } from '../../service/catalog/purges/receipts.js';
import { isInScope } from '../../service/catalog/sessions/scope.js';
import type { StreamRecord } from '../../service/catalog/types.js';
import { visibleLeaderStatus, withVisibleAlarms } from '../../service/server/cluster/visible-status.js';
import { toReceipt } from '../../service/server/guards/messages.js';
import type { StreamName } from '../../service/server/security/principal-limits.js';
import { toStream } from '../../service/server/streams/messages.js';
import { assertDefined } from '../../shared/assert.js';
import { describeAlarm, worstFirst } from '../../shared/vocabulary/alarm-table.js';
import { remainderText } from '../../shared/vocabulary/remainder-texts.js';
import { holderOf } from '../../shared/vocabulary/session-holders.js';
import type { PurgesByHour } from './purges.js';
import type {
  AlarmRow,
  GuardsPart,
  LeaderPart,
  MemberRow,
  PurgeHistory,
  ReceiptRow,
  SessionRow,
  StatusDocument,
} from './status-document.js';
import type { LeaderAnswer } from './status-sources.js';

const ALARMS_MAX = 100;
const MEMBER_LIST = new Intl.ListFormat('en-GB');

/** The last answer of one source, and since when later ones are missing. */
export interface Reading<Value> {
  readonly value: Value | undefined;
  /** Undefined: there has been no answer. */
  readonly asOfTimeMs: number | undefined;
  /** Why the last question has no answer; undefined: it has one. */
  readonly problem: string | undefined;
  /** When the first question without an answer ended. Undefined: the last one has an answer. */
  readonly problemTimeMs: number | undefined;
}

/** Read without limits. */
export interface Readings {
  readonly timeMs: number;
  readonly clusterId: string;
  readonly memberId: number;
  readonly leader: Reading<LeaderAnswer>;
  readonly own: Reading<GetNodeStatusResponse__Output>;
  /** By address. */
  readonly others: ReadonlyMap<string, Reading<GetNodeStatusResponse__Output>>;
  readonly guards: Reading<GuardsPart>;
  readonly history: PurgesByHour;
}

/** `limits` is undefined for a viewer who may see all streams. */
export function toDocument(
  readings: Readings,
  rates: PurgeHistory['rates'],
  limits: StreamLimits | undefined,
): StatusDocument {
  const { timeMs, clusterId, memberId, leader, own, others, guards, history } = readings;
  const ofMembers = [own, ...others.values()].flatMap(({ value }) => value?.alarms ?? []);
  return {
    timeMs,
    clusterId,
    node: { memberId, version: own.value?.version ?? '' },
    leaderProblem: leader.problem ?? '',
    leaderProblemTimeMs: leader.problemTimeMs,
    leader: leader.value && toLeaderPart(leader.value, leader.asOfTimeMs ?? 0, limits),
    ...withVisibleAlarms(limits, toAlarms(leader.value?.status.alarms ?? [], ofMembers)),
    members: toMemberRows(readings),
    history: { ...history, rates },
    guards: guards.value && visibleGuards(guards.value, limits),
    guardsTimeMs: guards.asOfTimeMs ?? 0,
    isLimited: limits !== undefined,
    scope: limits === undefined ? '' : JSON.stringify([limits.tenants, limits.namePrefixes]),
  };
}

function toLeaderPart(
  { status, purges, sessions }: LeaderAnswer,
  asOfTimeMs: number,
  limits: StreamLimits | undefined,
): LeaderPart {
  const { alarms, ...rest } = plain.toLeaderStatus(limits ? visibleLeaderStatus(limits, status) : status);
  return {
    ...rest,
    asOfTimeMs,
    pending: purges.purges.map(plain.toPurge).filter(({ stream }) => isInScope(limits, stream)),
    hasMorePending: purges.nextPageToken !== '',
    // A session does not say whose it is.
    sessions: limits ? [] : sessions?.map((each) => toSessionRow(plain.toSession(each), alarms)),
  };
}

function visibleGuards(guards: GuardsPart, limits: StreamLimits | undefined): GuardsPart {
  const isVisible = (stream: StreamName): boolean => isInScope(limits, stream);
  return {
    ...guards,
    held: guards.held.filter(isVisible),
    paused: guards.paused.filter(isVisible),
    unapproved: guards.unapproved.filter(isVisible),
    receipts: guards.receipts.filter(isVisible),
  };
}

/** A record of this node, as GetStream would return it. */
export function toPlainStream(record: StreamRecord): Stream {
  return plain.toStream(toStream(record));
}

export function toReceiptRow(record: PurgeReceipt): ReceiptRow {
  return {
    ...plain.toPurgeReceipt(toReceipt(record)),
    mayRemainTexts: record.mayRemain.map(remainderText),
  };
}

export function toSessionRow(session: Session, alarms: readonly Alarm[]): SessionRow {
  // The helper reports a version only while it can use the node. Without the alarm, it may just have started.
  const isUnidentified =
    holderOf(session) === 'helper' && session.libraryLevel !== undefined && session.nodeVersion === undefined;
  const isNodeDown =
    session.state === 'OPEN' && isUnidentified && alarms.some(({ kind }) => kind === 'INGEST_NODE_DOWN');
  return { ...session, isNodeDown };
}

/** The alarms of the leader and of the members, once each. The worst come first, so that the limit omits only the mildest. */
export function toAlarms(
  ofLeader: readonly Alarm__Output[],
  ofMembers: readonly Alarm__Output[],
): Pick<StatusDocument, 'alarms' | 'alarmsOmitted'> {
  // A member and the leader may describe one condition with different figures.
  const others = ofMembers.filter(
    ({ kind, memberId }) => !ofLeader.some((each) => each.kind === kind && each.memberId === memberId),
  );
  const faults = Map.groupBy([...ofLeader, ...others].map(plain.toAlarm), (alarm) =>
    JSON.stringify([alarm.kind, causeOf(alarm)]),
  );
  const alarms = worstFirst([...faults.values()].map(toAlarmRow));
  return { alarms: alarms.slice(0, ALARMS_MAX), alarmsOmitted: Math.max(0, alarms.length - ALARMS_MAX) };
}

/** The message of a member's own alarm begins with that member. */
function causeOf({ memberId, message }: Alarm): string {
  return message.replace(new RegExp(`^member ${memberId}: `), '');
}

/** `alarms`: those of one kind and cause. */
function toAlarmRow(alarms: readonly Alarm[]): AlarmRow {
  const first = assertDefined(alarms[0], 'a group is never empty');
  const { severity, title, advice, next } = describeAlarm(first.kind);
  const ids = [...new Set(alarms.map(({ memberId }) => memberId))].toSorted((a, b) => a - b);
  const members = `${ids.length === 1 ? 'member' : 'members'} ${MEMBER_LIST.format(ids.map(String))}`;
  const message = ids.length === 1 ? first.message : `${members}: ${causeOf(first)}`;
  return { ...first, message, severity, title, advice: advice?.(members) ?? '', next };
}

/** Of the configuration that this node knows. */
function toMemberRows({ memberId: ownId, leader, own, others }: Readings): MemberRow[] {
  if (own.value === undefined) return [];
  const { members, links } = plain.toNodeStatus(own.value);
  const current = leader.problem === undefined ? leader.value : undefined;
  const progress = current?.status.members.map(plain.toMemberProgress);
  return members.map((member) => {
    const reading = member.memberId === ownId ? own : others.get(member.address);
    return {
      ...member,
      status: reading?.value && shownOf(plain.toNodeStatus(reading.value)),
      asOfTimeMs: reading?.asOfTimeMs ?? 0,
      problem: reading?.problem ?? '',
      progress: progress?.find((each) => each.member.memberId === member.memberId),
      link: links.find(({ to }) => to === member.memberId),
    };
  });
}

/** The rest of a member's status would repeat its alarms and all members. */
function shownOf(status: NodeStatus): MemberRow['status'] {
  const { role, term, version, diskSyncP50Ms, diskSyncP99Ms, diskFreeBytes } = status;
  return { role, term, version, diskSyncP50Ms, diskSyncP99Ms, diskFreeBytes };
}
