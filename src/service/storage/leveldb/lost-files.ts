/**
 * Finds a file that an open database has lost, and that its next start needs. LevelDB does not notice the loss, because it keeps
 * its files open.
 *
 * LevelDB appends to the MANIFEST and the log, so a copy of them is as lost as a removed file. So is one that was truncated. It never
 * changes CURRENT or a table, so a complete copy of those is as good as the original.
 *
 * Compactions create and remove files all the time. But LevelDB completes a file before the MANIFEST names it, removes it only after
 * the MANIFEST has dropped it, and never names it again. A file is therefore lost if it fails a check, and the MANIFEST names it
 * both before and after that check.
 */
import { open, readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { ignoreMissing } from '../../../shared/volume.js';
import { fileIdentity } from '../files/file-identity.js';
import { LevelDbDamage } from './damage.js';
import { beginsWithRecord, RECORD_HEADER_BYTES } from './log-format.js';
import { currentManifestName, neededFiles, type NeededFiles } from './verify-directory.js';

/** A large database has thousands of tables. Each check compares the sizes of this many, in turn. */
const TABLES_PER_CHECK = 16;

/** Compares with what it first finds under each name. It returns the log only if nothing else is lost. One call at a time. */
export function lostFileFinder(
  database: string,
  list: (directory: string) => Promise<string[]> = readdir,
): () => Promise<string | undefined> {
  // The MANIFEST grows with every compaction, so it is read again only when one of these files has failed its check.
  let needed: NeededFiles | undefined;
  let manifest: AppendedFile | undefined;
  let log: AppendedFile | undefined;
  let firstTable = 0;

  function isLogLost(name: string): Promise<boolean> {
    if (log?.name !== name) log = new AppendedFile(database, name);
    return log.isLost();
  }

  async function failing(files: NeededFiles): Promise<string[]> {
    const present = new Set(await list(database));
    const names = files.tables.filter(({ name }) => !present.has(name)).map(({ name }) => name);
    if (firstTable >= files.tables.length) firstTable = 0;
    for (const { name, sizeBytes } of files.tables.slice(firstTable, firstTable + TABLES_PER_CHECK))
      if ((await stat(join(database, name)).catch(ignoreMissing))?.size !== sizeBytes) names.push(name);
    firstTable += TABLES_PER_CHECK;
    return (await isLogLost(files.log)) ? [...names, files.log] : names;
  }

  return async () => {
    try {
      const current = await currentManifestName(database);
      manifest ??= new AppendedFile(database, current);
      if (current !== manifest.name) return 'CURRENT';
      if (await manifest.isLost()) return manifest.name;
      needed ??= await neededFiles(database);
      const failed = new Set(await failing(needed));
      if (failed.size === 0) return undefined;
      needed = await neededFiles(database);
      const lostTable = needed.tables.findIndex(({ name }) => failed.has(name));
      if (lostTable >= 0) {
        // The next check begins with it, so that the alarm lasts.
        firstTable = lostTable;
        return needed.tables[lostTable]?.name;
      }
      if (failed.has(needed.log)) return needed.log;
      // This notes a new log at once, before anything can replace it.
      await isLogLost(needed.log);
      return undefined;
    } catch (error) {
      if (error instanceof LevelDbDamage) return error.file;
      throw error;
    }
  };
}

/** A file of records that LevelDB holds open. */
class AppendedFile {
  readonly name: string;
  readonly #path: string;
  #identity: string | undefined;
  #wasWritten = false;

  constructor(database: string, name: string) {
    this.name = name;
    this.#path = join(database, name);
  }

  async isLost(): Promise<boolean> {
    const identity = await fileIdentity(this.#path);
    // Whatever appears later under the name of a file that was missing is not the open one.
    this.#identity ??= identity ?? 'missing';
    if (identity !== this.#identity) return true;
    const file = await open(this.#path).catch(ignoreMissing);
    if (file === undefined) return true;
    const { buffer, bytesRead } = await file
      .read(Buffer.alloc(RECORD_HEADER_BYTES))
      .finally(() => file.close());
    this.#wasWritten ||= bytesRead === RECORD_HEADER_BYTES;
    // LevelDB continues at its old position in a truncated file, which then begins with zeros.
    return this.#wasWritten && !beginsWithRecord(buffer);
  }
}
