/**
 * Writes log lines. A line that cannot be written is dropped and counted, because a service must continue to run
 * without its log. The disk may be full or broken, or the reader may be gone or may have stopped reading for long.
 * Logging resumes automatically, and the first line then says how many lines are missing.
 */

/** Calls `done` once, with an error if the text was not written completely. */
export type WriteText = (text: string, done: (error?: NodeJS.ErrnoException | null) => void) => void;

export interface LogOutputOptions {
  readonly write: WriteText;
  /** Formats the line that reports a loss, without its line end. `code`: the errno of the last failure. */
  readonly describeLoss: (
    message: string,
    fields: { readonly count: number; readonly code: string },
  ) => string;
}

export class LogOutput {
  readonly #options: LogOutputOptions;
  #droppedTotal = 0;
  /** Dropped and not yet reported. */
  #dropped = 0;
  #lastCode = '';

  constructor(options: LogOutputOptions) {
    this.#options = options;
  }

  get droppedTotal(): number {
    return this.#droppedTotal;
  }

  /** `text`: whole lines. Never throws. */
  write(text: string): void {
    const count = this.#dropped;
    this.#dropped = 0;
    this.#options.write(count === 0 ? text : `${this.#describeLoss(count)}\n${text}`, (error) => {
      if (!error) return;
      this.#lastCode = error.code ?? error.name;
      this.#droppedTotal++;
      this.#dropped += count + 1;
    });
  }

  #describeLoss(count: number): string {
    const code = this.#lastCode;
    const message = `log lines before this one that could not be written: ${count} (${code})`;
    return this.#options.describeLoss(message, { count, code });
  }
}
