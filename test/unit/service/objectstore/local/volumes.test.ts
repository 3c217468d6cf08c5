/** Volumes come and go under a running store. Renamed directories and a given mount table stand in for real mounts. */
import { existsSync } from 'node:fs';
import { cp, mkdir, mkdtemp, realpath, rename, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { parseMountTable } from '../../../../../src/service/objectstore/local/mounts.js';
import { LocalStore } from '../../../../../src/service/objectstore/local/store.js';
import type { ObjectStoreError } from '../../../../../src/service/objectstore/object-store.js';
import { OWNERSHIP_MARKER_KEY as MARKER } from '../../../../../src/service/objectstore/reserved-keys.js';
import { BucketOwnership } from '../../../../../src/service/purge/store/ownership-marker.js';
import { systemClock as clock } from '../../../../../src/shared/clock.js';
import { silentLogger } from '../../../../../src/shared/logger.js';
import { systemRandom } from '../../../../../src/shared/random.js';

const call = { signal: new AbortController().signal };
const NOT_OURS = { kind: 'NO_SUCH_BUCKET' };
let base: string;
let root: string;
let mounted: string[];

beforeEach(async () => {
  base = await realpath(await mkdtemp(join(tmpdir(), 'sexton-volumes-')));
  root = join(base, 'bucket');
  mounted = [];
});
afterEach(() => rm(base, { recursive: true }));

const open = () =>
  new LocalStore({ directory: root, clock, durable: false, mountTable: () => Promise.resolve(mounted) });
const keys = async (store: LocalStore) =>
  (await store.listObjects({ prefix: 'web/' }, call)).items.map(({ key }) => key);

async function write(files: Record<string, string>, directory = root) {
  for (const [name, text] of Object.entries(files)) {
    await mkdir(dirname(join(directory, name)), { recursive: true });
    await writeFile(join(directory, name), text);
  }
}

const markerOf = (clusterId: string, bucketId: string) => ({
  [MARKER]: JSON.stringify({ cluster_id: clusterId, bucket_id: bucketId }),
});
const OURS = { ...markerOf('ours', 'a1'), 'web/ours': '' };

/** What a leader does each minute. Returns why it may not purge. */
async function verify(store: LocalStore): Promise<string | undefined> {
  const ownership = new BucketOwnership({
    store,
    clock,
    logger: silentLogger,
    random: systemRandom,
    clusterId: 'ours',
    takeOverFrom: undefined,
    bucketReplaces: undefined,
    boundId: () => 'a1',
    bind: () => Promise.reject(new Error('the bucket is bound')),
  });
  await ownership.verify(await store.probe(call), call.signal);
  return ownership.obstacle;
}

it.each([
  ['no marker', {}],
  ['the marker of another cluster', markerOf('theirs', 'a1')],
  ['the marker of another bucket', markerOf('ours', 'b2')],
])('leaves a volume with %s alone, and accepts the right one again', async (_what, marker) => {
  await write(OURS);
  const store = open();
  expect(await verify(store)).toBeUndefined();
  const prepared = await store.prepareDelete([{ key: 'web/theirs' }], call);
  await rename(root, join(base, 'away'));
  await write({ ...marker, 'web/theirs': '' });
  await expect(prepared.send(call)).rejects.toMatchObject(NOT_OURS);
  expect(await verify(store).catch(String)).toMatch(/marker|belongs to/);
  await expect(store.deleteObject('web/theirs', call)).rejects.toMatchObject(NOT_OURS);
  await expect(store.putObject('.sexton/scan/1', Buffer.alloc(1), {}, call)).rejects.toMatchObject(NOT_OURS);
  await expect(keys(store)).rejects.toMatchObject(NOT_OURS);
  expect(existsSync(join(root, 'web/theirs'))).toBe(true);

  await rename(root, join(base, 'theirs'));
  await cp(join(base, 'away'), root, { recursive: true }); // With another inode, as after a new mount.
  expect(await keys(store)).toEqual(['web/ours']);
});

it('notices another volume that has the same device and inode', async () => {
  await write({ [`.parseable/${MARKER}`]: OURS[MARKER], 'web/ours': '' });
  const store = open();
  await verify(store);
  expect(await keys(store)).toEqual(['web/ours']);
  await write(markerOf('theirs', 'b2'), join(root, '.parseable'));
  await expect(store.deleteObject('web/ours', call)).rejects.toMatchObject(NOT_OURS);
});

it('accepts a volume that appears after the start, also through a link', async () => {
  await mkdir(join(base, 'empty'));
  await symlink('empty', root);
  const store = open();
  expect(await verify(store)).toContain('Check that its volume is mounted');
  await write(OURS, join(base, 'volume'));
  await rm(root);
  await symlink('volume', root);
  expect(await verify(store)).toBeUndefined();
  expect(await keys(store)).toEqual(['web/ours']);
});

it.each(['present', 'missing'])('refuses every prefix at a link whose target is %s', async (target) => {
  await write({ 'acme/api/a': '' });
  await write({ 'day/a': '' }, join(base, 'present'));
  await symlink(join(base, target), join(root, 'acme/web'));
  const store = open();
  for (const prefix of ['acme/web/', 'acme/web/day/'])
    await expect(store.assertPurgeable(prefix, call)).rejects.toMatchObject({
      code: 'SymbolicLink',
      remedy: expect.stringContaining(join(base, target)) as string,
    });
  for (const prefix of ['acme/api/', 'acme/api/a/b/', 'gone/day/']) await store.assertPurgeable(prefix, call);
});

it('refuses every prefix at a mount point, also after an unmount and a restart, until its note is removed', async () => {
  await write({ 'acme/web/day/a': '' });
  mounted = ['/', base, root, join(root, 'acme/web'), `${root}-2/acme`];
  const store = open();
  expect((await store.probe(call)).limits).toEqual([expect.stringContaining(join(root, 'acme/web'))]);
  const refused = { kind: 'UNSUPPORTED', code: 'MountPoint' };
  for (const prefix of ['acme/', 'acme/web/', 'acme/web/day/'])
    await expect(store.assertPurgeable(prefix, call)).rejects.toMatchObject(refused);
  await expect(store.deleteObject('acme/web/day/a', call)).rejects.toMatchObject(refused);
  await store.assertPurgeable('acme/web-2/', call);

  mounted = [];
  const error = await open()
    .assertPurgeable('acme/web/', call)
    .catch((thrown: unknown) => thrown as ObjectStoreError);
  expect(error?.remedy).toContain('is not mounted');
  await rm(/`rm '(.*)'`/.exec(error?.remedy ?? '')?.[1] ?? '');
  await store.assertPurgeable('acme/web/', call);
});

it('reads mount points with blanks from the table of Linux', () => {
  const table = '36 35 98:0 /a /logs/my\\040web rw master:1 - ext4 /dev/sda rw\n';
  expect(parseMountTable(table)).toEqual(['/logs/my web']);
});
