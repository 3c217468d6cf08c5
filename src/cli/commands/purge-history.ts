/** `sexton purge history`: the receipts of finished purges. */
import { type Command, Option } from 'commander';
import type { PurgeReceipt, SextonClient } from '../../client/index.js';
import { addClientOptions, type ClientFlags, type OutputFormat, withClient } from '../client-options.js';
import type { CliIo } from '../io.js';
import { printPages } from '../print-pages.js';
import { CSV_START, csvLine } from '../render/csv.js';
import { RECEIPT_COLUMNS, RECEIPT_CSV, receiptRow } from '../render/receipt.js';
import { namePrefixOption, tenantOption, timeOption } from './flags.js';
import { parseStreamName, wholeNumberFlag } from './parse.js';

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
