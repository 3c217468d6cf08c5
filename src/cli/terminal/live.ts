/**
 * Redraws a text in place on a terminal, on its alternate screen: after `end` the terminal looks as it did before. It does not
 * flicker, because each line is overwritten before the rest of it is cleared. If the output is not a terminal, the caller
 * prints changes line by line instead.
 */
import { printable } from '../../shared/text.js';
import { flagsLine, namesBareCommand } from '../error-advice.js';
import type { CliIo } from '../io.js';
import { displayWidth } from './table.js';

const ENTER = '\u001b[?1049h\u001b[?25l\u001b[2J';
const LEAVE = '\u001b[?25h\u001b[?1049l';
const HOME = '\u001b[H';
const CLEAR_REST_OF_LINE = '\u001b[K';
const CLEAR_BELOW = '\u001b[J';
// oxlint-disable-next-line no-control-regex -- colours are control sequences
const COLOR = /\u001b\[\d+m/g;

export class LiveView {
  readonly #io: Pick<CliIo, 'stdout' | 'columns' | 'rows' | 'command'>;
  #begun = false;

  constructor(io: Pick<CliIo, 'stdout' | 'columns' | 'rows' | 'command'>) {
    this.#io = io;
  }

  /** Shows as many lines as fit on the screen. */
  show(text: string): void {
    // Some terminals do not report their size: 0.
    const columns = this.#io.columns || Infinity;
    const rows = this.#io.rows || Infinity;
    // A watch does not end by itself, so the line that ends other output belongs on the screen.
    const flags = namesBareCommand(text) ? printable(flagsLine(this.#io) ?? '') : '';
    let drawn = '';
    // The cursor stands below the last line: one row more would scroll the first line away.
    let rowsLeft = rows - 1 - Math.ceil(displayWidth(flags) / columns);
    for (const line of text.trimEnd().split('\n')) {
      const width = displayWidth(line.replace(COLOR, ''));
      rowsLeft -= Math.max(1, Math.ceil(width / columns));
      if (rowsLeft < 0) break;
      // After a full row the cursor still stands on its last character, which must not be cleared.
      drawn += `${line}${width > 0 && width % columns === 0 ? '' : CLEAR_REST_OF_LINE}\n`;
    }
    if (flags !== '') drawn += `${CLEAR_REST_OF_LINE}${flags}\n`;
    this.#io.stdout(`${this.#begun ? '' : ENTER}${HOME}${drawn}${CLEAR_BELOW}`);
    this.#begun = true;
  }

  /** Idempotent. */
  end(): void {
    if (this.#begun) this.#io.stdout(LEAVE);
    this.#begun = false;
  }
}
