/** `sexton purge ...`: lists purges and what delays them, and retries, pauses and resumes them. */
import { isDeepStrictEqual } from 'node:util';
import type { Command } from 'commander';
import type { PauseAnswer, Purge, PurgePage, SextonClient } from '../../client/index.js';
import { assertDefined } from '../../shared/assert.js';
import { sleep, systemClock } from '../../shared/clock.js';
import { PURGE_PHASES } from '../../shared/vocabulary/enum-names.js';
import { EXIT_STATUS } from '../../shared/fatal.js';
import { printable } from '../../shared/text.js';
import { CLIENT_FLAGS, clientCommand, type ClientFlags } from '../client-command.js';
import { commandGroup } from '../command.js';
import { INTERVAL, limitFlag, PREVIEW_ONLY, REQUEST_ID, writeOptions } from '../flags/common.js';
import { flag, listFlag, onlyGiven, switchFlag } from '../flags/flag.js';
import { approveCommand } from '../guards/approve.js';
import { nowCommand } from '../guards/purge-now.js';
import type { CliIo } from '../io.js';
import { printChange } from '../streams/other-incarnations.js';
import {
  incarnationFlag,
  parseStreamName,
  refuseFlags,
  selectedStream,
  TENANT,
} from '../streams/selection.js';
import { pauseText, phaseName, qualifiedName, stateText } from '../terminal/format.js';
import { LiveView } from '../terminal/live.js';
import {
  jsonLine,
  pagesUpTo,
  printAnswer,
  printPages,
  tableLook,
  warningOfNotes,
} from '../terminal/print.js';
import { finishRecoveryCommand } from './finish-recovery.js';
import { historyCommand } from './history.js';
import { hasPurge, purgesOf } from './named-purges.js';
import { PURGE_COLUMNS, purgeDetails, purgeHeader, purgeRow, purgeTable } from './render.js';
import { isResumeConfirmed, showDuePurges } from './resume-preview.js';
import { hasStoredPause } from './stored-pause.js';

const LIST_HELP = `
OBJECTS and BYTES show what a purge has deleted. Before it begins, they show what the last scan found, marked with ~.
NEXT TRY shows when the purge should take its next step.
WAITING: the grace period is still running, or the purge waits for approval or for Parseable.
DRAINING: the delete is final, and the purge waits for the stream's writers. NEXT TRY is the end of that wait.
A running writer has no such time. After a failed or slow upload, it needs up to its upload deadline, usually 10 minutes.
QUEUED, RUNNING, VERIFYING: the purge waits for a free slot or its last look, deletes objects, or checks that nothing is left.
RETRYING: the store throttled, timed out or failed. Sexton tries again by itself.
BLOCKED: the purge needs your decision, or a repair.
STOPPED: the purge is due, but nothing is purged at the moment. JSON calls this phase HELD.
PAUSED: an operator or an outdated catalog has paused the purge, or the stream has a hold.
DONE: the stream is PURGED. Sweeps may still follow.
Name a stream to see why its purge waits. In JSON, that answer is waitsFor.

Examples:
  sexton purge list web
  sexton purge list --watch
  sexton purge list -o json`;

const RETRY_HELP = `
Use --discard-new-writes to purge a stream that Sexton holds back because it seems to be in use: clients still send to it,
a writer has created it again, or it has folders that are older than the stream, such as 2025/ or .hoodie/.
You can give it for any stream that is DELETED or PURGING. Everything below the prefix is then removed, including new events.
The grace period still applies. The decision ends at an undelete, at a restore, or when the prefix is first emptied.
If you give it again after that emptying, it lasts until the stream is PURGED.

Examples:
  sexton purge retry acme/web
  sexton purge retry web --discard-new-writes`;

const LIST_FLAGS = [
  limitFlag(100),
  TENANT,
  listFlag('--phase <list>', 'only these phases', PURGE_PHASES, 'all except DONE', phaseName),
  switchFlag(
    '-w, --watch',
    'update until interrupted: in place on a terminal, otherwise one line of JSON for each change',
  ),
  INTERVAL,
];
type ListFlags = ClientFlags<typeof LIST_FLAGS>;

const listCommand = clientCommand({
  name: 'list [stream]',
  description:
    'list running and waiting purges, the most overdue first; with a stream name, show why its purge waits',
  effect: 'reads',
  flags: LIST_FLAGS,
  help: LIST_HELP,
  validate: (command, _flags, name: string | undefined) => {
    if (name !== undefined) refuseFlags(command, ['watch', 'phase'], 'with');
  },
  run: (io, flags, client, name) => {
    if (name === undefined) return (flags.watch ? follow : list)(io, flags, client);
    const named = name.includes('/') ? parseStreamName(name) : { tenant: flags.tenant ?? '', name };
    return explain(io, flags, client, named);
  },
});

const retryCommand = clientCommand({
  name: 'retry <stream>',
  description: 'retry a BLOCKED or RETRYING purge now',
  flags: [
    incarnationFlag(),
    REQUEST_ID,
    switchFlag(
      '--discard-new-writes',
      'also remove data written after the delete, even if clients still send or have created the stream again',
    ),
    PREVIEW_ONLY,
  ],
  help: RETRY_HELP,
  run: async (io, flags, client, name: string) => {
    if (flags.validateOnly) return preview(io, flags, client, name, 'retry');
    const target = { ...selectedStream(name, flags), discardNewWrites: flags.discardNewWrites };
    await printChange(io, flags, client, await client.retryPurge(target, writeOptions(flags)));
  },
});

const targetFlags = (verb: 'pause' | 'resume') => [
  incarnationFlag(),
  REQUEST_ID,
  switchFlag('--all', `${verb} the purges of the whole cluster`),
  PREVIEW_ONLY,
];
type TargetFlags = ClientFlags<ReturnType<typeof targetFlags>>;

const pauseCommand = clientCommand({
  name: 'pause [stream]',
  description: 'stop purging one stream, or all streams with --all',
  flags: [
    flag('--reason <text>', 'why it is paused; at most 1,024 bytes on one line'),
    ...targetFlags('pause'),
  ],
  help: '\nExamples:\n  sexton purge pause web --reason ticket-88\n  sexton purge pause --all',
  validate: requireTarget,
  run: async (io, flags, client, name) => {
    if (flags.validateOnly) return preview(io, flags, client, name, 'pause');
    const { reason } = flags;
    const answer = await client.pausePurges(targetOf(name, flags), {
      ...writeOptions(flags),
      ...warningOfNotes(io),
      reason,
    });
    await printPause(io, flags, client, answer);
    if (reason) warnOfLostReason(io, reason, answer);
  },
});

const resumeCommand = clientCommand({
  name: 'resume [stream]',
  description: 'resume purging one stream, or all streams with --all',
  flags: [
    switchFlag(
      '-y, --yes',
      'with --all: do not ask for confirmation if purges are already due; without a terminal, the command never asks',
    ),
    ...CLIENT_FLAGS,
    ...targetFlags('resume'),
  ],
  help: '\nA stream that was deleted during a recovery, and that a person has paused too, needs two resumes.\n\nExamples:\n  sexton purge resume web\n  sexton purge resume --all',
  validate: requireTarget,
  run: async (io, flags, client, name) => {
    if (flags.validateOnly) return preview(io, flags, client, name, 'resume');
    if (flags.all && !(await isResumeConfirmed(io, client, flags.yes))) return EXIT_STATUS.INTERRUPTED;
    const target = targetOf(name, flags);
    const before = target === 'cluster' ? [] : await client.listIncarnations(target);
    const answer = await client.resumePurges(target, { ...writeOptions(flags), ...warningOfNotes(io) });
    await printPause(io, flags, client, answer);
    const { purge } = before.find(({ incarnation }) => incarnation === answer.stream?.incarnation) ?? {};
    const after = answer.stream?.purge;
    if (
      purge?.pauseTimeMs === undefined ||
      isDeepStrictEqual([purge.pauseTimeMs, purge.pause], [after?.pauseTimeMs, after?.pause])
    )
      return EXIT_STATUS.OK;
    io.stderr(`ended the pause of ${printable(pauseText(purge.pause, purge.pauseTimeMs))}\n`);
    if (after?.pause !== undefined)
      io.stderr(`another pause stays, of ${printable(pauseText(after.pause))}\n`);
    return EXIT_STATUS.OK;
  },
});

export const purgeCommands = commandGroup(
  'purge',
  'list, retry, pause, resume and approve purges, start them early, and show their receipts',
  [
    listCommand,
    retryCommand,
    approveCommand,
    nowCommand,
    historyCommand,
    pauseCommand,
    resumeCommand,
    finishRecoveryCommand,
  ],
);

function requireTarget(command: Command, { all }: TargetFlags, name: string | undefined): void {
  if (all) refuseFlags(command, ['incarnation'], 'without');
  if ((name === undefined) !== all)
    command.error(
      `error: either name one stream, or use --all to ${command.name()} the purges of the whole cluster`,
    );
}

/** The cluster cannot try these calls out. A dry run therefore only reads, and shows the purges that the call concerns. */
async function preview(
  io: CliIo,
  flags: ClientFlags & Pick<TargetFlags, 'incarnation'>,
  client: SextonClient,
  name: string | undefined,
  verb: 'pause' | 'resume' | 'retry',
): Promise<void> {
  if (name !== undefined) await explain(io, flags, client, selectedStream(name, flags));
  else if (verb === 'resume') await showDuePurges(io, client);
  else io.stderr(purgeHeader(await client.listPurgesPage({ pageSize: 1 })));
  const what = name === undefined ? 'all purges' : `the purge of ${printable(name)}`;
  io.stderr(`Nothing was changed. Without --dry-run, the cluster is asked to ${verb} ${what}.\n`);
}

/** Prints the purges of one name, each with everything that it waits for. */
async function explain(
  io: CliIo,
  { output }: ClientFlags,
  client: SextonClient,
  named: { readonly tenant: string; readonly name: string; readonly incarnation?: number },
): Promise<void> {
  const streams = (await client.listIncarnations({ tenant: named.tenant, name: named.name })).filter(
    (stream) => hasPurge(stream) && stream.incarnation === (named.incarnation ?? stream.incarnation),
  );
  const { purges, summary } = await purgesOf(client, streams);
  if (purges.length === 0) {
    // This also makes a misspelt name an error.
    const { stream } = await client.getStream(named);
    io.stderr(`${printable(qualifiedName(stream))} is ${stateText(stream)}: it has no unfinished purge\n`);
  }
  if (output === 'json') io.stdout(purges.map(jsonLine).join(''));
  else io.stdout(purges.map((purge) => purgeDetails(purge, summary, Date.now())).join('\n'));
}

function targetOf(name: string | undefined, flags: TargetFlags) {
  return name === undefined ? 'cluster' : selectedStream(name, flags);
}

async function printPause(
  io: CliIo,
  flags: TargetFlags,
  client: SextonClient,
  answer: PauseAnswer,
): Promise<void> {
  if (answer.stream === undefined) printAnswer(io, flags, answer, () => clusterText(answer));
  else await printChange(io, flags, client, answer.stream, answer);
}

function warnOfLostReason(io: CliIo, reason: string, { stream, summary }: PauseAnswer): void {
  const pause =
    stream === undefined ? summary.clusterPause : (stream.purge?.laterPause ?? stream.purge?.pause);
  if (pause?.reason === reason) return;
  const cause =
    pause === undefined ? 'the purge was paused already' : `the earlier pause stays, of ${pauseText(pause)}`;
  io.stderr(`warning: the reason was not kept: ${printable(cause)}\n`);
}

function clusterText({ summary }: PauseAnswer): string {
  if (hasStoredPause(summary))
    return "all purges of the cluster are paused; 'sexton purge resume --all' resumes them\n";
  return summary.clusterPaused
    ? `the pause has ended, if there was one, but nothing is purged yet: ${printable(summary.stopMessage)}\n`
    : 'purges of the cluster are resumed\n';
}

const PAGE_PURGES = 500;

type Listed = Pick<PurgePage, 'purges' | 'summary' | 'storeLoad'>;

/** `onPage` gets each page before its purges are yielded. */
function pages(
  { limit, phase, tenant }: ListFlags,
  client: SextonClient,
  onPage?: (page: PurgePage) => void,
) {
  const filter = { phases: phase, ...onlyGiven({ tenant }) };
  return pagesUpTo(
    limit,
    PAGE_PURGES,
    (page) => client.listPurgesPage({ ...filter, ...page }),
    (page) => {
      onPage?.(page);
      return page.purges;
    },
  );
}

/** Returns all purges up to the limit. The summary and the store load are those of the latest page. */
async function read(flags: ListFlags, client: SextonClient): Promise<Listed> {
  const purges: Purge[] = [];
  let latest: PurgePage | undefined;
  for await (const some of pages(flags, client, (page) => (latest = page))) purges.push(...some);
  return { ...assertDefined(latest, 'a list has a page'), purges };
}

async function list(io: CliIo, flags: ListFlags, client: SextonClient): Promise<void> {
  await printPages(io, flags.output, pages(flags, client), {
    columns: PURGE_COLUMNS,
    row: (purge) => purgeRow(purge, Date.now()),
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
        const look = tableLook(io);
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
    const line = jsonLine(purge);
    if (shown.get(purge.stream.incarnation) === line) continue;
    shown.set(purge.stream.incarnation, line);
    io.stdout(line);
  }
}
