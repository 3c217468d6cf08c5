/** Purges that are not finished: how far each is, and what it waits for. */
import { stopText } from './alarms.js';
import { bytes, clockTime, count, counted, duration, exactTime, qualified, sentence } from './format.js';
import { h, prose, section, streamLink, withCommands } from './elements.js';
import { policyText } from './guards.js';

/** @import { PauseFacts, PurgeRow, StatusDocument } from '../status-document.js' */

/** Purges in their grace period are many and dull. */
const WAITING_MAX = 5;

/** @param {StatusDocument} status */
export function purgeSection({ leader, guards, isLimited, timeMs }) {
  if (leader === null) return null;
  const { rows, hasMore, stopMessage, pause, sweepsRetrying } = leader.purges;
  const due = rows.filter(({ phase }) => phase !== 'WAITING');
  const waiting = rows.filter(({ phase }) => phase === 'WAITING');
  // Those that wait for an admin must not push out those that will begin by themselves.
  const shown = [
    ...due,
    ...waiting.filter(({ awaitsApproval }) => !awaitsApproval).slice(0, WAITING_MAX),
    ...waiting.filter(({ awaitsApproval }) => awaitsApproval).slice(0, WAITING_MAX),
  ];
  const hidden = rows.length - shown.length;
  const { DELETED, PURGING } = leader.streams;
  return section(
    'purges',
    'Purges',
    `${count(PURGING)} begun, ${count(DELETED)} not begun${isLimited ? ', in the whole cluster' : ''}`,
    stopMessage !== '' &&
      h('p', { class: 'hint warning' }, 'Nothing is purged. ', prose(stopText(stopMessage))),
    pause !== null && h('p', { class: 'hint' }, pauseText('All purges were paused', pause, timeMs)),
    sweepsRetrying > 0 &&
      h(
        'p',
        { class: 'hint warning' },
        `${counted(sweepsRetrying, 'sweep')} of purged prefixes failed, and will be tried again.`,
      ),
    shown.length === 0 &&
      h(
        'p',
        { class: 'empty' },
        isLimited ? 'None of your streams is in this list.' : 'Nothing waits to be purged.',
      ),
    purgeList(shown, timeMs),
    (hidden > 0 || hasMore) &&
      h('p', { class: 'hint' }, hasMore ? 'and more' : `and ${count(hidden)} more that wait`),
    guards !== null && h('p', { class: 'hint' }, policyText(guards.policy)),
  );
}

/** @param {readonly PurgeRow[]} rows @param {number} nowMs */
export function purgeList(rows, nowMs) {
  return h(
    'ul',
    { class: 'purges' },
    rows.map((row) => purge(row, nowMs)),
  );
}

/** @param {PurgeRow} row @param {number} nowMs */
function purge(row, nowMs) {
  const { phase, left, objectsDeleted, bytesDeleted, objectsPerSecond } = row;
  const name = qualified(row);
  const isWorking = phase === 'RUNNING' || phase === 'VERIFYING';
  // The API reports a held stream as PAUSED. Its phase HELD means that no purge at all can run.
  const shownPhase = row.isHeld ? 'HELD' : phase === 'HELD' ? 'STOPPED' : phase;
  const hasBar = phase !== 'WAITING' && (phase !== 'PAUSED' || objectsDeleted > 0);
  const share = shareOf(row);
  const done = objectsDeleted > 0 && `${counted(objectsDeleted, 'object')} deleted, ${bytes(bytesDeleted)}`;
  const willFree =
    objectsDeleted === 0 &&
    !row.isHeld &&
    row.willFree !== null &&
    row.willFree.objects > 0 &&
    `will free about ${bytes(row.willFree.bytes)}, ${counted(row.willFree.objects, 'object')}`;
  const rate = objectsPerSecond > 0 && `${count(objectsPerSecond)} objects/s`;
  return h(
    'li',
    { key: `${row.incarnation}`, class: `purge ${shownPhase.toLowerCase()}` },
    h(
      'div',
      { class: 'what' },
      streamLink(row),
      h('span', { class: 'phase' }, row.isHeld ? 'Paused (held)' : sentence(shownPhase)),
    ),
    hasBar &&
      h(
        'div',
        {
          class: isWorking && share === undefined ? 'progress open' : 'progress',
          role: 'progressbar',
          'aria-label': `Purge of ${name}`,
          'aria-valuemin': 0,
          'aria-valuemax': 100,
          'aria-valuenow': share === undefined ? undefined : Math.floor(100 * share),
          style: { '--share': `${(100 * (share ?? 0)).toFixed(1)}%` },
        },
        h('div', {}),
      ),
    h(
      'p',
      { class: 'how' },
      [
        row.deletedBy !== '' && `deleted by ${row.deletedBy}`,
        done,
        willFree,
        rate,
        phase === 'RUNNING' && left !== null && leftText(left),
      ]
        .filter(Boolean)
        .join(' · '),
      h('span', { class: 'why' }, reasonOf(row, nowMs)),
    ),
  );
}

/** When, by whom and why. @param {string} subject @param {PauseFacts} pause @param {number} nowMs */
export function pauseText(subject, { reason, pausedBy, pauseTimeMs }, nowMs) {
  return [
    `${subject} `,
    h('span', { title: exactTime(pauseTimeMs) }, `${duration(nowMs - pauseTimeMs)} ago`),
    pausedBy !== '' && ` by ${pausedBy}`,
    reason !== '' && [': ', h('bdi', {}, reason)],
  ];
}

/** The progress of a purge, or undefined if it is not known how much is left. @param {PurgeRow} row */
function shareOf({ phase, left, objectsDeleted }) {
  if (phase === 'VERIFYING') return 1;
  if (left === null || left.basis === 'atLeast') return phase === 'RUNNING' ? undefined : 0;
  const all = objectsDeleted + left.objects;
  return all === 0 ? 0 : objectsDeleted / all;
}

/** @param {NonNullable<PurgeRow['left']>} left */
function leftText({ basis, objects, timeMs }) {
  if (basis === 'atLeast' && objects === 0) return 'still listing';
  const sign = { atLeast: 'at least ', about: 'about ', exactly: '' }[basis];
  const time =
    basis === 'atLeast' || timeMs === null || objects === 0 ? '' : `, about ${duration(timeMs)} to go`;
  return `${sign}${counted(objects, 'object')} left${time}`;
}

/** What delays it, as far as it is known. @param {PurgeRow} row @param {number} nowMs */
function reasonOf(row, nowMs) {
  const { phase, nextTimeMs, waitingSessions, nodes, takenUp } = row;
  const next =
    nextTimeMs > nowMs
      ? h('span', { title: exactTime(nextTimeMs) }, `in ${duration(nextTimeMs - nowMs)}`)
      : 'now';
  if (row.isHeld) return 'The purge waits until an admin releases the hold';
  if (row.pause !== null) return pauseText('Paused', row.pause, nowMs);
  if (row.awaitsApproval) return 'Waits for the approval of an admin';
  if (phase === 'WAITING') return row.lastError === '' ? ['begins ', next] : withCommands(row.lastError);
  if (takenUp.length > 0) {
    const seen = takenUp.map(({ id, lastSeenTimeMs }) => `${id} at ${clockTime(lastSeenTimeMs)}`).join(', ');
    return `Clients still send to it, last seen on ${seen}`;
  }
  if (waitingSessions > 0) {
    const names = nodes
      .map(({ id, isSilent, hasFailedUpload }) => {
        if (isSilent) return `${id} (down or silent)`;
        return hasFailedUpload ? `${id} (failed upload)` : id;
      })
      .join(', ');
    const more = waitingSessions > nodes.length ? ` and ${count(waitingSessions - nodes.length)} more` : '';
    const text = `Waits until these nodes are done with the stream: ${names}${more}`;
    return nextTimeMs > nowMs ? [`${text}. That should end `, next] : text;
  }
  if (phase === 'HELD') return 'Waits until purges can run again';
  if (phase === 'QUEUED') return 'Waits for its turn, for the bucket or for the end of its last look';
  if (phase === 'PAUSED') return 'Waits until all purges are resumed';
  if (phase === 'VERIFYING') return 'Checks that no object is left';
  if (phase !== 'BLOCKED' && phase !== 'RETRYING') return '';
  const cause = [row.blockedReason === '' ? '' : sentence(row.blockedReason), row.lastError].filter(
    (text) => text !== '',
  );
  // The last look comes before the first attempt.
  const tries = row.attempts === 0 ? 'next check ' : `${counted(row.attempts, 'attempt')}, next `;
  return [withCommands(cause.join(': ')), h('small', {}, tries, next)];
}
