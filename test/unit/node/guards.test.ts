/** The guards on real consensus: the first start, the alarms, and a cluster whose upgrade has not finished. */
import { afterEach, describe, expect, it } from 'vitest';
import { encodeCommand } from '../../../src/catalog/codec.js';
import type { Command } from '../../../src/catalog/types.js';
import { forAgreedLevel } from '../catalog/support/for-agreed-level.js';
import { NodeCluster } from '../../support/node-cluster.js';
import {
  adopt,
  create,
  markDeleted,
  markPurged,
  openSession,
  pause,
  progress,
  recordSweep,
  retryPurge,
  setPolicy,
  TestCatalog,
  undelete,
} from '../catalog/support/memory-catalog.js';

const CALL = { requestId: undefined, deadlineMs: 10_000, signal: new AbortController().signal };

let cluster: NodeCluster | undefined;
afterEach(async () => {
  await cluster?.stop();
  cluster = undefined;
});

describe('a stolen token that deletes everything without a grace period', () => {
  it('is named by alarms at once, which end when its deletes are undone', async () => {
    cluster = await NodeCluster.start(1);
    const leader = await cluster.leader();
    const propose = (command: Command) => leader.streams.propose(command, CALL);
    const alarms = async () => (await leader.cluster.leaderView())?.alarms.map(({ message }) => message);
    await propose(setPolicy({ minGracePeriodMs: 3_600_000, purgesPerHourMax: 2 }));
    for (const name of ['a', 'b', 'c']) {
      await propose(create(name));
      await propose(markDeleted(name, { by: 'ci' }));
    }
    expect(await alarms()).toEqual([
      expect.stringMatching(
        /^1 stream is over the policy's budget.*\(1 deleted by ci\).*purged without approval/,
      ),
      expect.stringMatching(/^3 streams are deleted with a grace period below.*\(3 deleted by ci\)/),
    ]);

    const query = { tenant: undefined, namePrefix: '', states: [], pageSize: 9, after: undefined };
    const select = ({ deletedBy }: { deletedBy?: string | undefined }) => deletedBy === 'ci';
    const { streams } = await leader.streams.listStreams({ ...query, select }, 'linearizable', CALL);
    for (const { name, incarnation } of streams) await propose(undelete(name, { incarnation }));
    expect(await alarms()).toEqual([]);
  });
});

describe('below the feature level of the guards', () => {
  it.each([
    [markDeleted('a', { by: 'ci' }), { usesDefaultGrace: true }],
    [adopt('a'), { usesDefaultGrace: true }],
    [openSession('a'), { by: 'ci', scope: { tenants: ['acme'] } }],
    [progress(1), { versionsDeleted: 1 }],
    [markPurged(1), { versionsDeleted: 0, countsExact: false, mayRemain: [] }],
    [recordSweep(1), { countsExact: true }],
    [undelete('a'), { by: 'ci' }],
    [retryPurge('a'), { by: 'ci' }],
    [pause('a', true), { by: 'ci' }],
  ])('$kind is proposed without its new fields', (old, added) => {
    const command = { ...old, ...added } as Command;
    expect(encodeCommand(forAgreedLevel(command, new TestCatalog().store))).toEqual(encodeCommand(old));
    expect(forAgreedLevel(command, TestCatalog.guarded().store)).toBe(command);
  });

  it('a guard command is refused, and a session opens without its scope', async () => {
    // No tick raises the level before the first stop, and afterwards a member is missing.
    cluster = await NodeCluster.start(3, { tickMs: 1_000 });
    await cluster.stopAll();
    await Promise.all([cluster.startNode(1), cluster.startNode(2)]);
    await cluster.makeLeader(1);
    const leader = cluster.node(1);
    await expect(leader.purges.propose(setPolicy({}), CALL)).rejects.toMatchObject({
      reason: 'FEATURE_NOT_ENABLED',
    });
    const { session } = await leader.sessions.propose(openSession('a', { scope: { tenants: [] } }), CALL);
    expect(session).not.toHaveProperty('scope');
  });
});
