/**
 * One line of progress below the output, on stderr and only on a terminal. It appears after a second: a shorter command needs none.
 * Call `clear` before anything else is written to the terminal.
 */
import { printable } from '../../shared/text.js';
import type { CliIo } from '../io.js';

const CLEAR_LINE = '\r\u001b[K';
const APPEARS_AFTER_MS = 1_000;
const INTERVAL_MS = 200;

export class ProgressLine {
  readonly #io: Pick<CliIo, 'stderr' | 'isErrorTerminal' | 'columns'>;
  readonly #nowMs: () => number;
  readonly #startedMs: number;
  #shownMs = -Infinity;
  #isShown = false;

  constructor(
    io: Pick<CliIo, 'stderr' | 'isErrorTerminal' | 'columns'>,
    nowMs = (): number => performance.now(),
  ) {
    this.#io = io;
    this.#nowMs = nowMs;
    this.#startedMs = nowMs();
  }

  get elapsedMs(): number {
    return this.#nowMs() - this.#startedMs;
  }

  /** Whether {@link show} would show a text now. */
  get isDue(): boolean {
    const nowMs = this.#nowMs();
    return (
      this.#io.isErrorTerminal &&
      nowMs - this.#startedMs >= APPEARS_AFTER_MS &&
      nowMs - this.#shownMs >= INTERVAL_MS
    );
  }

  show(text: string): void {
    if (!this.isDue) return;
    const { columns } = this.#io;
    const line = printable(text);
    // A wrapped line could not be cleared.
    this.#io.stderr(`${CLEAR_LINE}${columns > 0 ? line.slice(0, columns - 1) : line}`);
    this.#shownMs = this.#nowMs();
    this.#isShown = true;
  }

  clear(): void {
    if (this.#isShown) this.#io.stderr(CLEAR_LINE);
    this.#isShown = false;
    // The next text appears at once, because the line is missing.
    this.#shownMs = -Infinity;
  }
}
