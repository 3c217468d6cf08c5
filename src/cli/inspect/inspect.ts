/** `sexton inspect`: what is in Parseable's bucket, and what is wrong with it. It needs no cluster, and writes nothing. */
import { Argument } from 'commander';
import type { Inspection } from '../../addons/reports/inspect/inspection.js';
import { SextonError } from '../../shared/errors.js';
import { EXIT_STATUS } from '../../shared/fatal.js';
import { printable } from '../../shared/text.js';
import { DAY_MS, HOUR_MS } from '../../shared/time-units.js';
import { reportError } from '../client-command.js';
import { localCommand } from '../command.js';
import { TEN_YEARS_MS } from '../flags/common.js';
import { PARSEABLE_ENV } from '../flags/env-files.js';
import { durationFlag, flag, type FlagValues } from '../flags/flag.js';
import type { CliIo } from '../io.js';
import { csvFile } from '../terminal/csv.js';
import { jsonDocument, tableLook } from '../terminal/print.js';
import { ProgressLine } from '../terminal/progress-line.js';
import { CSV_COLUMNS, inspectionText, nextSteps, progressText } from './render.js';

const HELP = `
It needs no cluster, and writes nothing. For its credentials, see 'sexton permissions --object-store s3://logs --read-only'.

Exit status:
  0  no damage; there may be residue
  1  the inspection is not complete, and found no damage
  3  invalid input
  4  the bucket cannot be read, or is not Parseable's
  5  interrupted
  6  damage

Examples:
  sexton inspect --parseable-env /etc/default/parseable
  sexton inspect 's3://logs?endpoint=http://127.0.0.1:9000' -o csv
  sexton inspect /var/lib/parseable/data`;

const INSPECT_FLAGS = [
  PARSEABLE_ENV,
  flag('-o, --output <format>', 'output format', {
    choices: ['table', 'json', 'csv'] as const,
    default: 'table',
  }),
  durationFlag(
    '--minimum-age <duration>',
    'younger data is never called residue',
    '24h',
    HOUR_MS,
    TEN_YEARS_MS,
  ),
  durationFlag(
    '--settle-time <duration>',
    'skip files younger than this, because Parseable may not have added them to a manifest yet',
    '15m',
    0,
    7 * DAY_MS,
  ),
];
type InspectFlags = FlagValues<typeof INSPECT_FLAGS>;

export const inspectCommand = localCommand({
  name: 'inspect',
  description:
    "show the streams, residue and damage in Parseable's bucket; needs no cluster, and writes nothing",
  argument: new Argument(
    '[url]',
    "s3://BUCKET, azure://CONTAINER or a directory; default: from Parseable's variables",
  ),
  effect: 'reads',
  flags: INSPECT_FLAGS,
  help: HELP,
  run: async (io, flags, url: string | undefined) => {
    // A name without a scheme is a directory: nothing is created if it is a mistake.
    const location = url === undefined || /^([a-z][a-z0-9+.-]*:|\.{0,2}\/)/i.test(url) ? url : `./${url}`;
    try {
      return await print(io, flags, location, await inspectAt(io, flags, location));
    } catch (error) {
      const failure = io.interrupt.aborted
        ? new SextonError('CANCELLED', 'the inspection was interrupted')
        : error;
      return reportError(io, failure, flags.output === 'json' ? 'json' : 'table');
    }
  },
});

async function inspectAt(io: CliIo, flags: InspectFlags, url: string | undefined): Promise<Inspection> {
  const [{ parseObjectStoreUrl, resolveObjectStoreConfig }, { inspectLocation }, { objectStoreOf }] =
    await Promise.all([
      import('../../service/objectstore/object-store-url.js'),
      import('../../addons/reports/inspect/inspect.js'),
      import('../../addons/parseable/run/settings.js'),
    ]);
  const { env } = io;
  const config = resolveObjectStoreConfig(parseObjectStoreUrl(url ?? objectStoreOf(env, 'URL'), 'URL'), env);
  const line = new ProgressLine(io);
  try {
    return await inspectLocation(config, {
      minimumAgeMs: flags.minimumAge,
      settleMs: flags.settleTime,
      onProgress: (progress) => line.show(progressText(progress)),
      signal: io.interrupt,
    });
  } finally {
    line.clear();
  }
}

async function print(
  io: CliIo,
  flags: InspectFlags,
  url: string | undefined,
  inspection: Inspection,
): Promise<number> {
  const { verdict, incompleteReasons } = inspection;
  const steps = nextSteps(inspection, { url, envFiles: flags.parseableEnv, minimumAgeMs: flags.minimumAge });
  if (flags.output === 'json') io.stdout(jsonDocument({ ...inspection, nextSteps: steps }));
  else if (flags.output === 'table') io.stdout(inspectionText(inspection, steps, tableLook(io)));
  else {
    // The CSV is written as bytes, because `stdout` would escape the byte order mark.
    // The write is not awaited, because the exit status must be set before a reader closes the pipe.
    void io.stdoutBytes(csvFile(CSV_COLUMNS, inspection.prefixes));
    for (const reason of incompleteReasons)
      io.stderr(`warning: the inspection is not complete: ${printable(reason)}\n`);
  }
  if (verdict === 'DAMAGE') return EXIT_STATUS.DAMAGE_FOUND;
  return verdict === 'INCOMPLETE' ? EXIT_STATUS.ERROR : EXIT_STATUS.OK;
}
