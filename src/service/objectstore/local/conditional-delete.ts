/**
 * Deletes a file only if it is the one that was listed, and loses no other file wherever a process stops or dies (P11).
 *
 * POSIX has no conditional unlink. Comparing first and then unlinking could remove a file that was written in between, and a
 * process can be stopped in between for any time. Therefore the file is first moved to a place where no writer can replace
 * it, and compared there. The listed file is unlinked; any other file gets its name back.
 *
 *   %~~tmp/ID.deletes/record     what the batch deletes: path and etag of each, written before any file is moved
 *   %~~tmp/ID.deletes/moved/7    the file that had the path of entry 7
 *
 * Why no file is lost: at each moment a file has its name, or it lies in `moved/` beside the record that says what to do with
 * it. Any process can complete either case: unlink the listed file, or link another file to its path.
 * {@link finishInterrupted} does this for a process that died or is stopped. The store calls it before it reads or lists
 * anything, and again before it reports a prefix as empty. A leader reads its bucket's marker each minute. This is the longest
 * time for which a file of the next incarnation can be missing. A file written under the name in the meantime is newer and is kept.
 *
 * Why no deleted file returns: a process that completes a move first renames the file within `moved/`. Only one process can
 * do that; the calls of the others fail with ENOENT. A file that has its name back has two links until it leaves `moved/`.
 * A deleted file can return in one case only: a process dies between these two steps while another deletes the file.
 * That happens in the listing that would have proved the prefix empty, and that listing then shows the file.
 *
 * The `moved/` folder is removed first (`batch-folders.ts`). From then on a process that wakes up cannot move anything into it.
 */
import { randomUUID } from 'node:crypto';
import type { Stats } from 'node:fs';
import { join, relative } from 'node:path';
import { isStoreError, ObjectStoreError } from '../object-store.js';
import { BatchFolders, namesIn, RECORD_BYTES } from './batch-folders.js';
import { isAbsent } from './errors.js';
import { exists, lstat, readFile, rename, unlink } from './file-system.js';
import { refuseLink } from './links.js';

/**
 * A record is a JSON list of pairs, and the last pair is `["format", 1]`. Versions without it may share the directory during an
 * upgrade. They look pairs up by position, and therefore never use that one. An etag is never a number.
 */
const RECORD_FORMAT = 1;

export interface ConditionalDelete {
  readonly path: string;
  /** `*`: any file that has the path. */
  readonly etag: string;
}

/**
 * Resolves when the file is gone. Throws PRECONDITION_FAILED when another file has its name, and whatever `mustBeFresh`
 * throws. `mustBeFresh` is the last call before the file is moved.
 */
export type DeleteIfMatch = (entry: ConditionalDelete, mustBeFresh: () => void) => Promise<void>;

interface Deps {
  readonly root: string;
  readonly temporary: string;
  readonly durable: boolean;
  /** Links the file to the path and creates its directories. Throws PRECONDITION_FAILED when a file has the path. */
  readonly giveBack: (moved: string, path: string) => Promise<void>;
}

/** For S3 an etag is opaque. A file that was written again has another inode or another time. */
export function etagOf(stats: Stats): string {
  return `"${stats.ino.toString(16)}-${stats.size.toString(16)}-${Math.round(stats.mtimeMs * 1000).toString(16)}"`;
}

/** Splits the positions of `entries` so that the record of each part fits into the spare folder. Undefined entries need no record. */
export function partsOf(entries: readonly (ConditionalDelete | undefined)[]): readonly (readonly number[])[] {
  const parts: number[][] = [];
  let freeBytes = -1;
  for (const [index, entry] of entries.entries()) {
    // With its names and the whole path, an entry is longer than its pair in a record, and leaves room for the format.
    const sizeBytes = entry === undefined ? 0 : Buffer.byteLength(JSON.stringify(entry));
    if (sizeBytes > freeBytes) {
      parts.push([]);
      freeBytes = RECORD_BYTES;
    }
    parts.at(-1)?.push(index);
    freeBytes -= sizeBytes;
  }
  return parts;
}

export class ConditionalDeletes {
  readonly folders: BatchFolders;
  readonly #deps: Deps;

  constructor(deps: Deps) {
    this.#deps = deps;
    this.folders = new BatchFolders({ ...deps, finish: (folder) => this.#finishFolder(folder) });
  }

  /** Calls `run` with a function that deletes entries of `batch`. No delete may be running when `run` has ended. */
  runBatch<T>(
    batch: readonly ConditionalDelete[],
    run: (deleteIfMatch: DeleteIfMatch) => Promise<T>,
  ): Promise<T> {
    const indexes = new Map(batch.map((entry, index) => [entry, index]));
    const pairs = batch.map(({ path, etag }) => [relative(this.#deps.root, path), etag]);
    const record = JSON.stringify([...pairs, ['format', RECORD_FORMAT]]);
    return this.folders.withBatchFolder(record, (folder) =>
      run((entry, mustBeFresh) =>
        this.#delete(entry, join(folder, 'moved', String(indexes.get(entry))), mustBeFresh),
      ),
    );
  }

  async #delete(entry: ConditionalDelete, moved: string, mustBeFresh: () => void): Promise<void> {
    try {
      const stats = await lstat(entry.path);
      if (stats.isDirectory()) return;
      await refuseLink(entry.path, stats);
      if (!isListed(stats, entry)) throw changed(entry);
      mustBeFresh();
      await rename(entry.path, moved);
    } catch (error) {
      if (!isAbsent(error)) throw error;
      // The file is gone. Or the folder is gone, because this process was stopped for so long that it was considered dead.
      if (await exists(entry.path)) throw changed(entry);
      return;
    }
    const end = await this.#finish(moved, entry);
    if (end === 'given back' || (end === 'taken over' && (await exists(entry.path)))) throw changed(entry);
  }

  /**
   * Completes the deletes that other processes have begun, and returns whether there were any. If such a process is still
   * running, its files are completed slightly earlier than it would do it, and it notices that.
   */
  async finishInterrupted(): Promise<boolean> {
    let found = false;
    for (const folder of await this.folders.others()) if (await this.#finishFolder(folder)) found = true;
    return found;
  }

  async #finishFolder(folder: string): Promise<boolean> {
    const moved = join(folder, 'moved');
    const names = await namesIn(moved);
    if (names.length === 0) return false;
    const entries = await this.#readRecord(folder);
    for (const name of names) {
      const [index = ''] = name.split('~');
      const entry = entries?.[Number(index)];
      if (entry === undefined) {
        if (!(await exists(join(moved, name)))) continue;
        throw new ObjectStoreError(
          'INVALID',
          undefined,
          `${join(moved, name)} was moved there by an interrupted delete, but ${join(folder, 'record')} has no entry for it; move it back or remove it`,
        );
      }
      const own = join(moved, `${index}~${randomUUID()}`);
      try {
        await rename(join(moved, name), own);
      } catch (error) {
        if (isAbsent(error)) continue;
        throw error;
      }
      await this.#finish(own, entry);
    }
    return true;
  }

  async #finish(moved: string, entry: ConditionalDelete): Promise<'deleted' | 'given back' | 'taken over'> {
    try {
      const stats = await lstat(moved);
      if (!isListed(stats, entry)) {
        if (stats.isDirectory()) {
          await rename(moved, entry.path);
          return 'given back';
        }
        // Two links: a process died after it had given the file its name back.
        if (stats.nlink === 1) await this.#giveBack(moved, entry.path);
        await unlink(moved);
        return 'given back';
      }
      await unlink(moved);
      return 'deleted';
    } catch (error) {
      if (isAbsent(error) && !(await exists(moved))) return 'taken over';
      throw error;
    }
  }

  async #giveBack(moved: string, path: string): Promise<void> {
    try {
      await this.#deps.giveBack(moved, path);
    } catch (error) {
      // A newer file has the name. The result is the same as if it had overwritten this one.
      if (!isStoreError(error, 'PRECONDITION_FAILED')) throw error;
    }
  }

  /** Undefined: another process has completed the deletes and removed the folder. */
  async #readRecord(folder: string): Promise<ConditionalDelete[] | undefined> {
    const file = join(folder, 'record');
    try {
      const pairs = JSON.parse(await readFile(file, 'utf8')) as [string, string | number][];
      const format = pairs.at(-1)?.[1];
      if (typeof format === 'number' && format > RECORD_FORMAT) {
        throw new ObjectStoreError(
          'UNSUPPORTED',
          '',
          `${file} has format version ${format}, but this program knows only versions up to ${RECORD_FORMAT}: use a newer version`,
        );
      }
      const entries = pairs.filter((pair): pair is [string, string] => typeof pair[1] === 'string');
      return entries.map(([path, etag]) => ({ path: join(this.#deps.root, path), etag }));
    } catch (error) {
      if (isAbsent(error) || error instanceof SyntaxError) return undefined;
      throw error;
    }
  }
}

function isListed(stats: Stats, { etag }: ConditionalDelete): boolean {
  return !stats.isDirectory() && (etag === '*' || etagOf(stats) === etag);
}

function changed({ path }: ConditionalDelete): ObjectStoreError {
  return new ObjectStoreError('PRECONDITION_FAILED', 'PreconditionFailed', `${path} has changed`);
}
