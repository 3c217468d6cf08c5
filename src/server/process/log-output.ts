/**
 * Writes log lines. A line that cannot be written is dropped and counted, because a node must continue to run
 * without its log. The disk may be full or broken, or the process that reads the pipe may be gone or may have
 * stopped reading. Logging resumes automatically, and the first line then says how many lines are missing.
 *
 * Lines are written synchronously, because the last lines before an exit are the most important ones. A write
 * must therefore never wait for long: the same thread sends heartbeats.
 */
import { writeFully, type WriteBytes } from '../../shared/write-fully.js';

/** A reader that is busy for a moment causes no loss. Only the first line of a stall waits. */
const PATIENCE_MS = 20;
const PAUSE_MS = 2;

export interface LogOutputOptions {
  readonly fd: number;
  /**
   * Returns the line, without its line end, that reports `count` lost lines. `code`: the errno of the last
   * failure.
   */
  readonly describeLoss: (count: number, code: string) => string;
  readonly write?: WriteBytes;
}

export class LogOutput {
  readonly #options: LogOutputOptions;
  readonly #pause = new Int32Array(new SharedArrayBuffer(4));
  #droppedTotal = 0;
  /** Dropped since the last line that was written. */
  #dropped = 0;
  #lastCode = '';
  /** The last line was written only in part. */
  #isTorn = false;

  constructor(options: LogOutputOptions) {
    this.#options = options;
  }

  get droppedTotal(): number {
    return this.#droppedTotal;
  }

  /** `text`: whole lines. Never throws. */
  write(text: string): void {
    if (this.#dropped > 0 && !this.#report()) {
      this.#drop();
      return;
    }
    if (!this.#tryWrite(text)) this.#drop();
  }

  #report(): boolean {
    if (!this.#tryWrite(`${this.#options.describeLoss(this.#dropped, this.#lastCode)}\n`)) return false;
    this.#dropped = 0;
    return true;
  }

  #drop(): void {
    this.#droppedTotal++;
    this.#dropped++;
  }

  #tryWrite(text: string): boolean {
    const { fd, write } = this.#options;
    let bytes: Uint8Array = Buffer.from(this.#isTorn ? `\n${text}` : text, 'utf8');
    let patienceMs = this.#dropped > 0 ? 0 : PATIENCE_MS;
    for (;;) {
      const { writtenBytes, error } = writeFully(fd, bytes, write);
      if (writtenBytes > 0) this.#isTorn = bytes[writtenBytes - 1] !== 0x0a;
      if (error === undefined) return true;
      this.#lastCode = error.code ?? error.name;
      if (error.code !== 'EAGAIN' || patienceMs <= 0) return false;
      bytes = bytes.subarray(writtenBytes);
      patienceMs -= PAUSE_MS;
      Atomics.wait(this.#pause, 0, 0, PAUSE_MS);
    }
  }
}
