/** When a node on a directory of the first release may convert it. */
import { describe, expect, it } from 'vitest';
import { awaitUpgradedMajority } from '../../../../src/node/membership/first-release.js';
import { silentLogger } from '../../../../src/shared/logger.js';
import type { NodeStorage } from '../../../../src/storage/node-storage.js';
import type { HandshakeOutcome } from '../../../../src/transport/transport.js';
import { VirtualClock } from '../../../support/clocks.js';
import { member } from '../../raft/harness.js';

const answer = (featureLevelMax: number | undefined) =>
  ({ kind: 'answered', info: { featureLevelMax } }) as HandshakeOutcome;

const ANSWERS = {
  old: answer(undefined),
  new: answer(24),
  silent: { kind: 'unreachable', message: 'no answer' },
  stranger: { kind: 'refused', refusal: 'CLUSTER_MISMATCH', message: 'another cluster' },
  refusing: { kind: 'refused', refusal: 'NOT_A_MEMBER', message: 'removed' },
} satisfies Record<string, HandshakeOutcome>;

/** Members 2 and 3 are voters, and 4 is a learner. */
async function outcomeWith(programs: readonly (keyof typeof ANSWERS)[]): Promise<'converts' | 'waits'> {
  const storage = {
    identity: { clusterId: 'logs', memberId: 1, directoryId: 'a'.repeat(32) },
    membership: { initialized: true },
    log: { start: { index: 0 }, lastIndex: 0 },
    snapshotMeta: { configuration: { voters: [1, 2, 3].map((id) => member(id)), learners: [member(4)] } },
  } as unknown as NodeStorage;
  const waiting = awaitUpgradedMajority({
    storage,
    // The members have moved, and only --members knows where to.
    members: [1, 2, 3, 4].map((id) => ({ ...member(id), address: `moved-${id}:7401` })),
    transport: {
      handshake: ({ id, address }) =>
        Promise.resolve(ANSWERS[address === `moved-${id}:7401` ? (programs[id - 2] ?? 'silent') : 'silent']),
    },
    clock: new VirtualClock(),
    logger: silentLogger,
    signal: new AbortController().signal,
  });
  return Promise.race([
    waiting.then(() => 'converts' as const),
    new Promise<'waits'>((resolve) => setImmediate(resolve, 'waits')),
  ]);
}

describe('a node on a directory of the first release', () => {
  it.each([
    [['old', 'old'], 'waits'],
    [['new', 'old'], 'waits'],
    [['new', 'new', 'old'], 'waits'],
    [['silent', 'silent'], 'waits'],
    [['silent', 'silent', 'new'], 'waits'],
    [['stranger', 'silent'], 'waits'],
    [['new', 'silent'], 'converts'],
    [['new', 'new', 'new'], 'converts'],
    [['refusing', 'silent'], 'converts'],
  ] as const)('beside %j %s', async (programs, expected) => {
    expect(await outcomeWith(programs)).toBe(expected);
  });
});
