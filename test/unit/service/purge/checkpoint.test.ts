/** A sweep removes the checkpoint that Parseable 3 keeps of a purged stream, and nothing else of `pstats`. */
import { afterEach, beforeEach, expect, it } from 'vitest';
import type { StreamRecord } from '../../../../src/service/catalog/types.js';
import { HOUR_MS, MINUTE_MS } from '../../../../src/shared/time-units.js';
import { storeError } from '../../../support/memory-object-store.js';
import { PurgeWorld } from './purge-world.js';

const CHECKPOINT = 'pstats/.stream/checkpoints/web.json';
const OTHERS = ['pstats/.stream/.stream.json', `${CHECKPOINT}.json`, 'pstats/.stream/checkpoints/web2.json'];
const SWEEP_MS = HOUR_MS + 5 * MINUTE_MS;

let world: PurgeWorld;
let web: StreamRecord;

const isKept = () => world.store.keys('pstats/').includes(CHECKPOINT);

beforeEach(async () => {
  world = new PurgeWorld();
  web = world.stream('web', 3, 'web/');
  for (const key of [CHECKPOINT, ...OTHERS]) world.store.put(key);
  world.catalog.markDeleted('web');
  world.lead({}, { sweepAfterMs: [HOUR_MS, 2 * HOUR_MS] });
  await world.until(web, 'PURGED');
});
afterEach(() => world.assertClean());

it('removes it without blocking the name or reporting residue', async () => {
  const { reusableAfterMs } = world.catalog.stream(web.incarnation)!;
  await world.clock.advance(SWEEP_MS);
  expect(world.store.keys('pstats/')).toEqual(OTHERS);
  expect(world.catalog.stream(web.incarnation)).toMatchObject({ reusableAfterMs });
  expect(world.catalog.log.at(-1)).toMatchObject({ kind: 'recordSweep', objectsFound: 0 });
});

it.each<[string, () => unknown]>([
  ['a new stream of the catalog has the name', () => world.stream('web', 1, 'web/')],
  ['Parseable has created the name again', () => world.recreate('web/')],
  ['the catalog owns pstats', () => world.catalog.create('pstats', 'pstats/')],
])('keeps it if %s', async (_case, change) => {
  await world.clock.advance(30 * MINUTE_MS);
  change();
  await world.clock.advance(2 * SWEEP_MS);
  expect(isKept()).toBe(true);
});

it('keeps it if the name is taken while the delete is prepared', async () => {
  world.onRequest = (request) => {
    if (request.kind === 'listObjects' && request.prefix === CHECKPOINT) world.stream('web', 1, 'web/');
    return undefined;
  };
  await world.clock.advance(2 * SWEEP_MS);
  expect([isKept(), world.owners.length]).toEqual([true, 2]);
});

it('logs a refusal of the store, and leaves it to the next sweep', async () => {
  world.onRequest = ({ kind }) => (kind === 'delete' ? { error: storeError('ACCESS_DENIED') } : undefined);
  await world.clock.advance(SWEEP_MS);
  expect([isKept(), world.terms[0]?.purger.status().retryingSweeps]).toEqual([true, []]);
  expect(world.logged).toContainEqual({ level: 'warn', message: expect.stringContaining('checkpoint') });
  world.onRequest = () => undefined;
  await world.clock.advance(HOUR_MS);
  expect(isKept()).toBe(false);
});
