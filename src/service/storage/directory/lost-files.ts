/** Finds a file that the directory of a running node has lost, and that its next start needs. */
import { stat } from 'node:fs/promises';
import { join } from 'node:path';
import { IDENTITY_FILE, ignoreMissing } from '../../../shared/volume.js';
import { fileIdentity } from '../files/file-identity.js';
import { directoryIdIn } from '../files/identity-file.js';
import { LocalDurableFiles } from '../files/local-durable-files.js';
import { JOURNAL_FILES } from '../journal/layout.js';
import { lostFileFinder } from '../leveldb/lost-files.js';
import { DATABASE } from './recovery.js';

/** Like {@link lostFileFinder}, for the whole directory. The function returns a path relative to it. */
export function lostNodeFileFinder(directory: string): () => Promise<string | undefined> {
  const files = new LocalDurableFiles(directory);
  const findInDatabase = lostFileFinder(join(directory, DATABASE));
  const firstSeen = new Map<string, string | undefined>();

  function isLost(name: string, found: string | undefined): boolean {
    if (!firstSeen.has(name)) firstSeen.set(name, found);
    return found === undefined || found !== firstSeen.get(name);
  }

  return async () => {
    // The node itself replaces this file, so only its contents can be compared.
    if (isLost(IDENTITY_FILE, await directoryIdIn(files))) return IDENTITY_FILE;
    for (const name of JOURNAL_FILES)
      if (isLost(name, await identityAndSize(join(directory, name)))) return name;
    const name = await findInDatabase();
    return name === undefined ? undefined : `${DATABASE}/${name}`;
  };
}

/** A file of the journal never changes its size. */
async function identityAndSize(path: string): Promise<string | undefined> {
  const file = await stat(path).catch(ignoreMissing);
  return file && `${await fileIdentity(path)} ${file.size}`;
}
