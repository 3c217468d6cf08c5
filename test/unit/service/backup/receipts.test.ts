/** Receipts on their way from the log through a backup file into a restored directory. */
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { restoreBackup } from '../../../../src/service/backup/restore.js';
import { readReceipt, readReceiptNumbers } from '../../../../src/service/catalog/purges/receipts.js';
import { readSummary } from '../../../../src/service/catalog/queries.js';
import type { CatalogReader, Command } from '../../../../src/service/catalog/types.js';
import { silentLogger as logger } from '../../../../src/shared/logger.js';
import { openNodeStorage } from '../../../../src/service/storage/directory/open-node-storage.js';
import {
  beginDrain,
  beginPurge,
  create,
  forget,
  markDeleted,
  markPurged,
  RAISE_LEVEL,
} from '../catalog/support/memory-catalog.js';
import { backupFixture, fileAt } from './support.js';

/** The whole life of a stream that is created at this index of the log. */
const purged = (name: string, index: number): Command[] => [
  create(name, { by: 'ci' }),
  markDeleted(name, { gracePeriodMs: 0, by: `owner-of-${name}` }),
  beginDrain(index),
  beginPurge(index, index + 2),
  markPurged(index, { objectsDeleted: index, bytesDeleted: 900, countsExact: true, mayRemain: ['REPLICAS'] }),
];

function receiptsIn(catalog: CatalogReader) {
  const { first, end } = readReceiptNumbers(catalog);
  return Array.from({ length: end - first }, (_, at) => readReceipt(catalog, first + at));
}

it('receipts survive a backup and a restore, also that of a forgotten stream', async () => {
  const fixture = await backupFixture();
  onTestFinished(() => fixture.remove());
  const commands = [RAISE_LEVEL, ...purged('web', 2), ...purged('app', 7), forget(2)];
  const file = await fileAt(await fixture.backup('old', commands));
  const member = { clusterId: 'new', memberId: 1, directory: join(fixture.path, 'new'), logger };
  await restoreBackup({ ...member, file, afterRevision: undefined });

  const storage = await openNodeStorage(member);
  onTestFinished(() => storage.close());
  const both = { createdBy: 'ci', bytesDeleted: 900, countsExact: true, mayRemain: ['REPLICAS'] };
  expect(readSummary(storage.catalog).streams.PURGED).toBe(1);
  expect(receiptsIn(storage.catalog)).toMatchObject([
    { ...both, name: 'web', incarnation: 2, prefix: 'web/2/', deletedBy: 'owner-of-web', objectsDeleted: 2 },
    { ...both, name: 'app', incarnation: 7, prefix: 'app/7/', deletedBy: 'owner-of-app', objectsDeleted: 7 },
  ]);
});
