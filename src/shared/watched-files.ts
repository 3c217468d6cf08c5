/**
 * Files that may be replaced while the process runs: certificates, keys, access rules, tokens. They are read again at an
 * interval, because a notification of the file system does not see the replaced links of a Kubernetes secret.
 *
 * New contents that are not valid, and files that cannot be read, are logged once. The last valid contents stay in use: a half-written
 * file must not close a port.
 */
import { readFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import type { Clock, Timer } from './clock.js';
import { errorText } from './error-text.js';
import type { Logger } from './logger.js';

const READ_EVERY_MS = 10_000;

export interface WatchedFilesOptions {
  /** For the log: `the TLS certificate`. */
  readonly name: string;
  /** The first part of the events in the log. */
  readonly subject: 'certificate' | 'access' | 'secret';
  readonly paths: readonly string[];
  readonly clock: Clock;
  readonly logger: Logger;
  /** Gets the contents in the order of `paths`, at first within the constructor. Throws if they are not valid. */
  readonly accept: (contents: readonly Buffer[]) => void;
  /** Default 10 s. */
  readonly readEveryMs?: number;
}

export class WatchedFiles {
  readonly #options: WatchedFilesOptions;
  #latest: readonly Buffer[];
  #loggedFailure: string | undefined;
  #timer: Timer | undefined;
  #closed = false;

  /** Throws what reading or `accept` throws. */
  constructor(options: WatchedFilesOptions) {
    this.#options = options;
    this.#latest = options.paths.map((path) => readFileSync(path));
    options.accept(this.#latest);
    this.#schedule();
  }

  close(): void {
    this.#closed = true;
    this.#timer?.cancel();
  }

  /** Reads the files now. Resolves when new contents are in use or refused. Never rejects. */
  async refresh(): Promise<void> {
    const { name, subject, paths, logger, accept } = this.#options;
    try {
      const contents = await Promise.all(paths.map((path) => readFile(path)));
      this.#loggedFailure = undefined;
      if (this.#closed || contents.every((content, at) => content.equals(this.#latest[at] ?? EMPTY))) return;
      this.#latest = contents;
      accept(contents);
      logger.info({ event: `${subject}.reloaded`, paths }, `${name} was replaced, and the new one is in use`);
    } catch (error) {
      const cause = errorText(error);
      if (cause === this.#loggedFailure) return;
      this.#loggedFailure = cause;
      logger.error(
        { event: `${subject}.refused`, paths, cause },
        `${name} cannot be used; the last valid one stays in use`,
      );
    }
  }

  #schedule(): void {
    const { clock, readEveryMs = READ_EVERY_MS } = this.#options;
    this.#timer = clock.setTimer(readEveryMs, () => {
      void this.refresh().then(() => {
        if (!this.#closed) this.#schedule();
      });
    });
  }
}

const EMPTY = Buffer.alloc(0);
