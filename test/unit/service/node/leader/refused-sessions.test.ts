/** SESSIONS_REFUSED, and what purges still wait for while a node keeps crashing. */
import { afterEach, beforeEach, expect, it } from 'vitest';
import { RAISE_LEVEL } from '../../catalog/support/memory-catalog.js';
import { DEADLINE_MS, TTL_MS, World } from './session-world.js';

let world: World;
beforeEach(async () => {
  world = new World();
  world.apply(RAISE_LEVEL);
  await world.lead();
});
afterEach(() => world.depose());

it('names the nodes that hold the most, from a refusal until five minutes after it', async () => {
  for (const nodeId of ['a', 'crashing', 'crashing', 'crashing']) world.open({}, nodeId);
  await world.clock.advance(2 * TTL_MS);
  for (const nodeId of ['crashing', 'b', 'b', 'c', 'd', 'e']) world.open({}, nodeId);
  expect(world.service.refusalAlarms()).toEqual([]);
  world.service.noteRefusal('healthy', 'no room');
  expect(world.service.refusalAlarms()).toMatchObject([
    {
      kind: 'SESSIONS_REFUSED',
      message:
        'sessions were refused in the last 5 min, most recently to healthy (no room). These nodes hold the most: ' +
        'crashing (1 open, 3 expired), b (2 open, 0 expired), a (0 open, 1 expired), c (1 open, 0 expired), d (1 open, 0 expired), and 1 more. ' +
        'Stop the nodes that keep crashing, or that open sessions without closing them; their sessions then end by themselves',
    },
  ]);
  await world.clock.advance(300_000);
  expect(world.service.refusalAlarms()).toHaveLength(1);
  await world.clock.advance(1);
  expect(world.service.refusalAlarms()).toEqual([]);
});

it('a purge waits for the deadline of every session from before its drain, but not for later crashes', async () => {
  world.open({ uploadDeadlineMs: 3 * DEADLINE_MS }, 'crashing');
  world.open({}, 'crashing');
  const stream = world.draining('web');
  const crashFor = async (ms: number): Promise<void> => {
    for (let passedMs = 0; passedMs < ms; passedMs += 2_000) {
      world.open({}, 'crashing');
      await world.clock.advance(2_000);
    }
  };
  await crashFor(TTL_MS + 3 * DEADLINE_MS);
  expect(world.mayProceed(stream)).toBe(false);
  await crashFor(DEADLINE_MS);
  expect(world.mayProceed(stream)).toBe(true);
});
