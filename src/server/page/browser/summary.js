/** The head of the page: whether all is well, how old the data are, and the alarms. */
import { clockTime, count, counted, bytes, duration, exactTime, qualified, sentence } from './format.js';
import { h } from './elements.js';

/** @import { AlarmRow, LeaderPart, StatusDocument } from '../status-document.js' */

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
]);

/** @param {StatusDocument} status @returns {readonly AlarmRow[]} */
export function alarmsOf({ alarms, leaderProblem, leaderProblemTimeMs }) {
  if (leaderProblem === '') return alarms;
  const message = `nothing is written or purged until a leader answers (${leaderProblem})`;
  return [{ kind: 'NO_LEADER', memberId: 0, message, raiseTimeMs: leaderProblemTimeMs }, ...alarms];
}

/** The head above the sign-in form. It reports nothing: a missing token is not a fault. */
export function plainHeader() {
  return h('header', { key: 'header', class: 'top' }, h('h1', {}, 'Sexton'));
}

/** @param {StatusDocument | undefined} status @param {{ text: string, isLive: boolean }} link */
export function pageHeader(status, link) {
  const alarms = status === undefined ? [] : alarmsOf(status);
  const isSerious = alarms.some(({ kind }) => SERIOUS.has(kind));
  const look =
    !link.isLive || status === undefined
      ? 'unknown'
      : isSerious
        ? 'serious'
        : alarms.length > 0
          ? 'warning'
          : 'well';
  const headline =
    status === undefined
      ? 'Connecting'
      : alarms.length === 0
        ? 'No alarms'
        : counted(alarms.length + status.alarmsOmitted, 'alarm');
  return h(
    'header',
    { key: 'header', class: 'top' },
    h('h1', {}, status?.clusterId ?? 'Sexton'),
    h(
      'p',
      { class: `headline ${look}`, role: 'status' },
      link.isLive || status === undefined ? headline : `${headline} when last heard`,
    ),
    h('p', { class: link.isLive ? 'link' : 'link lost' }, link.text),
  );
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
      alarms.map((alarm) =>
        h(
          'li',
          {
            key: `${alarm.kind} ${alarm.memberId} ${alarm.message}`,
            class: SERIOUS.has(alarm.kind) ? 'serious' : 'warning',
          },
          h('strong', {}, sentence(alarm.kind)),
          h('span', {}, alarm.message),
          alarm.raiseTimeMs > 0 &&
            h(
              'time',
              { title: exactTime(alarm.raiseTimeMs) },
              `for ${duration(status.timeMs - alarm.raiseTimeMs)}`,
            ),
        ),
      ),
    ),
    status.alarmsOmitted > 0 && h('p', { class: 'hint' }, `and ${count(status.alarmsOmitted)} more`),
  );
}

/** How old the leader's part of the page is. @param {StatusDocument} status */
export function ageNote({ leader, leaderProblem, timeMs }) {
  if (leaderProblem === '') return null;
  const text =
    leader === null
      ? 'Members and streams are what this node knows. Purges, sessions and the object store are unknown until a leader answers.'
      : `Members and streams are current, as this node knows them. The rest is from ${clockTime(leader.asOfTimeMs)}, ${duration(timeMs - leader.asOfTimeMs)} ago.`;
  return h('p', { key: 'age', class: 'age' }, text);
}

/** @param {StatusDocument} status */
export function figures({ leader, leaderProblem, timeMs }) {
  if (leader === null) return null;
  const { purges } = leader;
  /** @type {[string, string, string][]} */
  const all = [
    [
      leaderProblem === '' ? 'Leader' : 'Last leader',
      `member ${leader.memberId}`,
      leaderProblem === ''
        ? `term ${leader.term}, for ${duration(timeMs - leader.sinceTimeMs)}`
        : `term ${leader.term}`,
    ],
    ['Active', counted(leader.streams.ACTIVE, 'stream'), `revision ${count(leader.revision)}`],
    ['Deleted so far', counted(purges.objectsDeleted, 'object'), bytes(purges.bytesDeleted)],
    [
      'Swept after purges',
      counted(purges.lateObjects, 'object'),
      purges.lateObjects === 0 ? 'no late uploads found' : 'written after the purge',
    ],
    ['Next purge', ...nextPurge(leader, timeMs)],
  ];
  return h(
    'dl',
    { key: 'figures', class: 'figures' },
    all.map(([title, value, detail]) =>
      h(
        'div',
        { key: title },
        h('dt', {}, title),
        h('dd', {}, h('strong', {}, value), ' ', h('span', {}, detail)),
      ),
    ),
  );
}

/** What is destroyed next, when, and on whose order. @param {LeaderPart} leader @param {number} nowMs @returns {[string, string]} */
function nextPurge({ purges: { next, stopMessage }, streams }, nowMs) {
  if (streams.DELETED + streams.PURGING === 0) return ['none', 'no stream is deleted'];
  if (next === null) return ['not known', 'see the purges below'];
  if (next.stream === null) return ['none', 'all are held, paused or wait for approval'];
  const { purgeAfterMs, deletedBy } = next.stream;
  const when =
    purgeAfterMs === null
      ? 'has begun'
      : purgeAfterMs > nowMs
        ? `in ${duration(purgeAfterMs - nowMs)}`
        : 'due now';
  const details = [
    stopMessage === '' ? when : `${when} if purges continue`,
    deletedBy !== '' && `deleted by ${deletedBy}`,
    next.streamCount > 1 && `${count(next.streamCount - 1)} more pending`,
  ];
  return [qualified(next.stream), details.filter(Boolean).join(', ')];
}
