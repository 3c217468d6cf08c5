/** The free space of the data directory's volume, for the status, the metrics and the alarm. */
import { execFile } from 'node:child_process';
import type { StatsFs } from 'node:fs';
import { statfs } from 'node:fs/promises';
import { promisify } from 'node:util';
import type { DiskSpace } from '../../node/api/cluster-api.js';
import type { Clock } from '../../shared/clock.js';
import { errorText } from '../../shared/error-text.js';
import type { Logger } from '../../shared/logger.js';
import { threadShares } from '../../shared/thread-share.js';

/** After this time, callers get the last result. A status is needed most while the disk stalls. */
const PATIENCE_MS = 1_000;
const STAT_MS_MAX = 5_000;
/** Ordinary file systems report this as both of their sizes. */
const USUAL_BLOCK_BYTES = 4_096;

/** Linux counts blocks in units of `frsize`. `bsize` is the best size for a transfer, which can be 256 times as much. */
type Volume = Omit<StatsFs, 'type' | 'bfree'> & { readonly frsize?: number };

export interface VolumeCalls {
  readonly statfs: (directory: string) => Promise<Volume>;
  /** For versions of Node that do not report `frsize`. Undefined: this system counts in units of `bsize`. */
  readonly fragmentBytes: (directory: string) => Promise<number | undefined>;
}

export const systemVolumeCalls: VolumeCalls = {
  statfs: (directory) => threadShares.diskSpace.run(() => statfs(directory)),
  async fragmentBytes(directory) {
    if (process.platform !== 'linux') return undefined;
    const { stdout } = await promisify(execFile)('stat', ['-f', '-c', '%S', '--', directory], {
      timeout: STAT_MS_MAX,
    });
    if (!/^[1-9]\d*\n$/.test(stdout)) throw new Error(`stat printed ${JSON.stringify(stdout)}`);
    return Number(stdout);
  },
};

/** Callers share one system call, so that they cannot use up the threads while the disk stalls. */
export function diskSpaceReader(
  directory: string,
  clock: Clock,
  logger: Logger,
  calls: VolumeCalls = systemVolumeCalls,
): () => Promise<DiskSpace> {
  let fragmentBytes: Promise<number | undefined> | undefined;
  let pending: Promise<DiskSpace> | undefined;
  let last: DiskSpace | undefined;

  async function blockBytesOf({ frsize = 0, bsize }: Volume): Promise<number> {
    if (frsize > 0) return frsize;
    if (bsize === USUAL_BLOCK_BYTES) return bsize;
    fragmentBytes ??= calls.fragmentBytes(directory).catch((error: unknown) => {
      logger.warn(
        { cause: errorText(error) },
        'the block size of the disk is unknown, so its free bytes may be overstated',
      );
      return undefined;
    });
    return (await fragmentBytes) ?? bsize;
  }

  async function read(): Promise<DiskSpace> {
    const volume = await calls.statfs(directory);
    const blockBytes = await blockBytesOf(volume);
    const { bavail, blocks, ffree, files } = volume;
    last = {
      freeBytes: bavail * blockBytes,
      totalBytes: blocks * blockBytes,
      freeInodes: ffree,
      totalInodes: files,
    };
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
