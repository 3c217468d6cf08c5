/** The complete helper beside nodes that answer a delete with 202. The leader waits for the end of such a delete, and the helper does not. */
import { expect, it } from 'vitest';
import type { FakeParseable } from '../../../../support/parseable/fake-parseable.js';
import type { Mode } from '../../../../support/parseable/parseable-model.js';
import {
  catalog,
  clock,
  DEADLINE_MS,
  MINUTE_MS,
  node,
  run,
  sessions,
  statusOf,
  useSyncWorld,
} from './sync-world.js';

useSyncWorld();

async function holder(mode: Mode): Promise<FakeParseable> {
  const fake = await node(mode);
  fake.deletesInBackground = true;
  fake.streams.add('web');
  return fake;
}

it.each([
  ['Standalone', 'standaloneNodes'],
  ['Distributed (Ingest)', 'ingestNodes'],
] as const)('a node in mode %s drains with one delete and one deadline', async (mode, flag) => {
  const fake = await holder(mode);
  const drain = catalog.drain('web');
  const sync = run({ [flag]: [fake.url] });
  await clock.advance(DEADLINE_MS - 1_000);
  expect(sessions.holdsUp(fake.url, drain)).toBe(true);
  await clock.advance(10_000);
  expect(sessions.holdsUp(fake.url, drain)).toBe(false);
  expect([fake.deletes.length, statusOf(sync, fake).lastError]).toEqual([1, '']);
});

it('a node that loads the stream again after its delete begins the deadline again', async () => {
  const fake = await holder('Distributed (Ingest)');
  const drain = catalog.drain('web');
  run({ ingestNodes: [fake.url] });
  await clock.advance(3 * MINUTE_MS);
  expect(fake.post('web').status).toBe(409);
  fake.finishDeletes();
  expect(fake.post('web').status).toBe(200);
  await clock.advance(DEADLINE_MS - 1_000);
  expect([sessions.holdsUp(fake.url, drain), fake.deletes.length]).toEqual([true, 2]);
  await clock.advance(MINUTE_MS);
  expect(sessions.holdsUp(fake.url, drain)).toBe(false);
});

it('a query node confirms at once, and its cleared hot tier gets no note', async () => {
  const query = await holder('Distributed (Query)');
  query.hasHotTier = true;
  query.inHotTier.add('web');
  const sync = run({ queryNodes: [query.url] });
  await clock.advance(MINUTE_MS);
  const revision = catalog.emptied('web');
  await clock.advance(1_000);
  expect(sessions.answer(query.url, revision)).toBe('forgotten');
  expect([query.deletes.length, catalog.amendments, statusOf(sync, query).lastError]).toEqual([1, [], '']);
});
