/**
 * S3: verifies the files of a LevelDB database before LevelDB opens them. The LevelDB binding for Node verifies almost
 * nothing: it skips damaged records of its log, ignores a missing log, and returns data from damaged tables.
 *
 *   CURRENT -> MANIFEST, every record -> the live logs, every record -> the live tables, every block
 *
 * It does not check files that LevelDB does not need: LOG, LOG.old, LOCK, and the logs and tables that are not live according
 * to the MANIFEST.
 */
import { readdir, readFile, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { LevelDbDamage } from './damage.js';
import { numberedFile, parseFileName } from './file-names.js';
import { beginsWithRecord } from './log-format.js';
import { findTear, type Tear } from './log-stream.js';
import { readManifest, type LiveTable, type Manifest } from './manifest.js';
import { checkTable } from './verify-table.js';

/** Tables that are read and verified in parallel. A table has 2 to 15 MiB. */
const TABLES_AT_ONCE = 4;

/** A log rotation leaves an empty file. So does a crash just after LevelDB has begun a new log. */
export type LostLogState = 'missing' | 'empty';

export interface NeededFiles {
  readonly manifest: string;
  readonly tables: readonly { readonly name: string; readonly sizeBytes: number }[];
  readonly log: string;
}

export interface LevelDbVerification {
  /** Names of the live write-ahead logs, in order. */
  readonly logs: readonly string[];
  /** The log that the MANIFEST names, if it has no first record. LevelDB must not open the database unchecked then. */
  readonly lostLog: { readonly name: string; readonly state: LostLogState } | undefined;
  /** The place at which the logs must be cut before LevelDB replays them. Undefined: the logs are intact. */
  readonly tear: Tear | undefined;
  readonly tableBytes: number;
}

/** `onBytesLeft`: the size of the tables that are not verified yet. Throws LevelDbDamage. */
export async function checkLevelDb(
  database: string,
  onBytesLeft?: (bytes: number) => void,
): Promise<LevelDbVerification> {
  const manifest = await readCurrentManifest(database);
  const logs = await liveLogs(database, manifest);
  const contents = [];
  for (const name of logs) contents.push({ name, bytes: await readFile(join(database, name)) });
  const tear = findTear(contents);
  const tableBytes = await checkTables(database, manifest.tables, onBytesLeft);
  // LevelDB creates a log before the MANIFEST names it, and removes it after the MANIFEST names the next one.
  const name = numberedFile(manifest.logNumber, 'log');
  const firstLog = contents.find((log) => log.name === name);
  const state = firstLog === undefined ? 'missing' : 'empty';
  const isIntact = firstLog !== undefined && beginsWithRecord(firstLog.bytes);
  return { logs, lostLog: isIntact ? undefined : { name, state }, tear, tableBytes };
}

/** The files that a start needs, besides CURRENT. Throws LevelDbDamage. */
export async function neededFiles(database: string): Promise<NeededFiles> {
  const { name, tables, logNumber } = await readCurrentManifest(database);
  return {
    manifest: name,
    tables: tables.map(({ number, sizeBytes }) => ({ name: numberedFile(number, 'ldb'), sizeBytes })),
    log: numberedFile(logNumber, 'log'),
  };
}

/** LevelDB changes it only when it opens the database. Throws LevelDbDamage. */
export async function currentManifestName(database: string): Promise<string> {
  const current = (await readRequired(database, 'CURRENT')).toString('latin1');
  const name = current.endsWith('\n') ? current.slice(0, -1) : '';
  if (parseFileName(name)?.kind !== 'manifest')
    throw new LevelDbDamage('CURRENT', 'it does not name a MANIFEST');
  return name;
}

async function readCurrentManifest(database: string): Promise<Manifest & { readonly name: string }> {
  const name = await currentManifestName(database);
  return { name, ...readManifest(name, await readRequired(database, name)) };
}

async function liveLogs(database: string, manifest: Manifest): Promise<string[]> {
  const { logNumber, previousLogNumber } = manifest;
  const found: [number: number, name: string][] = [];
  for (const name of await readdir(database)) {
    const file = parseFileName(name);
    if (file?.kind !== 'log') continue;
    if (file.number >= logNumber || file.number === previousLogNumber) found.push([file.number, name]);
  }
  return found.sort(([a], [b]) => a - b).map(([, name]) => name);
}

/** The total size of the tables. */
async function checkTables(
  database: string,
  tables: readonly LiveTable[],
  onBytesLeft?: (bytes: number) => void,
): Promise<number> {
  const queue = [...tables];
  const total = tables.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0);
  let bytesLeft = total;
  onBytesLeft?.(bytesLeft);
  const worker = async (): Promise<void> => {
    for (let table = queue.shift(); table !== undefined; table = queue.shift()) {
      const name = numberedFile(table.number, 'ldb');
      // The size is checked first, because it limits how much is read into memory.
      const size = await sizeOf(database, name);
      if (size !== table.sizeBytes) {
        throw new LevelDbDamage(name, `the table has ${size} bytes instead of ${table.sizeBytes}`);
      }
      checkTable(name, await readRequired(database, name));
      bytesLeft -= size;
      onBytesLeft?.(bytesLeft);
    }
  };
  await Promise.all(Array.from({ length: TABLES_AT_ONCE }, worker));
  return total;
}

async function readRequired(database: string, name: string): Promise<Buffer> {
  return requireFile(name, readFile(join(database, name)));
}

async function sizeOf(database: string, name: string): Promise<number> {
  return (await requireFile(name, stat(join(database, name)))).size;
}

async function requireFile<T>(name: string, result: Promise<T>): Promise<T> {
  try {
    return await result;
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    // ENOTDIR: there is a file in place of the database directory.
    if (code === 'ENOENT' || code === 'ENOTDIR') throw new LevelDbDamage(name, 'the file is missing');
    throw error;
  }
}
