/**
 * `sexton stream ...`: creates, lists, deletes, undeletes and watches streams. A stream is named `name` or
 * `tenant/name`.
 */
import { type Command, Option } from 'commander';
import type { SextonClient, Stream, WatchItem } from '../../client/index.js';
import { STREAM_STATES } from '../../shared/enum-names.js';
import { SextonError } from '../../shared/errors.js';
import { EXIT_STATUS } from '../../shared/fatal.js';
import { printable } from '../../shared/text.js';
import { addClientOptions, type ClientFlags, withClient } from '../client-command.js';
import { seeHelp } from '../error-advice.js';
import {
  deletedByOption,
  incarnationOption,
  labelOption,
  localOption,
  namePrefixOption,
  type RequestIdFlag,
  requestIdOption,
  selectedStream,
  type StreamSelectionFlags,
  tenantOption,
  validateOnlyOption,
  writeOptions,
} from '../flags/common.js';
import { listFlag, parseStreamName, watchStartFlag } from '../flags/parsers.js';
import { addStreamHold } from '../guards/hold.js';
import type { CliIo } from '../io.js';
import { qualifiedName, time } from '../terminal/format.js';
import { printPages } from '../terminal/print.js';
import { paintFor } from '../terminal/style.js';
import { addStreamDelete } from './delete.js';
import { HiddenIncarnations, othersWithData, printChange, printWithOthers } from './other-incarnations.js';
import { STREAM_COLUMNS, streamRow } from './render.js';
import { addStreamUndelete } from './undelete.js';
import { waitOption, waitProblem, whenPrefixIsFree } from './wait-for-prefix.js';

interface StreamFlags extends ClientFlags, StreamSelectionFlags, RequestIdFlag {
  readonly validateOnly: boolean;
}

interface CreateFlags extends StreamFlags {
  readonly prefix?: string;
  readonly prefixPerLife: boolean;
  readonly wait?: number;
  readonly label: Readonly<Record<string, string>>;
}

interface GetFlags extends StreamFlags {
  readonly local: boolean;
}

interface ListFlags extends ClientFlags {
  readonly tenant?: string;
  readonly namePrefix: string;
  readonly state: readonly (typeof STREAM_STATES)[number][];
  readonly all: boolean;
  readonly held: boolean;
  readonly awaitsApproval: boolean;
  readonly deletedBy?: string;
  readonly local: boolean;
}

interface WatchFlags extends ClientFlags {
  readonly from: number | 'now' | 'list';
  readonly tenant?: string;
  readonly namePrefix: string;
  readonly purgeProgress: boolean;
  readonly relist: boolean;
}

function writing(flags: StreamFlags) {
  return { ...writeOptions(flags), validateOnly: flags.validateOnly };
}

export function addStream(program: Command, io: CliIo, exit: (status: number) => void): void {
  const stream = program
    .command('stream')
    .description('create, list, watch, delete, undelete and hold streams');

  addClientOptions(stream.command('create <stream>').description('create a stream'))
    .option(
      '--prefix <prefix>',
      "prefix of the stream's objects, ending in '/'; default: NAME/INCARNATION/, or NAME/ in a bucket that Parseable uses",
    )
    .addOption(
      new Option('--prefix-per-life', 'use NAME/INCARNATION/ also in a bucket that Parseable uses')
        .default(false)
        .conflicts('prefix'),
    )
    .addOption(labelOption())
    .addOption(waitOption())
    .addOption(requestIdOption())
    .addOption(validateOnlyOption())
    .addHelpText(
      'after',
      '\nExamples:\n  sexton stream create web --label team=shop\n  sexton stream create acme/web --prefix acme/web/' +
        '\n  sexton stream create web --prefix web/ --wait=2m    # also right after the purge of an earlier stream',
    )
    .action(async (name: string, flags: CreateFlags) => {
      const { prefix, prefixPerLife, label: labels, wait } = flags;
      const problem = waitProblem(flags);
      if (problem !== undefined) {
        io.stderr(`error: ${problem}\n${seeHelp(io)}\n`);
        exit(EXIT_STATUS.INVALID_INPUT);
        return;
      }
      exit(
        await withClient(io, flags, async (client) => {
          const input = {
            ...parseStreamName(name),
            labels,
            prefixPerLife,
            ...(prefix === undefined ? {} : { prefix }),
          };
          const onNote = (note: string): void => io.stderr(`${printable(note)}\n`);
          const create = (): Promise<Stream> => client.createStream(input, { ...writing(flags), onNote });
          await printChange(io, flags, client, await whenPrefixIsFree(io, wait, create));
        }),
      );
    });

  addClientOptions(stream.command('get <stream>').description('show one stream, even if it is deleted'))
    .addOption(incarnationOption('the current one'))
    .addOption(localOption())
    .addHelpText('after', '\nExample:\n  sexton stream get web -o json')
    .action(async (name: string, flags: GetFlags) => {
      exit(await withClient(io, flags, (client) => get(io, name, flags, client)));
    });

  addClientOptions(stream.command('list').description('list streams, by tenant and name'))
    .addOption(tenantOption())
    .addOption(namePrefixOption())
    .addOption(
      new Option('--state <list>', `only these states, separated by commas: ${STREAM_STATES.join(', ')}`)
        .argParser(listFlag(STREAM_STATES))
        .default([], 'ACTIVE'),
    )
    .option('-a, --all', 'also list streams that are not ACTIVE', false)
    .option('--held', 'only streams with a hold', false)
    .option('--awaits-approval', 'only streams whose purge waits for approval', false)
    .addOption(deletedByOption())
    .addOption(localOption())
    .addHelpText('after', '\nExample:\n  sexton stream list --all -o json | jq .name')
    .action(async (flags: ListFlags) => {
      exit(await withClient(io, flags, (client) => list(io, flags, client)));
    });

  addStreamDelete(stream, io, exit);
  addStreamUndelete(stream, io, exit);
  addStreamHold(stream, io, exit);

  addClientOptions(stream.command('watch').description('print every change as it happens, until interrupted'))
    .addOption(
      new Option(
        '--from <revision>',
        "start after this revision; 'now': only new changes; 'list': first all existing streams",
      )
        .argParser(watchStartFlag)
        .default('now'),
    )
    .addOption(tenantOption())
    .addOption(namePrefixOption())
    .option('--purge-progress', 'also print each step of a purge', false)
    .option(
      '--relist',
      'list all streams again if the changes since the last revision are no longer kept',
      false,
    )
    .addHelpText(
      'after',
      '\nExamples:\n  sexton stream watch --from list\n  sexton stream watch --from 0 -o json',
    )
    .action(async (flags: WatchFlags) => {
      exit(await withClient(io, flags, (client) => watch(io, flags, client)));
    });
}

async function get(io: CliIo, name: string, flags: GetFlags, client: SextonClient): Promise<void> {
  const options = { consistency: flags.local ? 'local' : 'linearizable' } as const;
  const target = selectedStream(name, flags);
  let stream: Stream | undefined;
  try {
    ({ stream } = await client.getStream(target, options));
  } catch (error) {
    if (!(error instanceof SextonError) || error.reason !== 'STREAM_NOT_FOUND') throw error;
    // The current incarnation may be forgotten while an older one is still held.
    if (flags.incarnation === undefined) stream = (await othersWithData(client, target, options)).at(-1);
    if (stream === undefined) throw error;
  }
  printWithOthers(io, flags, stream, await othersWithData(client, stream, options));
}

async function list(io: CliIo, flags: ListFlags, client: SextonClient): Promise<void> {
  const { namePrefix, held, awaitsApproval, deletedBy, tenant } = flags;
  const hasGuardFilter = held || awaitsApproval || deletedBy !== undefined;
  const byDefault = flags.all || hasGuardFilter ? STREAM_STATES : (['ACTIVE'] as const);
  const shown: readonly Stream['state'][] = flags.state.length > 0 ? flags.state : byDefault;
  const showsAll = shown === STREAM_STATES;
  const input = {
    namePrefix,
    showDeleted: flags.all,
    // The same listing also brings the other states that have data, for the note.
    states: showsAll ? [] : STREAM_STATES.filter((state) => state !== 'PURGED' || shown.includes(state)),
    held,
    awaitsApproval,
    ...(deletedBy === undefined ? {} : { deletedBy }),
    ...(tenant === undefined ? {} : { tenant }),
  };
  const pages = client.listStreamPages(input, { consistency: flags.local ? 'local' : 'linearizable' });
  const hidden = new HiddenIncarnations(({ state }) => showsAll || shown.includes(state));
  async function* shownPages(): AsyncGenerator<readonly Stream[]> {
    for await (const { streams } of pages) yield hidden.shownOf(streams);
  }
  await printPages(io, flags.output, shownPages(), { columns: STREAM_COLUMNS, row: streamRow });
  if (hidden.note() !== '') io.stderr(hidden.note());
}

async function watch(io: CliIo, flags: WatchFlags, client: SextonClient): Promise<void> {
  const paint = paintFor(io);
  const options = {
    from: flags.from,
    namePrefix: flags.namePrefix,
    includePurgeProgress: flags.purgeProgress,
    onCompacted: flags.relist ? ('relist' as const) : ('throw' as const),
    onDisconnect: (error: Error) => io.stderr(`${printable(error.message)}; continuing with another node\n`),
    ...(flags.tenant === undefined ? {} : { tenant: flags.tenant }),
  };
  for await (const item of client.watchStreams(options)) {
    if (flags.output === 'json') io.stdout(`${JSON.stringify(item)}\n`);
    else
      io.stdout(
        watchLines(item)
          .map((words) => `${words.map(paint).join('  ')}\n`)
          .join(''),
      );
    await io.drained();
  }
}

/** Progress items are only useful for programs. They are part of the JSON output. */
function watchLines(item: WatchItem): readonly (readonly string[])[] {
  switch (item.kind) {
    case 'progress':
      return [];
    case 'snapshot':
      return item.streams.map((stream) => watchWords(stream.revision, 'EXISTS', stream));
    case 'event':
      return [watchWords(item.revision, item.type, item.stream)];
  }
}

function watchWords(revision: number, what: string, stream: Stream): readonly string[] {
  const words = [
    String(revision).padStart(8),
    what.padEnd(13),
    qualifiedName(stream),
    stream.state,
    stream.prefix,
  ];
  return stream.purgeAfterMs === undefined ? words : [...words, `purge after ${time(stream.purgeAfterMs)}`];
}
