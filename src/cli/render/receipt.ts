/** The receipt of a purge as a row of a table, and as a line of CSV. */
import type { PurgeReceipt } from '../../client/index.js';
import { bytes, count, qualifiedName, time } from './cluster.js';
import type { CsvCell } from './csv.js';
import type { Column } from './table.js';

export const RECEIPT_COLUMNS: readonly Column[] = [
  { title: 'PURGED' },
  { title: 'STREAM' },
  { title: 'INCARNATION', align: 'right' },
  { title: 'DELETED BY' },
  { title: 'APPROVED BY' },
  { title: 'OBJECTS', align: 'right' },
  { title: 'BYTES', align: 'right' },
  { title: 'LATE OBJECTS', align: 'right' },
  { title: 'MAY REMAIN' },
];

export function receiptRow(receipt: PurgeReceipt): string[] {
  const atLeast = receipt.countsExact ? '' : '>=';
  return [
    time(receipt.purgeTimeMs),
    qualifiedName(receipt),
    String(receipt.incarnation),
    receipt.deletedBy || '-',
    receipt.approval === undefined ? '-' : receipt.approval.approvedBy || 'unnamed',
    atLeast + count(receipt.objectsDeleted),
    atLeast + bytes(receipt.bytesDeleted),
    receipt.sweeps === 0 && receipt.lateObjectsDeleted === 0
      ? 'not swept'
      : count(receipt.lateObjectsDeleted),
    receipt.mayRemain.join(', ') || '-',
  ];
}

const date = (timeMs: number | undefined): Date | undefined =>
  timeMs === undefined ? undefined : new Date(timeMs);

/** By the title of each column. New columns go to the end. */
export const RECEIPT_CSV: Readonly<Record<string, (receipt: PurgeReceipt) => CsvCell>> = {
  tenant: ({ tenant }) => tenant,
  name: ({ name }) => name,
  incarnation: ({ incarnation }) => incarnation,
  prefix: ({ prefix }) => prefix,
  created_by: ({ createdBy }) => createdBy,
  create_time: ({ createTimeMs }) => date(createTimeMs),
  deleted_by: ({ deletedBy }) => deletedBy,
  delete_time: ({ deleteTimeMs }) => date(deleteTimeMs),
  grace_period_ms: ({ gracePeriodMs }) => gracePeriodMs,
  approved_by: ({ approval }) => approval?.approvedBy,
  approve_time: ({ approval }) => date(approval?.approveTimeMs),
  drain_time: ({ drainTimeMs }) => date(drainTimeMs),
  purge_time: ({ purgeTimeMs }) => date(purgeTimeMs),
  objects_deleted: ({ objectsDeleted }) => objectsDeleted,
  versions_deleted: ({ versionsDeleted }) => versionsDeleted,
  bytes_deleted: ({ bytesDeleted }) => bytesDeleted,
  uploads_aborted: ({ uploadsAborted }) => uploadsAborted,
  counts_exact: ({ countsExact }) => countsExact,
  discarded_new_writes: ({ discardedNewWrites }) => discardedNewWrites,
  sweeps: ({ sweeps }) => sweeps,
  late_objects_deleted: ({ lateObjectsDeleted }) => lateObjectsDeleted,
  late_bytes_deleted: ({ lateBytesDeleted }) => lateBytesDeleted,
  may_remain: ({ mayRemain }) => mayRemain.join(' '),
};
