/**
 * The folders in which batches of conditional deletes work (`conditional-delete.ts`), and the space that is reserved for them.
 *
 * A purge must work on a full disk, because it frees the space. A batch that cannot make its folder borrows a spare one, and overwrites
 * its record. That releases no space, which another writer could take. Only if that fails too, it releases the reserve files.
 */
import { randomUUID } from 'node:crypto';
import { join } from 'node:path';
import { Semaphore } from '../../../shared/semaphore.js';
import { errnoOf, ignoreAbsent, isAbsent, isDiskFull } from './errors.js';
import { lstat, mkdir, readdir, rename, rmdir, unlink, writeFile } from './file-system.js';
import { removeEmptyDirectory } from './home.js';

const FOLDER_SUFFIX = '.deletes';
/** The name is part of the stored layout. */
const SPARE = `reserve${FOLDER_SUFFIX}`;
export const RECORD_BYTES = 256 * 1024;
/** Space and inodes for one folder, for file systems that need new space to overwrite a file. With their sizes. */
const RESERVE: ReadonlyMap<string, number> = new Map([
  ['reserve', RECORD_BYTES],
  ...Array.from({ length: 3 }, (_, index) => [`reserve-${index}`, 0] as const),
]);

interface Deps {
  readonly temporary: string;
  readonly durable: boolean;
  /** Completes the deletes that another process has begun in the folder. */
  readonly finish: (folder: string) => Promise<unknown>;
}

export class BatchFolders {
  readonly #deps: Deps;
  /** Folders of the batches that run in this process. */
  readonly #running = new Set<string>();
  /** There is one spare folder. The purger limits the number of batches. */
  readonly #onFullDisk = new Semaphore({ atOnceMax: 1, waitingMax: Infinity });

  constructor(deps: Deps) {
    this.#deps = deps;
  }

  /** Calls `use` with a folder that has the record and an empty `moved/`, also on a full disk. */
  async withBatchFolder<T>(record: string, use: (folder: string) => Promise<T>): Promise<T> {
    const name = `${randomUUID()}${FOLDER_SUFFIX}`;
    const folder = join(this.#deps.temporary, name);
    this.#running.add(name);
    try {
      if (await fits(this.#makeFolder(folder, record))) return await use(folder);
      await removeFolder(folder);
      return await this.#onFullDisk.run('deletes', () => this.#runInSpare(folder, record, () => use(folder)));
    } finally {
      this.#running.delete(name);
      await removeFolder(folder);
    }
  }

  /** The paths of the folders that no batch of this process uses. */
  async others(): Promise<readonly string[]> {
    const { temporary } = this.#deps;
    return (await namesIn(temporary))
      .filter((name) => name.endsWith(FOLDER_SUFFIX) && !this.#running.has(name))
      .map((name) => join(temporary, name));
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
    // Removing a borrowed spare would release its space to other writers.
    if (await isSpare(path)) return this.#reclaim(path);
    await this.#deps.finish(path);
    await removeFolder(path);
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

  async #reclaimSpare(): Promise<void> {
    const folders = await this.others();
    if (folders.includes(join(this.#deps.temporary, SPARE))) return;
    for (const folder of folders) if (await isSpare(folder)) return this.#reclaim(folder);
  }

  /**
   * Takes the spare back from a process that has died with it. If that process still runs, it loses its folder like one that was stopped
   * for too long. The new name keeps it from moving further files there.
   */
  async #reclaim(borrowed: string): Promise<void> {
    const own = join(this.#deps.temporary, `${randomUUID()}${FOLDER_SUFFIX}`);
    if ((await fits(rename(borrowed, own)).catch(ignoreAbsent)) !== true) return;
    await this.#deps.finish(own);
    await this.#keepAsSpare(own);
    await removeFolder(own);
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
}

/** Only the size of its record marks a borrowed spare. A folder whose record has this size by chance serves equally well. */
async function isSpare(folder: string): Promise<boolean> {
  return (await lstat(join(folder, 'record')).catch(ignoreAbsent))?.size === RECORD_BYTES;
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

export async function namesIn(directory: string): Promise<string[]> {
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
