/** Creates the directories that an operator names for catalogs and backups. */
import { dirname, join } from 'node:path';
import { highestMissing, makeDirectories, pathExists } from '../../../shared/volume.js';

const PARSEABLE_STORE_FILE = '.parseable/.parseable.json';

/** Like `makeDirectories`, but never adds a folder to a `local-store`, where Parseable would take it for a damaged stream. */
export async function makeOwnDirectory(path: string, mode?: number): Promise<string | undefined> {
  const parent = dirname(await highestMissing(path));
  if (!(await pathExists(path)) && (await pathExists(join(parent, PARSEABLE_STORE_FILE))))
    throw new Error(
      `${parent} is Parseable's store, and Parseable cannot start beside a folder that is not a stream: choose a place outside it`,
    );
  return makeDirectories(path, mode);
}
