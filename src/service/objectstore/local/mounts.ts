/**
 * Mount points below the root. No purge may touch one. The ownership marker does not identify such a volume, and while the volume is
 * unmounted, its empty folder would prove a purge complete (P4).
 *
 * An unmounted volume leaves no trace in the file system. Each mount point that a node has seen therefore gets a note below
 * `.sexton/mounts/`, which contains its path from the root. Only an operator removes a note.
 */
import { createHash } from 'node:crypto';
import { join, relative } from 'node:path';
import { quoted } from '../../../shared/text.js';
import { ObjectStoreError } from '../object-store.js';
import { ignoreAbsent, isDiskFull } from './errors.js';
import { readdir, readFile } from './file-system.js';
import type { LocalFiles } from './files.js';
import { OWN_FOLDER } from './home.js';

const NOTES_KEY = `${OWN_FOLDER}/mounts`;

export interface MountPoint {
  readonly path: string;
  readonly isMounted: boolean;
  readonly notePath: string;
}

/** The mount points of this process. Only Linux has this table. */
export async function readMountTable(): Promise<readonly string[]> {
  return parseMountTable((await readFile('/proc/self/mountinfo', 'utf8').catch(ignoreAbsent)) ?? '');
}

/** The fifth field of a line is the mount point. White space and backslashes in it are octal escapes. */
export function parseMountTable(text: string): string[] {
  return text
    .split('\n')
    .flatMap((line) => line.split(' ').slice(4, 5))
    .map((path) =>
      path.replaceAll(/\\([0-7]{3})/g, (_, octal: string) => String.fromCharCode(parseInt(octal, 8))),
    );
}

/** Writes the missing notes, and returns every mount point that is mounted or has a note. */
export async function noteMountPoints(
  files: LocalFiles,
  table: readonly string[],
): Promise<readonly MountPoint[]> {
  const notes = await files.pathOf(NOTES_KEY);
  const found = new Map<string, MountPoint>();
  for (const name of (await readdir(notes).catch(ignoreAbsent)) ?? []) {
    const notePath = join(notes, name);
    const note = await files.read(notePath);
    if (note === undefined) continue;
    const path = join(files.root, Buffer.from(note).toString());
    found.set(path, { path, isMounted: false, notePath });
  }
  for (const path of table) {
    const below = relative(files.root, path);
    // This also skips paths outside the root. No prefix begins with a dot (C6).
    if (below === '' || below.startsWith('.')) continue;
    const notePath = join(notes, createHash('sha256').update(below).digest('hex').slice(0, 16));
    if (!found.has(path))
      await files.write(notePath, Buffer.from(below), false).catch((error: unknown) => {
        if (!isDiskFull(error)) throw error; // Other purges must free the disk. The next call tries again.
      });
    found.set(path, { path, isMounted: true, notePath });
  }
  return [...found.values()];
}

/** Throws UNSUPPORTED if `path` is one of the mount points, or lies above or below one. */
export function refuseMountPoints(mountPoints: readonly MountPoint[], path: string): void {
  const found = mountPoints.find((each) => isWithin(path, each.path) || isWithin(each.path, path));
  if (found === undefined) return;
  const state = found.isMounted ? 'is a mount point' : 'is a mount point whose volume is not mounted';
  throw new ObjectStoreError('UNSUPPORTED', 'MountPoint', 'a purge stays on one file system', {
    remedy:
      `${found.path} ${state}: remove the stream's files from that volume yourself, move the other files to the ` +
      `store's own volume, unmount it, and run \`rm ${quoted(found.notePath)}\``,
  });
}

function isWithin(path: string, directory: string): boolean {
  return `${path}/`.startsWith(`${directory}/`);
}
