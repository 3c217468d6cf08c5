/**
 * Lets a node start without LevelDB's write-ahead log, if nothing that it has acknowledged is missing. The tables are a prefix of
 * the database's history, as after a tear (`leveldb/log-stream.ts`), and the same checks decide (`recovery.ts`).
 *
 * A refusal must leave the database unchanged, because the log may only have been moved or compressed. Once LevelDB has opened a
 * directory, it deletes an earlier log that is put back. The checks therefore open a directory of links to the other files.
 * LevelDB never writes to a file that it finds.
 */
import { mkdir, rm, symlink } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import type { KeyValueStore } from '../key-value-store.js';
import { openLevelStore } from '../level-store.js';
import { neededFiles } from '../leveldb/verify-directory.js';

/** Throws what `checkTables` throws. */
export async function checkWithoutLog(
  database: string,
  checkTables: (store: KeyValueStore) => Promise<void>,
): Promise<void> {
  const trial = `${database}.trial`;
  await rm(trial, { recursive: true, force: true });
  await mkdir(trial);
  try {
    const { manifest, tables } = await neededFiles(database);
    for (const name of ['CURRENT', manifest, ...tables.map((table) => table.name)])
      await symlink(resolve(database, name), join(trial, name));
    const store = await openLevelStore({ directory: trial, create: false });
    await checkTables(store).finally(() => store.close());
  } finally {
    await rm(trial, { recursive: true, force: true });
  }
}
