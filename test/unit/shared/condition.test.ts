import { getEventListeners } from 'node:events';
import { expect, it } from 'vitest';
import { Condition, WakeUp } from '../../../src/shared/condition.js';
import { settle, VirtualClock } from '../../support/clocks.js';

it('wakes every waiting loop, and remembers no notification', async () => {
  const changed = new Condition();
  const woken: string[] = [];
  changed.notify();
  void changed.wait().then(() => woken.push('a'));
  void changed.wait().then(() => woken.push('b'));
  await settle();
  expect(woken).toEqual([]);
  changed.notify();
  await settle();
  expect(woken).toEqual(['a', 'b']);
});

it('waits until the condition is met', async () => {
  const changed = new Condition();
  let value = 1;
  const woken: number[] = [];
  for (const least of [1, 2, 3]) void changed.until(() => value >= least).then(() => woken.push(least));
  await settle();
  expect(woken).toEqual([1]);
  value = 2;
  changed.notify();
  await settle();
  expect(woken).toEqual([1, 2]);
});

it('ends a wait after its time and at an abort, and leaves no timer and no listener', async () => {
  const clock = new VirtualClock();
  const changed = new Condition();
  const { signal, abort } = ending();
  const woken: string[] = [];
  const limits = { clock, signal };
  void changed.wait({ ...limits, maxMs: 100 }).then(() => woken.push('time'));
  void changed.wait(limits).then(() => woken.push('abort'));
  await clock.advance(99);
  expect(woken).toEqual([]);
  await clock.advance(1);
  expect(woken).toEqual(['time']);
  abort();
  await settle();
  expect(woken).toEqual(['time', 'abort']);
  await changed.wait(limits); // Already aborted.
  expect(getEventListeners(signal, 'abort')).toHaveLength(0);
  expect(clock.pendingTimers).toBe(0);
});

function ending(): { readonly signal: AbortSignal; readonly abort: () => void } {
  const controller = new AbortController();
  return { signal: controller.signal, abort: () => controller.abort() };
}

const never = new AbortController().signal;

it('remembers one notification that came during the work', async () => {
  const wakeUp = new WakeUp(new VirtualClock());
  wakeUp.notify();
  wakeUp.notify();
  await wakeUp.wait(Infinity, never);
  let isAwake = false;
  void wakeUp.wait(Infinity, never).then(() => (isAwake = true));
  await settle();
  expect(isAwake).toBe(false);
  wakeUp.notify();
  await settle();
  expect(isAwake).toBe(true);
});

it('wakes after the time, and at the abort', async () => {
  const clock = new VirtualClock();
  const wakeUp = new WakeUp(clock);
  const ending = new AbortController();
  let turns = 0;
  const loop = async (): Promise<void> => {
    for (; !ending.signal.aborted; turns++) await wakeUp.wait(1_000, ending.signal);
  };
  const done = loop();
  await clock.advance(2_500);
  expect(turns).toBe(2);
  ending.abort();
  await done;
  await wakeUp.wait(Infinity, ending.signal); // Already aborted.
  expect(clock.pendingTimers).toBe(0);
});
