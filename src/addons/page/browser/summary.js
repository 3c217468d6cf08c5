/** The head of the page: what is stored, what is destroyed next, what needs attention, and how old the data are. */
import { alarmsOf, severityOf } from './alarms.js';
import { bytes, clockTime, count, counted, duration, exactTime, qualified, STALE_MS } from './format.js';
import { h, streamLink, timeAgo } from './elements.js';
import { deleterText } from './guards.js';
import { isUnreachable } from './members.js';
import { isOld, isScanning, scanAgeMs, sumOf, uncountedNote } from './storage.js';

/** @import { PurgeWaitKind, Stream } from '../../../generated/plain-types.js' */
/** @import { LeaderPart, StatusDocument, Usage } from '../status-document.js' */
/** @import { Child } from './elements.js' */

/** @typedef {{ value: Child, look?: string, sentences: Child[] }} Figure */

/** The phases of a purge whose grace period is over, and that nothing has stopped. */
const UNDER_WAY = new Set(['DRAINING', 'QUEUED', 'RUNNING', 'VERIFYING', 'RETRYING']);

/** The head above the sign-in form. It reports nothing: a missing token is not a fault. */
export function plainHeader() {
  return h('header', { key: 'header', class: 'top' }, h('h1', {}, 'Sexton'));
}

/** @param {StatusDocument | undefined} status @param {{ text: string, isLive: boolean }} link */
export function pageHeader(status, link) {
  const look = link.isLive && status !== undefined ? severityOf(alarmsOf(status)) : 'unknown';
  const headline = status === undefined ? 'Connecting' : alarmCount(status);
  return h(
    'header',
    { key: 'header', class: 'top' },
    h('h1', {}, status?.clusterId ?? 'Sexton'),
    h(
      'p',
      { class: `headline ${look}`, role: 'status' },
      link.isLive || status === undefined ? headline : `${headline} when last heard`,
    ),
    link.isLive && status !== undefined && h('p', { key: 'leader', class: 'leads' }, leaderName(status)),
    h('p', { key: 'link', class: link.isLive ? 'link' : 'link lost' }, link.text),
  );
}

/** @param {StatusDocument} status */
function leaderName({ leader, leaderProblem }) {
  return leader === undefined || leaderProblem !== ''
    ? 'no leader answers'
    : `member ${leader.leader.memberId} leads`;
}

/** @param {StatusDocument} status */
function alarmCount(status) {
  const total = alarmsOf(status).length + status.alarmsOmitted;
  return total === 0 ? 'No alarms' : counted(total, 'alarm');
}

/** How old the leader's part of the page is. @param {StatusDocument} status */
export function ageNote({ leader, leaderProblem, timeMs }) {
  if (leaderProblem === '') return null;
  const text =
    leader === undefined
      ? 'Members and streams are what this node knows. Purges, sessions and the object store are unknown until a leader answers.'
      : `Members and streams are current, as this node knows them. The rest is from ${clockTime(leader.asOfTimeMs)}, ${duration(timeMs - leader.asOfTimeMs)} ago.`;
  return h('p', { key: 'age', class: 'age' }, text);
}

/** How old the node's own reading of its catalog is. @param {StatusDocument} status */
export function catalogAgeNote({ guards, guardsTimeMs, timeMs }) {
  if (guards === undefined || timeMs - guardsTimeMs <= STALE_MS) return null;
  const text = `Streams, holds, pauses and receipts are from ${duration(timeMs - guardsTimeMs)} ago.`;
  return h('p', { key: 'catalog age', class: 'age' }, text);
}

/** @param {StatusDocument} status @param {Usage | undefined} usage @param {boolean} isLive */
export function figures(status, usage, isLive) {
  /** @type {[string, Figure][]} */
  const all = [
    [status.isLimited ? 'Stored in your streams' : 'Stored', storedFigure(usage, status.timeMs)],
    ['Destroyed next', nextFigure(status, isLive)],
    ['Needs attention', attentionFigure(status, usage, isLive)],
  ];
  return h(
    'dl',
    { key: 'figures', class: 'figures' },
    all.map(([title, { value, look, sentences }]) =>
      h(
        'div',
        { key: title },
        h('dt', {}, title),
        h(
          'dd',
          {},
          h('strong', { class: look }, value),
          sentences.filter(Boolean).map((each) => [' ', each]),
        ),
      ),
    ),
  );
}

/** @param {...Child} sentences @returns {Figure} */
function notKnown(...sentences) {
  return { value: 'Not known', look: 'unknown', sentences };
}

/** @param {Usage | undefined} usage @param {number} nowMs @returns {Figure} */
function storedFigure(usage, nowMs) {
  if (usage === undefined) return notKnown('The sizes have not arrived yet.');
  const { scans, problem, totals, uncounted } = usage;
  if (totals === undefined) {
    if (problem !== '') return notKnown('No results of a scan are available.');
    return notKnown(isScanning(usage) ? 'The results of a scan are on their way.' : 'No scan has ended yet.');
  }
  const stored = sumOf([
    totals.live,
    totals.deleted,
    totals.unknown,
    totals.internal,
    totals.throwaway,
    totals.residue,
  ]);
  const isPartial = Boolean(scans?.last?.incompleteReason);
  return {
    value: `${isPartial || uncounted !== '' ? 'At least ' : ''}${bytes(stored.byteCount)}`,
    sentences: [
      [
        `${isPartial ? 'An incomplete' : 'A'} scan counted ${counted(stored.objectCount, 'object')} `,
        timeAgo(scans?.last?.endTimeMs, nowMs),
        '. Those purged since are left out.',
      ],
      isOld(usage, nowMs) && h('span', { class: 'warning' }, 'The size may have changed much since then.'),
    ],
  };
}

/** @param {StatusDocument} status @param {boolean} isLive @returns {Figure} */
function nextFigure({ leader, guards, leaderProblem, isLimited, timeMs }, isLive) {
  if (leader === undefined) return notKnown('Only a leader knows it.');
  const { nextPurge: next, pending: rows, hasMorePending: hasMore } = leader;
  if (leaderProblem !== '' || !isLive) {
    const then = clockTime(leader.asOfTimeMs);
    return notKnown(
      next?.stream ? `At ${then} it was ${qualified(next.stream)}.` : `The last answer is from ${then}.`,
    );
  }
  if (!leader.streamCounts.DELETED && !leader.streamCounts.PURGING)
    return { value: 'Nothing', sentences: ['No stream waits for a purge.'] };
  if (guards?.areAllPurgesPaused)
    return {
      value: 'Nothing',
      sentences: [
        'All purges are paused.',
        next?.stream && ['When they are resumed, ', streamLink(next.stream), ' is next.'],
      ],
    };
  const underWay = underWayFigure(leader, timeMs);
  if (underWay !== undefined) return underWay;
  if (next !== undefined) {
    if (next.stream === undefined)
      return { value: 'Nothing', sentences: ['Every deleted stream is held, paused or waits for approval.'] };
    const more = next.streamCount - 1;
    const { value, sentences } = purgeFigure(next.stream, leader, timeMs);
    return {
      value,
      sentences: [...sentences, more > 0 && `${count(more)} more ${more === 1 ? 'is' : 'are'} pending.`],
    };
  }
  if (!isLimited)
    return notKnown('The leader has not reported which purge is next. The list of purges is below.');
  // The cluster's next purge is hidden from this viewer. The rows are its own, in the order of their deadlines.
  const pending = rows
    .map(({ stream }) => stream)
    .filter(({ purge }) => purge?.phase !== 'PAUSED' && !purge?.awaitsApproval);
  // A blocked purge is next only if there is no other, and a later one may be missing here.
  const own = pending.find(({ purge }) => purge?.phase !== 'BLOCKED') ?? (hasMore ? undefined : pending[0]);
  if (own !== undefined) {
    const { value, sentences } = purgeFigure(own, leader, timeMs);
    return { value, sentences: ['It is the next of your streams.', ...sentences] };
  }
  return hasMore
    ? notKnown(
        'This page has only the first purges of the cluster. The list of streams has the deadlines of yours.',
      )
    : {
        value: 'None of your streams',
        sentences: [rows.length > 0 && 'Those that are deleted are held, paused or wait for approval.'],
      };
}

/** A purge that is under way comes first, but must not hide the stream that can still be saved. @param {LeaderPart} leader @param {number} nowMs @returns {Figure | undefined} */
function underWayFigure(leader, nowMs) {
  const { pending, hasMorePending: hasMore, nextPurge: next } = leader;
  const [first, ...others] = pending.map(({ stream }) => stream).filter(isUnderWay);
  if (first === undefined) return undefined;
  const { value, sentences } = purgeFigure(first, leader, nowMs);
  const leftMs = next?.stream ? graceLeftMs(next.stream, nowMs) : 0;
  return {
    value,
    sentences: [
      ...sentences,
      others.length > 0 &&
        `${hasMore ? 'At least ' : ''}${counted(others.length, 'other purge is', 'other purges are')} under way.`,
      leftMs > 0 &&
        next?.stream && [
          'Then comes ',
          streamLink(next.stream),
          `, which can be undeleted for another ${duration(leftMs)}.`,
        ],
    ],
  };
}

/** @param {Stream} stream */
function isUnderWay({ purge }) {
  return purge !== undefined && UNDER_WAY.has(purge.phase);
}

/** At most 0 if it is over. @param {Stream} stream @param {number} nowMs */
function graceLeftMs({ state, purgeAfterMs = 0 }, nowMs) {
  return state === 'DELETED' ? purgeAfterMs - nowMs : 0;
}

/** When, how much, and on whose order. @param {Stream} stream @param {LeaderPart} leader @param {number} nowMs @returns {Figure} */
function purgeFigure(stream, { pending }, nowMs) {
  const deleter = deleterText(stream);
  const row = pending.find((each) => each.stream.incarnation === stream.incarnation);
  const leftMs = graceLeftMs(stream, nowMs);
  const waits = stream.purge?.waitsFor ?? [];
  const waitsFor = (/** @type {PurgeWaitKind} */ kind) => waits.some((wait) => wait.kind === kind);
  const when =
    leftMs > 0
      ? h(
          'span',
          { title: exactTime(nowMs + leftMs) },
          `It can be undeleted for another ${duration(leftMs)}.`,
        )
      : !waitsFor('GRACE_PERIOD') &&
        !waitsFor('EXTENSION') &&
        `Its grace period is over${isUnderWay(stream) ? ', and its purge is under way' : ''}.`;
  return {
    value: streamLink(stream),
    sentences: [
      when,
      waitsFor('BLOCK') && 'Its purge is blocked.',
      waits.some(({ needsDecision }) => needsDecision) && 'Its purge waits for a decision.',
      row?.willFree &&
        row.willFree.byteCount > 0 &&
        `Its purge frees about ${bytes(row.willFree.byteCount)}.`,
      deleter && ['It was deleted by ', deleter, '.'],
      waitsFor('LEADER') && 'At present no purge runs.',
    ],
  };
}

/** "Nothing" needs both a status without alarms and a recent, complete scan. @param {StatusDocument} status @param {Usage | undefined} usage @param {boolean} isLive @returns {Figure} */
function attentionFigure(status, usage, isLive) {
  if (!isLive) return notKnown('This page has lost its connection to the node.');
  const alarms = alarmsOf(status);
  const sweeps = status.leader?.purges.sweepsRetrying ?? 0;
  const silent = status.members.filter(isUnreachable).length;
  const unreported =
    status.leader?.members.filter(({ member, alarmsReported }) => member.role === 'VOTER' && !alarmsReported)
      .length ?? 0;
  const notes = [
    silent > 0 && `${counted(silent, 'member does', 'members do')} not answer.`,
    unreported > silent &&
      `${counted(unreported, 'member is', 'members are')} not reporting alarms to the leader.`,
    sweeps > 0 && `${counted(sweeps, 'sweep has', 'sweeps have')} failed.`,
    ...scanNotes(usage, status.timeMs),
  ].filter(Boolean);
  if (alarms.length > 0) return { value: alarmCount(status), look: severityOf(alarms), sentences: notes };
  if (status.leader === undefined) return notKnown('The leader has not answered yet.');
  if (notes.length > 0) return { value: 'No alarms', sentences: notes };
  const where = status.isLimited ? ' in your streams' : '';
  return {
    value: 'Nothing',
    look: 'well',
    sentences: [
      `There is no alarm, and the last scan found no new damage and no residue older than a day${where}.`,
    ],
  };
}

/** @param {Usage | undefined} usage @param {number} nowMs */
function scanNotes(usage, nowMs) {
  if (!usage?.totals) return ['Damage and residue are not known without the results of a scan.'];
  const { problem, totals, uncounted } = usage;
  return [
    totals.damagedStreams > 0 && `${counted(totals.damagedStreams, 'stream is', 'streams are')} damaged.`,
    totals.uncheckedStreams > 0 && `${counted(totals.uncheckedStreams, 'stream')} could not be checked.`,
    totals.residue.objectCount > 0 && `Residue takes ${bytes(totals.residue.byteCount)}.`,
    uncounted !== '' && uncountedNote(uncounted),
    problem !== ''
      ? 'The last scan was not complete, and may have missed damage or residue.'
      : isOld(usage, nowMs) && `The last scan is ${duration(scanAgeMs(usage, nowMs))} old.`,
  ];
}
