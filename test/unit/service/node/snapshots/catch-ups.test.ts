import { describe, expect, it } from 'vitest';
import { CatchUps } from '../../../../../src/service/node/snapshots/catch-ups.js';
import type { PeerStatus } from '../../../../../src/service/raft/types.js';
import { VirtualClock } from '../../../../support/clocks.js';

const PEER = {
  id: 2,
  progress: 'replicate',
  nextIndex: 0,
  recentlyActive: true,
  lastContactTicks: 0,
} as const;

describe('the log after a snapshot', () => {
  it.each<[string, number, (second: number) => PeerStatus[]]>([
    ['catches up', 100, (second) => [{ ...PEER, matchIndex: 100 + 100 * second }]],
    ['stores nothing', 60, () => [{ ...PEER, matchIndex: 0 }]],
    ['is too slow', 3_600, (second) => [{ ...PEER, matchIndex: 100 + second }]],
    ['was removed', 1, () => []],
  ])('is kept for a follower that %s for %i s', (_case, expected, peersAt) => {
    const clock = new VirtualClock();
    let second = 0;
    const status = () => ({ peers: peersAt(second), lastIndex: 10_110 });
    const catchUps = new CatchUps({ clock, keepEntries: 10, status });
    catchUps.begin(2, 100);
    while (catchUps.pinnedIndex === 100 && second < 4_000) {
      second++;
      clock.advanceSync(1_000);
      catchUps.tick();
    }
    expect([second, catchUps.pinnedIndex]).toEqual([expected, Infinity]);
  });
});
