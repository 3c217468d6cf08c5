/** {@link DurableFiles} in a directory of the local file system. */
import { constants } from 'node:fs';
import { open, readFile, rename, rm } from 'node:fs/promises';
import type { FileHandle } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import { ignoreMissing } from '../../../shared/volume.js';
import type { DurableFiles, SlotFile } from './durable-file.js';
import { makeOwnDirectory } from '../directory/own-directory.js';

export class LocalDurableFiles implements DurableFiles {
  readonly #directory: string;

  constructor(directory: string) {
    this.#directory = directory;
  }

  read(name: string): Promise<Uint8Array | undefined> {
    return readFile(join(this.#directory, name)).catch(ignoreMissing);
  }

  async replace(name: string, bytes: Uint8Array): Promise<void> {
    const path = join(this.#directory, name);
    const temporary = `${path}.new`;
    const file = await open(temporary, 'w', 0o600);
    try {
      await file.writeFile(bytes);
      await file.sync();
    } finally {
      await file.close();
    }
    await rename(temporary, path);
    await syncDirectory(this.#directory);
  }

  async remove(name: string): Promise<void> {
    await rm(join(this.#directory, name), { force: true });
    await syncDirectory(this.#directory);
  }

  async openSlots(name: string): Promise<SlotFile> {
    const path = join(this.#directory, name);
    if (process.platform !== 'linux') return new SyncedSlotFile(await open(path, 'r+'));
    return new SlotFileOfOneCall(await open(path, constants.O_RDWR | constants.O_DSYNC));
  }
}

/**
 * Opened with O_DSYNC: a write returns when it is durable, like a write with fdatasync. This saves one call to the thread
 * pool.
 */
class SlotFileOfOneCall implements SlotFile {
  protected readonly file: FileHandle;

  constructor(file: FileHandle) {
    this.file = file;
  }

  async write(offset: number, bytes: Uint8Array): Promise<void> {
    const { bytesWritten } = await this.file.write(bytes, 0, bytes.length, offset);
    if (bytesWritten !== bytes.length) {
      throw new Error(`short write: ${bytesWritten} of ${bytes.length} bytes at ${offset}`);
    }
  }

  close(): Promise<void> {
    return this.file.close();
  }
}

/** For systems where O_DSYNC does not reach the device. On macOS, Node requests F_FULLFSYNC only in its sync calls. */
class SyncedSlotFile extends SlotFileOfOneCall {
  override async write(offset: number, bytes: Uint8Array): Promise<void> {
    await super.write(offset, bytes);
    // datasync is enough, because the blocks already exist and the size does not change.
    await this.file.datasync();
  }
}

/** Makes creations, renames and removals in a directory durable. */
export async function syncDirectory(path: string): Promise<void> {
  const directory = await open(path, 'r');
  try {
    await directory.sync();
  } finally {
    await directory.close();
  }
}

/**
 * Creates a directory and its missing parents, for this user alone. The name of a new directory is an entry of its parent: unless that
 * is synced, a power failure can take the directory with everything in it.
 */
export async function makeDirectory(path: string, sync = syncDirectory): Promise<void> {
  const directory = resolve(path);
  const highest = await makeOwnDirectory(directory, 0o700);
  if (highest === undefined) return;
  for (let made = directory; made.length >= highest.length; made = dirname(made)) await sync(dirname(made));
}
