/** Which purges a session's report is about: the meaning of its drained revision, and the limits of its principal. */
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { readCurrent } from '../../../../../src/service/catalog/queries.js';
import { isWithinScope } from '../../../../../src/service/catalog/sessions/scope.js';
import {
  beginDrain,
  create,
  markDeleted,
  RAISE_LEVEL,
  undelete,
} from '../../catalog/support/memory-catalog.js';
import { World } from './session-world.js';

let world: World;
beforeEach(async () => {
  world = new World();
  await world.lead();
  world.apply(RAISE_LEVEL);
});
afterEach(() => world.depose());

describe("a report of the tombstone's revision", () => {
  it('lets the purge begin if it counts deletes', async () => {
    const id = world.open();
    const dead = world.draining('app');
    expect(world.mayProceed(dead)).toBe(false);
    const behind = await world.keepAlive(id, dead.tombstoneRevision! - 1, { countsDeletes: true });
    expect([behind.awaitedRevision, world.freed]).toEqual([dead.tombstoneRevision, []]);
    const drained = await world.keepAlive(id, dead.tombstoneRevision!, { countsDeletes: true });
    expect([drained.awaitedRevision, world.freed]).toEqual([undefined, ['app']]);
  });

  it.each([
    ['does not count deletes', false, false],
    ['comes from a session that covers earlier drains', true, true],
  ])('is not enough if it %s', async (_, coversEarlier, countsDeletes) => {
    const id = world.open({ coversEarlier });
    const dead = world.draining('app');
    await world.keepAlive(id, dead.tombstoneRevision!, { countsDeletes });
    expect(world.mayProceed(dead)).toBe(false);
    await world.keepAlive(id, dead.drainRevision!, { countsDeletes });
    expect(world.freed).toEqual(['app']);
  });

  it('does not count for a later delete of the same stream', async () => {
    const id = world.open();
    world.apply(create('app'));
    const incarnation = world.catalog.index;
    world.apply(markDeleted('app'));
    world.apply(undelete('app'));
    await world.keepAlive(id, world.catalog.index, { countsDeletes: true });
    world.apply(markDeleted('app'));
    world.apply(beginDrain(incarnation));
    expect(world.mayProceed(readCurrent(world.catalog.store, '', 'app')!)).toBe(false);
  });
});

describe('a report that a member has held', () => {
  const objection = 'another store';
  const tooLate = { reason: 'UNREACHABLE' };

  beforeEach(() => world.clock.advance(2_000));

  it('withdraws nothing that a newer one has said', async () => {
    const id = world.open();
    const [deleted, dead] = [world.deleted('web'), world.draining('app')];
    const takenUp = [{ incarnation: dead.incarnation, lastSeenTimeMs: 1 }];
    await world.keepAlive(id, dead.drainRevision!, { takenUp, objection });
    // A lower revision must not get INVALID_ARGUMENT, which would make the holder give up its session.
    for (const drained of [dead.drainRevision!, id])
      await expect(world.keepAlive(id, drained, {}, 1_000)).rejects.toMatchObject(tooLate);
    expect([world.mayProceed(deleted), world.mayProceed(dead)]).toEqual([false, false]);
  });

  it('may repeat the newest one, which does not become older by that', async () => {
    const id = world.open();
    await world.keepAlive(id, id, { objection });
    await world.keepAlive(id, id, { objection }, 1_500);
    await expect(world.keepAlive(id, id, {}, 1_000)).rejects.toMatchObject(tooLate);
  });

  it('only renews the lease if it is from before the election', async () => {
    const id = world.open({ coversEarlier: true }, 'http://ingest-1');
    const [deleted, dead] = [world.deleted('web'), world.draining('app')];
    await world.lead();
    await world.clock.advance(1_000);
    const { leaseMs } = await world.keepAlive(id, dead.drainRevision!, {}, 1_001);
    expect(world.service.list()[0]!.leaseRemainingMs).toBeGreaterThan(leaseMs - 1_000);
    expect([world.mayProceed(deleted), world.mayProceed(dead)]).toEqual([false, false]);
    await world.keepAlive(id, dead.drainRevision!, {}, 1_000);
    expect([world.mayProceed(deleted), world.mayProceed(dead)]).toEqual([true, true]);
  });

  it('must be repeated if it is from before the election and objects', async () => {
    const id = world.open();
    await world.lead();
    await expect(world.keepAlive(id, id, { objection }, 1)).rejects.toMatchObject(tooLate);
  });
});

describe('a session of a limited principal', () => {
  const scope = { namePrefixes: ['web-'] };

  it('delays only purges within its limits, also under the next leader', async () => {
    const id = world.open({ scope });
    const [own, foreign] = [world.draining('web-a'), world.draining('db')];
    await world.lead();
    expect([own, foreign].map((stream) => world.mayProceed(stream))).toEqual([false, true]);
    const takenUp = [own, foreign].map(({ incarnation }) => ({ incarnation, lastSeenTimeMs: 1 }));
    await world.keepAlive(id, world.catalog.index, { scope, takenUp });
    expect([own, foreign].map((stream) => world.mayProceed(stream))).toEqual([false, true]);
  });

  it('is not renewed after the limits were widened', async () => {
    const id = world.open({ scope });
    await world.keepAlive(id, id, { scope: { tenants: ['acme'], namePrefixes: ['web-eu-'] } });
    await expect(world.keepAlive(id, id, { scope: { namePrefixes: ['web'] } })).rejects.toMatchObject({
      reason: 'SESSION_EXPIRED',
    });
  });

  it.each([
    [undefined, undefined, true],
    [undefined, { namePrefixes: [''] }, true],
    [undefined, { tenants: ['a'] }, false],
    [undefined, { namePrefixes: ['a'] }, false],
    [{ tenants: ['a'] }, { tenants: ['a', 'b'] }, true],
    [{ tenants: ['a', 'c'] }, { tenants: ['a', 'b'] }, false],
    [{ namePrefixes: ['ab', 'c'] }, { namePrefixes: ['a'] }, false],
  ])('has the limits %j within %j: %s', (inner, outer, expected) => {
    expect(isWithinScope(inner, outer)).toBe(expected);
  });
});
