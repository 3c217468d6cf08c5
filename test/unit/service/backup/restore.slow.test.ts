/** What a restore makes of a backup, and what the directory of the last member still gives. */
import { mkdir, readdir, readFile, truncate, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { restoreBackup, type RestoreSettings, verifyBackup } from '../../../../src/service/backup/restore.js';
import { openStoppedMember } from '../../../../src/service/backup/stopped-member.js';
import { readLostRevisions } from '../../../../src/service/catalog/cluster/after-restore.js';
import { readImage } from '../../../../src/service/catalog/image.js';
import { readSummary } from '../../../../src/service/catalog/queries.js';
import { silentLogger } from '../../../../src/shared/logger.js';
import { openNodeStorage } from '../../../../src/service/storage/directory/open-node-storage.js';
import { restoreDirectory } from '../../../../src/service/storage/directory/restore-directory.js';
import { CHAIN_ORIGIN } from '../../../../src/service/storage/log/chain.js';
import type { NodeStorage } from '../../../../src/service/storage/node-storage.js';
import { CATALOG_RANGE } from '../../../support/catalog-range.js';
import { checkImage } from '../../../support/catalog/invariants.js';
import { create, markDeleted } from '../catalog/support/memory-catalog.js';
import { backupFixture, type BackupFixture, CREATED_MS, fileAt } from './support.js';

const FIRST = 1_000_000_000_000;
const COMMANDS = [
  { kind: 'assignClusterUid', clusterUid: 'a'.repeat(32) } as const,
  create('web'),
  create('app'),
  markDeleted('app'),
];

let fixture: BackupFixture;
let opened: NodeStorage[] = [];
beforeEach(async () => {
  fixture = await backupFixture();
});
afterEach(async () => {
  for (const storage of opened) await storage.close();
  opened = [];
  await fixture.remove();
});

const restore = async (file: string, name: string, fields: Partial<RestoreSettings> = {}) =>
  restoreBackup({
    file: await fileAt(file),
    clusterId: 'new',
    memberId: 1,
    directory: join(fixture.path, name),
    afterRevision: undefined,
    logger: silentLogger,
    ...fields,
  });

async function open(name: string): Promise<NodeStorage> {
  const directory = join(fixture.path, name);
  const storage = await openNodeStorage({ directory, clusterId: 'new', memberId: 1, logger: silentLogger });
  opened.push(storage);
  return storage;
}

describe('a restored directory', () => {
  it('has the catalog of the backup, paused, with higher revisions, and waits for its first start', async () => {
    await restore(await fixture.backup('old', COMMANDS), 'new');
    const storage = await open('new');
    expect(storage.appliedIndex).toBe(FIRST);
    expect(storage.log.lastIndex).toBe(FIRST);
    expect(storage.hardState).toMatchObject({ term: 3, commitIndex: FIRST });
    expect(storage.membership.initialized).toBe(false);
    const entries: (readonly [Uint8Array, Uint8Array])[] = [];
    for await (const entry of storage.iterateCatalog(CATALOG_RANGE)) entries.push(entry);
    const image = readImage(entries);
    expect(checkImage(image)).toEqual([]);
    expect([...image.streams.values()].map(({ name, state }) => `${name} ${state}`)).toEqual([
      'web ACTIVE',
      'app DELETED',
    ]);
    expect(image).toMatchObject({
      clusterUid: '',
      lostRevisions: [{ after: 4, upTo: FIRST }],
      meta: { revision: FIRST, eventFloor: FIRST, purgesPaused: true, pausedByRestore: true },
    });
    expect(image.events.size).toBe(0);
  });

  it('of the same backup has the same origin on each member, and another one after another restore', async () => {
    const file = await fixture.backup('old', COMMANDS);
    await restore(file, 'a');
    await restore(file, 'b');
    expect((await restore(file, 'c', { afterRevision: FIRST + 7 })).revision).toBe(2 * FIRST);
    await restore(await fixture.backup('other', COMMANDS.slice(1)), 'd');
    const [a, b, c, d] = await Promise.all(
      ['a', 'b', 'c', 'd'].map(async (name) => (await open(name)).membership.restoredFrom),
    );
    expect(a).toMatch(/^[0-9a-f]{32}$/);
    expect(b).toBe(a);
    expect(new Set([a, c, d]).size).toBe(3);
  });

  it('must be empty before, and the cluster must be a new one', async () => {
    const file = await fixture.backup('old', COMMANDS);
    await expect(restore(file, 'new', { clusterId: 'test' })).rejects.toMatchObject({
      reason: 'INVALID_ARGUMENT',
    });
    await mkdir(join(fixture.path, 'new'));
    await mkdir(join(fixture.path, 'new', 'lost+found'));
    await writeFile(join(fixture.path, 'new', '.bash_history'), '');
    await restore(file, 'new');
    expect(await readdir(join(fixture.path, 'new'))).toContain('.bash_history');
    await expect(restore(file, 'new')).rejects.toThrow(/is not empty/);
    await writeFile(join(fixture.path, 'file'), '');
    await expect(restore(file, 'old')).rejects.toThrow(/is not empty/);
  });

  it('names the setting to change if its node starts with the old cluster id', async () => {
    await restore(await fixture.backup('old', COMMANDS), 'new');
    const options = { directory: join(fixture.path, 'new'), memberId: 1, logger: silentLogger };
    await expect(openNodeStorage({ ...options, clusterId: 'test' })).rejects.toThrow(
      'restored from a backup: set --cluster-id (SEXTON_CLUSTER_ID) to "new"',
    );
  });

  it('is not touched if the backup is damaged', async () => {
    const file = await fixture.backup('old', COMMANDS);
    await truncate(file, 700);
    await expect(restore(file, 'new')).rejects.toThrow(/is damaged at byte/);
    expect(await readdir(fixture.path)).not.toContain('new');
  });

  it('is refused by every node if the restore did not finish', async () => {
    const directory = join(fixture.path, 'new');
    const meta = { index: FIRST, term: 3, configuration: { voters: [], learners: [] } };
    const chunks = async function* (): AsyncGenerator<Uint8Array> {
      yield await Promise.reject<Uint8Array>(new Error('the power failed'));
    };
    await expect(
      restoreDirectory(
        { directory, clusterId: 'new', memberId: 1, logger: silentLogger, restoredFrom: 'b'.repeat(32) },
        { header: { meta, chain: CHAIN_ORIGIN }, chunks: chunks() },
      ),
    ).rejects.toThrow('the power failed');
    await expect(open('new')).rejects.toThrow(/did not finish.* empty the directory/);
  });

  it('can be backed up and restored in its turn', async () => {
    await restore(await fixture.backup('old', COMMANDS), 'new');
    const storage = await open('new');
    const voters = [{ id: 1, address: 'n1:7070', directoryId: undefined }];
    await storage.initialize({ configuration: { voters, learners: [] } }, new Map());
    await storage.close();
    const member = await openStoppedMember(join(fixture.path, 'new'), fixture.path, CREATED_MS, silentLogger);
    const { encodeBackup } = await import('../../../../src/service/backup/backup-file.js');
    const { saveFile } = await import('../../../../src/service/backup/backup-place.js');
    const file = join(fixture.path, 'second.backup');
    await saveFile(file, encodeBackup(member.frames));
    await member.close();
    expect(await restore(file, 'newer', { clusterId: 'newer' })).toMatchObject({ revision: 2 * FIRST });
    const directory = join(fixture.path, 'newer');
    const newer = await openNodeStorage({ directory, clusterId: 'newer', memberId: 1, logger: silentLogger });
    opened.push(newer);
    expect(readLostRevisions(newer.catalog)).toEqual([
      { after: 4, upTo: FIRST },
      { after: FIRST, upTo: 2 * FIRST },
    ]);
    expect(readSummary(newer.catalog).streams).toMatchObject({ ACTIVE: 1, DELETED: 1 });
  });
});

/** Without LevelDB's info log, which every look at the lock changes. */
async function contentOf(directory: string): Promise<Map<string, string>> {
  const files = await readdir(directory, { recursive: true, withFileTypes: true });
  const paths = files.filter((file) => file.isFile() && !file.name.startsWith('LOG'));
  return new Map(
    await Promise.all(
      paths.map(
        async ({ parentPath, name }) => [name, await readFile(join(parentPath, name), 'latin1')] as const,
      ),
    ),
  );
}

describe('the directory of a stopped member', () => {
  it('gives everything in its log, and stays as it is', async () => {
    const directory = await fixture.member('last', COMMANDS);
    const before = await contentOf(directory);
    const member = await openStoppedMember(directory, fixture.path, CREATED_MS, silentLogger);
    expect(member).toMatchObject({
      clusterId: 'test',
      memberId: 1,
      uncommittedCount: 4,
      condemned: undefined,
    });
    await member.close();
    expect(await readdir(fixture.path)).toEqual(['last']);
    expect(await contentOf(directory)).toEqual(before);
    const file = await fixture.backup('again', COMMANDS);
    expect(await verifyBackup(await fileAt(file))).toMatchObject({
      revision: 4,
      streamCounts: { ACTIVE: 1, DELETED: 1 },
    });
  });

  it('reports how much of its copy is still to be checked', async () => {
    const directory = await fixture.member('last', COMMANDS);
    // LevelDB turns its write-ahead log into a table when it is opened.
    const storage = await openNodeStorage({
      directory,
      clusterId: 'test',
      memberId: 1,
      logger: silentLogger,
    });
    await storage.close();
    const left: number[] = [];
    const member = await openStoppedMember(
      directory,
      fixture.path,
      CREATED_MS,
      silentLogger,
      (step, bytes) => {
        if (step === 'checking the copy' && bytes !== undefined) left.push(bytes);
      },
    );
    await member.close();
    expect(left[0]).toBeGreaterThan(0);
    expect(left.at(-1)).toBe(0);
  });

  it('can be read although no node may start on it, because it may have what the others lost', async () => {
    const directory = await fixture.member('last', COMMANDS);
    const storage = await openNodeStorage({
      directory,
      clusterId: 'test',
      memberId: 1,
      logger: silentLogger,
    });
    await storage.condemn('it has entries that others lost', 'COMMITTED_ENTRIES_LOST');
    await storage.close();
    const member = await openStoppedMember(directory, fixture.path, CREATED_MS, silentLogger);
    expect(member.condemned).toBe('it has entries that others lost');
    await member.close();
    await expect(
      openNodeStorage({ directory, clusterId: 'test', memberId: 1, logger: silentLogger }),
    ).rejects.toMatchObject({ kind: 'COMMITTED_ENTRIES_LOST' });
  });

  it('is refused while a node runs on it, and if there is none', async () => {
    const directory = await fixture.member('last', COMMANDS);
    const read = (path: string) => openStoppedMember(path, fixture.path, CREATED_MS, silentLogger);
    const running = await openNodeStorage({
      directory,
      clusterId: 'test',
      memberId: 1,
      logger: silentLogger,
    });
    await expect(read(directory)).rejects.toMatchObject({ kind: 'DATA_DIRECTORY_LOCKED' });
    await running.close();
    await expect(read(fixture.path)).rejects.toMatchObject({ kind: 'WRONG_DATA_DIRECTORY' });
  });
});

it('a restore reports the progress of both passes over the file', async () => {
  const file = await fixture.backup('old', COMMANDS);
  const { length } = await readFile(file);
  const reports: unknown[] = [];
  await restore(file, 'new', { onProgress: (...report) => reports.push(report) });
  expect(reports).toEqual([
    ['checking', length, length],
    ['restoring', length, length],
  ]);
});
