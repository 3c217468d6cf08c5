/** Which backup a recovery names. */
import { rm, stat, truncate, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { openBackupPlace } from '../../../../src/service/backup/backup-place.js';
import { compareWithBackups } from '../../../../src/service/backup/better-backup.js';
import { writesAfterRestore } from '../../../../src/service/catalog/cluster/after-restore.js';
import { markOutdated } from '../../../../src/service/catalog/cluster/recovery.js';
import type { Command } from '../../../../src/service/catalog/types.js';
import { VirtualClock } from '../../../support/clocks.js';
import {
  create,
  markDeleted,
  pause,
  RAISE_LEVEL,
  setPolicy,
  TestCatalog,
  undelete,
} from '../catalog/support/memory-catalog.js';
import { nodeOptions } from '../storage/node-fixture.js';
import { type BackupFixture, backupFixture } from './support.js';

const beginning = (bucketId: string): Command[] => [
  RAISE_LEVEL,
  { kind: 'assignClusterUid', clusterUid: bucketId.repeat(32) },
  { kind: 'bindBucket', bucketId, replaces: undefined },
];
const OLD = beginning('a');
const NEWER = [...OLD, create('web')];
const ROLLED_BACK = [...OLD, markOutdated('rollback'), create('x')];
const RESUMED = [...ROLLED_BACK, pause(undefined, false)];
const nameAt = (at: number) => `logs-20261221T04150${at}Z`;

let fixture: BackupFixture;
beforeEach(async () => {
  fixture = await backupFixture();
});
afterEach(() => fixture.remove());

async function save(...backups: Command[][]) {
  for (const [at, commands] of backups.entries()) await fixture.backup(nameAt(at), commands);
}

async function compare(commands: Command[], { isRestored = true, unreadable = '', marker = {} } = {}) {
  const catalog = new TestCatalog();
  for (const command of commands) catalog.apply(command);
  if (isRestored) catalog.store.write(writesAfterRestore(catalog.store, 1e12));
  const place = await openBackupPlace(fixture.path, {}, '--backup-to');
  const read = place.read.bind(place);
  place.read = (name) => {
    if (name === `${unreadable}.backup`) throw new Error('access denied');
    return read(name);
  };
  const store = { getObject: () => Promise.resolve(Buffer.from(JSON.stringify(marker))) };
  const compared = { catalog: catalog.store, store, clock: new VirtualClock() };
  return compareWithBackups(place, compared, new AbortController().signal);
}

it('names the last healthy backup, although outdated catalogs and another bucket have overtaken it', async () => {
  await save(OLD, NEWER, ROLLED_BACK, RESUMED, [...beginning('b'), create('x'), create('y')]);
  await writeFile(join(fixture.path, `${nameAt(0)}.recent.backup`), 'damaged');
  expect(await compare(OLD)).toMatchObject({ name: `${nameAt(1)}.backup` });
  expect(await compare(NEWER)).toBeUndefined();
});

it('objects to the changes of a recovery that was given up after its resume', async () => {
  await save(NEWER, [...RESUMED, create('since')]);
  expect(await compare(NEWER)).toMatchObject({
    name: `${nameAt(1)}.backup`,
    message: expect.stringContaining('do not restore it'),
  });
});

const hold = (reason: string): Command => ({
  kind: 'holdStream',
  tenant: '',
  name: 'web',
  incarnation: undefined,
  reason,
});
const pauseFor = (name: string | undefined, reason: string) => ({ ...pause(name, true), reason }) as Command;
const DELETED = [...NEWER, markDeleted('web'), hold('old')];
it.each<[string, Command]>([
  ['a second hold', hold('case')],
  ['a pause of all purges', pauseFor(undefined, 'case')],
  ['a pause', pauseFor('web', 'case')],
  ['an undelete', undelete('web')],
  ['a policy', setPolicy({ purgesPerHourMax: 0 })],
])(
  'objects to %s from before the resume of a recovery that was given up, until it is repeated',
  async (_, change) => {
    await save(DELETED, [...DELETED, markOutdated('rollback'), change]);
    expect(await compare(DELETED)).toMatchObject({ name: `${nameAt(1)}.backup` });
    expect(await compare([...DELETED, change])).toBeUndefined();
  },
);

const POLICY = {
  defaultGracePeriodMs: undefined,
  purgesPerHourMax: undefined,
  receiptRetentionMs: 86_400_000,
};
const policy = (minGracePeriodMs: number) =>
  ({ kind: 'setPolicy', policy: { ...POLICY, minGracePeriodMs } }) as Command;
const WEB = create('web', { prefix: 'web/' });
it.each<[string, Command[], Command[], boolean]>([
  ['a stream', [WEB], [], true],
  ['nothing', [WEB, policy(5)], [policy(5), WEB], false],
  ['a hold', [WEB, hold('case')], [WEB], true],
  ['no hold', [WEB, hold('case')], [WEB, hold('case')], false],
  ['a delete', [WEB, markDeleted('web')], [WEB], true],
  ['a pause', [pause(undefined, true)], [], true],
  ['a pause beside another', [pauseFor(undefined, 'case')], [pause(undefined, true)], true],
  ['a policy', [policy(5)], [policy(1)], true],
])('objects to a new catalog only if it lacks something: %s', async (_, earlier, repeated, objects) => {
  await save([...OLD, ...earlier]);
  const [level, , bucket] = OLD;
  const afresh = [level!, beginning('b')[1]!, bucket!, markOutdated('new'), ...repeated];
  expect((await compare(afresh, { isRestored: false }))?.name).toBe(
    objects ? `${nameAt(0)}.backup` : undefined,
  );
});

it('does not object to a hold that an outdated catalog has only inherited', async () => {
  const released: Command[] = [
    ...DELETED,
    { kind: 'releaseHold', tenant: '', name: 'web', incarnation: undefined },
  ];
  await save(released, [...DELETED, markOutdated('rollback'), create('x'), create('y')]);
  expect(await compare(released)).toBeUndefined();
});

it('does not take a stream for undeleted that an outdated catalog never knew as deleted', async () => {
  await save(DELETED, [...NEWER, markOutdated('rollback'), create('x'), create('y')]);
  expect(await compare(DELETED)).toBeUndefined();
});

it('names each damaged backup after the last intact one, and hides no better one', async () => {
  await save(OLD, NEWER, [...NEWER, create('api')]);
  const [cut, empty] = [`${nameAt(2)}.backup`, `${nameAt(3)}.recent.backup`];
  await truncate(join(fixture.path, cut), (await stat(join(fixture.path, cut))).size - 1);
  for (const name of [empty, `${nameAt(0)}.backup`]) await writeFile(join(fixture.path, name), '');
  expect(await compare(NEWER)).toMatchObject({
    name: cut,
    message: expect.stringContaining('is damaged'),
    further: [{ name: empty }],
  });
  expect(await compare(OLD)).toMatchObject({
    name: `${nameAt(1)}.backup`,
    further: [{ name: cut }, { name: empty }],
  });
});

it('names a later backup of the unfinished recovery that was restored', async () => {
  await save([...RESUMED, create('later')]);
  expect(await compare(RESUMED)).toMatchObject({ name: `${nameAt(0)}.backup` });
});

it('after a rollback, names the marked backup for as long as it exists', async () => {
  await save(OLD, NEWER, RESUMED);
  const name = `${nameAt(1)}.backup`;
  await writeFile(join(fixture.path, `${name}.keep`), '');
  expect(await compare(RESUMED, { isRestored: false })).toMatchObject({ name });
  await rm(join(fixture.path, name));
  expect(await compare(RESUMED, { isRestored: false })).toBeUndefined();
});

it('names the marked backup with a lost undelete, although the restored one has passed its revision', async () => {
  const kept = [...DELETED, undelete('web')];
  const rolledBack = [...DELETED, markOutdated('rollback'), create('x'), create('y')];
  await save(kept, rolledBack);
  await writeFile(join(fixture.path, `${nameAt(0)}.backup.keep`), '');
  expect(await compare(rolledBack)).toMatchObject({ name: `${nameAt(0)}.backup` });
  expect(await compare(kept)).toBeUndefined();
});

it('after a second rollback, names the first lost history before the one that lacked it', async () => {
  const held = [...NEWER, create('held')];
  const hurried = [...RESUMED, create('y'), create('z')];
  await save(OLD, held, hurried);
  const [first, second] = [1, 2].map((at) => `${nameAt(at)}.backup`);
  for (const name of [first, second]) await writeFile(join(fixture.path, `${name}.keep`), '');
  const branch = { name: second, message: expect.stringContaining('do not restore it') };
  expect(await compare(NEWER, { isRestored: false })).toMatchObject({ name: first, further: [branch] });
  expect(await compare(hurried)).toMatchObject({ name: first, further: [] });
  expect(await compare(held)).toMatchObject({ ...branch, further: [] });
});

it('does not take an unreadable backup for an older one', async () => {
  await save(OLD);
  expect(await compare(OLD, { unreadable: nameAt(0) })).toMatchObject({
    name: undefined,
    message: expect.stringContaining('access denied'),
  });
});

it('lets no old backup that cannot be read hide a newer one', async () => {
  await save(OLD, NEWER);
  expect(await compare(OLD, { unreadable: nameAt(0) })).toMatchObject({
    name: `${nameAt(1)}.backup`,
    further: [],
  });
});

it('skips the backup of a cluster that the marker shows never to have owned this bucket', async () => {
  await save(NEWER);
  const since = (time: string, earlier = 'production') => ({
    marker: { cluster_id: 'restored', earlier_owners: [{ cluster_id: earlier, claimed_time: time }] },
  });
  expect(await compare(OLD, since('2020-01-01T00:00:00Z'))).toBeUndefined();
  expect(await compare(OLD, since('2020-01-01T00:00:00Z', nodeOptions('').clusterId))).toBeDefined();
  expect(await compare(OLD, since('2030-01-01T00:00:00Z'))).toBeDefined();
});
