/** The alarms as banners: a sentence that says what is wrong, and then the node's own details. */
import { count, duration, exactTime, sentence } from './format.js';
import { h, prose } from './elements.js';

/** @import { AlarmRow, StatusDocument } from '../status-document.js' */

/** @type {Readonly<Record<import('../../../node/api/alarm.js').AlarmKind | 'NO_LEADER', string>>} */
const ALARM_TITLES = {
  NO_LEADER: 'This node gets no answer from a leader.',
  COMMITTED_ENTRIES_LOST: 'Committed changes may be lost.',
  DIGEST_MISMATCH: 'The members disagree about the catalog.',
  TIME_UNKNOWN: 'The cluster has no reliable time.',
  NO_FAULT_TOLERANCE: 'The cluster cannot lose another member.',
  MEMBER_UNREACHABLE: 'A member does not answer the leader.',
  MEMBERS_DISCONNECTED: 'Two members have lost their connection.',
  DISK_NEARLY_FULL: "A member's disk is nearly full.",
  STORAGE_NOT_READY: 'Nothing is purged, because the object store is not ready.',
  FOREIGN_MARKER: "Nothing is purged, because the bucket's marker is not this cluster's.",
  PURGES_PAUSED_AFTER_RESTORE: 'Purges and writers wait, because the catalog may be outdated.',
  PURGES_AWAIT_APPROVAL: 'Deletes wait for approval.',
  GRACE_PERIOD_RAISED: 'Somebody asked for less than the minimum grace period.',
  GRACE_PERIOD_SHORT: 'Data will be destroyed sooner than usual.',
  PURGE_BLOCKED: 'Deleted data cannot be purged.',
  PURGES_STOPPED: 'Nothing is purged.',
  COMMITTED_TIME_AHEAD: "The cluster's time is ahead of its clocks.",
  CLOCK_OFFSET: 'A clock is wrong.',
  INGEST_NODE_DOWN: 'An ingest node or a query node cannot be used.',
  HELPER_GONE: 'The helper does not report.',
  GATEWAY_GONE: 'No gateway reports.',
  PURGE_OVERDUE: 'A purge takes longer than it should.',
  BACKUP_OVERDUE: 'Scheduled backups do not complete.',
  MEMBER_WITHOUT_STORE: 'A member cannot use the object store.',
  EVENTS_REFUSED: 'A stream may have been deleted by mistake.',
  CLIENTS_STILL_SENDING: 'Deleted streams still receive events.',
  STREAM_REBORN: 'A purged stream has data again.',
  STREAMS_DAMAGED: 'Streams are damaged.',
  RESIDUE_FOUND: 'The bucket has residue.',
  SCAN_FAILING: 'Scans of the bucket do not complete.',
  INSECURE: 'A member is not protected.',
  CERTIFICATE_INVALID: 'A certificate is not valid.',
  CERTIFICATE_EXPIRING: 'A certificate expires soon.',
  FILE_REFUSED: 'A member has refused a changed file.',
  ISSUER_UNREACHABLE: 'The keys of a token issuer cannot be fetched.',
  ACCESS_LOG_FAILED: 'The access log cannot be written.',
};

/** Somebody should look now: data or the service are at risk. */
const SERIOUS = new Set([
  'NO_LEADER',
  'COMMITTED_ENTRIES_LOST',
  'DIGEST_MISMATCH',
  'TIME_UNKNOWN',
  'NO_FAULT_TOLERANCE',
  'DISK_NEARLY_FULL',
  'STORAGE_NOT_READY',
  'FOREIGN_MARKER',
  'EVENTS_REFUSED',
]);

/** The table of members has more about these. */
const ABOUT_MEMBERS = new Set(['NO_LEADER', 'MEMBER_UNREACHABLE', 'DISK_NEARLY_FULL']);

/** The serious ones come first. @param {StatusDocument} status @returns {readonly AlarmRow[]} */
export function alarmsOf({ alarms, leaderProblem, leaderProblemTimeMs }) {
  const sorted = alarms.toSorted((a, b) => Number(SERIOUS.has(b.kind)) - Number(SERIOUS.has(a.kind)));
  if (leaderProblem === '') return sorted;
  return [
    { kind: 'NO_LEADER', memberId: 0, message: leaderProblem, raiseTimeMs: leaderProblemTimeMs },
    // The last leader's warning of one more failure may have come true.
    ...sorted.filter(({ kind }) => kind !== 'NO_FAULT_TOLERANCE'),
  ];
}

/** The colour of the worst alarm. @param {readonly AlarmRow[]} alarms */
export function severityOf(alarms) {
  if (alarms.some(({ kind }) => SERIOUS.has(kind))) return 'serious';
  return alarms.length > 0 ? 'warning' : 'well';
}

/** @param {StatusDocument} status */
export function alarmList(status) {
  const alarms = alarmsOf(status);
  if (alarms.length === 0) return null;
  return h(
    'section',
    { key: 'alarms', id: 'alarms', 'aria-label': 'Alarms' },
    h(
      'ul',
      {},
      alarms.map((alarm) => banner(alarm, status.timeMs)),
    ),
    status.alarmsOmitted > 0 && h('p', { class: 'hint' }, `and ${count(status.alarmsOmitted)} more`),
  );
}

/** Why no purge runs. @param {string} stopMessage */
export function stopText(stopMessage) {
  return stopMessage === 'paused'
    ? "All purges are paused until an operator runs 'sexton purge resume --all'"
    : stopMessage;
}

/** @param {AlarmRow} alarm @param {number} nowMs */
function banner(alarm, nowMs) {
  const { kind, memberId, message, raiseTimeMs } = alarm;
  /** A newer leader may know more kinds. @type {Partial<Record<string, string>>} */
  const titles = ALARM_TITLES;
  return h(
    'li',
    { key: `${kind} ${memberId} ${message}`, class: severityOf([alarm]) },
    h('strong', {}, titles[kind] ?? 'The cluster reports a problem.'),
    ' ',
    prose(detailsOf(alarm)),
    raiseTimeMs > 0 &&
      h('time', { title: exactTime(raiseTimeMs) }, ` Noticed ${duration(nowMs - raiseTimeMs)} ago.`),
    ABOUT_MEMBERS.has(kind) && [' ', h('a', { href: '#members' }, 'See the members.')],
  );
}

/** The nodes word their messages for a terminal and for logs. @param {AlarmRow} alarm */
function detailsOf({ kind, memberId, message }) {
  switch (kind) {
    case 'NO_LEADER':
      // The leader may be at work on the other side of a broken link.
      return `${message.replace(/^no leader is known: /, '')}. While the cluster has no leader, no stream is created, deleted or purged`;
    case 'NO_FAULT_TOLERANCE':
      return 'One more failure stops all creates, deletes and purges. Start the members that are down';
    case 'DISK_NEARLY_FULL':
      return `On member ${memberId}, ${message}`;
    case 'STREAMS_DAMAGED':
    case 'RESIDUE_FOUND':
      return message.replaceAll(/(?<=: )[A-Z_]+(?=[,)])/g, (finding) => sentence(finding).toLowerCase());
    default:
      return stopText(message.replace(/^nothing is purged: /, '').replace(/^(member \d+): /, 'On $1: '));
  }
}
