import { getEventListeners } from 'node:events';
import { expect, it, onTestFinished, vi } from 'vitest';
import { delay, leaseClock, sleep, systemClock } from '../../../src/shared/clock.js';
import { DAY_MS } from '../../../src/shared/time-units.js';
import { VirtualClock } from '../../support/clocks.js';

it('delay resolves after its time, and rejects at an abort; sleep resolves in both cases', async () => {
  const clock = new VirtualClock();
  const ending = new AbortController();
  const { signal } = ending;
  const inTime = Promise.all([delay(clock, 100, signal), sleep(clock, 100, signal)]);
  await clock.advance(100);
  await inTime;
  expect(getEventListeners(signal, 'abort')).toHaveLength(0);

  const tooLate = delay(clock, 100, signal);
  const asleep = sleep(clock, 100, signal);
  ending.abort(new Error('over'));
  await expect(tooLate).rejects.toThrow('over');
  await asleep;
  await expect(delay(clock, 100, signal)).rejects.toThrow('over');
  await sleep(clock, 100, signal);
  expect(clock.pendingTimers).toBe(0);
});

it('a timer of the system may be longer than those of Node', () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const [kept, cancelled] = [vi.fn(), vi.fn()];
  systemClock.setTimer(60 * DAY_MS, kept);
  const timer = systemClock.setTimer(60 * DAY_MS, cancelled);
  vi.advanceTimersByTime(60 * DAY_MS - 1);
  expect(kept).not.toHaveBeenCalled();
  timer.cancel();
  vi.advanceTimersByTime(1);
  expect([kept.mock.calls.length, cancelled.mock.calls.length]).toEqual([1, 0]);
});

it('the clock of leases counts a sleep, also after the wall clock was set back', () => {
  const clock = new VirtualClock();
  const nowMs = leaseClock(clock);
  clock.advanceSync(100);
  clock.wallOffsetMs = -DAY_MS;
  expect(nowMs()).toBe(100);
  clock.wallOffsetMs += 5_000;
  expect(nowMs()).toBe(5_100);
});
