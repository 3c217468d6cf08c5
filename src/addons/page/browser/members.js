/** The members: what the leader measures of them, and what each says about itself. */
import { bytes, count, counted, duration, exactTime, milliseconds, offset } from './format.js';
import { h, section, table } from './elements.js';

/** @import { FeaturesPart, LeaderPart, MemberRow, StatusDocument } from '../status-document.js' */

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
        key: member.id,
        class: isUnreachable(member) ? 'unreachable' : undefined,
        cells: cells(member, timeMs),
      })),
    ),
    leader !== null &&
      h(
        'p',
        { class: 'hint' },
        leaderText(leader, leaderProblem === '', timeMs),
        ` ${featureText(leader.features)}`,
      ),
  );
}

/** @param {LeaderPart} leader @param {boolean} isCurrent @param {number} nowMs */
function leaderText({ memberId, term, sinceTimeMs, revision }, isCurrent, nowMs) {
  return isCurrent
    ? `Member ${memberId} has led for ${duration(nowMs - sinceTimeMs)}, in term ${term}. The catalog is at revision ${count(revision)}.`
    : `Member ${memberId} was the last leader that answered, in term ${term} and at revision ${count(revision)}.`;
}

/** @param {FeaturesPart} features */
function featureText({ level, levelMax, waitsFor }) {
  if (level >= levelMax) return `Feature level ${level}, the newest that the leader knows.`;
  // The list is empty between the last member's consent and the commit of the level.
  const where =
    waitsFor.length === 0
      ? 'every member'
      : `${waitsFor.length === 1 ? 'member' : 'members'} ${new Intl.ListFormat('en').format(waitsFor.map(String))}`;
  return `Feature level ${level}. Level ${levelMax} follows when the upgrade and its rollback window are complete on ${where}.`;
}

/** @param {MemberRow} member */
function isUnreachable({ problem, isSilent }) {
  return problem !== '' || isSilent;
}

/** Who cannot reach the member, and what it was before. @param {MemberRow} member @param {number} nowMs */
function contactText({ problem, isSilent, role, asOfTimeMs }, nowMs) {
  if (asOfTimeMs === 0) return problem === '' ? 'no answer yet' : 'does not answer';
  const ageMs = nowMs - asOfTimeMs;
  if (problem !== '' || ageMs > FRESH_MS) return `was ${role ?? 'a member'} ${duration(ageMs)} ago`;
  return isSilent ? 'answers this node, but not the leader' : '';
}

/** @param {MemberRow} member @param {number} nowMs */
function cells(member, nowMs) {
  const note = [contactText(member, nowMs), member.note].filter((part) => part !== '');
  const role = roleText(member, nowMs);
  return [
    [
      h('strong', {}, String(member.id)),
      ' ',
      h('code', {}, member.address),
      note.length > 0 && h('small', { title: member.problem || undefined }, note.join(', ')),
    ],
    h('span', { class: `role ${role}` }, role),
    member.term === null ? '-' : count(member.term),
    member.entriesBehind === null ? '-' : counted(member.entriesBehind, 'entry', 'entries'),
    member.role === 'leader' && member.problem === ''
      ? '-'
      : member.lastContactMs === 0
        ? 'now'
        : milliseconds(member.lastContactMs),
    milliseconds(member.roundTripMs),
    offset(member.clockOffsetMs),
    member.diskSyncP50Ms === null
      ? '-'
      : h(
          'span',
          { title: 'A usual and a slow write: the median and the 99th percentile of the last minute' },
          `${milliseconds(member.diskSyncP50Ms)} / ${milliseconds(member.diskSyncP99Ms)}`,
        ),
    member.diskFreeBytes === null
      ? '-'
      : h(
          'span',
          { title: `Sexton ${member.version}, ${exactTime(member.asOfTimeMs)}` },
          bytes(member.diskFreeBytes),
        ),
  ];
}

/** @param {MemberRow} member @param {number} nowMs */
function roleText(member, nowMs) {
  const { role, isVoter, asOfTimeMs } = member;
  if (isUnreachable(member)) return 'unreachable';
  if (role === null || nowMs - asOfTimeMs > FRESH_MS) return 'unknown';
  return role === 'follower' && !isVoter ? 'learner' : role;
}
