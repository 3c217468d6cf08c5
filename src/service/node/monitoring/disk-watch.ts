/** Measures what is left on the disk of the data directory. A node with a full disk stops (S5), so the alarm comes earlier. */
import { type Clock, sleep } from '../../../shared/clock.js';
import type { Logger } from '../../../shared/logger.js';
import { counted } from '../../../shared/text.js';
import type { ProcessAlarm } from '../api/alarm.js';
import type { DiskSpace } from '../api/cluster-api.js';

const MEASURE_EVERY_MS = 2_000;
/** A resource is scarce if less is free than both its own limit and this part of the whole. */
const FREE_MIN_PART = 0.05;
const FREE_MIN_BYTES = 1024 ** 3;
const FREE_MIN_INODES = 10_000;

export function diskAlarms({
  freeBytes,
  totalBytes,
  freeInodes = 0,
  totalInodes = 0,
  missingFile,
}: DiskSpace): ProcessAlarm[] {
  if (missingFile !== undefined) {
    // The node keeps running, because its open files may be the last copy of the catalog.
    const remedy = missingFile.endsWith('.log')
      ? "it may not survive a restart. Run 'sexton backup save FILE' now, and do not stop it. With free space and inodes on that disk, it repairs this by itself"
      : "it will probably not survive a restart. Run 'sexton backup save FILE' now. If the file or the directory was only moved or unmounted, put it back. If this alarm stays, replace such members one at a time, or restore that backup if it is the only member";
    const message = `the file ${missingFile} of its data directory was removed, replaced or truncated, so ${remedy}. Keep cleanup jobs and log rotation out of that directory`;
    return [{ kind: 'DISK_STALLED', message }];
  }
  const left: string[] = [];
  if (freeBytes < Math.min(FREE_MIN_BYTES, totalBytes * FREE_MIN_PART))
    left.push(`${Math.floor(freeBytes / 1024 ** 2)} MiB`);
  if (freeInodes < Math.min(FREE_MIN_INODES, totalInodes * FREE_MIN_PART))
    left.push(`${counted(freeInodes, 'inode')} (see 'df -i')`);
  if (left.length === 0) return [];
  return [
    {
      kind: 'DISK_NEARLY_FULL',
      message: `the disk of its data directory has only ${left.join(' and ')} left`,
    },
  ];
}

export class DiskWatch {
  #alarms: readonly ProcessAlarm[] = [];

  /** As of the latest measurement that succeeded. */
  alarms(): readonly ProcessAlarm[] {
    return this.#alarms;
  }

  measured(space: DiskSpace): void {
    this.#alarms = diskAlarms(space);
  }

  /** Runs until the signal fires. Never rejects. */
  async run(
    measure: () => Promise<DiskSpace>,
    clock: Clock,
    logger: Logger,
    signal: AbortSignal,
  ): Promise<void> {
    while (!signal.aborted) {
      try {
        this.measured(await measure());
      } catch (err) {
        logger.debug({ err }, 'could not measure the disk of the data directory, will retry');
      }
      await sleep(clock, MEASURE_EVERY_MS, signal);
    }
  }
}
