/**
 * `sexton stream ...`: creates, lists, deletes, undeletes and watches streams. A stream is named `name` or
 * `tenant/name`.
 */
import { InvalidArgumentError } from 'commander';
import type { SextonClient, Stream, WatchItem } from '../../client/index.js';
import { STREAM_STATES } from '../../shared/vocabulary/enum-names.js';
import { SextonError } from '../../shared/errors.js';
import { printable } from '../../shared/text.js';
import { clientCommand, type ClientFlags } from '../client-command.js';
import { commandGroup } from '../command.js';
import { LABEL, REQUEST_ID, VALIDATE_ONLY, warnOfJoinedLabels, writeOptions } from '../flags/common.js';
import { flag, listFlag, onlyGiven, switchFlag } from '../flags/flag.js';
import { streamHistoryCommand } from '../guards/history.js';
import { holdCommand, releaseCommand } from '../guards/hold.js';
import type { CliIo } from '../io.js';
import { withLivePhase } from '../purges/named-purges.js';
import { qualifiedName, stateText, time } from '../terminal/format.js';
import { jsonLine, type ListFormat, printPages } from '../terminal/print.js';
import { paintFor } from '../terminal/style.js';
import { deleteCommand } from './delete.js';
import { HiddenIncarnations, othersWithData, printChange, printWithOthers } from './other-incarnations.js';
import { notePendingRetention } from './pending-retentions.js';
import { DELETED_TABLE, HELD_TABLE, PAUSED_TABLE, STREAM_COLUMNS, streamRow } from './render.js';
import {
  DELETED_BY,
  incarnationFlag,
  NAME_PREFIX,
  parseStreamName,
  selectedStream,
  TENANT,
} from './selection.js';
import { undeleteCommand } from './undelete.js';
import { WAIT_FOR_PREFIX, whenPrefixIsFree } from './wait-for-prefix.js';

const LOCAL = switchFlag(
  '--local',
  'read the local state of a node, which may be old, without asking the leader',
);

const createCommand = clientCommand({
  name: 'create <stream>',
  description: 'create a stream',
  flags: [
    flag(
      '--prefix <prefix>',
      "prefix of the stream's objects, ending in '/'; default: NAME/INCARNATION/, or NAME/ in a bucket that Parseable uses",
    ),
    flag('--prefix-per-life', 'use NAME/INCARNATION/ also in a bucket that Parseable uses', {
      default: false,
      conflicts: 'prefix',
    }),
    LABEL,
    WAIT_FOR_PREFIX,
    REQUEST_ID,
    VALIDATE_ONLY,
  ],
  help:
    '\nExamples:\n  sexton stream create web --label team=shop\n  sexton stream create acme/web --prefix acme/web/' +
    '\n  sexton stream create web --prefix web/ --wait=2m',
  validate: (command, { wait, requestId }) => {
    if (wait !== undefined && requestId !== undefined)
      command.error(
        'error: --request-id cannot be used with --wait, which needs a new request id for each try: omit one of them',
      );
  },
  run: async (io, flags, client, name: string) => {
    const { prefix, prefixPerLife, label: labels, wait } = flags;
    warnOfJoinedLabels(io, labels);
    const input = { ...parseStreamName(name), labels, prefixPerLife, ...onlyGiven({ prefix }) };
    const onNote = (note: string): void => io.stderr(`${printable(note)}\n`);
    const create = (): Promise<Stream> => client.createStream(input, { ...writeOptions(flags), onNote });
    await printChange(io, flags, client, await whenPrefixIsFree(io, wait, create));
  },
});

const GET_FLAGS = [incarnationFlag('the current one'), LOCAL];
type GetFlags = ClientFlags<typeof GET_FLAGS>;

const getCommand = clientCommand({
  name: 'get <stream>',
  description: 'show one stream, even if it is deleted',
  effect: 'reads',
  flags: GET_FLAGS,
  help: '\nExample:\n  sexton stream get web -o json',
  run: get,
});

const LIST_FLAGS = [
  TENANT,
  NAME_PREFIX,
  listFlag('--state <list>', 'only these states', STREAM_STATES, 'ACTIVE'),
  switchFlag('-a, --all', 'also list streams that are not ACTIVE'),
  switchFlag('--held', 'only streams with a hold: since when, by whom and why'),
  switchFlag('--paused', 'only streams whose own purge is paused: since when, by whom and why'),
  switchFlag(
    '--awaits-approval',
    "only unapproved deletes over the policy's budget, or with a short grace period",
  ),
  DELETED_BY,
  LOCAL,
];
type ListFlags = ClientFlags<typeof LIST_FLAGS>;

const listCommand = clientCommand({
  name: 'list',
  description: 'list streams, by tenant and name',
  effect: 'reads',
  flags: LIST_FLAGS,
  help: '\nExamples:\n  sexton stream list --state deleted\n  sexton stream list --all -o json | jq .name',
  run: list,
});

const WATCH_FLAGS = [
  flag(
    '--from <revision>',
    "start after this revision; 'now': only new changes; 'list': first all existing streams",
    { parse: parseWatchStart, default: 'now' },
  ),
  TENANT,
  NAME_PREFIX,
  switchFlag('--purge-progress', 'also print each step of a purge'),
  switchFlag('--relist', 'list all streams again if the changes since the last revision are no longer kept'),
];
type WatchFlags = ClientFlags<typeof WATCH_FLAGS>;

const watchCommand = clientCommand({
  name: 'watch',
  description: 'print every change as it happens, until interrupted',
  effect: 'reads',
  flags: WATCH_FLAGS,
  help: '\nExamples:\n  sexton stream watch --from list\n  sexton stream watch --from 0 -o json',
  run: watch,
});

export const streamCommands = commandGroup(
  'stream',
  'create, list, watch, delete, undelete and hold streams, and show their history',
  [
    createCommand,
    getCommand,
    listCommand,
    deleteCommand,
    undeleteCommand,
    holdCommand,
    releaseCommand,
    streamHistoryCommand,
    watchCommand,
  ],
);

async function get(io: CliIo, flags: GetFlags, client: SextonClient, name: string): Promise<void> {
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
  if (!flags.local) stream = await withLivePhase(io, client, stream);
  printWithOthers(io, { ...flags, showsEtag: true }, stream, await othersWithData(client, stream, options));
  if (!flags.local) await notePendingRetention(io, client, stream);
}

async function list(io: CliIo, flags: ListFlags, client: SextonClient): Promise<void> {
  const { namePrefix, held, paused, awaitsApproval, deletedBy, tenant } = flags;
  const hasGuardFilter = held || paused || awaitsApproval || deletedBy !== undefined;
  const byDefault = flags.all || hasGuardFilter ? STREAM_STATES : (['ACTIVE'] as const);
  const shown: readonly Stream['state'][] = flags.state.length > 0 ? flags.state : byDefault;
  const showsAll = shown === STREAM_STATES;
  const input = {
    namePrefix,
    showDeleted: flags.all || paused,
    // The same listing also brings the other states that have data, for the note.
    states: showsAll ? [] : STREAM_STATES.filter((state) => state !== 'PURGED' || shown.includes(state)),
    held,
    awaitsApproval,
    ...onlyGiven({ deletedBy, tenant }),
  };
  const pages = client.listStreamPages(input, { consistency: flags.local ? 'local' : 'linearizable' });
  const hidden = new HiddenIncarnations(({ state }) => showsAll || shown.includes(state));
  async function* shownPages(): AsyncGenerator<readonly Stream[]> {
    for await (const { streams } of pages)
      yield hidden.shownOf(streams.filter(({ purge }) => !paused || purge?.pauseTimeMs !== undefined));
  }
  await printPages(io, flags.output, shownPages(), tableFor(flags));
  if (hidden.note() !== '') io.stderr(hidden.note());
}

/** The columns answer the question that the filter asks. */
function tableFor({ held, paused, awaitsApproval, deletedBy, state }: ListFlags): ListFormat<Stream> {
  if (held) return HELD_TABLE;
  if (paused) return PAUSED_TABLE;
  const isDeleted =
    awaitsApproval || deletedBy !== undefined || (state.length > 0 && !state.includes('ACTIVE'));
  return isDeleted ? DELETED_TABLE : { columns: STREAM_COLUMNS, row: streamRow };
}

async function watch(io: CliIo, flags: WatchFlags, client: SextonClient): Promise<void> {
  const paint = paintFor(io);
  const options = {
    from: flags.from,
    namePrefix: flags.namePrefix,
    includePurgeProgress: flags.purgeProgress,
    onCompacted: flags.relist ? ('relist' as const) : ('throw' as const),
    onDisconnect: (error: Error) => io.stderr(`${printable(error.message)}; continuing with another node\n`),
    ...onlyGiven({ tenant: flags.tenant }),
  };
  for await (const item of client.watchStreams(options)) {
    if (flags.output === 'json') io.stdout(jsonLine(item));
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
    stateText(stream),
    stream.prefix,
  ];
  return stream.purgeAfterMs === undefined ? words : [...words, `purge after ${time(stream.purgeAfterMs)}`];
}

/** Parses a revision, `now` or `list`. */
function parseWatchStart(text: string): number | 'now' | 'list' {
  if (text === 'now' || text === 'list') return text;
  if (!/^\d{1,15}$/.test(text)) throw new InvalidArgumentError("It must be a revision, 'now' or 'list'.");
  return Number(text);
}
