import { expect, it, onTestFinished } from 'vitest';
import { openLevelStore } from '../../../../src/service/storage/level-store.js';
import { temporaryDirectory } from './temporary-directory.js';

it('estimates the size of a store whose directory was removed, because backups and snapshots need it', async () => {
  const directory = await temporaryDirectory();
  const store = await openLevelStore({ directory: directory.path, create: true });
  onTestFinished(() => store.close());
  await directory.remove();
  expect(await store.approximateSizeBytes()).toBe(0);
});
