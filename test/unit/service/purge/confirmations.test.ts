/** P15: the purge of a stream that nodes must confirm. */
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { readReceipt } from '../../../../src/service/catalog/purges/receipts.js';
import type { StreamRecord } from '../../../../src/service/catalog/types.js';
import type { NodesVerdict } from '../../../../src/service/purge/purge-cluster.js';
import { amend } from '../catalog/support/memory-catalog.js';
import { MINUTE_MS, once } from './new-incarnation-scene.js';
import { PurgeWorld, stagedKey, streamJson } from './purge-world.js';

let world: PurgeWorld;
let dead: StreamRecord;

/** The answer counts only for the current round. */
function answer(verdict: NodesVerdict): void {
  const round = world.catalog.stream(dead.incarnation)?.revision;
  world.catalog.nodesVerdict = ({ purge }) => (purge.emptied?.revision === round ? verdict : 'awaited');
}

async function expectWaitInRound(round: number): Promise<void> {
  await world.clock.advance(5 * MINUTE_MS);
  expect([world.state(dead), world.catalog.count('markEmptied')]).toEqual(['PURGING', round]);
  expect(world.store.keys('app/')).toEqual([]);
}

async function purgedAfter(verdict: NodesVerdict) {
  answer(verdict);
  await world.until(dead, 'PURGED', MINUTE_MS);
  return world.catalog.log.find(({ kind }) => kind === 'markPurged');
}

beforeEach(async () => {
  world = new PurgeWorld();
  world.catalog.nodesVerdict = () => 'awaited';
  dead = world.stream('app', 0, 'app/');
  world.store.put(stagedKey(0));
  world.catalog.markDeleted('app');
  world.lead();
  await expectWaitInRound(1);
});
afterEach(() => world.assertClean());

describe('an emptied stream', () => {
  it('waits without a slot, and keeps its exact counts under the next leader', async () => {
    expect(world.terms[0]?.purger.status().active).toEqual([]);
    world.terms[0]?.leader.depose();
    world.lead();
    await expectWaitInRound(1);
    expect(await purgedAfter('forgotten')).toMatchObject({ objectsDeleted: 3, countsExact: true });
  });

  it('is purged and confirmed again if an object has appeared', async () => {
    world.store.put(stagedKey(1));
    answer('forgotten');
    await expectWaitInRound(2);
    expect(await purgedAfter('forgotten')).toMatchObject({ objectsDeleted: 4 });
  });

  it('is kept if somebody puts it back, until an operator discards it', async () => {
    world.store.put('app/.stream/.stream.json', streamJson(dead.createTimeMs - MINUTE_MS));
    world.store.put(stagedKey(0));
    answer('forgotten');
    await world.clock.advance(5 * MINUTE_MS);
    world.catalog.retry('app');
    await world.clock.advance(5 * MINUTE_MS);
    expect(world.catalog.stream(dead.incarnation)?.purge.blockedReason).toBe('STREAM_REBORN');
    expect(world.store.keys('app/')).toHaveLength(2);
    world.catalog.retry('app', true);
    await expectWaitInRound(2);
  });

  it('is confirmed again if a node has kept it, although the prefix is empty', async () => {
    answer('occupied');
    await expectWaitInRound(2);
  });

  it('waits for a session that begins during the last listing', async () => {
    once(
      world,
      (request) => request.kind === 'listObjects' && request.prefix === 'app/',
      () => answer('awaited'),
    );
    answer('forgotten');
    await expectWaitInRound(1);
    await purgedAfter('forgotten');
  });

  it('spares a new stream, which ends the purge only when all nodes have answered', async () => {
    const keys = world.recreate('app/');
    await world.clock.advance(5 * MINUTE_MS);
    expect(world.state(dead)).toBe('PURGING');
    await purgedAfter('occupied');
    expect(world.store.keys('app/')).toEqual(keys);
  });

  it('stays PURGING while it is held', async () => {
    world.catalog.hold('app');
    answer('forgotten');
    await expectWaitInRound(1);
    world.catalog.release('app');
    await world.until(dead, 'PURGED', MINUTE_MS);
  });
});

describe('an early discard', () => {
  function discardedStream(): StreamRecord {
    const stream = world.stream('web', 1, 'web/');
    world.catalog.markDeleted('web');
    world.catalog.retry('web', true);
    return stream;
  }
  const purgeOf = ({ incarnation }: StreamRecord) => world.catalog.stream(incarnation)?.purge;

  it('does not cover a copy that is put into the emptied folder, but a second one does, and lasts', async () => {
    const stream = discardedStream();
    const keys = world.store.keys('web/');
    await world.clock.advance(5 * MINUTE_MS);
    for (const key of keys) world.store.put(key, streamJson(stream.createTimeMs - MINUTE_MS));
    world.catalog.nodesVerdict = ({ name, purge }) =>
      name === 'web' && purge.emptied && !purge.wasEmptied ? 'occupied' : 'awaited';
    await world.clock.advance(5 * MINUTE_MS);
    expect([purgeOf(stream)?.blockedReason, world.store.keys('web/')]).toEqual(['STREAM_REBORN', keys]);
    world.catalog.retry('web', true);
    await world.clock.advance(5 * MINUTE_MS);
    expect([purgeOf(stream)?.discardNewWrites, world.store.keys('web/')]).toEqual([true, []]);
  });

  it('ends when a standalone node has emptied the folder, and is still named in the receipt', async () => {
    const stream = discardedStream();
    const { incarnation } = stream;
    world.catalog.must({ kind: 'beginDrain', incarnation });
    const deletedByNode = { objects: 3, bytes: 3 };
    world.catalog.must({
      kind: 'amendReceipt',
      tenant: '',
      name: 'web',
      incarnation,
      deletedByNode,
      mayRemain: [],
      nodeFinished: true,
    });
    expect(purgeOf(stream)).toMatchObject({ wasEmptied: true, discardNewWrites: false });
    for (const key of world.store.keys('web/')) world.store.remove(key);
    world.catalog.nodesVerdict = ({ name }) => (name === 'web' ? 'forgotten' : 'awaited');
    await world.until(stream, 'PURGED', MINUTE_MS);
    expect(readReceipt(world.catalog.reader, 1)?.discardedNewWrites).toBe(true);
  });
});

it('a stream with a prefix that Parseable cannot know needs no confirmation', async () => {
  const other = world.stream('other', 1);
  world.catalog.markDeleted('other');
  await world.until(other, 'PURGED', MINUTE_MS);
  expect(world.catalog.count('markEmptied')).toBe(1);
});

it.each([
  ['a complete stream', 1, 'BLOCKED'],
  ['only metadata', 0, 'DONE'],
])('a folder that a standalone node has emptied has %s again', async (_what, objects, phase) => {
  const { incarnation } = world.stream('web', objects, 'web/');
  world.catalog.nodesVerdict = () => 'forgotten';
  world.catalog.sessionsDrained = () => false;
  world.catalog.markDeleted('web');
  await world.clock.advance(MINUTE_MS);
  expect(
    world.catalog.apply(
      amend('web', incarnation, { deletedByNode: { objects: 3, bytes: 3 }, nodeFinished: true }),
    ).ok,
  ).toBe(true);
  world.catalog.sessionsDrained = () => true;
  await world.clock.advance(5 * MINUTE_MS);
  expect(world.catalog.stream(incarnation)?.purge.phase).toBe(phase);
});
