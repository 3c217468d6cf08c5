/** When a voter lags: member 1 judges member 2, while the cluster commits 100 entries a second. */
import { beforeEach, expect, it } from 'vitest';
import { LaggingVoters } from '../../../../../src/service/node/monitoring/lagging-voters.js';
import type { PeerStatus } from '../../../../../src/service/raft/types.js';

let state: {
  nowMs: number;
  commitIndex: number;
  storedIndex: number;
  leads: boolean;
  progress: PeerStatus['progress'];
};
let voters: LaggingVoters;

beforeEach(() => {
  state = { nowMs: 0, commitIndex: 100, storedIndex: 100, leads: true, progress: 'replicate' };
  const members = [1, 2].map((id) => ({ id, address: `host-${id}:7401`, directoryId: undefined }));
  voters = new LaggingVoters({
    clock: { monotonicMs: () => state.nowMs },
    reports: { appliedIndexOf: () => (state.leads ? undefined : state.storedIndex) },
    status: () => ({
      id: 1,
      commitIndex: state.commitIndex,
      configuration: { voters: members, learners: [] },
      peers: state.leads
        ? [{ id: 2, matchIndex: state.storedIndex, progress: state.progress } as PeerStatus]
        : [],
    }),
  });
});

/** For each second, whether member 2 lags. */
function run(seconds: number, storedPerSecond: number): boolean[] {
  return Array.from({ length: seconds }, () => {
    state.nowMs += 1_000;
    state.commitIndex += 100;
    state.storedIndex = Math.min(state.commitIndex, state.storedIndex + storedPerSecond);
    voters.tick();
    return voters.members.includes(2);
  });
}

it('a voter that always trails by a few seconds does not lag', () => {
  expect([...run(3, 0), ...run(60, 100)]).not.toContain(true);
});

it('a voter that was down lags until it has caught up, and no longer', () => {
  expect(run(30, 0).indexOf(true)).toBe(10);
  expect(run(120, 100)).not.toContain(false);
  expect(run(1, Infinity)).toEqual([false]);
});

it('a voter that needs a snapshot lags at once', () => {
  state.progress = 'snapshot';
  expect(run(1, 0)).toEqual([true]);
});

it('a new leader knows at once who lags', () => {
  state.leads = false;
  run(30, 0);
  state.leads = true;
  expect(run(1, 0)).toEqual([true]);
});
