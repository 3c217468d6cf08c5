/** `sexton purge history`: the receipts of finished purges. */
import type { PurgeReceipt, SextonClient } from '../../client/index.js';
import { remainderText } from '../../shared/vocabulary/remainder-texts.js';
import { printable } from '../../shared/text.js';
import { CLIENT_FLAGS_WITH_CSV, clientHelp, withClient } from '../client-command.js';
import { localCommand } from '../command.js';
import { timeFlag } from '../flags/common.js';
import { flag, type FlagValues, onlyGiven } from '../flags/flag.js';
import { wholeNumber } from '../flags/parsers.js';
import { receiptNote } from '../guards/statistics-note.js';
import { NAME_PREFIX, parseStreamName, TENANT } from '../streams/selection.js';
import { type CsvColumns, printCsvPages } from '../terminal/csv.js';
import { bytes, count, qualifiedName, time } from '../terminal/format.js';
import { pagesUpTo, printPages } from '../terminal/print.js';
import { type Column, renderFields } from '../terminal/table.js';

const PAGE_RECEIPTS = 1_000;

const HELP = `
In the table, a count with >= is a lower bound. JSON and CSV have every field.
The counts include every version of an object. In rare cases, a count is too high.
CSV is UTF-8 with a byte order mark. An apostrophe precedes each text that a spreadsheet could mistake for a formula, a number or a date.
LATE OBJECTS arrived after the purge. By default, Sexton checks for them an hour and a day later.

Examples:
  sexton purge history acme/web
  sexton purge history --principal ci --since 30d -o csv`;

const HISTORY_FLAGS = [
  ...CLIENT_FLAGS_WITH_CSV,
  TENANT,
  NAME_PREFIX,
  flag(
    '--principal <name>',
    'only purges that this principal or noted user ordered, approved or started early',
  ),
  timeFlag('--since', 'only purges that finished since then'),
  timeFlag('--until', 'only purges that finished before then'),
  flag('--limit <number>', 'show at most this many; default: all', { parse: wholeNumber(1, 1_000_000) }),
];
type HistoryFlags = FlagValues<typeof HISTORY_FLAGS>;

export const historyCommand = localCommand({
  name: 'history [stream]',
  description: 'list the receipts of finished purges, newest first',
  effect: 'reads',
  flags: HISTORY_FLAGS,
  help: clientHelp(HELP),
  run: (io, flags, name: string | undefined) => {
    const { output } = flags;
    return withClient(io, { ...flags, output: output === 'csv' ? 'table' : output }, async (client) => {
      const receipts = pages(name, flags, client);
      if (output === 'csv') return printCsvPages(io, RECEIPT_CSV, receipts);
      const codes = new Set<string>();
      let newestWithStatistics: PurgeReceipt | undefined;
      const row = (receipt: PurgeReceipt): string[] => {
        if (receipt.mayRemain.includes('PARSEABLE_FIELD_STATS')) newestWithStatistics ??= receipt;
        for (const code of receipt.mayRemain) codes.add(code);
        return receiptRow(receipt);
      };
      await printPages(io, output, receipts, { columns: RECEIPT_COLUMNS, row });
      if (codes.size > 0)
        io.stderr(`\n${renderFields([...codes].map((code) => [code, remainderText(code)]))}`);
      if (newestWithStatistics === undefined) return;
      const note = await receiptNote(client, newestWithStatistics, io.interrupt);
      if (note !== '')
        io.stderr(`\nFor ${printable(qualifiedName(newestWithStatistics))}, the newest of these:\n${note}`);
    });
  },
});

function pages(name: string | undefined, flags: HistoryFlags, client: SextonClient) {
  const { tenant, namePrefix, principal, since, until, limit = Infinity } = flags;
  const filter = {
    namePrefix,
    ...onlyGiven({ tenant, principal, sinceMs: since, untilMs: until }),
    ...(name === undefined
      ? {}
      : name.includes('/')
        ? parseStreamName(name)
        : { tenant: tenant ?? '', name }),
  };
  return pagesUpTo(
    limit,
    PAGE_RECEIPTS,
    (page) => client.guards.listReceiptsPage({ ...filter, ...page }),
    ({ receipts }) => receipts,
  );
}

const RECEIPT_COLUMNS: readonly Column[] = [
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

function receiptRow(receipt: PurgeReceipt): string[] {
  const atLeast = receipt.countsExact ? '' : '>=';
  return [
    time(receipt.purgeTimeMs),
    qualifiedName(receipt),
    String(receipt.incarnation),
    [receipt.deletedBy, receipt.deleteNote && `(${receipt.deleteNote})`].filter(Boolean).join(' ') || '-',
    adminsText(receipt),
    atLeast + count(receipt.objectsDeleted),
    atLeast + bytes(receipt.bytesDeleted),
    lateObjectsText(receipt),
    receipt.mayRemain.join(', ') || '-',
  ];
}

function adminsText({ approval, graceEnd }: PurgeReceipt): string {
  const names = [
    approval && (approval.approvedBy || 'anonymous'),
    graceEnd && `${graceEnd.endedBy || 'anonymous'} (purge now)`,
  ];
  return names.filter(Boolean).join(', ') || '-';
}

const date = (timeMs: number | undefined): Date | undefined =>
  timeMs === undefined ? undefined : new Date(timeMs);

/** The cells of the CSV output, by column title. Add new columns at the end. */
const RECEIPT_CSV: CsvColumns<PurgeReceipt> = {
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
  grace_ended_by: ({ graceEnd }) => graceEnd?.endedBy,
  grace_end_time: ({ graceEnd }) => date(graceEnd?.endTimeMs),
  delete_note: ({ deleteNote }) => deleteNote,
};

function lateObjectsText({ sweeps, lateObjectsDeleted, mayRemain }: PurgeReceipt): string {
  if (lateObjectsDeleted > 0) return count(lateObjectsDeleted);
  if (mayRemain.includes('LATE_OBJECTS_KEPT')) return 'kept';
  return sweeps === 0 ? 'not checked' : '0';
}
