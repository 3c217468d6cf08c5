/** `sexton check`: compares the snapshots and manifests of live streams with the bucket. Only --repair and --acknowledge write. */
import type { SextonClient, StreamCheck, StreamName } from '../../client/index.js';
import { SextonError } from '../../shared/errors.js';
import { EXIT_STATUS } from '../../shared/fatal.js';
import { DAY_MS } from '../../shared/time-units.js';
import { clientCommand, type ClientFlags, reportError } from '../client-command.js';
import { dryRunFlag } from '../flags/common.js';
import { flag, onlyGiven, switchFlag } from '../flags/flag.js';
import { duration } from '../flags/parsers.js';
import type { CliIo } from '../io.js';
import { parseStreamName } from '../streams/selection.js';
import { qualifiedName } from '../terminal/format.js';
import { acknowledgeStreams } from './acknowledge.js';
import { CheckPrinter } from './printer.js';
import { repairStreams } from './repair.js';

const HELP = `  6  'check' found damage; notices alone give 0, and an incomplete check without damage gives 1
     A deleted stream changes the status only if it is held or can keep Parseable from starting, or if you name it.

Examples:
  sexton check
  sexton check web acme/api -o json
  sexton check web --files > hidden.txt
  sexton check web --repair
  sexton check web --acknowledge`;

const CHECK_FLAGS = [
  flag(
    '--settle-time <duration>',
    'skip files younger than this, because Parseable may not have added them to a manifest yet; default: 15m',
    { parse: duration(0, 7 * DAY_MS) },
  ),
  switchFlag('--files', 'print the key of every hidden file; the tables then go to stderr'),
  switchFlag(
    '--repair',
    'repair dangling entries (snapshot entries whose manifest is missing); shows a preview first, and deletes and rewrites nothing',
  ),
  flag(
    '--acknowledge',
    'record the damage of the named streams as known; it is then a notice until it grows',
    { default: false, conflicts: 'repair' },
  ),
  switchFlag('-y, --yes', 'with --repair or --acknowledge: do not ask'),
  dryRunFlag('with --repair or --acknowledge: only show what would be done, even with --yes'),
];
type CheckFlags = ClientFlags<typeof CHECK_FLAGS>;

export const checkCommand = clientCommand({
  name: 'check [streams...]',
  description:
    'find hidden, repeated and missing data in streams; default: all that are ACTIVE, DELETED, draining or held',
  effect: 'reads',
  flags: CHECK_FLAGS,
  help: HELP,
  validate: (command, flags, names: readonly string[]) => {
    if (!flags.repair && !flags.acknowledge && command.getOptionValueSource('yes') === 'cli')
      command.error('error: --yes has no effect without --repair or --acknowledge: add one, or omit --yes');
    if (flags.acknowledge && names.length === 0)
      command.error(
        'error: --acknowledge needs the names of the streams, as in: sexton check web --acknowledge',
      );
  },
  run,
});

async function run(
  io: CliIo,
  flags: CheckFlags,
  client: SextonClient,
  names: readonly string[],
): Promise<number> {
  const streams = names.map(parseStreamName);
  const { settleTime, files, output } = flags;
  // The list of keys has stdout to itself.
  const reportIo =
    files && output === 'table' ? { ...io, stdout: io.stderr, isTerminal: io.isErrorTerminal } : io;
  const printer = new CheckPrinter(reportIo, output, io.stdout);
  printer.hasNames = names.length > 0;
  if (io.isErrorTerminal) printer.expectedObjects = await scannedObjects(client, streams);
  const items = client.storage.check({
    streams,
    listHiddenFiles: files,
    ...onlyGiven({ settleTimeMs: settleTime }),
  });
  const dangling = new Map<string, StreamName>();
  const checked: StreamCheck[] = [];
  let status: number = EXIT_STATUS.OK;
  let isComplete = true;
  try {
    for await (const item of items) {
      printer.print(item);
      if (item.kind === 'stream' && flags.acknowledge) checked.push(item);
      if (item.kind === 'stream' && item.findings.some(({ kind }) => kind === 'DANGLING_ENTRY'))
        dangling.set(qualifiedName(item), { tenant: item.tenant, name: item.name });
      if (item.kind === 'summary' && !item.complete) {
        isComplete = false;
        const text = `the check is not complete: ${item.incompleteReasons.join('; ')}. Correct the cause, and repeat the check`;
        status = reportError(io, new Error(text), output);
      }
      if (item.kind === 'summary' && item.damageCount > 0) status = EXIT_STATUS.DAMAGE_FOUND;
      await io.drained();
    }
  } finally {
    // Also print what was found before a failure or an interrupt.
    printer.flush();
  }
  if (flags.acknowledge)
    return (await acknowledgeStreams(reportIo, flags, client, checked, isComplete)) ?? status;
  // The damage stays until the next retention run, so a repair does not make the status 0.
  return (
    (flags.repair ? await repairStreams(reportIo, flags, client, [...dangling.values()]) : undefined) ??
    status
  );
}

/** What the last scan counted in these streams, for the estimate. Undefined: not known. */
async function scannedObjects(
  client: SextonClient,
  streams: readonly StreamName[],
): Promise<number | undefined> {
  const [only, second] = streams;
  if (second !== undefined) return undefined;
  try {
    const page = await client.storage.listUsagePage({ ...only, pageSize: 1 }, { timeoutMs: 1_000 });
    return (only === undefined ? page.totals?.live : page.streams[0]?.stored)?.objectCount;
  } catch (error) {
    // The check itself reports what is wrong. Only the estimate is less exact.
    if (error instanceof SextonError) return undefined;
    throw error;
  }
}
