/**
 * Files that may be replaced while the process runs: certificates, keys, access rules, tokens. They are read again at an
 * interval, because a notification of the file system does not see the replaced links of a Kubernetes secret.
 *
 * New contents that are not valid, and files that cannot be read, are logged once. The last valid contents stay in use: a half-written
 * file must not close a port. Refused contents are offered again at each interval, because they may become valid: a certificate's
 * time comes, or a file that they name appears. A read that hangs is reported in the same way, and no other read starts until it returns.
 * So is a file whose mount can no longer show changes (`stale-mount.ts`).
 */
import type { Clock, Timer } from './clock.js';
import { errorText } from './error-text.js';
import { SextonError } from './errors.js';
import type { Logger } from './logger.js';
import { refuseStaleMount } from './stale-mount.js';
import { HUNG_AFTER_MS } from './thread-share.js';
import { aboutFile, readUserFile, readUserFileAsync, type UserFile } from './user-file.js';

export const READ_EVERY_MS = 10_000;

export type ReadFile = (file: UserFile) => Promise<Buffer>;

export interface WatchedFilesOptions {
  /** For the log: `the TLS certificate`. */
  readonly name: string;
  /** The first part of the events in the log. */
  readonly subject: 'certificate' | 'access' | 'secret';
  /** A bare path has the default size limit, and {@link name} stands for its flag. */
  readonly paths: readonly (UserFile | string)[];
  readonly clock: Clock;
  readonly logger: Logger;
  /**
   * Gets the contents in the order of `paths`, at first within the constructor. Throws if they are not valid. A `FileProblem` is
   * about the first file.
   */
  readonly accept: (contents: readonly Buffer[]) => void;
  /** Runs before `accept` gets changed contents, to read the files that they name. A rejection refuses the contents. */
  readonly prepare?: (contents: readonly Buffer[], read: ReadFile) => Promise<void>;
  /** If the caller has read the files already. Otherwise the constructor reads them, which blocks the event loop. */
  readonly firstContents?: readonly Buffer[] | undefined;
}

export class WatchedFiles {
  readonly #options: WatchedFilesOptions;
  readonly #files: readonly UserFile[];
  #inUse: readonly Buffer[] = [];
  #refusal: string | undefined;
  #timer: Timer | undefined;
  #closed = false;

  /** Throws INVALID_ARGUMENT for a file that cannot be read, and what `accept` throws. */
  constructor(options: WatchedFilesOptions) {
    this.#options = options;
    this.#files = options.paths.map((path) =>
      typeof path === 'string' ? { field: options.name, path } : path,
    );
    this.#accept(options.firstContents ?? this.#files.map((file) => readUserFile(file, (bytes) => bytes)));
    this.#schedule();
  }

  /** Why the files on disk are not the ones in use, as a sentence. Undefined: they are in use. */
  get refusal(): string | undefined {
    if (this.#refusal === undefined) return undefined;
    return `${this.#options.name} cannot be used, and the last valid one stays in use: ${this.#refusal}`;
  }

  close(): void {
    this.#closed = true;
    this.#timer?.cancel();
  }

  /** Reads the files now. Resolves when new contents are in use or refused. Never rejects. */
  async refresh(): Promise<void> {
    const { name, subject, logger } = this.#options;
    const paths = this.#files.map(({ path }) => path);
    try {
      const contents: Buffer[] = [];
      // One after the other, so that two missing files always give the same cause.
      for (const file of this.#files) contents.push(await this.#read(file));
      const hasChanged = !contents.every((content, at) => content.equals(this.#inUse[at] ?? EMPTY));
      if (hasChanged) await this.#options.prepare?.(contents, (file) => this.#read(file));
      if (this.#closed) return;
      if (hasChanged) {
        this.#accept(contents);
        logger.info(
          { event: `${subject}.reloaded`, paths },
          `${name} was replaced, and the new one is in use`,
        );
      }
      // Last, so that such a file does not hold back the renewal of another one.
      for (const file of this.#files) await this.#watchingForHang(file, refuseStaleMount);
      this.#refusal = undefined;
    } catch (error) {
      this.#refuse(error instanceof SextonError ? error.rawMessage : errorText(error));
    }
  }

  #read(file: UserFile): Promise<Buffer> {
    return this.#watchingForHang(file, readUserFileAsync);
  }

  async #watchingForHang<T>(file: UserFile, call: (file: UserFile) => Promise<T>): Promise<T> {
    const timer = this.#options.clock.setTimer(HUNG_AFTER_MS, () =>
      this.#refuse(
        `${file.field}: ${file.path} cannot be read: the file system does not answer; check its mount`,
      ),
    );
    try {
      return await call(file);
    } finally {
      timer.cancel();
    }
  }

  #refuse(cause: string): void {
    if (this.#closed || cause === this.#refusal) return;
    this.#refusal = cause;
    const { name, subject, logger } = this.#options;
    logger.error(
      { event: `${subject}.refused`, paths: this.#files.map(({ path }) => path), cause },
      `${name} cannot be used; the last valid one stays in use`,
    );
  }

  #accept(contents: readonly Buffer[]): void {
    const [first = { field: this.#options.name, path: '' }] = this.#files;
    aboutFile(first, () => this.#options.accept(contents));
    this.#inUse = contents;
  }

  #schedule(): void {
    this.#timer = this.#options.clock.setTimer(READ_EVERY_MS, () => {
      void this.refresh().then(() => {
        if (!this.#closed) this.#schedule();
      });
    });
  }
}

const EMPTY = Buffer.alloc(0);
