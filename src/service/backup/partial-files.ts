/** A backup is written to a partial file, and then renamed. A process that is killed leaves that file behind. */
import { join } from 'node:path';
import { systemClock } from '../../shared/clock.js';
import { fileCalls } from '../objectstore/file-calls.js';
import { threadShares } from '../../shared/thread-share.js';
import { MINUTE_MS } from '../../shared/time-units.js';
import { clusterOf } from './backup-names.js';

const { lstat, readdir, unlink } = fileCalls(threadShares.backups);

/** The process id proves nothing, because machines share the directory. A writer that was only paused fails at its rename. */
const ABANDONED_AFTER_MS = 10 * MINUTE_MS;
const PARTIAL = /^(.+)\.partial-\d+$/;
/** Another process has removed the file, or it belongs to another user. Neither may prevent a new backup. */
const OUT_OF_REACH: ReadonlySet<unknown> = new Set(['ENOENT', 'ESTALE', 'EBUSY', 'EACCES', 'EPERM']);

export function partialPath(path: string): string {
  return `${path}.partial-${process.pid}`;
}

/** Removes the abandoned partial files of `name`. For a scheduled backup, it removes all those of its cluster. */
export async function removeAbandonedFiles(directory: string, name: string): Promise<void> {
  const cluster = clusterOf(name);
  for (const each of (await readdir(directory).catch(skipOutOfReach)) ?? []) {
    const target = PARTIAL.exec(each)?.[1];
    if (target === undefined) continue;
    if (cluster === undefined ? target === name : clusterOf(target) === cluster)
      await removeIfAbandoned(join(directory, each)).catch(skipOutOfReach);
  }
}

async function removeIfAbandoned(path: string): Promise<void> {
  const stats = await lstat(path);
  if (stats.isFile() && systemClock.wallMs() - stats.mtimeMs >= ABANDONED_AFTER_MS) await unlink(path);
}

function skipOutOfReach(error: unknown): undefined {
  if (!OUT_OF_REACH.has((error as NodeJS.ErrnoException).code)) throw error;
  return undefined;
}
