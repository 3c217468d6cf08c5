/** Purges that are not finished: how far each is, and what it waits for. */
import { stopText } from './alarms.js';
import { bytes, count, counted, duration, exactTime, qualified, sentence } from './format.js';
import { clause, h, joined, prose, section, streamLink, timeAgo } from './elements.js';
import { deleterText, policyText } from './guards.js';

/** @import { Pause, Purge, PurgeEstimate, PurgeStatus, PurgeWait } from '../../../generated/plain-types.js' */
/** @import { StatusDocument } from '../status-document.js' */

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

/** @param {readonly Purge[]} rows @param {number} nowMs */
export function purgeList(rows, nowMs) {
  return h(
    'ul',
    { class: 'purges' },
    rows.map((row) => row.stream.purge && purgeItem(row, row.stream.purge, nowMs)),
  );
}

/** @param {Purge} row @param {PurgeStatus} purge @param {number} nowMs */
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
      joined(
        [
          deleter && ['deleted by ', deleter],
          done,
          willFree,
          rate,
          phase === 'RUNNING' && estimate && leftText(estimate),
        ],
        ' · ',
      ),
      // A leader of 3.0.0 names no waits.
      purge.waitsFor.length === 0 && h('span', { class: 'why' }, clause(purge.lastError)),
      purge.waitsFor.map((wait) => waitLine(wait, purge, nowMs)),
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

/** One thing that the purge waits for, in the leader's words. @param {PurgeWait} wait @param {PurgeStatus} purge @param {number} nowMs */
function waitLine({ kind, message, endTimeMs }, { attempts }, nowMs) {
  const text = h('bdi', {}, clause(message));
  if (endTimeMs === undefined) return h('span', { class: 'why' }, text);
  const when = h(
    'span',
    { title: exactTime(endTimeMs) },
    endTimeMs > nowMs ? `in ${duration(endTimeMs - nowMs)}` : 'now',
  );
  if (kind === 'GRACE_PERIOD') return h('span', { class: 'why' }, text, ', which ends ', when);
  // The last look comes before the first attempt.
  const tries = attempts === 0 ? 'next check ' : `${counted(attempts, 'attempt')}, next `;
  const isFailure = kind === 'BLOCK' || kind === 'RETRY';
  return h('span', { class: 'why' }, text, h('small', {}, isFailure ? tries : 'that should end ', when));
}
