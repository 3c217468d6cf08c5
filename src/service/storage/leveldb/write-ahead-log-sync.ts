/**
 * Closes a gap in LevelDB's durability: `sync` syncs the current write-ahead log only.
 *
 * 1. Unsynced batches (applied entries) are written to the end of log 5.
 * 2. LevelDB's write buffer is full. LevelDB starts log 6 without syncing log 5, and begins to flush the memtable of log 5.
 * 3. A synced batch is written to log 6, followed by more unsynced ones.
 * 4. Power fails before the flush is complete. The end of log 5 is lost, and log 6 still exists. LevelDB replays both logs.
 *    The history then has a hole in the middle, and LevelDB reports no error.
 *
 * Therefore all older logs on the disk are synced here before a synced batch counts as durable. After a crash the disk then
 * contains a prefix of the history that includes the last synced batch. The check at open would also find such a hole by the
 * sequence numbers (`log-stream.ts`), but only after acknowledged data was lost.
 *
 * This costs one `stat` call for each synced batch, because a new log changes the modification time of the directory. A time
 * stamp is not used while it is so recent that a second change could have the same one.
 */
import { open, readdir } from 'node:fs/promises';
import { statSync } from 'node:fs';
import { join } from 'node:path';
import { ignoreMissing } from '../../../shared/volume.js';
import { syncDirectory } from '../files/local-durable-files.js';
import { parseFileName } from './file-names.js';

/** The clock of file time stamps advances in steps of 4 to 10 ms on Linux. */
const TIMESTAMP_GRAIN_MS = 50;

export class WriteAheadLogSync {
  readonly #directory: string;
  readonly #syncFile: (path: string) => Promise<void>;
  /** The directory's time stamp at the last check, if every later change certainly has another one. */
  #seenMs: number | undefined;
  #newestLog = 0;

  constructor(directory: string, syncFile = syncIfPresent) {
    this.#directory = directory;
    this.#syncFile = syncFile;
  }

  /** Resolves when every log except the newest is durable or removed. */
  async syncOlderLogs(): Promise<void> {
    const { mtimeMs } = statSync(this.#directory);
    if (mtimeMs === this.#seenMs) return;
    const settled = Date.now() - mtimeMs > TIMESTAMP_GRAIN_MS;
    await this.#look();
    this.#seenMs = settled ? mtimeMs : undefined;
  }

  async #look(): Promise<void> {
    const logs: { readonly name: string; readonly number: number }[] = [];
    for (const name of await readdir(this.#directory)) {
      const file = parseFileName(name);
      if (file?.kind === 'log') logs.push({ name, number: file.number });
    }
    logs.sort((a, b) => a.number - b.number);
    const newest = logs.pop()?.number ?? 0;
    if (newest === this.#newestLog) return;
    for (const { name } of logs) await this.#syncFile(join(this.#directory, name));
    // Makes the directory entry of the new log durable. LevelDB syncs the directory only with the next MANIFEST record.
    await syncDirectory(this.#directory);
    this.#newestLog = newest;
  }
}

async function syncIfPresent(path: string): Promise<void> {
  const file = await open(path, 'r').catch(ignoreMissing);
  // The log was removed after the directory was read. LevelDB has flushed it to a synced table before.
  if (file === undefined) return;
  try {
    await file.datasync();
  } finally {
    await file.close();
  }
}
