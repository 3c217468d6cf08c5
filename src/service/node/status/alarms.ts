/** Alarms about links, clocks, disks, the store and guards. They are for status only; no decision depends on them. */
import type { Guards, PrincipalCount } from '../../catalog/guards/state.js';
import type { Revision, StreamRecord } from '../../catalog/types.js';
import type { Capabilities } from '../../objectstore/object-store.js';
import type { MarkedStream, PurgeStatus } from '../../purge/purge-status.js';
import type { MemberId } from '../../raft/types.js';
import { inQuotes, qualifiedName } from '../../../shared/text.js';
import { approveCommand } from '../../../shared/vocabulary/deleted-stream.js';
import { keepCommand } from '../../../shared/vocabulary/undelete-command.js';
import { senderText } from '../../../shared/vocabulary/late-events.js';
import type { AlarmView, AlarmKind } from '../api/alarm.js';
import type { LinkView, PeerView } from '../api/cluster-api.js';
import type { DiskTrouble } from '../monitoring/member-disks.js';
import type { Guard, NotedUser, PendingPurges } from './pending-purges.js';

/** The latest time that `Date` can represent. */
const CALENDAR_END_MS = 8.64e15;
const MARKER_ALARMS_MAX = 20;

/**
 * Finds pairs of members where one does not hear from the other, although the leader hears from both. Members from which the
 * leader does not hear have another alarm. `hasSettled`: the leader has heard from the member for so long that the silence is
 * not the effect of a restart.
 */
export function linkAlarms(
  links: readonly LinkView[],
  leaderId: MemberId,
  hasSettled: (member: MemberId) => boolean,
): AlarmView[] {
  const hears = (from: MemberId, to: MemberId): boolean =>
    links.some((link) => link.from === from && link.to === to && link.state === 'heard');
  return links
    .filter(({ from, to, state }) => state === 'silent' && from !== leaderId && to !== leaderId)
    .filter(({ from, to }) => [from, to].every((id) => hears(leaderId, id) && hasSettled(id)))
    .map(({ from, to }) => ({
      kind: 'MEMBERS_DISCONNECTED',
      memberId: from,
      message:
        `member ${from} receives nothing from member ${to}, although the leader hears from both: if this leader fails, an ` +
        'election may fail too; check the network between the two members, and compare their cluster secrets and certificates',
      raisedMs: undefined,
    }));
}

/** The time, as the leader knows it. */
export interface TimeView {
  readonly leaderId: MemberId;
  /** The leader's own clock minus the cluster's time. Undefined: the time is not known. */
  readonly ownOffsetMs: number | undefined;
  /** How far committed time is ahead of the cluster's. */
  readonly committedAheadMs: number;
  /** For messages. */
  readonly nowMs: number;
}

/**
 * Raises an alarm only for an offset that is certain, after its possible error is subtracted. While the time is unknown,
 * clocks are compared with the leader's clock.
 */
export function clockAlarms(
  peers: readonly PeerView[],
  store: Capabilities | undefined,
  boundMs: number,
  time?: TimeView,
): AlarmView[] {
  const found: AlarmView[] = [];
  const ownOffsetMs = time?.ownOffsetMs;
  const judge = (memberId: MemberId | undefined, owner: string, offsetMs: number, errorMs: number): void => {
    if (Math.abs(offsetMs) - errorMs <= boundMs) return;
    const side = offsetMs > 0 ? 'ahead of' : 'behind';
    const size = `${seconds(Math.abs(offsetMs))} (error up to ${seconds(errorMs)})`;
    const reference =
      ownOffsetMs === undefined ? "the leader's, and either may be wrong" : "the cluster's time";
    found.push({
      kind: 'CLOCK_OFFSET',
      memberId,
      message: `the clock of ${owner} is ${size} ${side} ${reference}: check time synchronisation`,
      raisedMs: undefined,
    });
  };
  let leastErrorMs = Infinity;
  for (const { id, clock } of peers) {
    if (clock === undefined) continue;
    leastErrorMs = Math.min(leastErrorMs, clock.errorMs);
    judge(id, `member ${id}`, clock.offsetMs + (ownOffsetMs ?? 0), clock.errorMs);
  }
  if (time !== undefined && ownOffsetMs !== undefined && leastErrorMs < Infinity) {
    judge(time.leaderId, `member ${time.leaderId}, which leads,`, ownOffsetMs, leastErrorMs);
  }
  if (store?.clockOffsetMs !== undefined) {
    // The offset is measured against the clock that stamps entries.
    judge(
      undefined,
      'the object store',
      store.clockOffsetMs + (time?.committedAheadMs ?? 0),
      store.clockErrorMs ?? 0,
    );
  }
  return found;
}

export function timeAlarms(time: TimeView, boundMs: number): AlarmView[] {
  const { ownOffsetMs, committedAheadMs, nowMs } = time;
  if (ownOffsetMs === undefined) {
    const message =
      'the leader does not know the time: two clocks differ and no third shows which is right, or the members answer too slowly to be measured. ' +
      'Nothing is written or purged until the wrong clock is corrected, or another member answers promptly';
    return [{ kind: 'TIME_UNKNOWN', memberId: undefined, message, raisedMs: undefined }];
  }
  if (committedAheadMs <= boundMs) return [];
  // Committed time runs at half speed until then.
  const endMs = nowMs + 2 * committedAheadMs;
  const end = endMs < CALENDAR_END_MS ? new Date(endMs).toISOString() : 'the end of the calendar';
  const message =
    `committed time is ${seconds(committedAheadMs)} ahead of the members' clocks, because most of them, or the only one, were ahead before or are behind now. ` +
    `Check time synchronisation. Once the clocks are right, no grace period ends early, but purges can take longer until ${end}: ` +
    'see docs/operating/troubleshooting.md#wrong-clocks';
  return [{ kind: 'COMMITTED_TIME_AHEAD', memberId: undefined, message, raisedMs: undefined }];
}

/** `problems`: why followers cannot use the object store. */
export function followerStoreAlarms(problems: ReadonlyMap<MemberId, string>): AlarmView[] {
  return Array.from(problems, ([memberId, problem]) => ({
    kind: 'MEMBER_WITHOUT_STORE',
    memberId,
    message: `member ${memberId} cannot use the object store as a leader must: ${problem}`,
    raisedMs: undefined,
  }));
}

export function storeWriteAlarms(store: Capabilities | undefined): AlarmView[] {
  if (store?.writeProblem === undefined) return [];
  const lost = store.conditionalDelete ? '' : ', but cannot rely on conditional deletes';
  const message = `the leader cannot write to the object store. Scans are not saved, and purges continue${lost}. The cause: ${store.writeProblem}`;
  return [{ kind: 'STORAGE_NOT_WRITABLE', memberId: undefined, message, raisedMs: undefined }];
}

/** One for each marker: held streams first, and those outside the catalog last. One more counts those beyond the limit. */
export function markerAlarms({ markedStreams: marked, markersProblem }: PurgeStatus): AlarmView[] {
  const rank = ({ stream }: MarkedStream): number =>
    Number(stream?.hold === undefined) + Number(stream === undefined);
  const messages = marked
    .toSorted((a, b) => rank(a) - rank(b))
    .slice(0, MARKER_ALARMS_MAX)
    .map(markerText);
  if (marked.length > MARKER_ALARMS_MAX)
    messages.push(
      `markers threaten more streams: 'sexton inspect' names the other ${marked.length - MARKER_ALARMS_MAX}`,
    );
  const alarm = (kind: AlarmKind, message: string): AlarmView => ({
    kind,
    memberId: undefined,
    message,
    raisedMs: undefined,
  });
  const subjects = marked.map(({ key }) => key);
  const alarms = messages.map((message) => ({ ...alarm('DELETE_PENDING', message), subjects }));
  if (markersProblem === undefined) return alarms;
  const unseen = 'A stream that Parseable is erasing may go unnoticed, and purges of its streams may wait';
  return [...alarms, alarm('SCAN_FAILING', `${markersProblem}. ${unseen}`)];
}

function markerText(marked: MarkedStream): string {
  const note = marked.stream === undefined ? ", which is not adopted and unknown to 'sexton check'," : '';
  return (
    `stream ${qualifiedName(marked)}${note} is NOT SAFE, because ${marked.key} exists: Parseable is erasing it, or does so at its next start, even under a hold. ` +
    'Do not start or restart Parseable before that marker is removed, whatever another alarm says. ' +
    'To keep the stream, stop all nodes at once, and only then remove the marker. ' +
    'If the delete is intended, let it finish: a query node repeats a failed delete only when it starts. ' +
    'See docs/parseable/check.md#a-stream-that-was-deleted-outside-sexton'
  );
}

export function slowDiskAlarm({ memberId, writeMs, isStalled }: DiskTrouble): AlarmView {
  return {
    kind: isStalled ? 'DISK_STALLED' : 'DISK_SLOW',
    memberId,
    message: isStalled
      ? `member ${memberId} cannot store: a write to its disk has taken ${seconds(writeMs)}. Check the load and the mount of that disk, and stop no other member meanwhile. Replace the member only if the disk is broken`
      : `the disk of member ${memberId} is slow: a write has taken ${seconds(writeMs)}`,
    raisedMs: undefined,
  };
}

function seconds(ms: number): string {
  return `${(ms / 1000).toFixed(ms < 10_000 ? 3 : 0)} s`;
}

/**
 * Alarms about deletes that a guard has stopped or delayed, or that are more urgent than usual. They begin with the delete, and name who ordered it.
 * A hold is a decision too, so an alarm ends when all its streams are held.
 */
export function guardAlarms(
  { awaitingApproval, gracePeriodRaised }: Guards,
  pending?: Pick<PendingPurges, 'shortGrace' | 'held' | 'tombstones' | 'firsts' | 'notedUsers'>,
  isNameActive?: (stream: StreamRecord) => boolean,
): AlarmView[] {
  const { shortGrace = [], held, tombstones, firsts, notedUsers } = pending ?? {};
  const deletesOf = (guard: Guard): Deletes => ({
    tombstones: tombstones?.[guard] ?? [],
    first: firsts?.[guard],
    isNameActive,
    users: notedUsers?.[guard] ?? [],
  });
  return [
    ...alarmAbout(
      'PURGES_AWAIT_APPROVAL',
      totalOf(awaitingApproval) === held?.awaitingApproval ? [] : awaitingApproval,
      deletesOf('awaitingApproval'),
      "over the policy's budget, and not purged until approved",
      '. Earlier deletes were within the budget, and are purged without approval',
    ),
    ...alarmAbout(
      'GRACE_PERIOD_RAISED',
      totalOf(gracePeriodRaised) === held?.gracePeriodRaised ? [] : gracePeriodRaised,
      deletesOf('gracePeriodRaised'),
      "deleted with a grace period below the policy's minimum, which applies instead",
    ),
    ...alarmAbout(
      'GRACE_PERIOD_SHORT',
      shortGrace,
      deletesOf('shortGrace'),
      "deleted with a grace period below the policy's default",
    ),
  ];
}

function totalOf(counts: readonly PrincipalCount[]): number {
  return counts.reduce((sum, { streams }) => sum + streams, 0);
}

interface Deletes {
  readonly tombstones: readonly Revision[];
  readonly first: StreamRecord | undefined;
  readonly isNameActive: ((stream: StreamRecord) => boolean) | undefined;
  readonly users: readonly NotedUser[];
}

function alarmAbout(
  kind: AlarmKind,
  counts: readonly PrincipalCount[],
  { tombstones, first, isNameActive, users }: Deletes,
  what: string,
  more = '',
): AlarmView[] {
  if (counts.length === 0) return [];
  const total = totalOf(counts);
  const principals = counts
    .toSorted((a, b) => b.streams - a.streams)
    .map(({ principal, streams }) => {
      const noted = users.filter((each) => each.principal === principal).map(({ user }) => senderText(user));
      const forWhom = noted.length > 0 ? ` for ${noted.join(' and ')}` : '';
      return `${streams} deleted by ${principal === '' ? 'unknown callers' : principal}${forWhom}`;
    });
  // The advice is to undelete by name, because --deleted-by would also bring back what the principal has deleted on purpose.
  const advice =
    total === 1 && first !== undefined
      ? `if ${qualifiedName(first)} was deleted by mistake, run ${inQuotes(keepCommand(first, isNameActive?.(first) === true))}, and otherwise have an admin run ${inQuotes(approveCommand(first))}`
      : "list them with 'sexton stream list --awaits-approval', run 'sexton stream undelete NAME' for each that was deleted by mistake, and have an admin approve the rest with 'sexton purge approve NAME'";
  const message = `${total === 1 ? '1 stream is' : `${total} streams are`} ${what} (${principals.join(', ')}): ${advice}${more}`;
  return [{ kind, memberId: undefined, message, raisedMs: undefined, subjects: tombstones }];
}
