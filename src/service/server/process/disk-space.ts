/** The free space of the data directory's volume, and whether its files are still there: for the status, the metrics and the alarms. */
import type { StatsFs } from 'node:fs';
import { statfs } from 'node:fs/promises';
import type { DiskSpace } from '../../node/api/cluster-api.js';
import type { Clock } from '../../../shared/clock.js';
import type { Logger } from '../../../shared/logger.js';
import { threadShares } from '../../../shared/thread-share.js';
import { lostNodeFileFinder } from '../../storage/directory/lost-files.js';

/** A flush writes a table of up to 15 MiB. If it failed, the node would stop, and lose the only copy. */
const FLUSH_ROOM_BYTES = 32 * 1024 ** 2;
const FLUSH_ROOM_INODES = 8;
/** LevelDB may skip a flush while it is busy. After these, the alarm lasts until the next measurement tries again. */
const FLUSHES_MAX = 3;

/** After this time, callers get the last result. A status is needed most while the disk stalls. */
const PATIENCE_MS = 1_000;

/** Linux counts blocks in units of `frsize`. `bsize` is the best size for a transfer, which can be 256 times as much. */
type Volume = Omit<StatsFs, 'type' | 'bfree'>;

export interface VolumeCalls {
  readonly statfs: (directory: string) => Promise<Volume>;
  /** The function returns a file that the next start needs, and that the directory has lost. */
  readonly missingFileFinder: (directory: string) => () => Promise<string | undefined>;
}

export const systemVolumeCalls: VolumeCalls = {
  statfs: (directory) => threadShares.diskSpace.run(() => statfs(directory)),
  missingFileFinder(directory) {
    const find = lostNodeFileFinder(directory);
    return () => threadShares.diskSpace.run(find);
  },
};

function hasRoomForFlush({ freeBytes, freeInodes = 0, totalInodes = 0 }: DiskSpace): boolean {
  return freeBytes >= FLUSH_ROOM_BYTES && (totalInodes === 0 || freeInodes >= FLUSH_ROOM_INODES);
}

/**
 * Each measurement also repairs a lost log of LevelDB. Callers share one system call, so that they cannot use up the threads while the
 * disk stalls.
 */
export function diskSpaceReader(
  directory: string,
  flushDatabase: () => Promise<void>,
  clock: Clock,
  logger: Logger,
  calls: VolumeCalls = systemVolumeCalls,
): () => Promise<DiskSpace> {
  const firstMissingFile = calls.missingFileFinder(directory);
  let pending: Promise<DiskSpace> | undefined;
  let last: DiskSpace | undefined;

  async function measure(): Promise<DiskSpace> {
    const { bavail, blocks, ffree, files, frsize } = await calls.statfs(directory);
    return {
      freeBytes: bavail * frsize,
      totalBytes: blocks * frsize,
      freeInodes: ffree,
      totalInodes: files,
    };
  }

  /** The contents of a lost log are still in memory. Returns the file that is lost afterwards. */
  async function repair(log: string): Promise<string | undefined> {
    for (let flushes = 0; flushes < FLUSHES_MAX; flushes++) {
      await flushDatabase();
      const missingFile = await firstMissingFile();
      if (missingFile === log) continue;
      logger.warn(
        { event: 'storage.repaired', file: log },
        'the write-ahead log was removed, replaced or emptied, and its contents are now saved in a table; keep cleanup jobs and log rotation out of the data directory',
      );
      return missingFile;
    }
    return log;
  }

  async function read(): Promise<DiskSpace> {
    let missingFile = await firstMissingFile();
    const space = await measure().catch((error: unknown) => {
      // The directory itself may be gone, and cannot be measured then.
      if (missingFile === undefined || last === undefined) throw error;
      return last;
    });
    if (missingFile?.endsWith('.log') && hasRoomForFlush(space)) missingFile = await repair(missingFile);
    last = missingFile === undefined ? space : { ...space, missingFile };
    return last;
  }

  return () =>
    (pending ??= new Promise((resolve, reject) => {
      const timer = clock.setTimer(PATIENCE_MS, () => {
        if (last !== undefined) resolve(last);
      });
      const end = (): void => {
        timer.cancel();
        pending = undefined;
      };
      read().finally(end).then(resolve, reject);
    }));
}
