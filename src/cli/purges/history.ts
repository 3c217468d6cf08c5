/** `sexton purge history`: the receipts of finished purges. */
import { type Command, Option } from 'commander';
import type { PurgeReceipt, SextonClient } from '../../client/index.js';
import { addClientOptions, type ClientFlags, type OutputFormat, withClient } from '../client-command.js';
import { namePrefixOption, tenantOption, timeOption } from '../flags/common.js';
import { parseStreamName, wholeNumberFlag } from '../flags/parsers.js';
import type { CliIo } from '../io.js';
import { CSV_START, type CsvCell, csvLine } from '../terminal/csv.js';
import { bytes, count, qualifiedName, time } from '../terminal/format.js';
import { printPages } from '../terminal/print.js';
import type { Column } from '../terminal/table.js';

interface HistoryFlags extends Omit<ClientFlags, 'output'> {
  readonly output: OutputFormat | 'csv';
  readonly tenant?: string;
  readonly namePrefix: string;
  readonly principal?: string;
  readonly since?: number;
  readonly until?: number;
  readonly limit?: number;
}

const PAGE_RECEIPTS = 1_000;

const HELP = `
In the table, a count with >= is a lower bound. JSON and CSV have every field.

Examples:
  sexton purge history acme/web
  sexton purge history --principal ci --since 30d -o csv`;

export function addPurgeHistory(purge: Command, io: CliIo, exit: (status: number) => void): void {
  addClientOptions(
    purge.command('history [stream]').description('list the receipts of finished purges, newest first'),
    ['table', 'json', 'csv'],
  )
    .addOption(tenantOption())
    .addOption(namePrefixOption())
    .option('--principal <name>', 'only purges that this principal ordered or approved')
    .addOption(timeOption('--since', 'only purges that finished since then'))
    .addOption(timeOption('--until', 'only purges that finished before then'))
    .addOption(
      new Option('--limit <number>', 'show at most this many; default: all').argParser(
        wholeNumberFlag(1, 1_000_000),
      ),
    )
    .addHelpText('after', HELP)
    .action(async (name: string | undefined, flags: HistoryFlags) => {
      const { output } = flags;
      exit(
        await withClient(io, { ...flags, output: output === 'csv' ? 'table' : output }, (client) => {
          const receipts = pages(name, flags, client);
          if (output === 'csv') return printCsv(io, receipts);
          return printPages(io, output, receipts, { columns: RECEIPT_COLUMNS, row: receiptRow });
        }),
      );
    });
}

async function* pages(
  name: string | undefined,
  flags: HistoryFlags,
  client: SextonClient,
): AsyncGenerator<readonly PurgeReceipt[]> {
  const { tenant, namePrefix, principal, since, until } = flags;
  const filter = {
    namePrefix,
    ...(tenant === undefined ? {} : { tenant }),
    ...(name === undefined
      ? {}
      : name.includes('/')
        ? parseStreamName(name)
        : { tenant: tenant ?? '', name }),
    ...(principal === undefined ? {} : { principal }),
    ...(since === undefined ? {} : { sinceMs: since }),
    ...(until === undefined ? {} : { untilMs: until }),
  };
  let left = flags.limit ?? Infinity;
  let pageToken = '';
  do {
    const page = await client.guards.listReceiptsPage({
      ...filter,
      pageSize: Math.min(left, PAGE_RECEIPTS),
      pageToken,
    });
    yield page.receipts;
    left -= page.receipts.length;
    pageToken = page.nextPageToken;
  } while (pageToken !== '' && left > 0);
}

async function printCsv(io: CliIo, receipts: AsyncIterable<readonly PurgeReceipt[]>): Promise<void> {
  let text = CSV_START + csvLine(Object.keys(RECEIPT_CSV));
  for await (const page of receipts) {
    for (const receipt of page) text += csvLine(Object.values(RECEIPT_CSV).map((cell) => cell(receipt)));
    await io.stdoutBytes(Buffer.from(text));
    text = '';
  }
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
const RECEIPT_CSV: Readonly<Record<string, (receipt: PurgeReceipt) => CsvCell>> = {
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
