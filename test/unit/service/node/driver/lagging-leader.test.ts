import { describe, expect, it } from 'vitest';
import { LaggingLeader } from '../../../../../src/service/node/driver/lagging-leader.js';

describe('a leader that has not written an entry', () => {
  it.each([
    [100, 400],
    [1_500, 6_000],
    [60_000, 70_000],
    [Infinity, undefined],
  ])('which the others commit after %d ms lags from %s ms on', (committedMs, expectedMs) => {
    const core = { commitIndex: 6 };
    const oldestUnwritten = { index: 7, waitedMs: 0 };
    const leader = new LaggingLeader(core, { oldestUnwritten });
    const lagsMs = Array.from({ length: 1_000 }, () => {
      oldestUnwritten.waitedMs += 100;
      if (oldestUnwritten.waitedMs >= committedMs) core.commitIndex = 7;
      return leader.measureMs();
    });
    expect(lagsMs.find((lagMs) => lagMs > 0)).toBe(expectedMs);
  });
});
