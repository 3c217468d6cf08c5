import { describe, expect, it, onTestFinished } from 'vitest';
import type { Leadership } from '../../../../../src/service/node/driver/driver.js';
import { FirstElection } from '../../../../../src/service/node/driver/first-election.js';
import { NodeCluster } from '../../../../support/node-cluster.js';

/** The ticks at which a member campaigns. `seen` holds during the sixth tick only. */
function campaigns(seen: Partial<Leadership>): number[] {
  const ticks: number[] = [];
  let tick = 0;
  const election = new FirstElection(
    { electionTicks: 20, heartbeatTicks: 4 },
    {
      get leadership() {
        return { isLeader: false, leader: undefined, term: 3, ...(tick === 6 ? seen : {}) };
      },
      feed: () => {
        ticks.push(tick);
        return { kind: 'done' };
      },
    },
  );
  for (tick = 1; tick < 60; tick++) election.tick();
  return ticks;
}

describe('the first election', () => {
  it('is tried after each heartbeat interval, until the ordinary timeout applies', () => {
    expect(campaigns({})).toEqual([4, 8, 12, 16]);
  });

  it('gives a restarted node the lead long before its election timeout', async () => {
    const cluster = await NodeCluster.start(1, { electionTicks: 60_000 });
    onTestFinished(() => cluster.stop());
    await cluster.stopNode(1);
    const node = await cluster.startNode(1, { campaignsAtStart: true });
    expect(await cluster.leader()).toBe(node);
  });

  it.each([{ leader: 2 }, { term: 4 }])('ends permanently once the member has seen %o', (seen) => {
    expect(campaigns(seen)).toEqual([4]);
  });
});
