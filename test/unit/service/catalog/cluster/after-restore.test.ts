/** What a restore changes in the record of a stream. */
import { expect, it } from 'vitest';
import { valueAfterRestore } from '../../../../../src/service/catalog/cluster/after-restore.js';
import { streamKey } from '../../../../../src/service/catalog/keys.js';
import { decodeStream } from '../../../../../src/service/catalog/queries.js';
import { retryPurge, TestCatalog } from '../support/memory-catalog.js';

it.each([
  ['takes back the decision to discard new writes', TestCatalog.guarded(), false],
  ['keeps the bytes of a backup that older programs can restore too', new TestCatalog(), true],
])('a restore %s', (_, catalog, discardNewWrites) => {
  catalog.streamIn('PURGING');
  const stream = catalog.stream(retryPurge('app', { discardNewWrites: true }));
  const key = streamKey(stream.incarnation);
  const restored = decodeStream(valueAfterRestore(catalog.store, key, catalog.store.get(key)!));
  expect(restored).toEqual({
    ...stream,
    purge: { ...stream.purge, discardNewWrites, discardsDotFolders: undefined },
  });
});
