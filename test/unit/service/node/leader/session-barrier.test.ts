/** P3: which purges wait for which sessions. */
import { describe, expect, it } from 'vitest';
import type { SessionRecord, StreamRecord } from '../../../../../src/service/catalog/types.js';
import type { TakenUpStream } from '../../../../../src/service/node/api/session-api.js';
import { SessionBarrier } from '../../../../../src/service/node/leader/session-barrier.js';

const stream = (incarnation: number, drainRevision: number, discardNewWrites = false): StreamRecord =>
  ({ incarnation, drainRevision, purge: { discardNewWrites } }) as StreamRecord;

const named = (incarnation: number, lastSeenTimeMs = 1_000): TakenUpStream => ({
  incarnation,
  lastSeenTimeMs,
});

type SessionState = SessionRecord['state'];

const session = (
  id: number,
  nodeId: string,
  state: SessionState = 'OPEN',
): Pick<SessionRecord, 'id' | 'nodeId' | 'state'> => ({ id, nodeId, state });

/** Everything up to 1,000 is applied here. */
function covered(): SessionBarrier {
  const barrier = new SessionBarrier();
  barrier.cover(1_000);
  return barrier;
}

describe('a purge', () => {
  it('waits for sessions that opened before its drain began and have not drained it', () => {
    const barrier = covered();
    expect(barrier.readyToBegin(stream(1, 50))).toBe(true);
    barrier.set(session(10, 'a'), 10);
    barrier.set(session(60, 'b'), 60);
    expect(barrier.readyToBegin(stream(1, 50))).toBe(false);
    // Opened after the drain began: its holder has seen the stream dead from the first moment.
    expect(barrier.waitingFor(stream(1, 50))).toMatchObject({
      count: 1,
      nodeIds: ['a'],
      silentNodeIds: [],
      takenUp: [],
    });
    barrier.set(session(10, 'a'), 49);
    expect(barrier.takeFreed()).toEqual([]);
    barrier.set(session(10, 'a'), 50);
    expect(barrier.takeFreed()).toEqual([1]);
    expect(barrier.takeFreed()).toEqual([]);
    expect(barrier.readyToBegin(stream(1, 50))).toBe(true);
  });

  it('names the nodes that are silent: all that they hold has expired', () => {
    const barrier = covered();
    barrier.set(session(10, 'a'), 10);
    barrier.set(session(11, 'b', 'EXPIRED'), 11);
    barrier.set(session(12, 'b'), 12);
    expect(barrier.waitingFor(stream(1, 50))).toMatchObject({ nodeIds: ['a', 'b'], silentNodeIds: [] });
    barrier.set(session(10, 'a', 'EXPIRED'), 10);
    expect(barrier.waitingFor(stream(1, 50))).toMatchObject({ nodeIds: ['a', 'b'], silentNodeIds: ['a'] });
  });

  it('waits for a session that covers earlier drains, although it opened after the drain began', () => {
    const barrier = covered();
    barrier.set(session(60, 'helper'), 0);
    expect(barrier.readyToBegin(stream(1, 50))).toBe(false);
    expect(barrier.waitingFor(stream(1, 50))).toMatchObject({ count: 1, nodeIds: ['helper'] });
    barrier.set(session(60, 'helper'), 50);
    expect(barrier.takeFreed()).toEqual([1]);
  });

  it('is freed when the lowest watermark is back at its old value after a new session lowered it', () => {
    const barrier = covered();
    barrier.set(session(60, 'a'), 60);
    expect(barrier.takeFreed()).toEqual([]);
    // Nobody has asked about a purge yet: nothing is looked through.
    barrier.set(session(70, 'helper'), 0);
    expect(barrier.readyToBegin(stream(1, 50))).toBe(false);
    barrier.set(session(70, 'helper'), 60);
    expect(barrier.takeFreed()).toEqual([1]);
    expect(barrier.takeFreed()).toEqual([]);
  });

  it('is freed by the end of the last session that it waits for', () => {
    const barrier = covered();
    barrier.set(session(1, 'a'), 1);
    barrier.set(session(2, 'b'), 2);
    barrier.readyToBegin(stream(9, 50));
    barrier.delete(1);
    expect(barrier.takeFreed()).toEqual([]);
    barrier.delete(2);
    expect(barrier.takeFreed()).toEqual([9]);
  });

  it('is not free beyond what is covered: a session may have opened just before its drain began', () => {
    const barrier = new SessionBarrier();
    expect(barrier.readyToBegin(stream(1, 1))).toBe(false);
    barrier.cover(5);
    expect(barrier.takeFreed()).toEqual([1]);
    expect(barrier.readyToBegin(stream(2, 6))).toBe(false);
    barrier.set(session(5, 'a'), 5);
    barrier.cover(6);
    expect(barrier.takeFreed()).toEqual([]);
    expect(barrier.readyToBegin(stream(2, 6))).toBe(false);
  });

  it('that was paused is not reported as ready', () => {
    const barrier = covered();
    barrier.set(session(1, 'a'), 1);
    barrier.readyToBegin(stream(9, 50));
    barrier.streamChanged(stream(9, 50));
    expect(barrier.waitingPurges).toBe(0);
    barrier.delete(1);
    expect(barrier.takeFreed()).toEqual([]);
  });

  it('names at most twenty nodes, each once, the furthest behind first', () => {
    const barrier = covered();
    for (let at = 1; at <= 30; at++) barrier.set(session(at, `node-${Math.ceil(at / 2)}`), at);
    for (let at = 100; at <= 130; at++) barrier.set(session(at, `late-${at}`), at);
    const { count, nodeIds } = barrier.waitingFor(stream(1, 125));
    expect(count).toBe(30 + 25);
    expect(nodeIds).toHaveLength(20);
    expect(nodeIds.slice(0, 2)).toEqual(['node-1', 'node-2']);
    expect(new Set(nodeIds).size).toBe(20);
  });
});

describe('a stream that a node has taken up again', () => {
  it('waits, and holds up no other that drained at the same revision or before', () => {
    const barrier = covered();
    barrier.set(session(10, 'a'), 100, [named(1)]);
    expect(barrier.readyToBegin(stream(1, 50))).toBe(false);
    expect(barrier.readyToBegin(stream(2, 50))).toBe(true);
    expect(barrier.readyToBegin(stream(3, 100))).toBe(true);
    expect(barrier.waitingFor(stream(1, 50))).toEqual({
      count: 0,
      ids: [],
      nodeIds: [],
      silentNodeIds: [],
      takenUp: [{ nodeId: 'a', lastSeenTimeMs: 1_000 }],
    });
    expect(barrier.takenUpBy(10)).toBe(1);
  });

  it('is freed when the last session that named it stops naming it, or ends', () => {
    const barrier = covered();
    barrier.set(session(10, 'a'), 100, [named(1), named(2)]);
    barrier.set(session(20, 'b'), 100, [named(1)]);
    barrier.readyToBegin(stream(1, 50));
    barrier.readyToBegin(stream(2, 50));
    barrier.set(session(10, 'a'), 100, [named(2)]);
    expect(barrier.takeFreed()).toEqual([]);
    barrier.set(session(20, 'b'), 100);
    expect(barrier.takeFreed()).toEqual([1]);
    barrier.delete(10);
    expect(barrier.takeFreed()).toEqual([2]);
  });

  it('is not free in between, where one report moves the revision and names it', () => {
    const barrier = covered();
    barrier.set(session(10, 'a'), 10);
    barrier.readyToBegin(stream(1, 50));
    barrier.set(session(10, 'a'), 60, [named(1)]);
    expect(barrier.takeFreed()).toEqual([]);
    expect(barrier.readyToBegin(stream(1, 50))).toBe(false);
  });

  it('is not waited for once new writes are discarded; sessions that have not drained it are', () => {
    const barrier = covered();
    barrier.set(session(10, 'a'), 40, [named(1)]);
    barrier.set(session(20, 'b'), 100, [named(1)]);
    const discarded = stream(1, 50, true);
    barrier.readyToBegin(stream(1, 50));
    barrier.streamChanged(discarded);
    expect(barrier.readyToBegin(discarded)).toBe(false);
    expect(barrier.waitingFor(discarded)).toMatchObject({
      count: 1,
      nodeIds: ['a'],
      silentNodeIds: [],
      takenUp: [],
    });
    barrier.set(session(10, 'a'), 50, [named(1)]);
    expect(barrier.takeFreed()).toEqual([1]);
    expect(barrier.readyToBegin(discarded)).toBe(true);
    expect(barrier.readyToBegin(stream(1, 50))).toBe(false);
  });

  it('counts as still sent to whatever else holds it up', () => {
    const barrier = covered();
    barrier.set(session(10, 'a'), 40, [named(1), named(2)]);
    barrier.readyToBegin(stream(1, 30));
    barrier.readyToBegin(stream(2, 50));
    barrier.readyToBegin(stream(3, 60));
    expect([barrier.waitingPurges, barrier.stillSentTo]).toEqual([3, [1, 2]]);
    barrier.set(session(10, 'a'), 55, [named(1), named(2)]);
    expect(barrier.stillSentTo).toEqual([1, 2]);
    barrier.streamChanged(stream(1, 30, true));
    expect(barrier.readyToBegin(stream(1, 30, true))).toBe(true);
    expect(barrier.stillSentTo).toEqual([2]);
  });

  it('shows at most twenty nodes, the latest first', () => {
    const barrier = covered();
    for (let at = 1; at <= 30; at++) barrier.set(session(at, `node-${at}`), 100, [named(7, at * 10)]);
    const { count, takenUp } = barrier.waitingFor(stream(7, 50));
    expect(count).toBe(0);
    expect(takenUp).toHaveLength(20);
    expect(takenUp[0]).toEqual({ nodeId: 'node-30', lastSeenTimeMs: 300 });
    expect(takenUp.at(-1)).toEqual({ nodeId: 'node-11', lastSeenTimeMs: 110 });
  });
});

it('the expired session of a writer delays a purge, but no alarm has to examine it', () => {
  const barrier = covered();
  barrier.set(session(1, 'writer', 'EXPIRED'), 1, [], false, true);
  expect(barrier.readyToBegin(stream(1, 50))).toBe(false);
  barrier.set(session(2, 'writer'), 2, [], false, true);
  barrier.set(session(3, 'gateway', 'EXPIRED'), 3);
  expect(barrier.undrainedBy(stream(1, 50))).toEqual([{ id: 2 }, { id: 3 }]);
});
