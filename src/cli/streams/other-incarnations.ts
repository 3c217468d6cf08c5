/** A name can have several incarnations with data. A command that shows one of them also shows that the others exist. */
import type { ReadOptions, SextonClient, Stream } from '../../client/index.js';
import { SextonError } from '../../shared/errors.js';
import { printable } from '../../shared/text.js';
import type { OutputFormat } from '../client-command.js';
import { type CliIo, tableColumns } from '../io.js';
import { count, qualifiedName, time } from '../terminal/format.js';
import { jsonDocument } from '../terminal/print.js';
import { type Column, renderTable } from '../terminal/table.js';
import { purgeAfterText, streamDetails, validatedLine } from './render.js';

const SHOWN_MAX = 20;

const COLUMNS: readonly Column[] = [
  { title: 'INCARNATION', align: 'right' },
  { title: 'STATE' },
  { title: 'HOLD' },
  { title: 'CREATED' },
  { title: 'PURGE AFTER' },
  { title: 'PREFIX' },
];

interface PrintFlags {
  readonly output: OutputFormat;
  readonly validateOnly?: boolean;
  readonly showsEtag?: boolean;
}

/** Prints the answer of a command that has changed `stream`, and returns the other incarnations. `json`: the whole answer. */
export async function printChange(
  io: CliIo,
  flags: PrintFlags,
  client: SextonClient,
  stream: Stream,
  json: object = stream,
): Promise<readonly Stream[]> {
  let others: readonly Stream[] = [];
  try {
    others = await othersWithData(client, stream);
  } catch (error) {
    if (!(error instanceof SextonError)) throw error;
    // The change is made, and must not look as if it had failed.
    io.stderr(`warning: other incarnations of the name could not be listed: ${printable(error.message)}\n`);
  }
  printWithOthers(io, flags, stream, others, json);
  return others;
}

/** Oldest first. */
export async function othersWithData(
  client: SextonClient,
  stream: Pick<Stream, 'tenant' | 'name'> & { readonly incarnation?: number },
  options: ReadOptions = {},
): Promise<readonly Stream[]> {
  const all = await client.listIncarnations(stream, options);
  return all.filter(({ incarnation, state }) => incarnation !== stream.incarnation && state !== 'PURGED');
}

export function printWithOthers(
  io: CliIo,
  { output, validateOnly, showsEtag }: PrintFlags,
  stream: Stream,
  others: readonly Stream[],
  json: object = stream,
): void {
  if (output === 'json') {
    const whole = others.length === 0 ? json : { ...json, otherIncarnations: others };
    io.stdout(jsonDocument(whole));
    return;
  }
  io.stdout(validateOnly === true ? validatedLine(stream) : streamDetails(io, stream, others, showsEtag));
  if (others.length === 0) return;
  const table = renderTable(COLUMNS, others.slice(-SHOWN_MAX).map(rowOf), { columns: tableColumns(io) });
  const more = others.length > SHOWN_MAX ? `and ${count(others.length - SHOWN_MAX)} older ones\n` : '';
  const name = printable(qualifiedName(stream));
  io.stdout(`\nOther incarnations of ${name} still have data; --incarnation selects one:\n${table}${more}`);
}

function rowOf(stream: Stream): string[] {
  const { incarnation, state, hold, createTimeMs, prefix } = stream;
  const held = hold === undefined ? '-' : 'held';
  return [String(incarnation), state, held, time(createTimeMs), purgeAfterText(stream), prefix];
}

/** Filters a listing, and finds the names that it shows although it leaves out one of their incarnations with data. */
export class HiddenIncarnations {
  readonly #isShown: (stream: Stream) => boolean;
  readonly #examples: string[] = [];
  #names = 0;
  #last = { name: '', hasShown: false, hasHidden: false };

  constructor(isShown: (stream: Stream) => boolean) {
    this.#isShown = isShown;
  }

  /** Call it with the pages in their order: the incarnations of a name follow each other. */
  shownOf(page: readonly Stream[]): readonly Stream[] {
    return page.filter((stream) => {
      const name = qualifiedName(stream);
      if (name !== this.#last.name) this.#last = { name, hasShown: false, hasHidden: false };
      const last = this.#last;
      const wasCounted = last.hasShown && last.hasHidden;
      const isShown = this.#isShown(stream);
      last.hasShown ||= isShown;
      last.hasHidden ||= !isShown && stream.state !== 'PURGED';
      if (!wasCounted && last.hasShown && last.hasHidden && ++this.#names <= SHOWN_MAX)
        this.#examples.push(name);
      return isShown;
    });
  }

  /** '' if there is no such name. */
  note(): string {
    if (this.#names === 0) return '';
    const more = this.#names > SHOWN_MAX ? ` and ${count(this.#names - SHOWN_MAX)} more` : '';
    const names = printable(this.#examples.join(', ')) + more;
    return `note: these names have other incarnations that still have data: ${names}. 'sexton stream list --all' shows them\n`;
  }
}
