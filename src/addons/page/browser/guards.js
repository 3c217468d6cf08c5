/** What the guards keep back, and the receipts of finished purges. */
import { bytes, count, counted, duration, exactTime, sentence } from './format.js';
import { h, prose, section, streamLink, table } from './elements.js';

/** @import { GuardsPart, ReceiptRow, StatusDocument, StreamRow } from '../status-document.js' */

/** The section is absent while no purge waits for approval. @param {StatusDocument} status */
export function approvalSection({ guards, timeMs }) {
  if (guards === null || guards.awaitingApproval === 0) return null;
  const { awaitingApproval, unapproved } = guards;
  return section(
    'approvals',
    'Waiting for approval',
    counted(awaitingApproval, 'purge'),
    h(
      'p',
      { class: 'hint warning' },
      'These deletes are beyond the budget. They can be undeleted until an admin approves.',
    ),
    unapproved.length > 0 &&
      table(
        'Purges that wait for approval',
        ['Stream', 'Deleted by', { title: 'Deleted', class: 'number' }],
        unapproved.map((row) => ({
          key: row.incarnation,
          cells: [streamLink(row), row.deletedBy || '-', timeAgo(row.deleteTimeMs, timeMs)],
        })),
      ),
    notShown(awaitingApproval - unapproved.length),
  );
}

/** The section is absent while no stream is held. @param {StatusDocument} status */
export function holdSection({ guards, timeMs }) {
  if (guards === null || guards.heldStreams === 0) return null;
  const { heldStreams, holds } = guards;
  return section(
    'holds',
    'Holds',
    counted(heldStreams, 'stream'),
    holds.length > 0 &&
      table(
        'Streams with a hold',
        ['Stream', 'State', 'Reason', 'Held by', { title: 'Placed', class: 'number' }],
        holds.map((row) => ({
          key: row.incarnation,
          cells: [
            streamLink(row),
            [
              sentence(row.state),
              row.objectsDeleted > 0 && `, ${counted(row.objectsDeleted, 'object')} gone`,
            ],
            h('bdi', {}, row.laterHolds > 0 ? `${row.reason} (and ${row.laterHolds} more)` : row.reason),
            row.heldBy || '-',
            timeAgo(row.holdTimeMs, timeMs),
          ],
        })),
      ),
    notShown(heldStreams - holds.length),
  );
}

/** The section is absent while no purge has a pause of its own. @param {StatusDocument} status */
export function pauseSection({ guards, timeMs }) {
  if (guards === null || guards.pausedStreams === 0) return null;
  const { pausedStreams, pauses } = guards;
  return section(
    'pauses',
    'Paused purges',
    counted(pausedStreams, 'stream'),
    pauses.length > 0 &&
      table(
        'Streams whose purge is paused',
        ['Stream', 'State', 'Reason', 'Paused by', { title: 'Paused', class: 'number' }],
        pauses.map((row) => ({
          key: row.incarnation,
          cells: [
            streamLink(row),
            sentence(row.state),
            row.reason === '' ? '-' : h('bdi', {}, row.reason),
            row.pausedBy || '-',
            timeAgo(row.pauseTimeMs, timeMs),
          ],
        })),
      ),
    notShown(pausedStreams - pauses.length),
  );
}

/**
 * What keeps a stream from being purged, whatever its deadline is. Every part that names a stream's state or deadline asks here.
 *
 * @param {StreamRow} row
 * @param {StatusDocument} status
 */
export function obstacleOf(
  { incarnation, state, isHeld, isPaused, awaitsApproval, isBlocked },
  { guards, leader },
) {
  if (isHeld) return 'held';
  const isPending = state === 'DELETED' || state === 'PURGING';
  if (isPaused || (isPending && guards?.areAllPurgesPaused)) return 'paused';
  if (awaitsApproval) return 'waits for approval';
  const purge = isPending ? leader?.purges.rows.find((each) => each.incarnation === incarnation) : undefined;
  return isBlocked || purge?.phase === 'BLOCKED' ? 'blocked' : undefined;
}

/** @param {StatusDocument} status */
export function receiptSection({ guards, timeMs }) {
  if (guards === null) return null;
  return section(
    'receipts',
    'Receipts',
    prose("These are the latest. 'sexton purge history' lists all of them"),
    receiptTable(guards.receipts, timeMs),
  );
}

/** @param {readonly ReceiptRow[]} receipts @param {number} nowMs */
export function receiptTable(receipts, nowMs) {
  if (receipts.length === 0) return h('p', { class: 'empty' }, 'There are none to show.');
  const meanings = new Map(
    receipts.flatMap((row) => row.mayRemain.map((code, at) => [code, row.mayRemainTexts[at]])),
  );
  const legend = [...meanings].map(([code, text]) => h('p', { class: 'hint' }, `${sentence(code)}: ${text}`));
  const rows = table(
    'Receipts of purges',
    ['Stream', 'Deleted by', 'Removed', 'May remain', { title: 'Proved empty', class: 'number' }],
    receipts.map((row) => ({
      key: row.incarnation,
      cells: [
        streamLink(row),
        orderText(row),
        removedText(row),
        row.mayRemain.map(sentence).join('; ') || '-',
        timeAgo(row.purgeTimeMs, nowMs),
      ],
    })),
  );
  return h('div', {}, rows, ...legend);
}

/** @param {GuardsPart['policy']} policy */
export function policyText(policy) {
  if (policy === null) return 'No policy: a delete may choose any grace period, and there is no budget.';
  const { minGracePeriodMs, purgesPerHourMax } = policy;
  const budget =
    purgesPerHourMax === null
      ? 'no budget'
      : `${counted(purgesPerHourMax, 'purge')} an hour without approval`;
  return `Policy: a grace period of at least ${duration(minGracePeriodMs)}, ${budget}.`;
}

/** @param {ReceiptRow} row */
function orderText({ deletedBy, deleteNote, approvedBy, graceEndedBy }) {
  /** @param {string} act @param {string | null} by */
  const signed = (act, by) => by !== null && (by === '' ? act : `${act} by ${by}`);
  const graceEnded = signed('grace period ended', graceEndedBy === '' ? 'hand' : graceEndedBy);
  const parts = [deletedBy, deleteNote && `for ${deleteNote}`, signed('approved', approvedBy), graceEnded];
  return parts.filter(Boolean).join(', ') || '-';
}

/** @param {ReceiptRow} row */
function removedText({ countsExact, objectsDeleted, bytesDeleted, lateObjects }) {
  const late = lateObjects > 0 ? `, and ${counted(lateObjects, 'late object')}` : '';
  const size = bytes(bytesDeleted).replace(' ', '\u00a0');
  return `${countsExact ? '' : 'at least '}${counted(objectsDeleted, 'object')}, ${size}${late}`;
}

/** @param {number} thenMs @param {number} nowMs */
function timeAgo(thenMs, nowMs) {
  return h('span', { title: exactTime(thenMs) }, `${duration(nowMs - thenMs)} ago`);
}

/** @param {number} more */
function notShown(more) {
  return more > 0 && h('p', { class: 'hint' }, `${count(more)} not shown`);
}
