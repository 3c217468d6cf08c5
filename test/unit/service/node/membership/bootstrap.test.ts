/** The first start of a directory, when the other members do not answer as expected. */
import { setImmediate } from 'node:timers/promises';
import { describe, expect, it, vi } from 'vitest';
import { NEWEST_LEVEL } from '../../../../../src/service/catalog/features.js';
import { bootstrap } from '../../../../../src/service/node/membership/bootstrap.js';
import { joinCluster } from '../../../../../src/service/node/membership/join.js';
import { FatalError } from '../../../../../src/shared/fatal.js';
import { silentLogger } from '../../../../../src/shared/logger.js';
import type { NodeStorage } from '../../../../../src/service/storage/node-storage.js';
import type { HandshakeInfo, HandshakeOutcome } from '../../../../../src/service/transport/transport.js';
import { VirtualClock } from '../../../../support/clocks.js';
import { NodeCluster } from '../../../../support/node-cluster.js';
import { member } from '../../raft/harness.js';

const OWN = 'a'.repeat(32);
const OTHER = 'b'.repeat(32);
const WRONG: HandshakeOutcome = { kind: 'refused', refusal: 'WRONG_MEMBER', message: 'this is member 4' };

function start(whoIsThere: HandshakeOutcome, restoredFrom?: string): Promise<unknown> {
  const storage = {
    identity: { clusterId: 'logs', memberId: 1, directoryId: OWN },
    membership: { initialized: false, knownDirectories: new Map([[1, OWN]]), restoredFrom },
  } as unknown as NodeStorage;
  return bootstrap({
    storage,
    transport: { handshake: (_, { to }) => Promise.resolve(to === undefined ? whoIsThere : WRONG) },
    members: [member(1), member(2)],
    clock: new VirtualClock(),
    logger: silentLogger,
    signal: new AbortController().signal,
    owner: { directory: '/data', memberId: 1 },
  });
}

function answered(fields: Partial<HandshakeInfo>): HandshakeOutcome {
  const info: HandshakeInfo = {
    clusterId: 'logs',
    from: 4,
    to: 1,
    directoryId: OTHER,
    initialized: true,
    knownDirectories: new Map(),
    featureLevelMax: NEWEST_LEVEL,
    ...fields,
  };
  return { kind: 'answered', info };
}

describe('a first start that meets another member than expected', () => {
  it('learns that its disk was wiped, when the cluster knows it with another directory (S6)', async () => {
    const known = new Map([[1, OTHER]]);
    await expect(start(answered({ knownDirectories: known }))).rejects.toMatchObject({
      kind: 'MEMBER_WIPED',
    });
  });

  it('advises restoring the other members if it was restored while they still run', async () => {
    await expect(start(answered({ knownDirectories: new Map([[1, OTHER]]) }), OTHER)).rejects.toThrow(
      'restore the others too',
    );
  });

  it('learns that it was removed, if the other member reports that', async () => {
    const removed: HandshakeOutcome = { kind: 'refused', refusal: 'NOT_A_MEMBER', message: 'removed' };
    await expect(start(removed)).rejects.toMatchObject({ kind: 'MEMBER_REMOVED' });
  });

  it.each([
    ['that has not started yet', answered({ initialized: false })],
    ['that is gone again', { kind: 'unreachable', message: 'down' } as const],
  ])('is advised to check the addresses, for one %s', async (_, whoIsThere) => {
    await expect(start(whoIsThere)).rejects.toMatchObject({
      kind: 'CONFIG',
      message: expect.stringContaining('Check the addresses') as string,
    });
  });
});

describe('a first start that meets a running cluster', () => {
  const LISTED = answered({ addresses: new Map([[1, 'n1:7401']]) });
  const BOUND = answered({ knownDirectories: new Map([[1, OWN]]) });
  const LAGGING = answered({});
  const meet = (...answers: readonly HandshakeOutcome[]): Promise<unknown> =>
    bootstrap({
      storage: {
        identity: { clusterId: 'logs', memberId: 1, directoryId: OWN },
        membership: { initialized: false, knownDirectories: new Map([[1, OWN]]) },
      } as unknown as NodeStorage,
      transport: { handshake: ({ id }) => Promise.resolve(answers[id - 2]!) },
      members: [member(1), ...answers.map((_, at) => member(at + 2))],
      clock: new VirtualClock(),
      logger: silentLogger,
      signal: new AbortController().signal,
      owner: { directory: '/data', memberId: 1 },
    });

  it.each([
    ['lists it', [LISTED]],
    ['has bound its directory already', [BOUND]],
    ['lists it, although one member lags', [LAGGING, LISTED]],
  ])('joins if that %s', async (_, answers) => {
    expect(await meet(...answers)).toBe('mustJoin');
  });

  it('joins through a member that has replaced the expected one', async () => {
    expect(await start(LISTED)).toBe('mustJoin');
  });

  it('ends if no member lists it, or one knows it with another directory (S6)', async () => {
    await expect(meet(LAGGING, LAGGING)).rejects.toThrow('sexton member add 1');
    const wiped = answered({ knownDirectories: new Map([[1, OTHER]]) });
    await expect(meet(LISTED, wiped)).rejects.toMatchObject({ kind: 'MEMBER_WIPED' });
  });
});

describe('a first start that cannot reach one member', () => {
  async function isInitializedAfter(waitMs: number, otherHasBegun: boolean): Promise<boolean> {
    const knownDirectories = new Map([
      [1, OWN],
      [2, OTHER],
      [3, 'c'.repeat(32)],
    ]);
    const initialize = vi.fn(() => Promise.resolve());
    const clock = new VirtualClock();
    const stop = new AbortController();
    const started = bootstrap({
      storage: {
        identity: { clusterId: 'logs', memberId: 1, directoryId: OWN },
        membership: { initialized: false, knownDirectories },
        catalog: { get: () => undefined },
        initialize,
      } as unknown as NodeStorage,
      transport: {
        handshake: ({ id }) =>
          Promise.resolve(
            id === 2
              ? answered({ from: 2, initialized: otherHasBegun, knownDirectories })
              : { kind: 'unreachable', message: 'down' },
          ),
      },
      members: [member(1), member(2), member(3)],
      clock,
      logger: silentLogger,
      signal: stop.signal,
      owner: { directory: '/data', memberId: 1 },
    });
    for (let ms = 0; ms < waitMs; ms += 200) {
      await setImmediate();
      clock.advanceSync(200);
    }
    stop.abort(new Error('stopped'));
    return started.then(
      () => initialize.mock.calls.length > 0,
      (error: unknown) => {
        expect(error).toBe(stop.signal.reason);
        return false;
      },
    );
  }

  it('ends after ten seconds if another member has begun with the same directories: the majority may need it', async () => {
    expect(await isInitializedAfter(9_000, true)).toBe(false);
    expect(await isInitializedAfter(11_000, true)).toBe(true);
  });

  it('keeps waiting if nobody has begun', async () => {
    expect(await isInitializedAfter(30_000, false)).toBe(false);
  });
});

describe('a directory that was restored from a backup', () => {
  it('cannot join a running cluster, because it would bring another history', async () => {
    const storage = {
      identity: { clusterId: 'logs', memberId: 4, directoryId: OWN },
      membership: { initialized: false, knownDirectories: new Map([[4, OWN]]), restoredFrom: OTHER },
    } as unknown as NodeStorage;
    const joining = joinCluster({
      storage,
      transport: { handshake: () => Promise.reject(new Error('asked a member')) },
      contacts: [member(1)],
      clock: new VirtualClock(),
      logger: silentLogger,
      signal: new AbortController().signal,
      owner: { directory: '/data', memberId: 4, address: 'n4:7401' },
    });
    await expect(joining).rejects.toMatchObject({ kind: 'CONFIG' });
  });
});

describe('a disk that fails', () => {
  it('while a peer is written down ends the node, not only the handshake (S5)', async () => {
    const failures: unknown[] = [];
    const broken = new FatalError('STORAGE_WRITE_FAILED', 'ENOSPC');
    const cluster = await NodeCluster.start(1, {}, () => ({ fatal: (error) => failures.push(error) }));
    try {
      const storage = cluster.storage(1);
      Object.defineProperty(storage, 'membership', {
        get: () => {
          throw broken;
        },
      });
      const answer = cluster.network.reach(2, 1)?.handshake({
        clusterId: 'test',
        from: 2,
        to: 1,
        directoryId: OTHER,
        initialized: false,
        knownDirectories: new Map(),
        featureLevelMax: NEWEST_LEVEL,
      });
      await expect(answer).rejects.toBe(broken);
      expect(failures).toEqual([broken]);
    } finally {
      await cluster.stop();
    }
  });
});
