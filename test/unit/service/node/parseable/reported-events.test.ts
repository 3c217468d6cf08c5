/** What the leader makes of a gateway's reports about the events of deleted streams. */
import { afterEach, beforeEach, expect, it } from 'vitest';
import { readStreamByIncarnation } from '../../../../../src/service/catalog/queries.js';
import type { Command, Incarnation } from '../../../../../src/service/catalog/types.js';
import type { ReportedEvent } from '../../../../../src/shared/vocabulary/late-events.js';
import { HOUR_MS, MINUTE_MS } from '../../../../../src/shared/time-units.js';
import { markDeleted, pause, RAISE_LEVEL, undelete } from '../../catalog/support/memory-catalog.js';
import { World } from '../leader/session-world.js';

let world: World;
let session: number;
let incarnation: Incarnation;

const stream = () => readStreamByIncarnation(world.catalog.store, incarnation)!;
const objection = () => world.service.objectionTo(stream());
const alarms = () => world.service.nodes.alarms().filter(({ kind }) => kind !== 'GATEWAY_GONE');
const report = (...refusedEvents: ReportedEvent[]) =>
  world.keepAlive(session, world.catalog.index, { refusedEvents });

beforeEach(async () => {
  world = new World();
  await world.lead();
  world.apply(RAISE_LEVEL);
  session = world.open({ ttlMs: HOUR_MS }, 'gateway a');
  ({ incarnation } = world.deleted('web'));
});
afterEach(() => world.depose());

it('keeps a stream DELETED until each gateway has heard of the delete, and no longer', async () => {
  await world.keepAlive(session, world.catalog.index - 1);
  expect([world.mayProceed(stream()), objection()]).toEqual([
    false,
    'waits for a report of gateway a that follows the delete',
  ]);
  await report();
  expect([world.freed, objection(), alarms()]).toEqual([['(any)'], undefined, []]);
  await world.lead();
  expect(objection()).toContain('waits for a report of gateway a');
});

it('keeps a stream in use beyond the restart of its gateway, until it has recorded that', async () => {
  await report({ incarnation, agoMs: 0 });
  world.apply({ kind: 'closeSession', sessionId: session, settled: true });
  expect(objection()).toMatch(/still in use.*stream undelete.*purge now web .*--discard-new-writes/);
  await world.clock.advance(1_000);
  expect([stream().lateEvents?.sender, objection(), alarms()]).toEqual(['', undefined, []]);
  expect(stream().purge.paused).toBe(false);
});

it("leaves a pause that 3.0.0 has made for late events, because it may stand for a person's too", async () => {
  const reason = 'it has received events since its delete, and a purge would remove those too';
  world.apply({ kind: 'setPurgePaused', tenant: '', name: 'web', incarnation, paused: true, reason });
  await world.lead();
  await report({ incarnation, agoMs: 0 });
  await world.clock.advance(1_000);
  expect([stream().lateEvents?.sender, stream().purge.paused]).toEqual(['', true]);
});

it("leaves a person's pause when it records the events", async () => {
  world.apply(pause('web', true));
  await report({ incarnation, agoMs: 0 });
  await world.clock.advance(1_000);
  expect([stream().lateEvents?.sender, stream().purge.paused]).toEqual(['', true]);
});

it('records the reports of a gateway that cannot do so itself, once a minute', async () => {
  for (let sent = 0; sent < 18; sent++) {
    await report({ incarnation, agoMs: 0 });
    await world.clock.advance(5_000);
  }
  expect(world.proposed.filter(({ kind }) => kind === 'recordLateEvents')).toHaveLength(2);
});

it.each<readonly [string, readonly Command[]]>([
  [
    'a discard',
    [{ kind: 'retryPurge', tenant: '', name: 'web', incarnation: undefined, discardNewWrites: true }],
  ],
  ['an undelete and another delete', [undelete('web'), markDeleted('web')]],
])('forgets the events after %s', async (_what, commands) => {
  await report({ incarnation, agoMs: 0 });
  for (const command of commands) world.apply(command);
  await report();
  expect([objection(), alarms()]).toEqual([undefined, []]);
});

it('ignores a stream outside the limits of the session', async () => {
  await report();
  const scope = { namePrefixes: ['api'] };
  const limited = world.open({ by: 'team', scope });
  await world.keepAlive(limited, world.catalog.index, { scope, refusedEvents: [{ incarnation, agoMs: 0 }] });
  expect([objection(), alarms()]).toEqual([undefined, []]);
});

it('raises an alarm while a gateway reports refused events, and delays no purge for them', async () => {
  await report({ incarnation, agoMs: 0, refusedForMs: 16 * MINUTE_MS });
  expect(objection()).toBeUndefined();
  expect(alarms()).toMatchObject([
    {
      kind: 'CLIENTS_STILL_SENDING',
      message: expect.stringMatching(/refused the events of web for 16 min.*purge list 'web'/),
    },
  ]);
  await report();
  expect(alarms()).toEqual([]);
});
