import { getEventListeners } from 'node:events';
import { expect, it } from 'vitest';
import { delay, sleep } from '../../../src/shared/clock.js';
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
