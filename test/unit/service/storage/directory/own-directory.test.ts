/** Sexton's own folders stay out of Parseable's `local-store`. */
import { mkdir, mkdtemp, readdir, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { makeOwnDirectory } from '../../../../../src/service/storage/directory/own-directory.js';

it("adds no folder to Parseable's store, but keeps using one that exists", async () => {
  const root = await mkdtemp(join(tmpdir(), 'sexton-own-'));
  onTestFinished(() => rm(root, { recursive: true }));
  await makeOwnDirectory(join(root, 'store/old'));
  await mkdir(join(root, 'store/.parseable'));
  await writeFile(join(root, 'store/.parseable/.parseable.json'), '{}');
  await symlink(join(root, 'store'), join(root, 'link'));

  for (const path of ['store/new', 'store/new/below', 'link/new'])
    await expect(makeOwnDirectory(join(root, path))).rejects.toThrow("is Parseable's store");
  for (const path of ['store/old', 'store/old/below', 'beside']) await makeOwnDirectory(join(root, path));
  expect((await readdir(join(root, 'store'))).sort()).toEqual(['.parseable', 'old']);
});
