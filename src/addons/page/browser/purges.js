/** Purges that are not finished: how far each is, and what it waits for. */
import { stopText } from './alarms.js';
import { bytes, clockTime, count, counted, duration, exactTime, qualified, sentence } from './format.js';
import { h, prose, section, streamLink, timeAgo, withCommands } from './elements.js';
import { deleterText, policyText } from './guards.js';

/** @import { Pause, PurgeEstimate, PurgeStatus } from '../../../generated/plain-types.js' */
/** @import { PurgeRow, StatusDocument } from '../status-document.js' */

/** Purges in their grace period are many and dull. */
const WAITING_MAX = 5;

/** @param {StatusDocument} status */
export function purgeSection({ leader, guards, isLimited, timeMs }) {
  if (leader === undefined) return null;
  const { pending: rows, hasMorePending: hasMore } = leader;
  const { stopMessage, clusterPause, sweepsRetrying } = leader.purges;
  const due = rows.filter(({ stream }) => stream.purge?.phase !== 'WAITING');
  const waiting = rows.filter(({ stream }) => stream.purge?.phase === 'WAITING');
  // Those that wait for an admin must not push out those that will begin by themselves.
  const shown = [
    ...due,
    ...waiting.filter(({ stream }) => !stream.purge?.awaitsApproval).slice(0, WAITING_MAX),
    ...waiting.filter(({ stream }) => stream.purge?.awaitsApproval).slice(0, WAITING_MAX),
  ];
  const hidden = rows.length - shown.length;
  const { DELETED = 0, PURGING = 0 } = leader.streamCounts;
  return section(
    'purges',
    'Purges',
    `${count(PURGING)} begun, ${count(DELETED)} not begun${isLimited ? ', in the whole cluster' : ''}`,
    stopMessage !== '' &&
      h('p', { class: 'hint warning' }, 'Nothing is purged. ', prose(stopText(stopMessage))),
    clusterPause && h('p', { class: 'hint' }, pauseText('All purges were paused', clusterPause, timeMs)),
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
      h(
        'p',
        { class: 'hint' },
        hasMore
          ? ['Later purges are only in the ', h('a', { href: '#streams' }, 'list of streams'), '.']
          : `and ${count(hidden)} more that wait`,
      ),
    guards !== undefined && h('p', { class: 'hint' }, policyText(guards.policy)),
  );
}

/** @param {readonly PurgeRow[]} rows @param {number} nowMs */
export function purgeList(rows, nowMs) {
  return h(
    'ul',
    { class: 'purges' },
    rows.map((row) => row.stream.purge && purgeItem(row, row.stream.purge, nowMs)),
  );
}

/** @param {PurgeRow} row @param {PurgeStatus} purge @param {number} nowMs */
function purgeItem(row, purge, nowMs) {
  const { stream, estimate, objectsPerSecond } = row;
  const { phase, objectsDeleted, bytesDeleted } = purge;
  const name = qualified(stream);
  const isWorking = phase === 'RUNNING' || phase === 'VERIFYING';
  // The API reports a held stream as PAUSED. Its phase HELD means that no purge at all can run.
  const shownPhase = stream.hold ? 'HELD' : phase === 'HELD' ? 'STOPPED' : phase;
  const hasBar = phase !== 'WAITING' && (phase !== 'PAUSED' || objectsDeleted > 0);
  const share = shareOf(purge, estimate);
  const done = objectsDeleted > 0 && `${counted(objectsDeleted, 'object')} deleted, ${bytes(bytesDeleted)}`;
  const willFree =
    objectsDeleted === 0 &&
    !stream.hold &&
    row.willFree !== undefined &&
    row.willFree.objectCount > 0 &&
    `will free about ${bytes(row.willFree.byteCount)}, ${counted(row.willFree.objectCount, 'object')}`;
  const deleter = deleterText(stream);
  const rate = objectsPerSecond > 0 && `${count(objectsPerSecond)} objects/s`;
  return h(
    'li',
    { key: `${stream.incarnation}`, class: `purge ${shownPhase.toLowerCase()}` },
    h(
      'div',
      { class: 'what' },
      streamLink(stream),
      h('span', { class: 'phase' }, stream.hold ? 'Paused (held)' : sentence(shownPhase)),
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
        deleter && ['deleted by ', deleter],
        done,
        willFree,
        rate,
        phase === 'RUNNING' && estimate && leftText(estimate),
      ]
        .filter(Boolean)
        .map((part, at) => [at > 0 && ' · ', part]),
      h('span', { class: 'why' }, reasonOf(row, purge, nowMs)),
    ),
  );
}

/** When, by whom and why. @param {string} subject @param {Pause} pause @param {number} nowMs */
export function pauseText(subject, { reason, pausedBy, pauseTimeMs }, nowMs) {
  return [
    `${subject} `,
    timeAgo(pauseTimeMs, nowMs),
    pausedBy !== '' && ` by ${pausedBy}`,
    reason !== '' && [': ', h('bdi', {}, reason)],
  ];
}

/** Undefined: the stream has no pause of its own. Of an old pause, only the time is stored. @param {PurgeStatus | undefined} purge */
export function ownPause(purge) {
  if (purge?.pauseTimeMs === undefined) return undefined;
  return purge.pause ?? { reason: '', pausedBy: '', pauseTimeMs: purge.pauseTimeMs };
}

/** The progress of a purge, or undefined if it is not known how much is left. @param {PurgeStatus} purge @param {PurgeEstimate | undefined} estimate */
function shareOf({ phase, objectsDeleted }, estimate) {
  if (phase === 'VERIFYING') return 1;
  if (estimate === undefined || estimate.basis === 'AT_LEAST') return phase === 'RUNNING' ? undefined : 0;
  const all = objectsDeleted + estimate.objectsLeft;
  return all === 0 ? 0 : objectsDeleted / all;
}

/** @param {PurgeEstimate} estimate */
function leftText({ basis, objectsLeft, timeLeftMs }) {
  const left = `${counted(objectsLeft, 'object')} left`;
  if (basis === 'AT_LEAST') return objectsLeft === 0 ? 'still listing' : `at least ${left}`;
  const time = timeLeftMs === undefined || objectsLeft === 0 ? '' : `, about ${duration(timeLeftMs)} to go`;
  return `${basis === 'LISTED' ? '' : 'about '}${left}${time}`;
}

/** What delays it, as far as it is known. @param {PurgeRow} row @param {PurgeStatus} purge @param {number} nowMs */
function reasonOf(row, purge, nowMs) {
  const { stream, waitingNodeIds: nodes, takenUp } = row;
  const { phase, waitingSessions, lastError, attempts } = purge;
  const nextTimeMs =
    (phase === 'WAITING' ? stream.purgeAfterMs : (row.waitEndTimeMs ?? purge.nextAttemptTimeMs)) ?? 0;
  const next =
    nextTimeMs > nowMs
      ? h('span', { title: exactTime(nextTimeMs) }, `in ${duration(nextTimeMs - nowMs)}`)
      : 'now';
  const pause = ownPause(purge);
  if (stream.hold) return 'The purge waits until an admin releases the hold';
  if (pause) return pauseText('Paused', pause, nowMs);
  if (purge.awaitsApproval) return 'Waits for the approval of an admin';
  if (phase === 'WAITING') return lastError === '' ? ['begins ', next] : withCommands(lastError);
  if (takenUp.length > 0) {
    const seen = takenUp
      .map(({ nodeId, lastSeenTimeMs = 0 }) => `${nodeId} at ${clockTime(lastSeenTimeMs)}`)
      .join(', ');
    return `Clients still send to it, last seen on ${seen}`;
  }
  if (waitingSessions > 0) {
    const names = nodes
      .map((id) => {
        if (row.silentNodeIds.includes(id)) return `${id} (down or silent)`;
        return row.unsettledNodeIds.includes(id) ? `${id} (failed upload)` : id;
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
  const cause = [sentence(row.blockedLabel), lastError].filter((text) => text !== '');
  // The last look comes before the first attempt.
  const tries = attempts === 0 ? 'next check ' : `${counted(attempts, 'attempt')}, next `;
  return [withCommands(cause.join(': ')), h('small', {}, tries, next)];
}
