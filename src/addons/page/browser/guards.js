/** What the guards keep back, and the receipts of finished purges. */
import { bytes, count, counted, duration, sentence } from './format.js';
import { h, joined, prose, section, streamLink, table, timeAgo } from './elements.js';

/** @import { Stream } from '../../../generated/plain-types.js' */
/** @import { GuardsPart, ReceiptRow, StatusDocument } from '../status-document.js' */

/** The section is absent while no purge waits for approval. @param {StatusDocument} status */
export function approvalSection({ guards, timeMs }) {
  if (guards === undefined || guards.awaitingApproval === 0) return null;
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
          cells: [streamLink(row), deleterText(row) || '-', timeAgo(row.deleteTimeMs, timeMs)],
        })),
      ),
    notShown(awaitingApproval - unapproved.length),
  );
}

/** The section is absent while no stream is held. @param {StatusDocument} status */
export function holdSection({ guards, timeMs }) {
  if (guards === undefined || guards.heldStreams === 0) return null;
  const { heldStreams, held } = guards;
  return section(
    'holds',
    'Holds',
    counted(heldStreams, 'stream'),
    held.length > 0 &&
      table(
        'Streams with a hold',
        ['Stream', 'State', 'Reason', 'Held by', { title: 'Placed', class: 'number' }],
        held.map((stream) => ({ key: stream.incarnation, cells: holdCells(stream, timeMs) })),
      ),
    notShown(heldStreams - held.length),
  );
}

/** The row shows the oldest hold. @param {Stream} stream @param {number} nowMs */
function holdCells(stream, nowMs) {
  const { state, hold, holds, purge } = stream;
  const gone = purge?.objectsDeleted ?? 0;
  return [
    streamLink(stream),
    [sentence(state), gone > 0 && `, ${counted(gone, 'object')} gone`],
    h('bdi', {}, hold?.reason, holds.length > 1 && ` (and ${holds.length - 1} more)`),
    hold?.heldBy || '-',
    timeAgo(hold?.holdTimeMs, nowMs),
  ];
}

/** The section is absent while no purge has a pause of its own. @param {StatusDocument} status */
export function pauseSection({ guards, timeMs }) {
  if (guards === undefined || guards.pausedStreams === 0) return null;
  const { pausedStreams, paused } = guards;
  return section(
    'pauses',
    'Paused purges',
    counted(pausedStreams, 'stream'),
    paused.length > 0 &&
      table(
        'Streams whose purge is paused',
        ['Stream', 'State', 'Reason', 'Paused by', { title: 'Paused', class: 'number' }],
        paused.map((row) => ({
          key: row.incarnation,
          cells: [
            streamLink(row),
            sentence(row.state),
            row.purge?.pause?.reason ? h('bdi', {}, row.purge.pause.reason) : '-',
            row.purge?.pause?.pausedBy || '-',
            timeAgo(row.purge?.pauseTimeMs, timeMs),
          ],
        })),
      ),
    notShown(pausedStreams - paused.length),
  );
}

/** @param {StatusDocument} status */
export function receiptSection({ guards, timeMs }) {
  if (guards === undefined) return null;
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
  if (policy === undefined) return 'No policy: a delete may choose any grace period, and there is no budget.';
  const { minGracePeriodMs = 0, purgesPerHourMax, throwawayPrefixes = [] } = policy;
  const budget =
    purgesPerHourMax === undefined
      ? 'no budget'
      : `${counted(purgesPerHourMax, 'purge')} an hour without approval`;
  const throwaway =
    throwawayPrefixes.length === 0
      ? ''
      : ` Throwaway streams, whose delete is final, begin with ${throwawayPrefixes.join(' or ')}.`;
  return `Policy: a grace period of at least ${duration(minGracePeriodMs)}, ${budget}.${throwaway}`;
}

/** The principal, and for whom it has acted. Beside Parseable, only the note names a person. '' = unknown. @param {string} principal @param {string} note */
export function actorText(principal, note) {
  if (note === '') return principal;
  return h('span', {}, principal !== '' && `${principal} for `, h('bdi', {}, note));
}

/** @param {Stream} stream */
export function deleterText({ deletedBy, purge }) {
  return actorText(deletedBy, purge?.deleteNote ?? '');
}

/** @param {ReceiptRow} row */
function orderText({ deletedBy, deleteNote, approval, graceEnd }) {
  const parts = [
    actorText(deletedBy, deleteNote),
    approval && (approval.approvedBy === '' ? 'approved' : `approved by ${approval.approvedBy}`),
    graceEnd && `grace period ended by ${graceEnd.endedBy || 'hand'}`,
  ];
  return parts.some(Boolean) ? h('span', {}, joined(parts, ', ')) : '-';
}

/** @param {ReceiptRow} row */
function removedText({ countsExact, objectsDeleted, bytesDeleted, lateObjectsDeleted }) {
  const late = lateObjectsDeleted > 0 ? `, and ${counted(lateObjectsDeleted, 'late object')}` : '';
  const size = bytes(bytesDeleted).replace(' ', '\u00a0');
  return `${countsExact ? '' : 'at least '}${counted(objectsDeleted, 'object')}, ${size}${late}`;
}

/** @param {number} more */
function notShown(more) {
  return more > 0 && h('p', { class: 'hint' }, `${count(more)} not shown`);
}
