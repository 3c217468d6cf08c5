/** Backups on the disk of the catalog are lost or rolled back with it, so they cannot reveal a rollback. */
import { stat } from 'node:fs/promises';
import { dirname } from 'node:path';
import { type Clock, sleep } from '../../shared/clock.js';
import { threadShares } from '../../shared/thread-share.js';
import { highestMissing, pathExists } from '../../shared/volume.js';

const COMPARE_EVERY_MS = 5_000;

/** Reports each answer until the disks differ, because the volume of the backups may be mounted after the start. */
export async function compareUntilApart(
  isSameDisk: () => Promise<boolean>,
  report: (isSame: boolean) => void,
  clock: Clock,
  signal: AbortSignal,
): Promise<void> {
  while (!signal.aborted) {
    const isSame = await isSameDisk();
    report(isSame);
    if (!isSame) return;
    await sleep(clock, COMPARE_EVERY_MS, signal);
  }
}

/** The backup directory need not exist yet. */
export function isOnSameDisk(backupDirectory: string, dataDirectory: string): Promise<boolean> {
  return threadShares.backups.run(async () => {
    const existing = (await pathExists(backupDirectory))
      ? backupDirectory
      : dirname(await highestMissing(backupDirectory));
    return (await stat(existing)).dev === (await stat(dataDirectory)).dev;
  });
}
