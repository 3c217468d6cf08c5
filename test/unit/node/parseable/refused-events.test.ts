/** EVENTS_REFUSED, from the notes of a gateway to the text of the alarm. */
import { afterEach, beforeEach, expect, it } from 'vitest';
import { readStreamByIncarnation } from '../../../../src/catalog/queries.js';
import type { SessionReport } from '../../../../src/node/api/session-api.js';
import { RecentRefusals } from '../../../../src/parseable/gateway/recent-refusals.js';
import { HOUR_MS } from '../../../../src/shared/time-units.js';
import { create, markDeleted, undelete } from '../../catalog/support/memory-catalog.js';
import { World } from '../leader/session-world.js';

let world: World;
let refusals: RecentRefusals;
let web: number;
let session: number;

beforeEach(async () => {
  world = new World();
  refusals = new RecentRefusals();
  await world.lead();
  session = world.open({ ttlMs: HOUR_MS });
  world.apply(create('web'));
  web = world.catalog.index;
  world.apply(markDeleted('web', { gracePeriodMs: HOUR_MS }));
});
afterEach(() => world.depose());

const streamOf = (incarnation: number) => readStreamByIncarnation(world.catalog.store, incarnation);
const alarm = () => world.service.nodes.alarms()[0]?.message;

async function refuseAfter(ms: number, fields: Partial<SessionReport> = {}): Promise<void> {
  await world.clock.advance(ms);
  const nowMs = world.clock.monotonicMs();
  refusals.note(web, nowMs);
  await world.keepAlive(session, 0, { renewOnly: true, refusedEvents: refusals.report(nowMs), ...fields });
}

it('ignores the first minute, delays no purge, and ends five minutes after the last event', async () => {
  await refuseAfter(50_000);
  await world.clock.advance(20_000);
  expect(alarm()).toBeUndefined();
  await refuseAfter(0);
  expect(world.service.objectionTo(streamOf(web)!)).toBeUndefined();
  await world.clock.advance(290_000);
  expect(alarm()).toContain(`sexton stream undelete 'web' --incarnation ${web}`);
  expect(alarm()).toContain('may stall its other streams');
  await world.clock.advance(10_000);
  expect(alarm()).toBeUndefined();
});

it('ends with an undelete, and does not return with the next delete', async () => {
  await refuseAfter(70_000);
  world.apply(undelete('web'));
  expect(alarm()).toBeUndefined();
  world.apply(markDeleted('web', { gracePeriodMs: HOUR_MS }));
  await world.clock.advance(70_000);
  expect(alarm()).toBeUndefined();
});

it('ignores a stream outside the limits of the session', async () => {
  const scope = { namePrefixes: ['api'] };
  session = world.open({ ttlMs: HOUR_MS, by: 'team', scope });
  await refuseAfter(70_000, { scope });
  expect(alarm()).toBeUndefined();
});

it('reports at most 100 streams, and forgets the silent ones', () => {
  for (let incarnation = 1; incarnation <= 200; incarnation++) refusals.note(incarnation, 0);
  refusals.note(1, 1_000);
  expect(refusals.report(1_000)).toHaveLength(100);
  expect(refusals.report(300_000)).toEqual([{ incarnation: 1, agoMs: 299_000 }]);
});

it('names the newest of many deleted streams too', async () => {
  const others = ['a', 'b', 'c', 'd', 'e', 'newest'].map((name, at) => {
    world.apply(create(name));
    const incarnation = world.catalog.index;
    world.apply(markDeleted(name, { gracePeriodMs: (2 + at) * HOUR_MS }));
    return { incarnation, agoMs: 0 };
  });
  await refuseAfter(70_000, { refusedEvents: others });
  expect(alarm()).toContain('`), newest. ');
});
