/** A directory of Parseable's `local-store` has no top-level folder that Parseable would take for a broken stream. */
import { mkdir, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { LocalStore } from '../../../../../src/service/objectstore/local/store.js';
import { OWNERSHIP_MARKER_KEY as MARKER } from '../../../../../src/service/objectstore/reserved-keys.js';
import { systemClock } from '../../../../../src/shared/clock.js';

const call = { signal: new AbortController().signal };
let root: string;
beforeEach(async () => void (root = await mkdtemp(join(tmpdir(), 'sexton-home-'))));
afterEach(() => rm(root, { recursive: true }));

const open = () => new LocalStore({ directory: root, clock: systemClock, durable: false });
const top = async () => (await readdir(root)).sort();
const marker = async (store: LocalStore) => (await store.getObject(MARKER, call))?.toString();

async function write(files: Record<string, string>) {
  for (const [name, text] of Object.entries(files)) {
    await mkdir(dirname(join(root, name)), { recursive: true });
    await writeFile(join(root, name), text);
  }
}

const PARSEABLE = { '.parseable/.parseable.json': '{}', 'web/.stream/.stream.json': '{}' };
const IN_THE_ROOT = { [MARKER]: 'old', '%~~tmp/reserve': 'x' };

it('adds no folder beside the streams, and leaves none of a purged stream', async () => {
  await write(PARSEABLE);
  await mkdir(join(root, 'web/date=2026-01-01/hour=00'), { recursive: true });
  const store = open();
  await store.probe(call);
  await store.putObject(MARKER, Buffer.from('ours'), { ifNoneMatch: true }, call);
  expect(await top()).toEqual(['.parseable', 'web']);
  const { items } = await store.listObjects({ prefix: 'web/' }, call);
  const targets = items.map(({ key, etag }) => ({ key, ifMatch: etag! }));
  await (await store.prepareDelete(targets, call)).send(call);
  expect((await store.listObjects({ prefix: 'web/' }, call)).items).toEqual([]);
  expect(await top()).toEqual(['.parseable']);
  expect(await marker(open())).toBe('ours');
  const all = await store.listObjects({ prefix: '' }, call);
  expect(all.items.map(({ key }) => key)).toEqual(['.parseable/.parseable.json', `.parseable/${MARKER}`]);
});

it('moves folders out of the root, and completes their deletes', async () => {
  await write({ ...PARSEABLE, ...IN_THE_ROOT });
  await write({ '%~~tmp/1.deletes/record': '[["web/new","other"]]', '%~~tmp/1.deletes/moved/0': 'kept' });
  const leader = open();
  const follower = open();
  await leader.probe(call);
  expect(await top()).toEqual(['.parseable', 'web']);
  expect(await readFile(join(root, 'web/new'), 'utf8')).toBe('kept');
  await follower.probe(call);
  expect(await marker(follower)).toBe('old');
  expect(await top()).toEqual(['.parseable', 'web']);
});

it('follows a marker that was written to the root after the move', async () => {
  await write({ ...PARSEABLE, ...IN_THE_ROOT, [`.parseable/${MARKER}`]: 'replaced' });
  expect(await marker(open())).toBe('old');
  expect(await top()).toEqual(['.parseable', 'web']);
});

it('stays in the root until the directory becomes one of Parseable', async () => {
  const store = open();
  await store.putObject(MARKER, Buffer.from('ours'), {}, call);
  expect(await top()).toEqual(['%~~tmp', '.sexton']);
  await mkdir(join(root, '.parseable'));
  expect(await marker(store)).toBe('ours');
  expect(await top()).toEqual(['.parseable']);
});

it('takes all of its objects along, and lists them under their keys', async () => {
  const store = open();
  await store.putObject('.sexton/scan/days/1', Buffer.from('x'), {}, call);
  await write(PARSEABLE);
  await store.putObject('.sexton/scan/last', Buffer.from('x'), {}, call);
  expect(await top()).toEqual(['.parseable', 'web']);
  const { items } = await store.listObjects({ prefix: '.sexton/scan/' }, call);
  expect(items.map(({ key }) => key)).toEqual(['.sexton/scan/days/1', '.sexton/scan/last']);
});
