/**
 * S5: the first write or fsync that fails is the last one. After a failed fsync the kernel may have
 * marked the pages clean, so that a second one succeeds without having written anything (PostgreSQL
 * 2018; Rebello et al., USENIX ATC 2020): nothing may be retried, and nothing may build on it.
 */
import { AssertionError } from '../../shared/assert.js';
import { errorText } from '../../shared/error-text.js';
import { FatalError } from '../../shared/fatal.js';
import { fileLimitAdvice } from '../../shared/file-limit-error.js';
import { volumeAdvice } from '../../shared/volume.js';

export class WriteLatch {
  readonly #directory: string;
  #failure: Error | undefined;

  constructor(directory: string) {
    this.#directory = directory;
  }

  get isShut(): boolean {
    return this.#failure !== undefined;
  }

  /** Throws what {@link run} would reject with, if any write has failed. */
  check(): void {
    if (this.#failure !== undefined) throw this.#failure;
  }

  /** Runs `write`; rejects with FatalError, now and for every later call, once any write has failed. */
  async run<T>(what: string, write: () => Promise<T>): Promise<T> {
    this.check();
    try {
      return await write();
    } catch (error) {
      this.#failure ??= this.#fatal(what, error);
      throw this.#failure;
    }
  }

  #fatal(what: string, error: unknown): Error {
    // Damage found on the way, or a bug: already says all there is to say. The latch shuts all the same.
    if (error instanceof FatalError || error instanceof AssertionError) return error;
    return writeFailed(this.#directory, what, error instanceof Error ? error : new Error(errorText(error)));
  }
}

export function writeFailed(directory: string, what: string, cause: Error): FatalError {
  const advice = fileLimitAdvice(cause) ?? volumeAdvice(cause) ?? 'check the disk (space, health, mount)';
  return new FatalError(
    'STORAGE_WRITE_FAILED',
    `${directory}: ${what} failed: ${describe(cause)}; ` +
      `a failed write is never retried: ${advice}, then start the node again`,
    { cause },
  );
}

/** Level's errors say little themselves; the cause carries LevelDB's own words. */
function describe(error: Error): string {
  return error.cause instanceof Error ? `${errorText(error)} (${errorText(error.cause)})` : errorText(error);
}
