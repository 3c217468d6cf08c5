/** `sexton usage`, the status page and the metrics agree on what has happened since a scan, and on what it has left out. */
import { expect, it } from 'vitest';
import { ANYONE } from '../../../../../../src/service/access/roles.js';
import { totalsText } from '../../../../../../src/cli/usage/render.js';
import { toUsagePage } from '../../../../../../src/generated/to-plain.js';
import { listUsage } from '../../../../../../src/addons/reports/api/usage/handlers.js';
import { ALL_USAGE, fromListUsage } from '../../../../../../src/addons/reports/api/usage/messages.js';
import { scanMetrics } from '../../../../../../src/addons/reports/api/usage/metrics.js';
import { UsageReader } from '../../../../../../src/addons/page/usage.js';
import { MetricSet } from '../../../../../../src/shared/metric-set.js';
import { type Leader, ScanWorld } from '../../scan/world.js';

async function viewsOf(world: ScanWorld, { scanner }: Leader, asked = ALL_USAGE) {
  const deps = { cluster: world.node.cluster, scans: () => scanner };
  const ask = async (request: typeof ALL_USAGE) => (await listUsage(deps, fromListUsage(request), ANYONE))!;
  const { scans, totals, streams } = toUsagePage(await ask(asked));
  const metrics = new MetricSet();
  scanMetrics(metrics, () => scanner);
  return {
    totals: totals!,
    streams,
    text: totalsText(scans, totals!, [], 0),
    page: await new UsageReader(ask).overview(),
    metrics: await metrics.render(),
  };
}

it('counts each stream once, in its present state, less what its purge has deleted', async () => {
  const world = new ScanWorld();
  const web = world.create('web', 50);
  const { tenant, name } = world.delete(world.create('old', 3, 'acme'));
  const leader = world.elect();
  await world.scan(leader);
  const expectObjects = async (live: number, deleted: number, streamCount: number): Promise<void> => {
    const { totals, streams, page, metrics } = await viewsOf(world, leader);
    expect(totals).toMatchObject({
      live: { objectCount: live, byteCount: 100 * live },
      deleted: { objectCount: deleted },
      willFree: { objectCount: deleted },
      streamCount,
    });
    expect(streams.reduce((sum, { stored }) => sum + stored.objectCount, 0)).toBe(live + deleted);
    expect(page.totals).toEqual(totals);
    expect(metrics).toMatch(new RegExp(`^sexton_bucket_objects{part="live".*} ${live}$`, 'm'));
    expect(metrics).toMatch(new RegExp(`^sexton_purge_waiting_bytes\\S* ${100 * deleted}$`, 'm'));
  };
  await expectObjects(50, 3, 2);
  const { incarnation } = world.delete(web);
  await expectObjects(0, 53, 2);
  const ofTenant = await viewsOf(world, leader, { ...ALL_USAGE, allTenants: false, tenant });
  expect(ofTenant.totals.deleted.objectCount).toBe(3);
  world.apply({ kind: 'undelete', tenant, name, incarnation: undefined, ifRevision: undefined });
  await expectObjects(3, 50, 2);

  const { drainRevision } = world.apply({ kind: 'beginDrain', incarnation });
  world.apply({ kind: 'beginPurge', incarnation, drainRevision: drainRevision! });
  const deleted = (objects: number) => ({
    objectsDeleted: objects,
    bytesDeleted: 100 * objects,
    uploadsAborted: 0,
  });
  world.apply({
    kind: 'recordPurgeProgress',
    incarnation,
    ...deleted(20),
    phase: 'RUNNING',
    blockedReason: 'NONE',
    attempts: 0,
    lastError: undefined,
    nextAttemptTimeMs: undefined,
  });
  await expectObjects(3, 30, 2);
  world.apply({
    kind: 'markPurged',
    incarnation,
    ...deleted(50),
    reusableAfterMs: 0,
    nextSweepTimeMs: undefined,
  });
  await expectObjects(3, 0, 1);
});

it.each([
  [0, 0, ''],
  [2, 0, "2 folders with no known log data; see 'sexton audit'"],
  [150, 0, "at least 100 folders with no known log data; see 'sexton audit'"],
  [2, 100, "any folder with no known log data; see 'sexton audit'"],
])('reports %d uncounted folders beside %d other findings', async (folders, others, expected) => {
  const world = new ScanWorld();
  world.create('web');
  for (let at = 0; at < folders; at++) world.bucket.put(`exports-${at}/report.csv`, 100);
  for (let at = 0; at < others; at++) world.bucket.put(`stray-${at}/.stream/.stream.json`, '{}');
  const leader = world.elect();
  await world.scan(leader);
  const { text, page } = await viewsOf(world, leader);
  expect(page.uncounted).toBe(expected);
  expect(/^not counted +(.*)$/m.exec(text)?.[1] ?? '').toBe(expected);
});
