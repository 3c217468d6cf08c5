/** The limits of a renewal. */
import { expect, it, vi } from 'vitest';
import { Reload, Renewal, RENEW_AFTER_MS } from '../../../src/shared/renewal.js';
import { VirtualClock } from '../../support/clocks.js';

it('renews once in each interval, however many requests fail', () => {
  const clock = new VirtualClock();
  const renew = vi.fn<() => void>();
  const renewal = new Renewal(clock, renew);
  for (let failures = 0; failures < 35; failures++) {
    renewal.requestFailed();
    clock.advanceSync(RENEW_AFTER_MS / 10);
  }
  expect(renew).toHaveBeenCalledTimes(3);
});

it('runs one read at a time, and reads again after a failure', async () => {
  const read = vi.fn<() => Promise<void>>().mockRejectedValue(new Error('unavailable'));
  const reload = new Reload(read);
  reload.start();
  reload.start();
  await reload.running;
  expect(read).toHaveBeenCalledTimes(1);
  reload.start();
  expect(read).toHaveBeenCalledTimes(2);
});
