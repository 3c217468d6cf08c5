/**
 * Data directories that earlier versions wrote: with a mark file, before there was a journal; and with each log entry as a
 * value of its own, as a killed process left it.
 */
import { mkdir, readdir, readFile, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import {
  append,
  commands,
  nodeFixture,
  readCatalog,
  readLog,
  VOTERS,
  type NodeFixture,
} from './node-fixture.js';

let node: NodeFixture;
beforeEach(async () => {
  node = await nodeFixture();
});
afterEach(() => node.dispose());

async function unpack(fixture: string): Promise<void> {
  const content = await readFile(new URL(`fixtures/${fixture}`, import.meta.url), 'utf8');
  /** Path in the directory to its gzipped content, in base64. */
  const files = JSON.parse(content) as Record<string, string>;
  for (const [name, packed] of Object.entries(files)) {
    await mkdir(dirname(join(node.path, name)), { recursive: true });
    await writeFile(join(node.path, name), gunzipSync(Buffer.from(packed, 'base64')));
  }
}

const ENTRIES = ['3.1', '4.1', '5.1', '6.3', '7.3', '8.3'].map((at) => {
  const [index, term] = at.split('.');
  return `${at} command ${index} of term ${term}`;
});

describe.each(['directory-with-a-mark.json', 'directory-with-single-entries.json'])('%s', (fixture) => {
  beforeEach(() => unpack(fixture));

  test('is read in full, has a journal afterwards, and takes more entries', async () => {
    let storage = await node.open();
    expect(readLog(storage)).toEqual(ENTRIES);
    expect(storage.hardState).toEqual({ term: 3, votedFor: 2, commitIndex: 4 });
    expect(storage.snapshotMeta).toMatchObject({ index: 2, configuration: VOTERS });
    expect(await readCatalog(storage)).toEqual([1, 2, 3, 4].map((i) => `key ${i}=value ${i}`));
    await append(storage, commands(9, 1, 3));
    await storage.close();
    storage = await node.open();
    expect(readLog(storage).length).toBe(ENTRIES.length + 1);
    expect(await readdir(node.path)).toEqual(['db', 'identity', 'journal-0', 'journal-1']);
  });

  test('can be cut, compacted and read from the database', async () => {
    let storage = await node.open({ tailCacheBytes: 0 });
    expect(readLog(storage)).toEqual(ENTRIES);
    await append(storage, commands(8, 2, 4), 8);
    await storage.compactLog(4);
    await storage.close();
    storage = await node.open({ tailCacheBytes: 0 });
    const expected = [...ENTRIES.slice(2, 5), '8.4 command 8 of term 4', '9.4 command 9 of term 4'];
    expect(readLog(storage)).toEqual(expected);
  });
});

test('a mark is compared with the database one last time', async () => {
  await unpack('directory-with-a-mark.json');
  const path = join(node.path, 'mark');
  const mark = await readFile(path);
  // Both slots: what one says alone may be older than the database.
  mark.fill(0, 0, 8);
  mark.fill(0, 4096, 4104);
  await writeFile(path, mark);
  await expect(node.open()).rejects.toMatchObject({ kind: 'STORAGE_DAMAGED' });
});

test('the mark and the identity file stay as they are until the directory is converted', async () => {
  await unpack('directory-with-a-mark.json');
  const contents = () => Promise.all(['mark', 'identity'].map((name) => readFile(join(node.path, name))));
  const before = await contents();
  await (await node.open()).close();
  let storage = await node.open();
  expect(storage.needsConversion).toBe(true);
  expect(await contents()).toEqual(before);

  await storage.convert('1.0.0');
  expect(storage.needsConversion).toBe(false);
  await storage.close();
  storage = await node.open();
  expect(storage.needsConversion).toBe(false);
  expect(await readdir(node.path)).not.toContain('mark');
  expect(await readFile(join(node.path, 'identity'), 'utf8')).toContain('"format":2');
});
