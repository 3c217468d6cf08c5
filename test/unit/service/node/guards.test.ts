/** The guards on real consensus: the first start, the alarms, and a cluster that lacks a member from its beginning. */
import { afterEach, describe, expect, it } from 'vitest';
import type { Command } from '../../../../src/service/catalog/types.js';
import { NodeCluster } from '../../../support/node-cluster.js';
import { create, markDeleted, openSession, setPolicy, undelete } from '../catalog/support/memory-catalog.js';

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

it('works in a new cluster whose third member stays away', async () => {
  cluster = await NodeCluster.start(3, { tickMs: 1_000 });
  await cluster.stopAll();
  await Promise.all([cluster.startNode(1), cluster.startNode(2)]);
  await cluster.makeLeader(1);
  const leader = cluster.node(1);
  expect(await leader.purges.propose(setPolicy({ purgesPerHourMax: 2 }), CALL)).toMatchObject({
    changed: true,
  });
  const { session } = await leader.sessions.propose(openSession('a', { scope: { tenants: ['acme'] } }), CALL);
  expect(session?.scope).toMatchObject({ tenants: ['acme'] });
});
