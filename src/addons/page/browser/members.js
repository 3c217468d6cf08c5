/** The members: what the leader measures of them, and what each says about itself. */
import { bytes, count, counted, duration, exactTime, milliseconds, offset } from './format.js';
import { h, section, table } from './elements.js';

/** @import { NodeRole } from '../../../generated/plain-types.js' */
/** @import { LeaderPart, MemberRow, StatusDocument } from '../status-document.js' */

/** An answer of a member that is older than this is marked with its age. */
const FRESH_MS = 5_000;

const COLUMNS = [
  'Member',
  'Role',
  { title: 'Term', class: 'number' },
  { title: 'Behind', class: 'number' },
  { title: 'Last heard', class: 'number' },
  { title: 'Round trip', class: 'number' },
  { title: 'Clock offset', class: 'number' },
  { title: 'Disk write time', class: 'number' },
  { title: 'Disk free', class: 'number' },
];

/** @param {StatusDocument} status */
export function memberSection({ members, timeMs, node, leader, leaderProblem }) {
  const from =
    leader?.membershipChangePending === true
      ? 'a membership change is in progress'
      : `as member ${node.memberId} sees them`;
  return section(
    'members',
    'Members',
    from,
    table(
      'Members',
      COLUMNS,
      members.map((member) => ({
        key: member.memberId,
        class: isUnreachable(member) ? 'unreachable' : undefined,
        cells: cells(member, timeMs),
      })),
    ),
    leader !== undefined &&
      h('p', { class: 'hint' }, leaderText(leader, leaderProblem === '', timeMs), ` ${featureText(leader)}`),
  );
}

/** @param {LeaderPart} leader @param {boolean} isCurrent @param {number} nowMs */
function leaderText({ leader: { memberId }, term, leaderSinceMs = 0, revision }, isCurrent, nowMs) {
  return isCurrent
    ? `Member ${memberId} has led for ${duration(nowMs - leaderSinceMs)}, in term ${term}. The catalog is at revision ${count(revision)}.`
    : `Member ${memberId} was the last leader that answered, in term ${term} and at revision ${count(revision)}.`;
}

/** @param {LeaderPart} leader */
function featureText({ featureLevel: level, featureLevelMax: levelMax, featureLevelWaitsFor: waitsFor }) {
  if (level >= levelMax) return `Feature level ${level}, the newest that the leader knows.`;
  // The list is empty between the last member's consent and the commit of the level.
  const where =
    waitsFor.length === 0
      ? 'every member'
      : `${waitsFor.length === 1 ? 'member' : 'members'} ${new Intl.ListFormat('en').format(waitsFor.map(String))}`;
  return `Feature level ${level}. Level ${levelMax} follows when the upgrade and its rollback window are complete on ${where}.`;
}

/** @param {MemberRow} member */
export function isUnreachable({ problem, progress }) {
  return problem !== '' || progress?.reachable === false;
}

/** Who cannot reach the member, and what it was before. @param {MemberRow} member @param {number} nowMs */
function contactText({ problem, progress, status, asOfTimeMs }, nowMs) {
  if (status === undefined) return problem === '' ? 'no answer yet' : 'does not answer';
  const ageMs = nowMs - asOfTimeMs;
  if (problem !== '' || ageMs > FRESH_MS) return `was ${roleName(status.role)} ${duration(ageMs)} ago`;
  return progress?.reachable === false ? 'answers this node, but not the leader' : '';
}

/** @param {MemberRow} member */
function progressText({ progress }) {
  if (progress === undefined) return '';
  const { snapshotBytesSent: sent, snapshotBytesApproximate: whole, promotable } = progress;
  if (whole > 0) return `receives a snapshot, ${Math.min(99, Math.floor((100 * sent) / whole))} %`;
  return promotable ? 'can be promoted' : progress.promotionObstacle;
}

/** The measurements are the leader's. Without a leader, they are those of this node. @param {MemberRow} member @param {number} nowMs */
function cells(member, nowMs) {
  const { status, progress, link, problem } = member;
  const note = [contactText(member, nowMs), progressText(member)].filter((part) => part !== '');
  const role = roleText(member, nowMs);
  const lastContactMs = progress === undefined ? link?.lastHeardMs : progress.lastContactMs;
  const clock = (progress ?? link)?.clock;
  return [
    [
      h('strong', {}, String(member.memberId)),
      ' ',
      h('code', {}, member.address),
      note.length > 0 && h('small', { title: problem || undefined }, note.join(', ')),
    ],
    h('span', { class: `role ${role}` }, role),
    status === undefined ? '-' : count(status.term),
    // The distance is unknown until the member has stored something for this leader.
    progress?.matchIndex ? counted(progress.trailingEntries, 'entry', 'entries') : '-',
    status?.role === 'LEADER' && problem === ''
      ? '-'
      : lastContactMs === 0
        ? 'now'
        : milliseconds(lastContactMs),
    // The error of a measured clock is half of the round trip in which it was measured.
    milliseconds(clock && 2 * clock.errorMs),
    offset(clock?.offsetMs),
    status?.diskSyncP50Ms === undefined
      ? '-'
      : h(
          'span',
          { title: 'A usual and a slow write: the median and the 99th percentile of the last minute' },
          `${milliseconds(status.diskSyncP50Ms)} / ${milliseconds(status.diskSyncP99Ms)}`,
        ),
    status?.diskFreeBytes
      ? h(
          'span',
          { title: `Sexton ${status.version}, ${exactTime(member.asOfTimeMs)}` },
          bytes(status.diskFreeBytes),
        )
      : '-',
  ];
}

/** @param {MemberRow} member @param {number} nowMs */
function roleText(member, nowMs) {
  const { role, status, asOfTimeMs } = member;
  if (isUnreachable(member)) return 'unreachable';
  if (status === undefined || nowMs - asOfTimeMs > FRESH_MS) return 'unknown';
  return status.role === 'FOLLOWER' && role === 'LEARNER' ? 'learner' : roleName(status.role);
}

/** @param {NodeRole} role */
function roleName(role) {
  return role === 'PRE_CANDIDATE' ? 'candidate' : role.toLowerCase();
}
