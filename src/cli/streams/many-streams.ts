/** Commands that change many streams: one list, one question, then one call for each stream. */
import type { ListStreamsInput, SextonClient, Stream } from '../../client/index.js';
import { invalidArgument, type Reason, SextonError } from '../../shared/errors.js';
import { EXIT_STATUS } from '../../shared/fatal.js';
import { forEachParallel } from '../../shared/parallel.js';
import { printable, streamWord } from '../../shared/text.js';
import type { OutputFormat } from '../client-command.js';
import { adviceLine } from '../error-advice.js';
import { type CliIo, tableColumns } from '../io.js';
import { count, counted, qualifiedName } from '../terminal/format.js';
import { jsonLine, type ListFormat } from '../terminal/print.js';
import { renderTable } from '../terminal/table.js';
import { STREAM_COLUMNS, streamRow } from './render.js';

/** The list is in memory, so that the command changes exactly what it has shown. */
const STREAMS_MAX = 100_000;
const STREAMS_SHOWN = 20;
const CALLS_AT_ONCE = 16;

/** These refusals concern one stream. Every other error ends the command. */
const OF_ONE_STREAM: ReadonlySet<Reason> = new Set([
  'STREAM_NOT_FOUND',
  'STREAM_EXISTS',
  'STREAM_HELD',
  'STREAM_NOT_DELETED',
  'INCARNATION_MISMATCH',
  'ETAG_MISMATCH',
  'PURGE_STARTED',
  'PERMISSION_DENIED',
]);

export interface ManyFlags {
  readonly output: OutputFormat;
  readonly validateOnly: boolean;
}

/** `truncate`: returns the first ones instead of refusing a longer list. */
export async function selectStreams(
  client: SextonClient,
  filter: ListStreamsInput,
  ifTooMany: 'refuse' | 'truncate',
): Promise<{ readonly streams: readonly Stream[]; readonly hasMore: boolean }> {
  const streams: Stream[] = [];
  for await (const stream of client.listStreams(filter)) {
    if (streams.length < STREAMS_MAX) streams.push(stream);
    else if (ifTooMany === 'truncate') return { streams, hasMore: true };
    else
      throw invalidArgument(
        'the selection',
        `has more than ${count(STREAMS_MAX)} streams: narrow it with --name-prefix`,
      );
  }
  return { streams, hasMore: false };
}

export function previewOf(
  io: CliIo,
  streams: readonly Stream[],
  { columns, row }: ListFormat<Stream> = { columns: STREAM_COLUMNS, row: streamRow },
): string {
  const table = renderTable(columns, streams.slice(0, STREAMS_SHOWN).map(row), {
    columns: tableColumns(io),
  });
  const more = streams.length - STREAMS_SHOWN;
  return more > 0 ? `${table}and ${count(more)} more; --dry-run lists all\n` : table;
}

/** Without a terminal the answer is no: a script must say --yes. */
export async function confirmMany(io: CliIo, preview: string, question: string): Promise<number | undefined> {
  io.stderr(preview);
  if (io.ask === undefined) {
    io.stderr('error: there is no terminal to ask on, and nothing was changed: add --yes\n');
    return EXIT_STATUS.INVALID_INPUT;
  }
  if (isYes(await io.ask(`${question} [y/N] `))) return undefined;
  io.stderr('nothing was changed\n');
  return EXIT_STATUS.INTERRUPTED;
}

export function isYes(answer: string): boolean {
  return /^y(es)?$/i.test(answer.trim());
}

/**
 * Prints a line for each stream, and returns the exit status. The incarnations of one name are changed in turn, the oldest first.
 * `done`: what happened to a stream, such as `deleted`.
 */
export async function changeEach(
  io: CliIo,
  { output, validateOnly }: ManyFlags,
  streams: readonly Stream[],
  done: string,
  change: (stream: Stream) => Promise<Stream | undefined>,
): Promise<number> {
  const byName = Map.groupBy(
    streams.toSorted((a, b) => a.incarnation - b.incarnation),
    qualifiedName,
  );
  const verb = validateOnly ? `would be ${done}` : done;
  let changed = 0;
  const adviceByReason = new Map<Reason, string | undefined>();
  const changeOne = async (stream: Stream): Promise<void> => {
    const name = printable(`${qualifiedName(stream)}, incarnation ${stream.incarnation}`);
    try {
      const after = await change(stream);
      changed++;
      io.stdout(output === 'json' ? jsonLine(after) : `${name}: ${verb}\n`);
    } catch (error) {
      if (!(error instanceof SextonError) || !OF_ONE_STREAM.has(error.reason)) throw error;
      if (!adviceByReason.has(error.reason))
        adviceByReason.set(error.reason, adviceLine(io, error, streamWord(stream)));
      io.stderr(`${name}: not ${done}: ${printable(error.message)}\n`);
    }
    await io.drained();
  };
  try {
    await forEachParallel<Stream[]>([byName.values()], CALLS_AT_ONCE, async (incarnations) => {
      for (const stream of incarnations) await changeOne(stream);
    });
  } finally {
    io.stderr(`${count(changed)} of ${counted(streams.length, 'stream')} ${verb}\n`);
  }
  const advice = new Set([...adviceByReason.values()].filter((line) => line !== undefined));
  if (output === 'table') for (const line of advice) io.stderr(`${printable(line)}\n`);
  return changed === streams.length ? EXIT_STATUS.OK : EXIT_STATUS.REFUSED;
}

/** Names the stream as it was listed. A call with it fails if the stream has changed since. */
export function asListed({
  tenant,
  name,
  incarnation,
  etag,
}: Stream): Pick<Stream, 'tenant' | 'name' | 'incarnation' | 'etag'> {
  return { tenant, name, incarnation, etag };
}
