/** Adoptions in quick succession share a probe. */
import { expect, it } from 'vitest';
import { RecentProbe } from '../../../../src/service/audit/recent-probe.js';
import { VirtualClock } from '../../../support/clocks.js';

it('probes again after a failure, after ten seconds, and after a jump of the clock', async () => {
  const clock = new VirtualClock();
  const recent = new RecentProbe(clock);
  let probes = 0;
  const probe = () =>
    Promise.resolve({ versioning: 'never', multipartUploads: false, clockOffsetMs: ++probes } as const);
  const usedProbe = async () => (await recent.orElse(probe)).clockOffsetMs;
  await expect(recent.orElse(() => Promise.reject(new Error('no answer')))).rejects.toThrow('no answer');
  expect([await usedProbe(), await usedProbe()]).toEqual([1, 1]);
  await clock.advance(10_001);
  expect(await usedProbe()).toBe(2);
  clock.wallOffsetMs += 60_000;
  expect(await usedProbe()).toBe(3);
});
