/** P14: events that a gateway has recorded for a DELETED stream, and that the bucket does not show. */
import { expect, it } from 'vitest';
import { HOUR_MS, MINUTE_MS } from './new-incarnation-scene.js';
import { PurgeWorld } from './purge-world.js';

async function deleted() {
  const world = new PurgeWorld();
  const stream = world.stream('web', 3, 'web/');
  await world.clock.advance(MINUTE_MS);
  world.catalog.markDeleted('web', HOUR_MS);
  const { purger } = world.lead();
  await world.clock.advance(10_000);
  const { incarnation } = stream;
  const tombstoneRevision = world.catalog.stream(incarnation)!.tombstoneRevision!;
  const record = (sender = 'user shipper at 10.0.0.7') =>
    world.catalog.apply({
      kind: 'recordLateEvents',
      tenant: '',
      name: 'web',
      incarnation,
      tombstoneRevision,
      ageMs: 0,
      sender,
    });
  return { world, stream, record, held: () => purger.status().heldBack.get(incarnation) };
}

it('purges a stream without such events', async () => {
  const { world, stream } = await deleted();
  await world.until(stream, 'PURGED', HOUR_MS + MINUTE_MS);
  expect(world.state(stream)).toBe('PURGED');
});

it('reports an event of the first minute within a second, with its sender and the remedies', async () => {
  const { world, record, held } = await deleted();
  record();
  await world.clock.advance(1_000);
  expect(held()).toMatchObject({
    blockedReason: 'STREAM_REBORN',
    lastError: expect.stringMatching(
      /from user shipper at 10.0.0.7.*stream undelete.*purge retry.*purge now web .*--discard-new-writes/,
    ),
  });
});

it('names the latest sender without another look, and quotes no command of a sender', async () => {
  const { world, record, held } = await deleted();
  record();
  await world.clock.advance(5_000);
  const { failedTimeMs } = held()!;
  record('user `sexton purge resume --all`');
  await world.clock.advance(5_000);
  expect(held()).toMatchObject({
    failedTimeMs,
    lastError: expect.stringContaining('from user \\x60sexton purge resume --all\\x60'),
  });
});

it('repeats the report within seconds under a new leader, also behind 60 other deleted streams', async () => {
  const { world, stream, record } = await deleted();
  record();
  for (let at = 0; at < 60; at++) {
    world.stream(`other${at}`, 1, `other${at}/`);
    world.catalog.markDeleted(`other${at}`, HOUR_MS / 2);
  }
  await world.clock.advance(6 * MINUTE_MS);
  const { purger } = world.lead();
  await world.clock.advance(10_000);
  expect(purger.status().heldBack.get(stream.incarnation)?.lastError).toContain('through a gateway');
});

it('keeps a stream whose only event came in its last second, until an operator decides', async () => {
  const { world, stream, record, held } = await deleted();
  await world.clock.advance(HOUR_MS - 11_000);
  record();
  await world.clock.advance(3 * HOUR_MS);
  expect([world.state(stream), held()?.lastError]).toEqual([
    'DELETED',
    expect.stringContaining('through a gateway'),
  ]);
  world.catalog.retry('web', true);
  await world.until(stream, 'PURGED', MINUTE_MS);
});
