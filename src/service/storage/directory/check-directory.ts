/** The checks of a start that need neither the lock nor a write. A node may be running in the directory. */
import { constants, existsSync } from 'node:fs';
import { access } from 'node:fs/promises';
import { dirname } from 'node:path';
import { FatalError } from '../../../shared/fatal.js';
import { LocalDurableFiles } from '../files/local-durable-files.js';
import { checkNotCondemned, checkOwnership, readIdentity } from '../files/identity-file.js';
import type { DirectoryOwner } from '../files/rejoin-advice.js';
import { unusable } from './local-environment.js';

/** Throws the FatalError that a start would. */
export async function checkDirectory(owner: DirectoryOwner & { readonly clusterId: string }): Promise<void> {
  const { directory } = owner;
  // A start creates the directories that are missing.
  let existing = directory;
  while (!existsSync(existing)) existing = dirname(existing);
  try {
    await access(`${existing}/`, constants.R_OK | constants.W_OK | constants.X_OK);
    const identity = await readIdentity(new LocalDurableFiles(directory), owner);
    if (identity === undefined) return;
    checkOwnership(identity, owner);
    checkNotCondemned(identity, owner);
  } catch (error) {
    throw error instanceof FatalError ? error : unusable(directory, error as Error);
  }
}
