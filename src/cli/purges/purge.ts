/** `sexton purge ...`: lists purges and what delays them, and retries, pauses and resumes them. */
import { type Command, Option } from 'commander';
import type { PauseAnswer, Purge, PurgePage, SextonClient } from '../../client/index.js';
import { assertDefined } from '../../shared/assert.js';
import { sleep, systemClock } from '../../shared/clock.js';
import { PURGE_PHASES } from '../../shared/enum-names.js';
import { EXIT_STATUS } from '../../shared/fatal.js';
import { addClientOptions, type ClientFlags, withClient } from '../client-command.js';
import { seeHelp } from '../error-advice.js';
import {
  incarnationOption,
  intervalOption,
  limitOption,
  refuseFlags,
  type RequestIdFlag,
  requestIdOption,
  selectedStream,
  type StreamSelectionFlags,
  tenantOption,
  writeOptions,
} from '../flags/common.js';
import { listFlag } from '../flags/parsers.js';
import { addPurgeApprove } from '../guards/approve.js';
import { type CliIo, tableColumns } from '../io.js';
import { printChange } from '../streams/other-incarnations.js';
import { LiveView } from '../terminal/live.js';
import { printPages } from '../terminal/print.js';
import { paintFor } from '../terminal/style.js';
import { addPurgeHistory } from './history.js';
import { PURGE_COLUMNS, purgeHeader, purgeRow, purgeTable } from './render.js';
import { isResumeConfirmed } from './resume-preview.js';

interface TargetFlags extends ClientFlags, StreamSelectionFlags, RequestIdFlag {}

interface ListFlags extends ClientFlags {
  readonly limit: number;
  readonly tenant?: string;
  readonly phase: readonly (typeof PURGE_PHASES)[number][];
  readonly watch: boolean;
  readonly interval: number;
}

const LIST_HELP = `
OBJECTS and BYTES show what a purge has deleted. Before it begins, they show what the last scan found, marked with ~.

Examples:
  sexton purge list --watch
  sexton purge list -o json`;

const RETRY_HELP = `
Use --discard-new-writes if a purge waits because clients still send to the stream, or if it is BLOCKED because a writer
has created the stream again. It applies until the end of this purge and cannot be undone: events that nodes accept in
the meantime are removed too.

Examples:
  sexton purge retry acme/web
  sexton purge retry web --discard-new-writes`;

export function addPurge(program: Command, io: CliIo, exit: (status: number) => void): void {
  const purge = program
    .command('purge')
    .description('list, retry, pause, resume and approve purges, and show their receipts');

  addClientOptions(
    purge.command('list').description('list streams that are being purged or wait for it, longest due first'),
  )
    .addOption(limitOption(100))
    .addOption(tenantOption())
    .addOption(
      new Option('--phase <list>', `only these phases, separated by commas: ${PURGE_PHASES.join(', ')}`)
        .argParser(listFlag(PURGE_PHASES))
        .default([], 'all except DONE'),
    )
    .option(
      '-w, --watch',
      'update until interrupted: in place on a terminal, otherwise one line of JSON for each change',
      false,
    )
    .addOption(intervalOption())
    .addHelpText('after', LIST_HELP)
    .action(async (flags: ListFlags) => {
      exit(await withClient(io, flags, (client) => (flags.watch ? follow : list)(io, flags, client)));
    });

  addClientOptions(purge.command('retry <stream>').description('retry a BLOCKED or RETRYING purge now'))
    .addOption(incarnationOption())
    .addOption(requestIdOption())
    .option(
      '--discard-new-writes',
      'also remove data written after the delete, even if clients still send or have created the stream again',
      false,
    )
    .addHelpText('after', RETRY_HELP)
    .action(async (name: string, flags: TargetFlags & { readonly discardNewWrites: boolean }) => {
      exit(
        await withClient(io, flags, async (client) => {
          const { discardNewWrites } = flags;
          const stream = await client.retryPurge(
            { ...selectedStream(name, flags), discardNewWrites },
            writeOptions(flags),
          );
          await printChange(io, flags, client, stream);
        }),
      );
    });

  addPurgeApprove(purge, io, exit);
  addPurgeHistory(purge, io, exit);

  for (const verb of ['pause', 'resume'] as const) {
    const description =
      verb === 'pause'
        ? 'stop purging one stream, or all streams with --all'
        : 'resume purging one stream, or all streams with --all';
    const command = purge.command(`${verb} [stream]`).description(description);
    if (verb === 'resume')
      command.option('--yes', 'with --all: do not ask about the purges that are due at once', false);
    addClientOptions(command)
      .addOption(incarnationOption())
      .addOption(requestIdOption())
      .option('--all', `${verb} the purges of the whole cluster`, false)
      .addHelpText('after', `\nExamples:\n  sexton purge ${verb} web\n  sexton purge ${verb} --all`)
      .action(
        async (
          name: string | undefined,
          flags: TargetFlags & { readonly all: boolean; readonly yes?: boolean },
          command: Command,
        ) => {
          if (flags.all) refuseFlags(command, ['incarnation'], 'without');
          if ((name === undefined) !== flags.all) {
            io.stderr(
              `error: either name one stream, or use --all to ${verb} the purges of the whole cluster\n${seeHelp(io)}\n`,
            );
            exit(EXIT_STATUS.INVALID_INPUT);
            return;
          }
          exit(
            await withClient(io, flags, async (client) => {
              if (
                verb === 'resume' &&
                flags.all &&
                !(await isResumeConfirmed(io, client, flags.yes === true))
              )
                return EXIT_STATUS.INTERRUPTED;
              const target = name === undefined ? 'cluster' : selectedStream(name, flags);
              const answer = await (verb === 'pause'
                ? client.pausePurges(target, writeOptions(flags))
                : client.resumePurges(target, writeOptions(flags)));
              if (answer.stream !== undefined) await printChange(io, flags, client, answer.stream, answer);
              else if (flags.output === 'json') io.stdout(`${JSON.stringify(answer, undefined, 2)}\n`);
              else io.stdout(pauseText(answer));
              return EXIT_STATUS.OK;
            }),
          );
        },
      );
  }
}

function pauseText({ summary }: PauseAnswer): string {
  return summary.clusterPaused
    ? "all purges of the cluster are paused; 'sexton purge resume --all' resumes them\n"
    : 'purges of the cluster are resumed\n';
}

const PAGE_PURGES = 500;

type Listed = Pick<PurgePage, 'purges' | 'summary' | 'storeLoad'>;

async function* pages(flags: ListFlags, client: SextonClient): AsyncGenerator<PurgePage> {
  let left = flags.limit;
  let pageToken = '';
  do {
    const page = await client.listPurgesPage({
      phases: flags.phase,
      pageSize: Math.min(left, PAGE_PURGES),
      pageToken,
      ...(flags.tenant === undefined ? {} : { tenant: flags.tenant }),
    });
    yield page;
    left -= page.purges.length;
    pageToken = page.nextPageToken;
  } while (pageToken !== '' && left > 0);
}

/** Returns all purges up to the limit. The summary and the store load are those of the latest page. */
async function read(flags: ListFlags, client: SextonClient): Promise<Listed> {
  const purges: Purge[] = [];
  let latest: PurgePage | undefined;
  for await (const page of pages(flags, client)) {
    for (const purge of page.purges) purges.push(purge);
    latest = page;
  }
  return { ...assertDefined(latest, 'a list has a page'), purges };
}

async function list(io: CliIo, flags: ListFlags, client: SextonClient): Promise<void> {
  let stopMessage = '';
  async function* purges(): AsyncGenerator<readonly Purge[]> {
    for await (const page of pages(flags, client)) {
      ({ stopMessage } = page.summary);
      yield page.purges;
    }
  }
  await printPages(io, flags.output, purges(), {
    columns: PURGE_COLUMNS,
    row: (purge) => purgeRow(purge, Date.now(), stopMessage),
  });
}

/** Redraws the whole table on a terminal. Elsewhere prints one JSON document for each purge that changed. */
async function follow(io: CliIo, flags: ListFlags, client: SextonClient): Promise<void> {
  const view = new LiveView(io);
  const shown = new Map<number, string>();
  try {
    while (!io.interrupt.aborted) {
      const listed = await read(flags, client);
      if (io.isTerminal && flags.output === 'table') {
        const look = { columns: tableColumns(io), paint: paintFor(io) };
        view.show(purgeHeader(listed) + purgeTable(listed.purges, Date.now(), look));
      } else {
        printChanged(io, listed.purges, shown);
      }
      await io.drained();
      await sleep(systemClock, flags.interval, io.interrupt);
    }
  } finally {
    view.end();
  }
}

function printChanged(io: CliIo, purges: readonly Purge[], shown: Map<number, string>): void {
  const listed = new Set(purges.map(({ stream }) => stream.incarnation));
  for (const incarnation of shown.keys()) if (!listed.has(incarnation)) shown.delete(incarnation);
  for (const purge of purges) {
    const line = `${JSON.stringify(purge)}\n`;
    if (shown.get(purge.stream.incarnation) === line) continue;
    shown.set(purge.stream.incarnation, line);
    io.stdout(line);
  }
}
