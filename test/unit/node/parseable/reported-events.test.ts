/** What the leader makes of a gateway's reports about the events of deleted streams. */
import { afterEach, beforeEach, expect, it } from 'vitest';
import { levelOf } from '../../../../src/catalog/features.js';
import { readStreamByIncarnation } from '../../../../src/catalog/queries.js';
import type { Command, Incarnation } from '../../../../src/catalog/types.js';
import type { ReportedEvent } from '../../../../src/shared/late-events.js';
import { HOUR_MS, MINUTE_MS } from '../../../../src/shared/time-units.js';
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
  world.apply({ kind: 'raiseFeatureLevel', level: levelOf('recordLateEvents') - 1, programVersion: '2.0.0' });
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
  world.apply(RAISE_LEVEL);
  await world.lead();
  expect(objection()).toContain('waits for a report of gateway a');
});

it('waits for the uploads of an earlier delete if a restart during an upgrade may have lost its report', async () => {
  await report();
  await world.clock.advance(1_000);
  await world.lead();
  const later = world.deleted('api');
  await report();
  expect([objection(), world.service.objectionTo(later)]).toEqual([
    expect.stringContaining('until the bucket shows'),
    undefined,
  ]);
  await world.clock.advance(5 * MINUTE_MS);
  expect(objection()).toBeUndefined();
});

it('keeps a stream in use beyond the restart of its gateway, and records that when the level has risen', async () => {
  await report({ incarnation, agoMs: 0 });
  world.apply({ kind: 'closeSession', sessionId: session, settled: true });
  await world.clock.advance(MINUTE_MS);
  const remedies = /still in use.*stream undelete.*purge now web .*--discard-new-writes/;
  expect(objection()).toMatch(remedies);
  expect(alarms()).toMatchObject([{ kind: 'PURGE_BLOCKED', message: expect.stringMatching(remedies) }]);
  world.apply(RAISE_LEVEL);
  await world.clock.advance(1_000);
  expect([stream().lateEvents?.sender, objection(), alarms()]).toEqual(['', undefined, []]);
  expect(stream().purge.paused).toBe(false);
});

it('pauses only a stream in use while the level allows no record, so that a restart forgets nothing', async () => {
  const idle = world.deleted('api');
  await report({ incarnation, agoMs: 0 });
  await world.clock.advance(1_000);
  await world.lead();
  await report();
  await world.clock.advance(10_000);
  expect(alarms()).toMatchObject([{ kind: 'PURGE_BLOCKED' }]);
  world.apply(pause('web', false));
  expect(objection()).toContain('still in use');
  world.apply(RAISE_LEVEL);
  await world.clock.advance(1_000);
  expect(stream()).toMatchObject({ lateEvents: { sender: '' }, purge: { paused: false } });
  expect(readStreamByIncarnation(world.catalog.store, idle.incarnation)?.purge.paused).toBe(false);
});

it("keeps its pause after a discard, because it may stand for a person's pause too", async () => {
  await report({ incarnation, agoMs: 0 });
  await world.clock.advance(1_000);
  world.apply(pause('web', true));
  world.apply({ kind: 'retryPurge', tenant: '', name: 'web', incarnation, discardNewWrites: true });
  await world.clock.advance(1_000);
  expect(stream().purge.paused).toBe(true);
});

it("leaves a person's pause when it records the events", async () => {
  world.apply(pause('web', true));
  await report({ incarnation, agoMs: 0 });
  world.apply(RAISE_LEVEL);
  await world.clock.advance(1_000);
  expect([stream().lateEvents?.sender, stream().purge.paused]).toEqual(['', true]);
});

it('records the reports of a gateway that cannot do so itself, once a minute', async () => {
  world.apply(RAISE_LEVEL);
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
