/** One scan needs a bucket and a list of streams, and no cluster. */
import { expect, it } from 'vitest';
import type { StreamRecord } from '../../../../../src/service/catalog/types.js';
import { SCAN_LIMITS, type StreamList } from '../../../../../src/addons/reports/scan/options.js';
import { scanBucket } from '../../../../../src/addons/reports/scan/scan-bucket.js';
import { noResults } from '../../../../../src/addons/reports/scan/tally.js';
import { seededRandom } from '../../../../support/clocks.js';
import { HOUR_MS, ScanWorld } from './world.js';

/** For streams whose prefixes have one segment. */
function listOf(streams: readonly StreamRecord[]): StreamList {
  const nothingElse = {
    above: undefined,
    ownedBelow: 0,
    anyBelow: false,
    fencedUntilMs: undefined,
    lostRevisions: [],
  };
  return {
    stream: (incarnation) => streams.find((each) => each.incarnation === incarnation),
    lookUp: (prefix) =>
      Promise.resolve({ ...nothingElse, revision: 0, owner: streams.find((each) => each.prefix === prefix) }),
    current: (tenant, name) =>
      Promise.resolve(streams.find((each) => each.tenant === tenant && each.name === name)),
    hasReceipt: () => Promise.resolve(false),
    async *activeStreams() {
      yield await Promise.resolve(streams);
    },
  };
}

it('returns findings, and writes nothing', async () => {
  const world = new ScanWorld();
  const { bucket, clock, budget } = world;
  const streams = [world.createParseable('web', true), world.createParseable('api', false)];
  await clock.advance(2 * HOUR_MS);
  const deps = {
    store: bucket.as('scan'),
    catalog: listOf(streams),
    clusterId: world.node.cluster.clusterId,
    budget,
    settings: { requestsPerSecondMax: 0 },
    limits: SCAN_LIMITS,
    takeTurn: () => Promise.resolve(),
    clock,
    random: seededRandom(1),
    signal: new AbortController().signal,
  };
  const listener = { progressed: () => undefined, reached: () => Promise.resolve() };
  const report = await clock.run(scanBucket(deps, undefined, noResults(1, clock.wallMs()), listener));
  expect(report.streams).toMatchObject([
    { name: 'web', findings: [{ kind: 'CORRUPT_METADATA' }] },
    { name: 'api', findings: [] },
  ]);
  expect(bucket.requestsOf('put')).toEqual([]);
});
