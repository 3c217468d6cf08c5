/** The store never follows a symbolic link. Deleting only the link would leave its data behind, and hide where that data is (P4). */
import type { Stats } from 'node:fs';
import { dirname, join, relative, resolve, sep } from 'node:path';
import { ObjectStoreError } from '../object-store.js';
import { ignoreAbsent } from './errors.js';
import { lstat, readlink } from './file-system.js';

/** Throws UNSUPPORTED for a link, also if its target is missing: the target may be on a volume that is not mounted. */
export async function refuseLink(path: string, stats: Stats): Promise<void> {
  if (!stats.isSymbolicLink()) return;
  const target = resolve(dirname(path), await readlink(path));
  throw new ObjectStoreError('UNSUPPORTED', 'SymbolicLink', 'a purge does not follow links', {
    remedy: `${path} is a symbolic link to ${target}: remove the target if it belongs to the stream, and then the link`,
  });
}

/** Throws UNSUPPORTED if `folder`, or a folder between it and the root, is a link. Without its target, it would be listed as empty. */
export async function refuseLinkedFolder(root: string, folder: string): Promise<void> {
  let path = root;
  for (const name of relative(root, folder).split(sep)) {
    path = join(path, name);
    const stats = await lstat(path).catch(ignoreAbsent);
    if (stats === undefined) return;
    await refuseLink(path, stats);
  }
}
