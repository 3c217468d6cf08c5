/** `sexton usage`: how much each stream stores, and how that changes, from the leader's last scan. */
import type { ListUsageInput, ScanState, SextonClient, StreamUsage, UsagePage } from '../../client/index.js';
import { delay, systemClock } from '../../shared/clock.js';
import { USAGE_ORDERS } from '../../shared/enum-names.js';
import { EXIT_STATUS } from '../../shared/fatal.js';
import { printable } from '../../shared/text.js';
import { clientCommand, type ClientFlags, reportError } from '../client-command.js';
import { limitFlag } from '../flags/common.js';
import { flag, onlyGiven, switchFlag } from '../flags/flag.js';
import type { CliIo } from '../io.js';
import { parseStreamName, TENANT } from '../streams/selection.js';
import { count } from '../terminal/format.js';
import { jsonDocument, tableLook } from '../terminal/print.js';
import type { TableLook } from '../terminal/table.js';
import { ago, nextScanText, streamUsageText, totalsText, usageTable } from './render.js';
import { scanAndWait } from './wait-for-scan.js';

const SCAN_NOW = 'sexton usage --scan';
const FASTEST_SHOWN = 3;
const LOADING_POLL_MS = 200;

const USAGE_FLAGS = [
  TENANT,
  flag('--sort <order>', 'order of the streams; growth is that of 7 days', {
    choices: USAGE_ORDERS.map((order) => order.toLowerCase()),
    default: 'size',
  }),
  limitFlag(20),
  switchFlag('--scan', 'scan the whole bucket now, and wait for the results'),
];
type UsageFlags = ClientFlags<typeof USAGE_FLAGS>;

export const usageCommand = clientCommand({
  name: 'usage [stream]',
  description: 'show the size and growth of streams, from the last scan; exit status 1 if there was none',
  effect: 'reads',
  flags: USAGE_FLAGS,
  help:
    '\nExamples:\n  sexton usage\n  sexton usage --sort growth --limit 5\n  sexton usage acme/web     # with its history and findings' +
    '\n  sexton usage --scan',
  run,
});

async function run(
  io: CliIo,
  flags: UsageFlags,
  client: SextonClient,
  name: string | undefined,
): Promise<number> {
  const { tenant, output } = flags;
  const named = name === undefined ? undefined : parseStreamName(name);
  const stream = named && { ...named, tenant: named.tenant || (tenant ?? '') };
  // A misspelt name is an error, and not a stream without a size.
  if (stream !== undefined && (await client.listIncarnations(stream)).length === 0)
    await client.getStream(stream);
  if (flags.scan) await scanAndWait(io, client);
  const ofTenant = onlyGiven({ tenant });
  const order = USAGE_ORDERS.find((each) => each.toLowerCase() === flags.sort) ?? 'SIZE';
  const listed = await read(
    io,
    flags,
    client,
    stream ? { ...stream, includeDetails: true } : { ...ofTenant, order },
  );
  const { scans, totals, streams, nextPageToken } = listed;
  const nowMs = Date.now();
  if (totals === undefined) return reportError(io, new Error(noResultsText(scans, nowMs)), output, SCAN_NOW);
  if (output === 'json') {
    const whole =
      stream === undefined ? { scans, totals, streams, hasMore: nextPageToken !== '' } : { scans, streams };
    io.stdout(jsonDocument(whole));
    return EXIT_STATUS.OK;
  }
  const look = tableLook(io);
  if (name !== undefined) {
    io.stdout(oneStreamText(name, listed, nowMs, look));
    return EXIT_STATUS.OK;
  }
  const growing = await client.storage.listUsagePage({
    ...ofTenant,
    order: 'GROWTH',
    pageSize: FASTEST_SHOWN,
  });
  const more = `${count(streams.length)} of ${count(totals.streamCount)} streams; --limit shows more\n`;
  io.stdout(
    `${totalsText(scans, totals, growing.streams, nowMs)}\n${usageTable(streams, look)}${nextPageToken === '' ? '' : more}`,
  );
  return EXIT_STATUS.OK;
}

/** Joins the pages up to the limit. It waits for a new leader that has not read the stored results yet. */
async function read(
  io: CliIo,
  flags: UsageFlags,
  client: SextonClient,
  input: ListUsageInput,
): Promise<UsagePage> {
  const page = (pageToken: string, pageSize: number): Promise<UsagePage> =>
    client.storage.listUsagePage({ ...input, pageSize, pageToken });
  const untilMs = performance.now() + flags.timeout;
  let first = await page('', flags.limit);
  while (first.totals === undefined && first.scans.loading && performance.now() < untilMs) {
    await delay(systemClock, LOADING_POLL_MS, io.interrupt);
    first = await page('', flags.limit);
  }
  const streams: StreamUsage[] = [...first.streams];
  let { nextPageToken } = first;
  while (nextPageToken !== '' && streams.length < flags.limit) {
    const next = await page(nextPageToken, flags.limit - streams.length);
    streams.push(...next.streams);
    ({ nextPageToken } = next);
  }
  return { ...first, streams, nextPageToken };
}

function oneStreamText(name: string, { scans, streams }: UsagePage, nowMs: number, look: TableLook): string {
  if (streams.length > 0)
    return streams.map((stream) => streamUsageText(stream, scans, nowMs, look)).join('\n');
  return (
    `The last scan (${ago(scans.last?.endTimeMs, nowMs)}) has no size for '${printable(name)}': the stream is empty, newer or purged.\n` +
    `'sexton check ${printable(name)}' counts a live stream now.\n`
  );
}

function noResultsText(scans: ScanState, nowMs: number): string {
  const failure = scans.failureCount === 0 ? '' : `; the last attempt failed: ${scans.lastFailure}`;
  if (scans.loading) return `the leader has not read the results of earlier scans yet${failure}`;
  return `no scan of the bucket has ended yet; ${nextScanText(scans, nowMs)}${failure}`;
}
