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
 * The `moved/` folder is removed first. From then on a process that wakes up cannot move anything into it.
 *
 * A purge must work on a full disk, because it frees the space. A batch that cannot make its folder borrows a spare one, and overwrites
 * its record. That releases no space, which another writer could take.
 */
import { randomUUID } from 'node:crypto';
import type { Stats } from 'node:fs';
import { lstat, mkdir, readdir, readFile, rename, rmdir, unlink, writeFile } from 'node:fs/promises';
import { join, relative } from 'node:path';
import { Semaphore } from '../../shared/semaphore.js';
import { isStoreError, ObjectStoreError } from '../object-store.js';
import { errnoOf, ignoreAbsent, isAbsent, isDiskFull } from './errors.js';
import { removeEmptyDirectory } from './home.js';
import { refuseLink } from './links.js';

const FOLDER_SUFFIX = '.deletes';
/**
 * A record is a JSON list of pairs, and the last pair is `["format", 1]`. Versions without it may share the directory during an
 * upgrade. They look pairs up by position, and therefore never use that one. An etag is never a number.
 */
const RECORD_FORMAT = 1;
/** With this suffix, older versions take it for the folder of a dead process, which they know how to remove. */
const SPARE = `reserve${FOLDER_SUFFIX}`;
const RECORD_BYTES = 256 * 1024;
/** Space and inodes for one folder, for file systems that need new space to overwrite a file. With their sizes. */
const RESERVE: ReadonlyMap<string, number> = new Map([
  ['reserve', RECORD_BYTES],
  ...Array.from({ length: 3 }, (_, index) => [`reserve-${index}`, 0] as const),
]);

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
  readonly #deps: Deps;
  /** Folders of the batches that run in this process. */
  readonly #running = new Set<string>();
  /** There is one spare folder. The purger limits the number of batches. */
  readonly #onFullDisk = new Semaphore({ atOnceMax: 1, waitingMax: Infinity });

  constructor(deps: Deps) {
    this.#deps = deps;
  }

  /** Calls `run` with a function that deletes entries of `batch`. No delete may be running when `run` has ended. */
  async runBatch<T>(
    batch: readonly ConditionalDelete[],
    run: (deleteIfMatch: DeleteIfMatch) => Promise<T>,
  ): Promise<T> {
    const name = `${randomUUID()}${FOLDER_SUFFIX}`;
    const folder = join(this.#deps.temporary, name);
    const indexes = new Map(batch.map((entry, index) => [entry, index]));
    const pairs = batch.map(({ path, etag }) => [relative(this.#deps.root, path), etag]);
    const record = JSON.stringify([...pairs, ['format', RECORD_FORMAT]]);
    const deleteAll = (): Promise<T> =>
      run((entry, mustBeFresh) =>
        this.#delete(entry, join(folder, 'moved', String(indexes.get(entry))), mustBeFresh),
      );
    this.#running.add(name);
    try {
      if (await fits(this.#makeFolder(folder, record))) return await deleteAll();
      await removeFolder(folder);
      return await this.#onFullDisk.run('deletes', () => this.#runInSpare(folder, record, deleteAll));
    } finally {
      this.#running.delete(name);
      await removeFolder(folder);
    }
  }

  async #runInSpare<T>(folder: string, record: string, deleteAll: () => Promise<T>): Promise<T> {
    const { temporary, durable } = this.#deps;
    // JSON allows the spaces, which cover an earlier record.
    const padded = Buffer.alloc(RECORD_BYTES, ' ');
    padded.write(record);
    const borrow = async (): Promise<void> => {
      await this.#reclaimSpare();
      await rename(join(temporary, SPARE), folder);
      await writeFile(join(folder, 'record'), padded, { flag: 'r+', flush: durable });
    };
    const isBorrowed =
      Buffer.byteLength(record) <= RECORD_BYTES && (await fits(borrow()).catch(ignoreAbsent));
    try {
      if (isBorrowed !== true) {
        await this.#releaseReserve();
        await this.#makeFolder(folder, record);
      }
      return await deleteAll();
    } finally {
      if (isBorrowed === true) await this.#keepAsSpare(folder);
      await removeFolder(folder);
      await this.keepReserve();
    }
  }

  /**
   * Takes the spare back from a process that has died with it. If that process still runs, it loses its folder like one that was stopped
   * for too long. The new name keeps it from moving further files there.
   */
  async #reclaimSpare(): Promise<void> {
    const { temporary } = this.#deps;
    const names = await namesIn(temporary);
    if (names.includes(SPARE)) return;
    for (const name of names.filter((each) => each.endsWith(FOLDER_SUFFIX) && !this.#running.has(each))) {
      const record = await lstat(join(temporary, name, 'record')).catch(ignoreAbsent);
      if (record?.size !== RECORD_BYTES) continue;
      const own = join(temporary, `${randomUUID()}${FOLDER_SUFFIX}`);
      await rename(join(temporary, name), own);
      await this.#finishFolder(own);
      await this.#keepAsSpare(own);
      return;
    }
  }

  /** Leaves the folder where it is if it still holds a file, or if there is a spare one. */
  async #keepAsSpare(folder: string): Promise<void> {
    if ((await readdir(join(folder, 'moved')).catch(ignoreAbsent))?.length !== 0) return;
    await rename(folder, join(this.#deps.temporary, SPARE)).catch((error: unknown) => {
      if (!isNotEmpty(error) && !isDiskFull(error)) ignoreAbsent(error);
    });
  }

  async #makeFolder(folder: string, record: string): Promise<void> {
    const { temporary, durable } = this.#deps;
    // A recursive mkdir reports a full disk as ENOENT.
    for (const directory of [temporary, folder, join(folder, 'moved')])
      await mkdir(directory).catch((error: unknown) => {
        if (errnoOf(error) !== 'EEXIST') throw error;
      });
    await writeFile(join(folder, 'record'), record, { flush: durable });
  }

  /** Reserves what the disk has room for. The next probe tries again. */
  async keepReserve(): Promise<void> {
    const present = await namesIn(this.#deps.temporary);
    // Another folder may be the borrowed spare, or an attempt that could not be removed.
    if (!present.some((name) => name.endsWith(FOLDER_SUFFIX))) await this.#makeSpare();
    for (const [name, sizeBytes] of RESERVE) {
      if (present.includes(name)) continue;
      const file = join(this.#deps.temporary, name);
      try {
        await writeFile(file, Buffer.alloc(sizeBytes, 1), { flag: 'wx' });
      } catch (error) {
        if (errnoOf(error) === 'EEXIST' || isAbsent(error)) continue;
        await unlink(file).catch(ignoreAbsent);
        if (!isDiskFull(error)) throw error;
      }
    }
  }

  /** Under another name first, so that nobody borrows a record that is still being written. */
  async #makeSpare(): Promise<void> {
    const folder = join(this.#deps.temporary, `${randomUUID()}${FOLDER_SUFFIX}`);
    try {
      const isMade = await fits(this.#makeFolder(folder, '[]'.padEnd(RECORD_BYTES))).catch(ignoreAbsent);
      if (isMade === true) await this.#keepAsSpare(folder);
      await removeFolder(folder);
    } catch (error) {
      // The probe tests the permissions itself, and says which one is missing.
      if (errnoOf(error) !== 'EACCES') throw error;
    }
  }

  async #releaseReserve(): Promise<void> {
    for (const name of RESERVE.keys()) await unlink(join(this.#deps.temporary, name)).catch(ignoreAbsent);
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
    const names = await namesIn(this.#deps.temporary);
    let found = false;
    for (const name of names) {
      if (!name.endsWith(FOLDER_SUFFIX) || this.#running.has(name)) continue;
      if (await this.#finishFolder(join(this.#deps.temporary, name))) found = true;
    }
    return found;
  }

  /** Completes all deletes, and removes the temporary directory. A process that still uses it fails its request and loses no file. */
  async vacate(): Promise<void> {
    const { temporary } = this.#deps;
    const names = await namesIn(temporary);
    for (const name of names) await this.removeStale(name);
    if (names.length > 0) {
      await this.#releaseReserve();
      await removeFolder(join(temporary, SPARE));
    }
    await removeEmptyDirectory(temporary);
  }

  /** Completes a delete in the temporary directory that is so old that its process is considered dead. */
  async removeStale(name: string): Promise<void> {
    const path = join(this.#deps.temporary, name);
    if (RESERVE.has(name) || name === SPARE) return;
    if (!name.endsWith(FOLDER_SUFFIX)) return unlink(path).catch(ignoreAbsent);
    await this.#finishFolder(path);
    await removeFolder(path);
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

/** False: the disk is too full for the work. */
async function fits(work: Promise<void>): Promise<boolean> {
  try {
    await work;
    return true;
  } catch (error) {
    if (isDiskFull(error)) return false;
    throw error;
  }
}

function isNotEmpty(error: unknown): boolean {
  return ['ENOTEMPTY', 'EEXIST'].includes(errnoOf(error));
}

async function exists(path: string): Promise<boolean> {
  return (await lstat(path).catch(ignoreAbsent)) !== undefined;
}

async function namesIn(directory: string): Promise<string[]> {
  return (await readdir(directory).catch(ignoreAbsent)) ?? [];
}

/** Keeps the folder if `moved/` holds a file that another process is about to complete. */
async function removeFolder(folder: string): Promise<void> {
  try {
    await rmdir(join(folder, 'moved'));
  } catch (error) {
    if (isNotEmpty(error)) return;
    ignoreAbsent(error);
  }
  await unlink(join(folder, 'record')).catch(ignoreAbsent);
  await rmdir(folder).catch(ignoreAbsent);
}
