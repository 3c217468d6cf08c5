/**
 * Keeps a second process out of a data directory that is being created, until the lock of its database can do that.
 *
 * Node cannot lock a file, so this opens an empty LevelDB. Only the kernel's lock on its file `LOCK` counts, and that ends with the
 * process. The other files mean nothing, and a power failure may leave them in any state.
 */
import { Level } from 'level';
import { mkdir, readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { Logger } from '../../../shared/logger.js';
import { CREATION_LOCK } from '../../../shared/volume.js';
import { isLocked, lockedError } from '../level-store.js';

/** One try finds the remains of a crash. A second process that clears them at the same moment can spoil another. */
const TRIES_MAX = 3;

/** Throws {@link lockedError}, an error of LevelDB or of the file system, and what `create` throws. */
export async function withCreationLock<T>(directory: string, create: () => Promise<T>): Promise<T> {
  const lock = await takeLock(directory);
  try {
    return await create();
  } finally {
    await lock.close();
  }
}

async function takeLock(directory: string): Promise<Level> {
  const path = join(directory, CREATION_LOCK);
  for (let tries = 1; ; tries++) {
    const lock = new Level(path);
    try {
      await lock.open();
      return lock;
    } catch (error) {
      if (isLocked(error)) throw lockedError(directory, error);
      if (tries === TRIES_MAX) throw error;
    }
    // A process that has just finished the creation removes the folder.
    await mkdir(path, { recursive: true });
    // `LOCK` stays. Otherwise two processes could each lock a file of that name.
    for (const name of await readdir(path))
      if (name !== 'LOCK') await rm(join(path, name), { recursive: true, force: true });
  }
}

/** Allowed only while this process has the database open. */
export async function removeCreationLock(directory: string, logger: Logger): Promise<void> {
  try {
    await rm(join(directory, CREATION_LOCK), { recursive: true, force: true });
  } catch (error) {
    logger.warn({ err: error }, `could not remove ${CREATION_LOCK}, which is no longer needed`);
  }
}
