/** P8: a sweep removes only what are plainly late uploads. */
import { describe, expect, it } from 'vitest';
import { readReceipt } from '../../../../src/service/catalog/purges/receipts.js';
import { DAY_MS, MINUTE_MS } from './new-incarnation-scene.js';
import { PurgeWorld, streamJson } from './purge-world.js';

const METADATA = '.stream/.stream.json';
const files = (count: number, ulid = '01HZZZZZZZ0000000000000000'): string[] =>
  Array.from({ length: count }, (_, at) => `date=2024-06-10/hour=00/minute=00/n${at}.data.${ulid}.parquet`);
const logs = (count: number): string[] => Array.from({ length: count }, (_, at) => `2024-06-10/${at}.log`);

/** The purge deletes `deleted` objects. `found` appears before the first sweep. */
async function swept(
  prefix: string | undefined,
  deleted: number,
  found: readonly string[],
  { ageMs = 0, isRestored = false } = {},
) {
  const world = new PurgeWorld();
  const stream = world.stream('web', deleted - 2, prefix);
  world.catalog.markDeleted('web');
  const { purger } = world.lead({}, { sweepAfterMs: [5 * MINUTE_MS, 60 * MINUTE_MS] });
  await world.until(stream, 'PURGED');
  await world.clock.advance(2 * MINUTE_MS);
  for (const key of found) world.store.put(stream.prefix + key, streamJson(0), world.clock.wallMs() - ageMs);
  if (isRestored) {
    world.catalog.restored();
    world.catalog.pause(undefined, false);
  }
  await world.clock.advance(6 * MINUTE_MS);
  return { world, stream, purger };
}

describe('a sweep', () => {
  it.each<[string, string | undefined, number, readonly string[]]>([
    ["Parseable's metadata and one file", 'web/', 300, [METADATA, ...files(1)]],
    ['all objects of a default prefix', undefined, 12, files(12)],
    ['ten objects, however many the purge deleted', 'web/', 300, logs(10)],
    [
      'a file with events from after the delete',
      'web/',
      12,
      ['date=2099-01-01/hour=00/minute=00/n.data.parquet'],
    ],
    [
      "as many of Parseable's files, with a manifest",
      'web/',
      300,
      [...files(29), 'date=2024-06-10/n.manifest.json'],
    ],
  ])('keeps %s, raises an alarm, and ends with the adoption', async (_, prefix, deleted, found) => {
    const { world, stream, purger } = await swept(prefix, deleted, found);
    expect(purger.status().rebornStreams).toMatchObject([
      { obstacle: expect.stringContaining(`sexton adopt 'web' --prefix '${stream.prefix}' --wait --yes`) },
    ]);
    const adoption = { tenant: '', name: 'web', prefix: stream.prefix, labels: [], gracePeriodMs: 0 };
    world.catalog.must({ kind: 'adoptStream', state: 'ACTIVE', ...adoption });
    await world.clock.runUntil(() => purger.status().rebornStreams.length === 0, 15 * MINUTE_MS);
    expect(world.store.keys(stream.prefix)).toHaveLength(found.length);
    expect(readReceipt(world.catalog.reader, 1)).toMatchObject({
      sweep: { done: 0 },
      mayRemain: expect.arrayContaining(['LATE_OBJECTS_NOT_CHECKED']),
    });
    await world.assertClean();
  });

  it.each([
    ['a few files that were copied with their times', 'web/', files(2), { ageMs: DAY_MS }],
    ['far more such files than the purge deleted', 'web/', files(25), { ageMs: DAY_MS }],
    ['a copy that has grown to more than twice its size', 'web/', logs(25), {}],
    [
      'a recovered stream that grew until a restore lost its record',
      undefined,
      files(25),
      { isRestored: true },
    ],
  ])('keeps %s', async (_, prefix, found, options) => {
    const { world, stream, purger } = await swept(prefix, 12, found, options);
    expect(world.store.keys(stream.prefix)).toHaveLength(found.length);
    expect(purger.status().rebornStreams).toHaveLength(1);
  });

  it('advises another name if a new stream has the old one', async () => {
    const { world, stream, purger } = await swept(undefined, 12, logs(10));
    world.catalog.create('web');
    await world.clock.advance(11 * MINUTE_MS);
    expect(purger.status().rebornStreams[0]?.obstacle).toContain(`sexton adopt 'web-${stream.incarnation}' `);
  });

  it.each<[string, number, readonly string[]]>([
    ['a few objects', 12, logs(9)],
    ['the staged files of a node, which come without a manifest', 300, files(30)],
    ['metadata without data', 12, [METADATA, '.stream/.schema']],
    ['staged files that were converted after the delete', 60, files(60, '01ZZZZZZZZ0000000000000000')],
  ])('removes %s', async (_, deleted, found) => {
    const { world, purger } = await swept('web/', deleted, found);
    expect([world.store.keys('web/'), purger.status().rebornStreams]).toEqual([[], []]);
    await world.assertClean();
  });
});
