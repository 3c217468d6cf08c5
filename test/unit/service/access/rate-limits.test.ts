import { expect, it } from 'vitest';
import { RateLimits } from '../../../../src/service/access/rate-limits.js';
import type { Principal } from '../../../../src/service/access/roles.js';
import { VirtualClock } from '../../../support/clocks.js';

const web: Principal = { name: 'web', role: 'ingest', requestsPerSecond: 10 };

it('accepts a burst, then the rate, and says when to come back', () => {
  const clock = new VirtualClock();
  const limits = new RateLimits(clock);
  const accepted = (principal: Principal, calls: number): number => {
    for (let at = 0; at < calls; at++) {
      try {
        limits.count(principal);
      } catch (error) {
        expect(error).toMatchObject({ reason: 'TOO_MANY_REQUESTS', retryAfterMs: 100 });
        return at;
      }
    }
    return calls;
  };
  expect(accepted(web, 100)).toBe(20);
  clock.advanceSync(100);
  expect(accepted(web, 100)).toBe(1);
  clock.advanceSync(60_000);
  expect(accepted(web, 100)).toBe(20);
  expect(accepted({ name: 'alice', role: 'admin' }, 1_000)).toBe(1_000);
  expect(accepted({ ...web, name: 'another' }, 100)).toBe(20);
});
