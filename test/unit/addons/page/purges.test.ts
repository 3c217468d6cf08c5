import { afterEach, beforeEach, expect, it } from 'vitest';
import { readPurgeHistory } from '../../../../src/addons/page/purges.js';
import { PageCluster } from '../../../support/page-cluster.js';

const context = { signal: new AbortController().signal, deadlineMs: Infinity };

let cluster: PageCluster;
beforeEach(async () => {
  cluster = await PageCluster.start();
});
afterEach(() => cluster.close());

it('sums the purges of the last 24 hours by the hour in which they ended', async () => {
  cluster.purged('a', 100, 30);
  cluster.purged('b', 20, 2);
  cluster.purged('c', 3, 2);
  cluster.purged('d', 4, 0);
  const { hours, isPartial } = await readPurgeHistory(cluster.leader.streams, Date.now(), context);
  expect(isPartial).toBe(false);
  expect(hours).toHaveLength(24);
  expect(hours.filter(({ purges }) => purges > 0)).toMatchObject([
    { purges: 2, objectsPurged: 23 },
    { purges: 1, objectsPurged: 4 },
  ]);
  expect(hours.at(-1)).toMatchObject({ purges: 1, lateObjects: 0 });
});
