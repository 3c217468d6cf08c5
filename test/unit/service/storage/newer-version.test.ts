/** What a newer program has written is not damage: the refusal says to use that program, and nothing else. */
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { crc32c } from 'node:zlib';
import { Level } from 'level';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { featureLevelWrite } from '../../../../src/service/catalog/cluster/feature-level.js';
import { NEWEST_LEVEL } from '../../../../src/service/catalog/features.js';
import { assertDefined } from '../../../../src/shared/assert.js';
import { NewerVersionError } from '../../../../src/shared/binary.js';
import { readIdentity, writeIdentity } from '../../../../src/service/storage/files/identity-file.js';
import { LocalDurableFiles } from '../../../../src/service/storage/files/local-durable-files.js';
import { BLOCK_BYTES } from '../../../../src/service/storage/journal/layout.js';
import { HARD_STATE_KEY, logKey } from '../../../../src/service/storage/keys.js';
import { CHAIN_ORIGIN } from '../../../../src/service/storage/log/chain.js';
import { chainOf } from '../../../../src/service/storage/log/entry-codec.js';
import { decodeChunk, encodeChunk } from '../../../../src/service/storage/snapshot/chunk.js';
import { append, commands, nodeFixture, put, VOTERS, type NodeFixture } from './node-fixture.js';

const KNOWN = { level: NEWEST_LEVEL, programVersion: '1.0.0' };
const UNKNOWN = { level: NEWEST_LEVEL + 1, programVersion: '2.0.0' };

let node: NodeFixture;
beforeEach(async () => {
  node = await nodeFixture();
});
afterEach(() => node.dispose());

const identityOn = async (path: string): Promise<object> => {
  const [json = ''] = (await readFile(join(path, 'identity'), 'utf8')).split('\n');
  return JSON.parse(json) as object;
};
const tooOld = (message: RegExp) => ({
  kind: 'PROGRAM_TOO_OLD',
  message: expect.stringMatching(message) as string,
});

describe('the feature level', () => {
  test('is in the identity file before the catalog has it, and older programs refuse that format', async () => {
    const storage = await node.open();
    await append(storage, commands(1, 2, 1));
    expect(await identityOn(node.path)).toMatchObject({ format: 1 });
    await storage.applyBatch(1, [featureLevelWrite(KNOWN)]);
    expect(await identityOn(node.path)).toMatchObject({ format: 2, feature_level: NEWEST_LEVEL });
    await storage.close();
    const again = await node.open();
    await again.recordDirectory(2, 'b'.repeat(32));
    expect(await identityOn(node.path)).toMatchObject({ format: 2, feature_level: NEWEST_LEVEL });
  });

  test('comes with a snapshot too', async () => {
    const leader = await nodeFixture();
    const storage = await leader.open();
    await storage.initialize({ configuration: VOTERS }, new Map());
    await append(storage, commands(1, 1, 1));
    await storage.applyBatch(1, [featureLevelWrite(KNOWN)]);
    const source = await storage.openSnapshot();
    const follower = await node.open();
    const install = await follower.beginSnapshotInstall(source.header);
    for await (const chunk of source.chunks()) await install.write(chunk);
    await install.commit();
    await source.close();
    await leader.dispose();
    expect(await identityOn(node.path)).toMatchObject({ format: 2, feature_level: NEWEST_LEVEL });
  });

  test('that this program does not know is not applied', async () => {
    const storage = await node.open();
    await append(storage, commands(1, 1, 1));
    const write = storage.applyBatch(1, [put('a', 'b'), featureLevelWrite(UNKNOWN)]);
    await expect(write).rejects.toThrow(NewerVersionError);
    expect([storage.appliedIndex, await identityOn(node.path)]).toMatchObject([0, { format: 1 }]);
  });

  test('that this program does not know closes the directory to it, and names a version that does', async () => {
    await (await node.open()).close();
    const files = new LocalDurableFiles(node.path);
    const identity = assertDefined(
      await readIdentity(files, { directory: node.path, memberId: 1 }),
      'it exists',
    );
    await writeIdentity(files, { ...identity, featureLevel: UNKNOWN });
    await expect(node.open()).rejects.toMatchObject(tooOld(/use version 2\.0\.0 or newer/));
  });
});

describe('a newer format', () => {
  test('of the directory', async () => {
    await (await node.open()).close();
    const json = JSON.stringify({ ...(await identityOn(node.path)), format: 3 });
    const checksum = crc32c(json).toString(16).padStart(8, '0');
    await writeFile(join(node.path, 'identity'), `${json}\ncrc32c ${checksum}\n`);
    await expect(node.open()).rejects.toMatchObject(tooOld(/the data directory has format version 3/));
  });

  /** The block of entry 1 alone: chain u32, version, length, and the entry: chain u32, version, and the rest. */
  const newerEntry = (block: Buffer): void => {
    const entry = block.subarray(6);
    entry[4] = 9;
    const chain = chainOf(entry, CHAIN_ORIGIN);
    entry.writeUInt32BE(chain);
    block.writeUInt32BE(chain);
  };

  test.each([
    ['of a log entry', logKey(1), newerEntry, /a log entry has format version 9/],
    [
      'of the hard state',
      HARD_STATE_KEY,
      (record: Buffer) => record.fill(9, 0, 1),
      /a record beside the log has format version 9/,
    ],
  ])('%s', async (_what, key, change, message) => {
    const storage = await node.open();
    await append(storage, commands(1, 1, 1));
    await storage.close();
    const database = new Level<Uint8Array, Uint8Array>(join(node.path, 'db'), {
      keyEncoding: 'view',
      valueEncoding: 'view',
    });
    const value = Buffer.from(assertDefined(await database.get(key), 'it is there'));
    change(value);
    await database.put(key, value);
    await database.close();
    await expect(node.open()).rejects.toMatchObject(tooOld(message));
  });

  test('of the journal, but not one copy that a damaged bit makes look like one', async () => {
    const storage = await node.open();
    await append(storage, commands(1, 1, 1));
    await storage.close();
    const path = join(node.path, 'journal-0');
    const journal = await readFile(path);
    journal[4] = 9;
    await writeFile(path, journal);
    await (await node.open()).close();
    journal[BLOCK_BYTES + 4] = 9;
    await writeFile(path, journal);
    await expect(node.open()).rejects.toMatchObject(
      tooOld(/a newer version of the program wrote the file journal-0/),
    );
  });

  test('of a snapshot', () => {
    const chunk = Buffer.from(
      encodeChunk({ snapshotIndex: 1, sequence: 0, content: { kind: 'end', recordCount: 0 } }),
    );
    chunk[0] = 9;
    chunk.writeUInt32BE(crc32c(chunk.subarray(0, -4)), chunk.length - 4);
    expect(() => decodeChunk(chunk)).toThrow(NewerVersionError);
  });
});
