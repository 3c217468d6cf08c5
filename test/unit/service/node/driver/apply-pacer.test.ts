import { describe, expect, it } from 'vitest';
import { ApplyPacer } from '../../../../../src/service/node/driver/apply-pacer.js';
import { VirtualClock } from '../../../../support/clocks.js';

const INTERVAL_MS = 20;

/** A pacer that has just handed over entry 1. */
function busyPacer(intervalMs = INTERVAL_MS) {
  const clock = new VirtualClock();
  const batches: number[][] = [];
  const caller = { waits: false };
  const pacer = new ApplyPacer({
    applier: {
      enqueue: (entries) => void batches.push(entries.map(({ index }) => index)),
      idle: () => Promise.resolve(),
    },
    clock,
    intervalMs,
    isAwaited: () => caller.waits,
  });
  let index = 0;
  const commit = (count: number): void => {
    for (let left = count; left > 0; left--)
      pacer.enqueue([{ index: ++index, term: 1, payload: { kind: 'noop' } }]);
  };
  commit(1);
  return { pacer, clock, batches, caller, commit };
}

describe('ApplyPacer', () => {
  it('gathers entries until the interval has passed', () => {
    const { clock, batches, commit } = busyPacer();
    commit(1);
    clock.advanceSync(INTERVAL_MS - 1);
    commit(1);
    expect(batches).toEqual([[1]]);
    clock.advanceSync(1);
    expect(batches).toEqual([[1], [2, 3]]);
  });

  it('does not delay the first entry after a pause', () => {
    const { clock, batches, commit } = busyPacer();
    clock.advanceSync(INTERVAL_MS);
    commit(1);
    expect(batches).toEqual([[1], [2]]);
  });

  it('holds nothing while a caller waits, and keeps the order', () => {
    const { batches, caller, commit } = busyPacer();
    commit(1);
    caller.waits = true;
    commit(2);
    expect(batches).toEqual([[1], [2, 3], [4]]);
  });

  it('holds at most 128 entries', () => {
    const { batches, commit } = busyPacer();
    commit(130);
    expect(batches.map(({ length }) => length)).toEqual([1, 128]);
  });

  it('holds nothing without an interval', () => {
    const { batches, commit } = busyPacer(0);
    commit(1);
    expect(batches).toEqual([[1], [2]]);
  });

  it('is idle only when it holds nothing', async () => {
    const { pacer, batches, commit } = busyPacer();
    commit(1);
    await pacer.idle();
    expect(batches).toEqual([[1], [2]]);
  });

  it('never hands over what was discarded', () => {
    const { pacer, clock, batches, commit } = busyPacer();
    commit(1);
    pacer.discard();
    clock.advanceSync(INTERVAL_MS);
    expect(batches).toEqual([[1]]);
  });
});
