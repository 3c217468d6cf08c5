import { setImmediate as nextTurn } from 'node:timers/promises';
import { describe, expect, it } from 'vitest';
import { LoopTurns } from '../../../../../src/service/objectstore/pacing/loop-turns.js';
import { VirtualClock } from '../../../../support/clocks.js';

/** Two steps, of which the first takes `stepMs`, on a node where writes wait. */
async function afterOneStep(stepMs: number) {
  const clock = new VirtualClock();
  const state = { areWritesWaiting: true, hasSecondRun: false };
  const turns = new LoopTurns(clock, () => state.areWritesWaiting);
  void turns.take().then(() => clock.advanceSync(stepMs));
  void turns.take().then(() => (state.hasSecondRun = true));
  const hasRunAfter = async (durationMs: number): Promise<boolean> => {
    clock.advanceSync(durationMs);
    for (let turn = 0; turn < 5; turn++) await nextTurn();
    return state.hasSecondRun;
  };
  expect(await hasRunAfter(0)).toBe(false);
  return { state, hasRunAfter };
}

describe('LoopTurns', () => {
  it('lets other work run between two steps', async () => {
    const turns = new LoopTurns(new VirtualClock());
    const order: string[] = [];
    const step = async (name: string): Promise<void> => {
      await turns.take();
      order.push(name);
      await nextTurn();
      order.push('other');
    };
    await Promise.all([step('a'), step('b')]);
    expect(order).toEqual(['a', 'other', 'b', 'other']);
  });

  it('continues urgent work before the steps that wait', async () => {
    const turns = new LoopTurns(new VirtualClock());
    const urgent = turns.take().then(() => turns.takeNext());
    expect(await Promise.race([turns.take().then(() => 'other'), urgent.then(() => 'urgent')])).toBe(
      'urgent',
    );
  });

  it('waits until the writes are done, and not only between two of them', async () => {
    const { state, hasRunAfter } = await afterOneStep(10);
    state.areWritesWaiting = false;
    expect(await hasRunAfter(8)).toBe(false);
    expect(await hasRunAfter(2)).toBe(true);
  });

  it.each([
    { stepMs: 10, pauseMs: 30 },
    { stepMs: 60_000, pauseMs: 100 },
  ])('waits at most $pauseMs ms after a step of $stepMs ms', async ({ stepMs, pauseMs }) => {
    const { hasRunAfter } = await afterOneStep(stepMs);
    expect(await hasRunAfter(pauseMs - 2)).toBe(false);
    expect(await hasRunAfter(2)).toBe(true);
  });
});
