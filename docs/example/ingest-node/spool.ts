/** The files that wait in SPOOL/STREAM/. */
import { randomBytes } from 'node:crypto';
import { statSync } from 'node:fs';
import { mkdir, readdir, rename, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { INGEST_SPOOL } from './settings.ts';

const CLAIMED = /^[\da-f]{16}_/;
/** The clocks of this machine and of the cluster may differ this much. */
const CLOCK_SLACK_MS = 2_000;

export async function streamNames(): Promise<string[]> {
  // The spool may be the root of a volume.
  return (await namesIn(INGEST_SPOOL, 'isDirectory')).filter((name) => name !== 'lost+found');
}

export async function filesOf(name: string, hasSize: (sizeBytes: number) => boolean): Promise<string[]> {
  const folder = join(INGEST_SPOOL, name);
  const files: string[] = [];
  for (const file of await namesIn(folder, 'isFile')) {
    // This is many times faster than `stat`. The other lane may have taken the file.
    const size = statSync(join(folder, file), { throwIfNoEntry: false })?.size;
    if (size !== undefined && hasSize(size)) files.push(file);
    await setImmediate(); // A long backlog must not delay the renewal of the session.
  }
  return files;
}

/** Gives the file a unique name, so that a later file with its old name is neither removed with it nor stored over it. */
export async function claim(name: string, file: string): Promise<string> {
  if (CLAIMED.test(file)) return file;
  const claimed = `${randomBytes(8).toString('hex')}_${file}`;
  await rename(join(INGEST_SPOOL, name, file), join(INGEST_SPOOL, name, claimed));
  return claimed;
}

/** Whether the file was last written before a time of the cluster. */
export async function isOlderThan(timeMs: number, path: string): Promise<boolean> {
  const limitMs = timeMs - CLOCK_SLACK_MS;
  // A time in the future comes from a wrong clock, and says nothing about the file.
  return limitMs <= Date.now() && (await stat(path)).mtimeMs < limitMs;
}

/** Moves the file aside, because a person may still create or undelete its stream. */
export async function discard(name: string, file: string, why: string): Promise<void> {
  const folder = join(INGEST_SPOOL, '.discarded', name);
  await mkdir(folder, { recursive: true });
  await rename(join(INGEST_SPOOL, name, file), join(folder, file));
  console.error(`moved ${name}/${file} to ${folder}: ${why}; to upload it, touch it and move it back`);
}

/** Skips names that begin with a dot: a producer writes a file under such a name, and renames it when it is complete. */
async function namesIn(folder: string, kind: 'isFile' | 'isDirectory'): Promise<string[]> {
  const entries = await readdir(folder, { withFileTypes: true });
  return entries.filter((entry) => entry[kind]() && !entry.name.startsWith('.')).map(({ name }) => name);
}
