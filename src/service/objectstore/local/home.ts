/**
 * Decides where the store keeps its own two folders, `.sexton` and `%~~tmp`. Their home is the root, except in a directory of
 * Parseable's `local-store`. Parseable takes every other top-level folder for a stream, and fails if one has no stream metadata. It
 * ignores folders inside `.parseable`, which is therefore the home there. Keys and prefixes below `.sexton/` follow the home; a
 * wider listing shows the files under their real names.
 *
 * Folders that exist in the root of such a directory move to the home. They date from before Parseable used the directory, or from
 * a layout that knew only the root.
 */
import { dirname, join } from 'node:path';
import { OWNERSHIP_MARKER_KEY } from '../reserved-keys.js';
import { errnoOf, ignoreAbsent } from './errors.js';
import { lstat, makeDirectories, readdir, rename, rmdir } from './file-system.js';

export const PARSEABLE_FOLDER = '.parseable';
export const OWN_FOLDER = dirname(OWNERSHIP_MARKER_KEY);

export async function isOfParseable(root: string): Promise<boolean> {
  return (await lstat(join(root, PARSEABLE_FOLDER)).catch(ignoreAbsent))?.isDirectory() === true;
}

export async function findHome(root: string): Promise<string> {
  return (await isOfParseable(root)) ? join(root, PARSEABLE_FOLDER) : root;
}

/**
 * Moves the files below `folder` from the root to `home`, each in one step, and returns the folders that got one. A file replaces the
 * one in `home`: a marker in the root was written after the last move, and its cluster is bound to it.
 */
export async function moveOwnFiles(root: string, home: string, folder = OWN_FOLDER): Promise<Set<string>> {
  const filled = new Set<string>();
  if ((await lstat(join(root, folder)).catch(ignoreAbsent))?.isDirectory() !== true) return filled;
  for (const entry of (await readdir(join(root, folder), { withFileTypes: true }).catch(ignoreAbsent)) ??
    []) {
    const name = join(folder, entry.name);
    if (entry.isDirectory()) {
      for (const inner of await moveOwnFiles(root, home, name)) filled.add(inner);
      continue;
    }
    await makeDirectories(join(home, folder));
    await rename(join(root, name), join(home, name)).catch(ignoreAbsent);
    filled.add(join(home, folder));
  }
  return filled;
}

/** Removes the directory if it holds nothing but empty directories. Returns whether it is gone. Never follows a link. */
export async function removeEmptyTree(directory: string): Promise<boolean> {
  if ((await lstat(directory).catch(ignoreAbsent))?.isDirectory() !== true) return false;
  const entries = (await readdir(directory, { withFileTypes: true }).catch(ignoreAbsent)) ?? [];
  for (const entry of entries) await removeEmptyTree(join(directory, entry.name));
  return removeEmptyDirectory(directory);
}

/** True when the directory is gone. */
export async function removeEmptyDirectory(directory: string): Promise<boolean> {
  try {
    await rmdir(directory).catch(ignoreAbsent);
    return true;
  } catch (error) {
    // Not empty, a mount point, or without permission: it stays. An empty directory is not an object.
    if (['ENOTEMPTY', 'EEXIST', 'EBUSY', 'EACCES', 'EPERM'].includes(errnoOf(error))) return false;
    throw error;
  }
}
