/**
 * Prints a check while it runs: a row for each stream, and on a terminal a line of progress below. The explanations of the findings
 * follow after the table. JSON output has one line for each item.
 */
import type { CheckHeader, CheckItem, PurgedStreamCheck, StreamCheck } from '../../client/index.js';
import { printable } from '../../shared/text.js';
import { isDamage } from '../../shared/vocabulary/verdict.js';
import type { OutputFormat } from '../client-command.js';
import { forAdmin } from '../error-advice.js';
import type { CliIo } from '../io.js';
import { counted } from '../terminal/format.js';
import { jsonLine, tableLook } from '../terminal/print.js';
import { ProgressLine } from '../terminal/progress-line.js';
import { RowBuffer } from '../terminal/row-buffer.js';
import { type TableLook, TableWriter } from '../terminal/table.js';
import {
  CHECK_COLUMNS,
  checkedName,
  checkHeaderText,
  checkProgressText,
  checkRow,
  checkSummaryText,
  findingText,
  type StreamCounts,
} from './render.js';

/** Explanations are kept in memory until the table has ended. A versioned bucket has a notice for every stream. */
const EXPLAINED_MAX = { damage: 1_000, notices: 20 };

export class CheckPrinter {
  /** What the streams had at the last scan. It makes the estimate more exact. */
  expectedObjects: number | undefined;
  /** The caller has named the streams. */
  hasNames = false;
  readonly #io: CliIo;
  readonly #output: OutputFormat;
  readonly #writeKeys: (text: string) => void;
  readonly #look: TableLook;
  readonly #line: ProgressLine;
  readonly #rows: RowBuffer;
  readonly #explained = { damage: [] as string[], notices: [] as string[] };
  #unexplained = 0;
  readonly #counts: StreamCounts = { onlyCounted: 0, acknowledged: 0, damaged: 0 };
  #header: CheckHeader | undefined;

  /** `writeKeys` receives the list of hidden files. */
  constructor(io: CliIo, output: OutputFormat, writeKeys: (text: string) => void) {
    this.#io = io;
    this.#output = output;
    this.#writeKeys = writeKeys;
    this.#look = tableLook(io);
    this.#line = new ProgressLine(io);
    this.#rows = new RowBuffer(new TableWriter(CHECK_COLUMNS, this.#look), (text) => this.#write(text));
  }

  print(item: CheckItem): void {
    if (item.kind === 'progress') {
      this.#rows.flushIfDue();
      this.#line.show(checkProgressText(item, this.expectedObjects));
    } else if (this.#output === 'json') {
      this.#write(jsonLine(item));
    } else if (item.kind === 'header') {
      this.#header = item;
      this.#write(checkHeaderText(item));
    } else if (item.kind === 'hiddenFiles') {
      this.#line.clear();
      this.#writeKeys(item.files.map(({ key }) => `${printable(key)}\n`).join(''));
    } else if (item.kind === 'summary') {
      this.flush();
      // A healthy check names this command too. Without its flags it would cause a line on stderr, which cron mails.
      const adopt = forAdmin(this.#io, 'sexton adopt --all');
      if (item.streamCount === 0)
        this.#write(
          this.hasNames
            ? 'None of the named streams has data to check.\n'
            : `No stream is ACTIVE or DELETED. '${adopt}' finds the streams in the bucket.\n`,
        );
      this.#write(checkSummaryText(item, this.#header, this.#counts, this.hasNames ? undefined : adopt));
    } else {
      this.#add(item);
    }
  }

  /** Prints everything that was held back. */
  flush(): void {
    this.#rows.flush();
    const { damage, notices } = this.#explained;
    const more = `\n${counted(this.#unexplained, 'more finding')}: name the streams, or use -o json\n`;
    this.#write([...damage.splice(0), ...notices.splice(0), this.#unexplained === 0 ? '' : more].join(''));
    this.#unexplained = 0;
  }

  #add(result: StreamCheck | PurgedStreamCheck): void {
    this.#rows.add(checkRow(result));
    if (result.kind === 'stream' && result.scope === 'USAGE_ONLY') this.#counts.onlyCounted++;
    if (result.findings.some(({ acknowledged }) => acknowledged)) this.#counts.acknowledged++;
    if (result.findings.some(isDamage)) this.#counts.damaged++;
    for (const finding of result.findings) {
      const list = finding.severity === 'NOTICE' ? 'notices' : 'damage';
      if (this.#explained[list].length >= EXPLAINED_MAX[list]) this.#unexplained++;
      else this.#explained[list].push(findingText(checkedName(result), finding, this.#look));
    }
  }

  #write(text: string): void {
    this.#line.clear();
    if (text !== '') this.#io.stdout(text);
  }
}
