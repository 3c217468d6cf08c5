/** P14: events that a gateway has accepted for a DELETED stream, and that the bucket does not show. */
import { expect, it } from 'vitest';
import { HOUR_MS, MINUTE_MS } from './new-incarnation-scene.js';
import { PurgeWorld } from './purge-world.js';

function deleted(eventAfterMs: number) {
  const world = new PurgeWorld();
  world.catalog.enableGuards();
  const stream = world.stream('web', 3, 'web/');
  const eventMs = world.clock.wallMs() + eventAfterMs;
  world.catalog.markDeleted('web', HOUR_MS);
  world.catalog.lateEventAgoMs = () =>
    world.clock.wallMs() < eventMs ? Infinity : world.clock.wallMs() - eventMs;
  const { purger } = world.lead();
  return { world, stream, doubt: () => purger.status().heldBack.get(stream.incarnation)?.lastError };
}

it('purges a stream whose last event came in the first minute', async () => {
  const { world, stream } = deleted(50_000);
  await world.until(stream, 'PURGED', HOUR_MS + MINUTE_MS);
  expect(world.state(stream)).toBe('PURGED');
});

it('reports a later event within minutes, with both remedies', async () => {
  const { world, doubt } = deleted(70_000);
  await world.clock.advance(6 * MINUTE_MS);
  expect(doubt()).toMatch(/through a gateway.*stream undelete.*--discard-new-writes/);
});

it('repeats the report within seconds under a new leader, also behind 60 other deleted streams', async () => {
  const { world, stream } = deleted(70_000);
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
  const { world, stream, doubt } = deleted(HOUR_MS - 1_000);
  await world.clock.advance(3 * HOUR_MS);
  expect([world.state(stream), doubt()]).toEqual(['DELETED', expect.stringContaining('through a gateway')]);
  world.catalog.retry('web', true);
  await world.until(stream, 'PURGED', MINUTE_MS);
});
