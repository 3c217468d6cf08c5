/** LevelDB's whole log is gone. The node starts only if nothing that it has acknowledged is missing. */
import { copyFile, readdir, rename, rm, stat, truncate, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, onTestFinished, test } from 'vitest';
import { lostFileFinder } from '../../../../src/service/storage/leveldb/lost-files.js';
import type { NodeStorage } from '../../../../src/service/storage/node-storage.js';
import { closeWithoutFlush } from './close-without-flush.js';
import { append, commands, nodeFixture, put, readLog, VOTERS, type NodeFixture } from './node-fixture.js';

const MORE_THAN_THE_JOURNAL_HOLDS = 30;

let node: NodeFixture;
let database: string;
beforeEach(async () => {
  node = await nodeFixture();
  database = join(node.path, 'db');
});
afterEach(() => node.dispose());

async function logFile(): Promise<string> {
  return join(
    database,
    (await readdir(database)).find((name) => name.endsWith('.log'))!,
  );
}

/** The restart moves the first configuration to a table. The entries are in the log. */
async function restartedWith(count: number): Promise<NodeStorage> {
  const first = await node.open();
  await first.initialize({ configuration: VOTERS }, new Map());
  await first.close();
  const storage = await node.open();
  for (let index = 1; index <= count; index++) await append(storage, commands(index, 1, 1));
  return storage;
}

async function expectRefusal(why: string, state = 'missing'): Promise<void> {
  await expect(node.open()).rejects.toMatchObject({
    kind: 'STORAGE_DAMAGED',
    message: expect.stringMatching(`log: the write-ahead log is ${state}; .*${why}`) as string,
  });
}

test('entries, a truncation, the term and the vote come back from the journal', async () => {
  const before = await restartedWith(4);
  const hardState = { term: 3, votedFor: 2, commitIndex: 2 };
  await before.appendLog({ hardState, truncateFrom: 3, entries: commands(3, 1, 2) });
  const log = readLog(before);
  await closeWithoutFlush(before);
  await rm(await logFile());
  const after = await node.open();
  expect([readLog(after), after.hardState]).toEqual([log, hardState]);
  expect(await readdir(node.path)).toEqual(['db', 'identity', 'journal-0', 'journal-1']);
});

test('a later log is not replayed over the hole', async () => {
  const before = await restartedWith(2);
  await before.applyBatch(2, [put('key', 'value')]);
  await closeWithoutFlush(before);
  await rename(await logFile(), join(database, '000099.log'));
  const after = await node.open();
  expect([after.log.lastIndex, after.appliedIndex]).toEqual([2, 0]);
});

test.each(['missing', 'empty'])(
  'overwritten records are refused while the log is %s, until it is put back',
  async (state) => {
    await closeWithoutFlush(await restartedWith(MORE_THAN_THE_JOURNAL_HOLDS));
    const log = await logFile();
    await rename(log, `${log}.1`);
    if (state === 'empty') await writeFile(log, '');
    await expectRefusal('was acknowledged and is gone', state);
    await expectRefusal('was acknowledged and is gone', state);
    await rename(`${log}.1`, log);
    expect((await node.open()).log.lastIndex).toBe(MORE_THAN_THE_JOURNAL_HOLDS);
  },
);

test('a lost snapshot is refused', async () => {
  const other = await nodeFixture();
  onTestFinished(() => other.dispose());
  const leader = await other.open();
  await leader.initialize({ configuration: VOTERS }, new Map());
  await append(leader, commands(1, 5, 1));
  await leader.applyBatch(5, [put('key', 'value')]);
  const snapshot = await leader.openSnapshot();
  const follower = await restartedWith(1);
  const install = await follower.beginSnapshotInstall(snapshot.header);
  for await (const chunk of snapshot.chunks()) await install.write(chunk);
  await install.commit();
  await snapshot.close();
  await closeWithoutFlush(follower);
  await rm(await logFile());
  await expectRefusal('the snapshot at entry 5 was installed and is gone');
});

test.each([{ firstStartLevel: 44 }, {}])('a lost first configuration is refused, with %j', async (level) => {
  await (await node.open()).close();
  const storage = await node.open();
  await storage.initialize({ configuration: VOTERS, ...level }, new Map());
  await append(storage, commands(1, 1, 1));
  await closeWithoutFlush(storage);
  await rm(await logFile());
  await expectRefusal('no configuration');
});

test('a database without a table is refused', async () => {
  await closeWithoutFlush(await node.open());
  await rm(await logFile());
  await expectRefusal('the directory id is missing');
});

test('a running node keeps a second one out, and saves the lost log when it stops', async () => {
  const storage = await restartedWith(MORE_THAN_THE_JOURNAL_HOLDS);
  await rm(await logFile());
  await expect(node.open()).rejects.toMatchObject({ kind: 'DATA_DIRECTORY_LOCKED' });
  await storage.close();
  expect((await node.open()).log.lastIndex).toBe(MORE_THAN_THE_JOURNAL_HOLDS);
});

test.each([
  ['removed', rm],
  ['emptied', truncate],
])('a log may be %s after an orderly stop', async (_how, lose) => {
  await (await restartedWith(MORE_THAN_THE_JOURNAL_HOLDS)).close();
  // An empty log would cost every start a trial.
  expect((await stat(await logFile())).size).toBeGreaterThan(0);
  await lose(await logFile());
  expect((await node.open()).log.lastIndex).toBe(MORE_THAN_THE_JOURNAL_HOLDS);
});

test('a stop keeps the log that a copy of the lost MANIFEST names', async () => {
  const storage = await restartedWith(MORE_THAN_THE_JOURNAL_HOLDS);
  const manifest = join(
    database,
    (await readdir(database)).find((name) => name.startsWith('MANIFEST'))!,
  );
  await copyFile(manifest, `${manifest}.copy`);
  await rename(`${manifest}.copy`, manifest);
  await storage.close();
  expect((await node.open()).log.lastIndex).toBe(MORE_THAN_THE_JOURNAL_HOLDS);
});

test('files that LevelDB replaces just before and after a listing are not lost', async () => {
  const storage = await node.open();
  const find = lostFileFinder(database, async () => {
    await storage.flushDatabase();
    const names = await readdir(database);
    await storage.flushDatabase();
    return names;
  });
  // Enough tables for a compaction.
  for (let checks = 0; checks < 4; checks++) expect(await find()).toBeUndefined();
});
