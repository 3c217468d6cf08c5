/**
 * Writes the lines of the access log in the background, to stdout or to a file that it rotates. While the output fails or hangs,
 * lines wait in a bounded queue and are tried again. Lines that do not fit are lost and counted.
 */
import { lstat, open, rename } from 'node:fs/promises';
import type { Clock, Timer } from '../../../shared/clock.js';
import { errorText } from '../../../shared/error-text.js';
import type { Logger } from '../../../shared/logger.js';
import { stdoutQueue } from '../../../shared/standard-output.js';
import { HUNG_AFTER_MS, threadShares } from '../../../shared/thread-share.js';
import { waitAtMost } from '../../../shared/time-limit.js';
import { HOUR_MS } from '../../../shared/time-units.js';
import { ignoreMissing } from '../../../shared/volume.js';

const QUEUE_LENGTH_MAX = 16 * 1024 * 1024;
const FILE_BYTES_MAX = 64 * 1024 * 1024;
/** `path.1` is the newest. */
const OLD_FILES = 5;
const RETRY_MS = 10_000;
const CLOSE_MS_MAX = 2_000;
/** A loss is over in a moment, but an operator must have the time to see it. */
const LOSS_SHOWN_MS = HOUR_MS;

export interface LineOutputOptions {
  /** '-' = stdout. */
  readonly path: string;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Default 64 MiB. Then the file is renamed, and the five newest ones are kept. */
  readonly fileBytesMax?: number;
}

export class LineOutput {
  readonly #options: LineOutputOptions;
  #lines: string[] = [];
  #queued = 0;
  /** Taken from the queue and not yet written. A full disk may have taken the first part of a line. */
  #unwritten = Buffer.alloc(0);
  #lost = 0;
  #lostAtMs = -Infinity;
  #failure: string | undefined;
  #writing: Promise<void> | undefined;
  #retry: Timer | undefined;

  /** Opens the file at once, so that a wrong path shows before the first line. */
  constructor(options: LineOutputOptions) {
    this.#options = options;
    this.#begin();
  }

  /** For the alarm. Undefined: all is well. */
  get problem(): string | undefined {
    if (this.#failure !== undefined) return `the access log cannot be written: ${this.#failure}`;
    const isRecent = this.#options.clock.monotonicMs() - this.#lostAtMs < LOSS_SHOWN_MS;
    return isRecent ? 'lines of the access log were lost within the last hour' : undefined;
  }

  /** `line` includes its line end. */
  write(line: string): void {
    if (this.#queued + line.length > QUEUE_LENGTH_MAX) {
      this.#lost++;
      this.#lostAtMs = this.#options.clock.monotonicMs();
      return;
    }
    this.#lines.push(line);
    this.#queued += line.length;
    if (this.#retry === undefined) this.#begin();
  }

  /** Tries once more. Resolves when every line is written or has failed again, or after a short time. */
  async close(): Promise<void> {
    await waitAtMost(this.#options.clock, CLOSE_MS_MAX, this.#writeRest());
    this.#reportLoss(this.#lines.length + this.#unwritten.toString('latin1').split('\n').length - 1);
  }

  async #writeRest(): Promise<void> {
    await this.#writing;
    if (this.#failure === undefined) return;
    this.#begin();
    await this.#writing;
    this.#retry?.cancel();
  }

  #begin(): void {
    this.#retry?.cancel();
    this.#retry = undefined;
    this.#writing ??= this.#writeAll();
  }

  async #writeAll(): Promise<void> {
    const { path, clock } = this.#options;
    // Lines of one event-loop iteration are written together.
    await new Promise((resolve) => setImmediate(resolve));
    try {
      do {
        if (this.#unwritten.length === 0) this.#unwritten = Buffer.from(this.#lines.splice(0).join(''));
        this.#queued = this.#lines.reduce((sum, { length }) => sum + length, 0);
        const hung = clock.setTimer(HUNG_AFTER_MS, () =>
          this.#fail(path === '-' ? 'nobody reads stdout' : `a write to ${path} has no answer`),
        );
        const written = path === '-' ? this.#print() : threadShares.accessLog.run(() => this.#append());
        await written.finally(() => hung.cancel());
        this.#failure = undefined;
        this.#reportLoss(0);
      } while (this.#lines.length > 0);
    } catch (error) {
      this.#fail(errorText(error));
      this.#retry = clock.setTimer(RETRY_MS, () => this.#begin());
    }
    this.#writing = undefined;
  }

  #fail(cause: string): void {
    const { path, logger } = this.#options;
    if (cause !== this.#failure)
      logger.error({ event: 'access_log.failed', path, cause }, 'the access log cannot be written');
    this.#failure = cause;
  }

  #reportLoss(more: number): void {
    const { path, logger } = this.#options;
    const lines = this.#lost + more;
    if (lines > 0)
      logger.error({ event: 'access_log.failed', path, lines }, 'lines of the access log are lost');
    this.#lost = 0;
  }

  async #print(): Promise<void> {
    await new Promise<void>((resolve, reject) => {
      stdoutQueue.write(this.#unwritten, (error) => (error ? reject(error) : resolve()));
    });
    this.#unwritten = Buffer.alloc(0);
  }

  async #append(): Promise<void> {
    const { path, fileBytesMax = FILE_BYTES_MAX } = this.#options;
    const file = await open(path, 'a', 0o640);
    try {
      while (this.#unwritten.length > 0) {
        const { bytesWritten } = await file.write(this.#unwritten);
        this.#unwritten = this.#unwritten.subarray(bytesWritten);
      }
    } finally {
      await file.close();
    }
    // A link such as /dev/stdout must never be renamed, however large the file behind it is.
    if ((await lstat(path)).size < fileBytesMax) return;
    for (let at = OLD_FILES - 1; at >= 1; at--)
      await rename(`${path}.${at}`, `${path}.${at + 1}`).catch(ignoreMissing);
    await rename(path, `${path}.1`);
  }
}
