import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { makeDirectory } from '../../../../../src/service/storage/files/local-durable-files.js';
import { temporaryDirectory } from '../temporary-directory.js';

it('syncs the parent of each directory that it creates, and no other', async () => {
  const root = await temporaryDirectory();
  onTestFinished(() => root.remove());
  const synced: string[] = [];
  const sync = (path: string): Promise<void> => Promise.resolve(void synced.push(path));
  await makeDirectory(join(root.path, 'a', 'b/'), sync);
  await makeDirectory(join(root.path, 'a', 'b'), sync);
  expect(synced).toEqual([join(root.path, 'a'), root.path]);
});
