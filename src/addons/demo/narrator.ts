/**
 * Prints the output of `demo` and `dev`: numbered steps, details and progress. Progress is updated in place on a
 * terminal. Elsewhere it is printed as separate lines at intervals.
 */
export interface Output {
  readonly write: (text: string) => void;
  readonly isTerminal: boolean;
}

/** The minimum time between two lines of progress if the output is not a terminal. */
const PLAIN_INTERVAL_MS = 2_000;

export class Narrator {
  readonly #output: Output;
  readonly #startedMs = performance.now();
  #step = 0;
  #progressShown = false;
  #plainAtMs = -Infinity;
  #plainText = '';

  constructor(output: Output) {
    this.#output = output;
  }

  step(text: string): void {
    this.#step++;
    this.line(`\n[${this.#elapsed()}] ${this.#step}. ${text}`);
  }

  detail(text: string): void {
    this.line(`           ${text}`);
  }

  line(text: string): void {
    if (this.#progressShown) this.#output.write('\r\x1b[K');
    this.#progressShown = false;
    this.#output.write(`${text}\n`);
  }

  progress(text: string): void {
    if (this.#output.isTerminal) {
      this.#output.write(`\r\x1b[K           ${text}`);
      this.#progressShown = true;
      return;
    }
    const nowMs = performance.now();
    if (text === this.#plainText || nowMs - this.#plainAtMs < PLAIN_INTERVAL_MS) return;
    this.#plainText = text;
    this.#plainAtMs = nowMs;
    this.detail(text);
  }

  #elapsed(): string {
    return `${((performance.now() - this.#startedMs) / 1_000).toFixed(1).padStart(5)} s`;
  }
}

/** Formats 12345678 as `12,345,678`. */
export function grouped(value: number): string {
  return value.toLocaleString('en-US');
}

/** What `demo` and `dev` get from the command line. */
export interface Hooks {
  readonly output: Output;
  /** Prints the same tables as `sexton status`. */
  readonly printStatus: (endpoints: readonly string[]) => Promise<void>;
  /** Aborted when the program must stop. */
  readonly stop: AbortSignal;
}
