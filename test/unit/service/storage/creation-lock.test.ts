/** What the lock of a first start leaves behind never matters. The simulated disks have no files of LevelDB, so this uses real ones. */
import { existsSync } from 'node:fs';
import { mkdir, open, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { CREATION_LOCK } from '../../../../src/shared/volume.js';
import { withCreationLock } from '../../../../src/service/storage/directory/creation-lock.js';
import { assertEmptyDirectory } from '../../../../src/service/storage/directory/restore-directory.js';
import { nodeFixture, type NodeFixture } from './node-fixture.js';

/** Undefined: the file is missing. */
type Files = Record<string, Buffer | string | undefined>;

const TORN: Files = { LOCK: '', 'MANIFEST-000001': '', CURRENT: 'MANIFEST-000001\n' };

let node: NodeFixture;
let lock: string;
beforeEach(async () => {
  node = await nodeFixture();
  lock = join(node.path, CREATION_LOCK);
});
afterEach(() => node.dispose());

async function leave(files: Files): Promise<void> {
  await rm(lock, { recursive: true, force: true });
  await mkdir(lock, { recursive: true });
  for (const [name, bytes] of Object.entries(files))
    if (bytes !== undefined) await writeFile(join(lock, name), bytes);
}

const take = () => withCreationLock(node.path, () => Promise.resolve());

test('the lock keeps out a second node, whichever of its files were lost, cut or zeroed', async () => {
  await take();
  let states: Files[] = [{}];
  for (const name of await readdir(lock)) {
    if (name === 'LOG') continue;
    const bytes = await readFile(join(lock, name));
    const torn = bytes.length === 0 ? [] : ['', bytes.subarray(0, -1), Buffer.alloc(bytes.length)];
    states = states.flatMap((state) =>
      [bytes, undefined, ...torn].map((each) => ({ ...state, [name]: each })),
    );
  }
  expect(states).toHaveLength(100);
  for (const state of states) {
    await leave(state);
    await withCreationLock(node.path, () =>
      expect(take()).rejects.toMatchObject({ kind: 'DATA_DIRECTORY_LOCKED' }),
    );
  }
});

test('a first start and a later one both succeed beside a torn lock, and remove it', async () => {
  for (const start of ['first', 'later']) {
    await leave(TORN);
    await (await node.open()).close();
    expect(existsSync(lock), start).toBe(false);
  }
});

test('the file that another process may be locking outlasts the clearing and a failed creation', async () => {
  await leave(TORN);
  const file = await open(join(lock, 'LOCK'));
  await expect(withCreationLock(node.path, () => Promise.reject(new Error('full')))).rejects.toThrow('full');
  const { nlink } = await file.stat();
  await file.close();
  expect(nlink).toBe(1);
});

test('a restore takes a directory with nothing but a lock for empty', async () => {
  await leave(TORN);
  await expect(assertEmptyDirectory(node.path)).resolves.toBeUndefined();
});
