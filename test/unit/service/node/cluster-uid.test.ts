/** How a cluster gets its uid, also one that was made before there were uids and changes its versions one by one. */
import { afterEach, describe, expect, it } from 'vitest';
import type { Command } from '../../../../src/service/catalog/types.js';
import { ClusterUidAssigner } from '../../../../src/service/node/leader/cluster-uid-assigner.js';
import { SextonError } from '../../../../src/shared/errors.js';
import { silentLogger } from '../../../../src/shared/logger.js';
import { systemRandom } from '../../../../src/shared/random.js';
import { TestCatalog } from '../catalog/support/memory-catalog.js';
import { NodeCluster } from '../../../support/node-cluster.js';

let cluster: NodeCluster | undefined;
afterEach(async () => {
  await cluster?.stop();
  cluster = undefined;
});

describe('the uid of a cluster', () => {
  it('is the same on every member, and stays through restarts', async () => {
    cluster = await NodeCluster.start(3, { electionTicks: 50, heartbeatTicks: 5 });
    const of = cluster;
    const uids = () => [...of.nodes.values()].map((node) => node.cluster.clusterUid());
    const uid = await of.until(() => {
      const [first = '', ...others] = uids();
      return first !== '' && others.every((other) => other === first) ? first : undefined;
    });
    expect(uid).toMatch(/^[0-9a-f]{32}$/);
    await of.stopAll();
    await Promise.all([1, 2, 3].map((id) => of.startNode(id)));
    expect(uids()).toEqual([uid, uid, uid]);
  });

  it('is proposed by a leader that serves until it is committed', async () => {
    const catalog = new TestCatalog();
    const proposed: Command[] = [];
    const now = { isServing: false, hasMajority: false };
    const assigner = new ClusterUidAssigner({
      storage: { catalog: catalog.store },
      random: systemRandom,
      logger: silentLogger,
      isServing: () => now.isServing,
      propose: async (command) => {
        proposed.push(command);
        await Promise.resolve();
        if (!now.hasMajority) throw new SextonError('NO_LEADER', 'no majority');
        catalog.apply(command);
      },
    });
    const tick = async (): Promise<number> => {
      assigner.tick();
      assigner.tick();
      await new Promise(setImmediate);
      return proposed.length;
    };
    expect(await tick()).toBe(0);
    now.isServing = true;
    expect([await tick(), assigner.clusterUid]).toEqual([1, undefined]);
    now.hasMajority = true;
    expect(await tick()).toBe(2);
    expect(proposed[1]).toEqual({ kind: 'assignClusterUid', clusterUid: assigner.clusterUid });
    expect(await tick()).toBe(2);
  });
});
