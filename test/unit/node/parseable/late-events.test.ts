/** Events for a deleted stream, from the notes of a gateway to what the leader knows for its last look. */
import { afterEach, beforeEach, expect, it } from 'vitest';
import { readStreamByIncarnation } from '../../../../src/catalog/queries.js';
import type { SessionReport } from '../../../../src/node/api/session-api.js';
import { LateEvents } from '../../../../src/parseable/gateway/late-events.js';
import type { NameState } from '../../../../src/parseable/gateway/stream-states.js';
import { DAY_MS, HOUR_MS } from '../../../../src/shared/time-units.js';
import { create, markDeleted } from '../../catalog/support/memory-catalog.js';
import { World } from '../leader/session-world.js';

let world: World;
let events: LateEvents;
let state: NameState['state'];
let web: number;

/** The name of a stream is its incarnation. */
const keyOf = (incarnation: number) => ({ tenant: '', name: String(incarnation) });
const stream = () => readStreamByIncarnation(world.catalog.store, web)!;
const agoMs = () => world.service.nodes.lateEventAgoMs(stream());

beforeEach(async () => {
  world = new World();
  state = 'DELETED';
  events = new LateEvents({
    get: ({ name }) => ({ state, incarnation: Number(name), purgeAfterMs: 0, reusableAfterMs: 0 }),
  });
  await world.lead();
  world.apply(create('web'));
  web = world.catalog.index;
  world.apply(markDeleted('web', { gracePeriodMs: HOUR_MS }));
});
afterEach(() => world.depose());

async function report(session: number, fields: Partial<SessionReport> = {}): Promise<void> {
  const refusedEvents = events.report(world.clock.monotonicMs());
  await world.keepAlive(session, 0, { renewOnly: true, refusedEvents, ...fields });
}

it('keeps a stream DELETED until the gateway has reported, and then knows the age of its last event', async () => {
  const session = world.open({ ttlMs: HOUR_MS }, 'gateway a');
  expect([world.service.objectionTo(stream()), agoMs()]).toEqual([
    'waits for a report of gateway a',
    Infinity,
  ]);
  events.note(keyOf(web), world.clock.monotonicMs());
  await world.clock.advance(600_000);
  await report(session);
  await world.clock.advance(2_000);
  expect(world.service.objectionTo(stream())).toBeUndefined();
  expect(agoMs()).toBeCloseTo(602_000, -3);
  expect(world.service.nodes.alarms()).toEqual([]);
});

it('ignores a stream outside the limits of the session', async () => {
  const scope = { namePrefixes: ['api'] };
  events.note(keyOf(web), world.clock.monotonicMs());
  await report(world.open({ ttlMs: HOUR_MS, by: 'team', scope }), { scope });
  expect(agoMs()).toBe(Infinity);
});

it('reports the 100 streams with the newest events, as long as their age fits', () => {
  for (let incarnation = 1; incarnation <= 200; incarnation++) events.note(keyOf(incarnation), 0);
  events.note(keyOf(1), DAY_MS);
  expect(events.report(DAY_MS)).toHaveLength(100);
  expect(events.report(50 * DAY_MS)).toEqual([{ incarnation: 1, agoMs: 49 * DAY_MS }]);
});

it('reports only DELETED streams', () => {
  events.note(keyOf(1), 0);
  state = 'ACTIVE';
  events.note(keyOf(2), 0);
  expect(events.report(0)).toEqual([]);
});
