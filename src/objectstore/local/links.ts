/** The store never follows a symbolic link. Deleting only the link would leave its data behind, and hide where that data is (P4). */
import type { Stats } from 'node:fs';
import { readlink } from 'node:fs/promises';
import { dirname, resolve } from 'node:path';
import { ObjectStoreError } from '../object-store.js';

/** Throws UNSUPPORTED for a link, also if its target is missing: the target may be on a volume that is not mounted. */
export async function refuseLink(path: string, stats: Stats): Promise<void> {
  if (!stats.isSymbolicLink()) return;
  const target = resolve(dirname(path), await readlink(path));
  throw new ObjectStoreError('UNSUPPORTED', 'SymbolicLink', 'a purge does not follow links', {
    remedy: `${path} is a symbolic link to ${target}: remove the target if it belongs to the stream, and then the link`,
  });
}
