/** The alarms as banners: a sentence that says what is wrong, and then the node's own details. */
import { count, duration, exactTime, sentence } from './format.js';
import { command, h, prose } from './elements.js';

/** @import { AlarmRow, StatusDocument } from '../status-document.js' */

/** The table of members has more about these. */
const ABOUT_MEMBERS = new Set([
  'NO_LEADER',
  'MEMBER_UNREACHABLE',
  'DISK_SLOW',
  'MEMBER_BEHIND',
  'DISK_STALLED',
  'DISK_NEARLY_FULL',
]);

/** These commands show nothing that the page lacks. */
const ON_THIS_PAGE = new Set(['sexton status', 'sexton member list']);

/** The worst ones come first. @param {StatusDocument} status @returns {readonly AlarmRow[]} */
export function alarmsOf({ alarms, leaderProblem, leaderProblemTimeMs }) {
  if (leaderProblem === '') return alarms;
  return [
    {
      kind: 'NO_LEADER',
      severity: 'critical',
      title: 'This node gets no answer from a leader.',
      advice:
        'start the nodes that do not answer; if all answer, check the connections between them and their load',
      next: 'sexton status',
      memberId: 0,
      message: leaderProblem,
      raiseTimeMs: leaderProblemTimeMs,
    },
    // The last leader's warning of one more failure may have come true.
    ...alarms.filter(({ kind }) => kind !== 'NO_FAULT_TOLERANCE'),
  ];
}

/** The colour of the worst alarm. @param {readonly AlarmRow[]} alarms */
export function severityOf(alarms) {
  if (alarms.some(({ severity }) => severity === 'critical')) return 'serious';
  return alarms.length > 0 ? 'warning' : 'well';
}

/** @param {StatusDocument} status */
export function alarmList(status) {
  const alarms = alarmsOf(status);
  if (alarms.length === 0) return null;
  return h(
    'section',
    { key: 'alarms', id: 'alarms', tabindex: '-1', 'aria-label': 'Alarms' },
    h(
      'ul',
      {},
      alarms.map((alarm) => banner(alarm, status.timeMs)),
    ),
    status.alarmsOmitted > 0 && h('p', { class: 'hint' }, `and ${count(status.alarmsOmitted)} more`),
  );
}

/** For a view without the list: the worst alarm, and the way to all of them. @param {StatusDocument} status */
export function alarmNote(status) {
  const alarms = alarmsOf(status);
  const [worst] = alarms;
  if (worst === undefined) return null;
  const total = alarms.length + status.alarmsOmitted;
  return h(
    'p',
    { key: 'alarm', class: `hint ${severityOf(alarms)}` },
    'In the cluster: ',
    h('strong', {}, worst.title),
    ' ',
    h('a', { href: '#alarms' }, total === 1 ? 'See the alarm.' : `See the ${count(total)} alarms.`),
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
  const { kind, title, advice, next, memberId, message, raiseTimeMs } = alarm;
  const isNextNew = !ON_THIS_PAGE.has(next) && !`${message} ${advice}`.includes(next);
  return h(
    'li',
    { key: `${kind} ${memberId} ${message}`, class: severityOf([alarm]) },
    h('strong', {}, title),
    ' ',
    prose(detailsOf(alarm)),
    advice !== '' && [' ', prose(advice)],
    isNextNew && [' Begin with ', command(next), '.'],
    raiseTimeMs !== undefined &&
      h('time', { title: exactTime(raiseTimeMs) }, ` Noticed ${duration(nowMs - raiseTimeMs)} ago.`),
    ABOUT_MEMBERS.has(kind) && [' ', h('a', { href: '#members' }, 'See the members.')],
  );
}

/** The nodes word their messages for a terminal and for logs. @param {AlarmRow} alarm */
function detailsOf({ kind, message }) {
  switch (kind) {
    case 'NO_LEADER':
      // The leader may be at work on the other side of a broken link.
      return `${message.replace(/^no leader is known: /, '')}. While the cluster has no leader, no stream is created, deleted or purged`;
    case 'HELD_STREAMS_DAMAGED':
    case 'STREAMS_DAMAGED':
    case 'RESIDUE_FOUND':
      return message.replaceAll(/(?<=: )[A-Z_]+(?=[,)])/g, (finding) => sentence(finding).toLowerCase());
    default:
      return stopText(
        message
          .replace(/^nothing is purged: /, '')
          .replace(/^(member \d+|members [\d, ]+ and \d+): /, 'On $1: '),
      );
  }
}
