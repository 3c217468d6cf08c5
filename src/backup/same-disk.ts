/** Backups on the disk of the catalog are lost or rolled back with it, so they cannot reveal a rollback. */
import { stat } from 'node:fs/promises';
import { dirname } from 'node:path';
import { threadShares } from '../shared/thread-share.js';
import { highestMissing, pathExists } from '../shared/volume.js';

/** The backup directory need not exist yet. */
export function isOnSameDisk(backupDirectory: string, dataDirectory: string): Promise<boolean> {
  return threadShares.backups.run(async () => {
    const existing = (await pathExists(backupDirectory))
      ? backupDirectory
      : dirname(await highestMissing(backupDirectory));
    return (await stat(existing)).dev === (await stat(dataDirectory)).dev;
  });
}
