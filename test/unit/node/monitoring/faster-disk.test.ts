import { describe, expect, it } from 'vitest';
import { hasFasterDisk } from '../../../../src/node/monitoring/faster-disk.js';
import type { PeerStatus } from '../../../../src/raft/types.js';

const peer = (id: number, recentlyActive = true): PeerStatus => ({
  id,
  progress: 'replicate',
  matchIndex: 10,
  nextIndex: 11,
  recentlyActive,
  lastContactTicks: 0,
});
const member = (id: number) => ({ id, address: `member-${id}:7450`, directoryId: undefined });
const CONFIGURATION = { voters: [1, 2, 3].map(member), learners: [member(4)] };

describe('a leader whose log write has taken a second', () => {
  it.each<[string, boolean, Record<number, number | 'unsupported'>, PeerStatus[]?]>([
    ['a voter writes quickly', true, { 2: 900, 3: 2 }],
    ['all disks are slow', false, { 2: 900, 3: 1_000 }],
    ['a voter is only a little faster', false, { 2: 300 }],
    ['nobody has reported since', false, {}],
    ['only a learner writes quickly', false, { 2: 900, 4: 1 }],
    ['only a voter that is gone wrote quickly', false, { 2: 1 }, [peer(2, false), peer(3)]],
    ['a voter of an older version does not report it', true, { 2: 'unsupported' }],
  ])('%s: another member can do better: %s', (_case, expected, logWriteMs, peers) => {
    const status = { peers: peers ?? [peer(2), peer(3), peer(4)], configuration: CONFIGURATION };
    expect(hasFasterDisk(1_000, status, (id) => logWriteMs[id])).toBe(expected);
  });
});
