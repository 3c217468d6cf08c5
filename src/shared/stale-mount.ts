/**
 * Notices a file that is mounted alone, and was then removed or replaced at its source, as by an editor on a container's host. The
 * mount keeps the old file, so reading it again succeeds, and never shows a change.
 */
import { readFile, realpath, stat } from 'node:fs/promises';
import { invalidArgument } from './errors.js';
import { threadShares } from './thread-share.js';
import type { UserFile } from './user-file.js';

/** Rejects with INVALID_ARGUMENT. Only Linux shows this, and only once the old file has lost its last name. */
export async function refuseStaleMount({ field, path }: UserFile): Promise<void> {
  if (await threadShares.watchedFiles.run(() => isStale(path)))
    throw invalidArgument(
      field,
      `${path} is a mount of a single file that has since been removed or replaced, so changes no longer arrive; mount its directory instead, and restart the container`,
    );
}

async function isStale(path: string): Promise<boolean> {
  try {
    // The count alone proves nothing: some file systems always report 0, and so does a file in the moment of its replacement.
    if ((await stat(path)).nlink > 0) return false;
    return hasDeletedSource(await readFile('/proc/self/mountinfo', 'utf8'), await realpath(path));
  } catch (error) {
    // The system has no table of mounts, or the file has just gone, which its next read reports.
    if (error instanceof Error && 'syscall' in error) return false;
    throw error;
  }
}

/** The fourth field of a mount is its source, and the fifth its place (proc(5)). A later mount hides an earlier one at that place. */
function hasDeletedSource(mountInfo: string, path: string): boolean {
  const unescaped = (text: string): string =>
    text.replaceAll(/\\([0-7]{3})/g, (_, octal: string) => String.fromCodePoint(Number.parseInt(octal, 8)));
  const mount = mountInfo
    .split('\n')
    .map((line) => line.split(' '))
    .findLast((fields) => unescaped(fields[4] ?? '') === path);
  return mount?.[3]?.endsWith('//deleted') === true;
}
