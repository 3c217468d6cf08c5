import { expect, it, onTestFinished } from 'vitest';
import { SESSION_TTL_MS_MIN } from '../../../../src/service/catalog/limits.js';
import { NodeCluster } from '../../../support/node-cluster.js';
import { openSession } from '../catalog/support/memory-catalog.js';

const CALL = { requestId: undefined, deadlineMs: 10_000, signal: new AbortController().signal };

it("a leader notices the start of a gateway, but neither a writer's session nor that of an orderly stop", async () => {
  const cluster = await NodeCluster.start(1);
  onTestFinished(() => cluster.stop());
  const leader = await cluster.leader();
  const open = async (nodeId: string, ttlMs: number) =>
    (await leader.streams.propose(openSession(nodeId, { ttlMs }), CALL)).index;

  await open('gateway a', 30_000);
  const second = await open('gateway a', 30_000);
  await open('gateway a', SESSION_TTL_MS_MIN);
  await open('writer', 30_000);
  await expect
    .poll(() => Object.fromEntries(leader.starts()))
    .toEqual({ 'member 1': 0, 'gateway a': second });
});
