/** `sexton usage`: how much each stream stores, and how that changes, from the leader's last scan. */
import type { ListUsageInput, ScanState, SextonClient, StreamUsage, UsagePage } from '../../client/index.js';
import { delay, systemClock } from '../../shared/clock.js';
import { USAGE_ORDERS } from '../../shared/vocabulary/enum-names.js';
import { EXIT_STATUS } from '../../shared/fatal.js';
import { printable, streamWord } from '../../shared/text.js';
import {
  CLIENT_FLAGS_WITH_CSV,
  clientHelp,
  type OutputFormat,
  reportError,
  withClient,
} from '../client-command.js';
import { localCommand } from '../command.js';
import { DOCTOR } from '../error-advice.js';
import { limitFlag } from '../flags/common.js';
import { flag, type FlagValues, onlyGiven, switchFlag } from '../flags/flag.js';
import type { CliIo } from '../io.js';
import { parseStreamName, TENANT } from '../streams/selection.js';
import { csvFile } from '../terminal/csv.js';
import { count } from '../terminal/format.js';
import { jsonDocument, tableLook } from '../terminal/print.js';
import { renderFields, type TableLook } from '../terminal/table.js';
import {
  GROUP_CSV,
  groupNames,
  groupRows,
  groupTable,
  groupUsage,
  parseGrouping,
  UNLISTED_NOTE,
  unlistedOf,
} from './groups.js';
import {
  ago,
  nextScanText,
  scanFields,
  streamUsageText,
  totalsText,
  USAGE_CSV,
  usageTable,
} from './render.js';
import { scanAndWait } from './wait-for-scan.js';

const SCAN_NOW = 'sexton usage --scan';
const FASTEST_SHOWN = 3;
const PAGE_STREAMS = 1_000;
const LOADING_POLL_MS = 200;

const USAGE_FLAGS = [
  ...CLIENT_FLAGS_WITH_CSV,
  TENANT,
  flag('--by <group>', 'add up the sizes, with a total: by tenant, or by label:KEY', {
    parse: parseGrouping,
    conflicts: 'limit',
  }),
  flag('--sort <order>', 'sort order of the streams; growth means the growth in the last 7 days', {
    choices: USAGE_ORDERS.map((order) => order.toLowerCase()),
    default: 'size',
  }),
  limitFlag(20),
  switchFlag('--scan', 'scan the whole bucket now, and wait for the results; for operators'),
];
type UsageFlags = FlagValues<typeof USAGE_FLAGS>;

export const usageCommand = localCommand({
  name: 'usage [stream]',
  description:
    'show the size and growth of streams, from the last scan; exit status 1 if there was none, or it was not complete',
  effect: 'reads',
  flags: USAGE_FLAGS,
  help: clientHelp(`
CSV has all streams, unless --limit is given. The states and labels are those that the streams have now.
A scan reports objects that no stream owns (residue) only when they are a day old. These lines say what else it has left out:
  not counted         folders without known log data, which 'sexton audit' lists as FOREIGN
  NOT CHECKED         streams whose verdict is INCOMPLETE
  not fully compared  streams that were still changing (PARTIAL), or have no metadata to compare with (size only; COUNTED in JSON and CSV)
  NOT COMPLETE        the scan was incomplete; a stream that no scan could list has no row

Examples:
  sexton usage
  sexton usage --sort growth --limit 5
  sexton usage acme/web
  sexton usage --by tenant
  sexton usage --by label:team -o csv
  sexton usage --scan`),
  run: (io, flags, name: string | undefined, command) => {
    const { by, sort, output } = flags;
    if (by !== undefined && name !== undefined)
      command.error('error: --by cannot be used with the name of a stream');
    if (by !== undefined && sort !== 'size' && sort !== 'name')
      command.error('error: --by sorts by size or by name: omit --sort, or use one of these');
    const wantsAll =
      by !== undefined || (output === 'csv' && command.getOptionValueSource('limit') === 'default');
    return withClient(io, { ...flags, output: errorFormat(flags) }, (client) =>
      run(io, { ...flags, limit: wantsAll ? Infinity : flags.limit }, client, name),
    );
  },
});

function errorFormat({ output }: UsageFlags): OutputFormat {
  return output === 'csv' ? 'table' : output;
}

async function run(
  io: CliIo,
  flags: UsageFlags,
  client: SextonClient,
  name: string | undefined,
): Promise<number> {
  const { tenant, output, by } = flags;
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
  if (totals === undefined) {
    const { ready, problem } = (await client.leaderStatus()).objectStore;
    const hasFailed = scans.failureCount > 0;
    const cause = ready || hasFailed ? '' : `; the store is not ready: ${problem}`;
    return reportNoResults(io, flags, noResultsText(scans, nowMs) + cause, hasFailed || !ready);
  }
  const isRead =
    stream !== undefined && streams.length > 0 && streams.every(({ verdict }) => verdict !== 'INCOMPLETE');
  const status = isRead || (scans.last?.incompleteReason ?? '') === '' ? EXIT_STATUS.OK : EXIT_STATUS.ERROR;
  const look = tableLook(io);
  // CSV has no place for the age of the scan, or for a scan that is not complete.
  if (output === 'csv') io.stderr(renderFields(scanFields(scans, nowMs)));
  if (by !== undefined) {
    const nameOf = await groupNames(client, by, ofTenant, streams);
    const sums = groupUsage(streams, totals, nameOf, flags.sort === 'name' ? 'name' : 'size');
    if (output === 'csv') await io.stdoutBytes(csvFile(GROUP_CSV, groupRows(sums)));
    else if (output === 'json') io.stdout(jsonDocument({ scans, ...sums }));
    else io.stdout(`${renderFields(scanFields(scans, nowMs))}\n${groupTable(by, sums, look)}`);
    return status;
  }
  if (output === 'csv') {
    await io.stdoutBytes(csvFile(USAGE_CSV, streams));
    if (stream === undefined && nextPageToken === '' && unlistedOf(streams, totals).objectCount > 0)
      io.stderr(`note: the file lacks ${UNLISTED_NOTE}\n`);
    return status;
  }
  if (output === 'json') {
    const whole =
      stream === undefined ? { scans, totals, streams, hasMore: nextPageToken !== '' } : { scans, streams };
    io.stdout(jsonDocument(whole));
    return status;
  }
  if (name !== undefined) {
    io.stdout(oneStreamText(name, listed, nowMs, look));
    return status;
  }
  const growing = await client.storage.listUsagePage({
    ...ofTenant,
    order: 'GROWTH',
    pageSize: FASTEST_SHOWN,
  });
  const held = new Set<number>();
  for await (const { incarnation, hold } of client.listStreams({ ...ofTenant, held: true }))
    if (hold !== undefined) held.add(incarnation);
  const more = `${count(streams.length)} of ${count(totals.streamCount)} streams; --limit shows more\n`;
  io.stdout(
    `${totalsText(scans, totals, growing.streams, nowMs)}\n${usageTable(streams, held, look)}${nextPageToken === '' ? '' : more}`,
  );
  return status;
}

/** Joins the pages up to the limit. It waits for a new leader that has not read the stored results yet. */
async function read(
  io: CliIo,
  flags: UsageFlags,
  client: SextonClient,
  input: ListUsageInput,
): Promise<UsagePage> {
  const page = (pageToken: string, pageSize: number): Promise<UsagePage> =>
    client.storage.listUsagePage({ ...input, pageSize: Math.min(pageSize, PAGE_STREAMS), pageToken });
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
    `The last scan (${ago(scans.last?.endTimeMs, nowMs)}) has no size for '${printable(name)}': the stream is empty, newer or purged, or could not be listed.\n` +
    `'sexton check ${printable(streamWord(parseStreamName(name)))}' counts a live stream now.\n`
  );
}

/** A caller with credentials may be a reader, who cannot start a scan. The client does not know the caller's role. */
function reportNoResults(io: CliIo, flags: UsageFlags, text: string, wouldScanFail: boolean): number {
  if (wouldScanFail)
    return reportError(
      io,
      new Error(`${text}. When the cause is gone, an operator can run '${SCAN_NOW}'`),
      errorFormat(flags),
      DOCTOR,
    );
  if ((flags.tokenFile ?? flags.tlsCertFile) === undefined)
    return reportError(io, new Error(text), errorFormat(flags), SCAN_NOW);
  return reportError(
    io,
    new Error(`${text}. An operator can start one with '${SCAN_NOW}'`),
    errorFormat(flags),
    null,
  );
}

function noResultsText(scans: ScanState, nowMs: number): string {
  const failure = scans.failureCount === 0 ? '' : `; the last attempt failed: ${scans.lastFailure}`;
  if (scans.loading) return `the leader has not read the results of earlier scans yet${failure}`;
  if (scans.storeProblem) return `the leader has no results of a scan: ${scans.storeProblem}${failure}`;
  return `no scan of the bucket has ended yet; ${nextScanText(scans, nowMs)}${failure}`;
}
