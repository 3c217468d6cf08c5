/** Calls are bound to one cluster, for callers that send its uid and for those that do not. */
import { Metadata } from '@grpc/grpc-js';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { SextonClient } from '../../../../../src/client/index.js';
import { CLUSTER_UID_HEADER, markToken, unmarkToken } from '../../../../../src/rpc/cluster-uid.js';
import { ClusterBinding } from '../../../../../src/service/server/grpc/cluster-binding.js';
import { FakeNode } from '../../../../support/fake-node/node.js';
import { startGrpc, type GrpcFixture } from '../../../../support/grpc-fixture.js';

const HERE = '1'.repeat(32);
const ELSEWHERE = '2'.repeat(32);

const from = (clusterUid: string): Metadata => {
  const metadata = new Metadata();
  metadata.set(CLUSTER_UID_HEADER, clusterUid);
  return metadata;
};

describe('a call', () => {
  it('is refused by another cluster, and for now by a node without a uid, and is served if it names no cluster', () => {
    const now: { clusterUid?: string } = {};
    const binding = new ClusterBinding(() => now.clusterUid);
    expect(() => binding.check(from(HERE))).toThrow(expect.objectContaining({ reason: 'NO_LEADER' }));
    now.clusterUid = HERE;
    binding.check(from(HERE));
    binding.check(new Metadata());
    expect(() => binding.check(from(ELSEWHERE))).toThrow(
      expect.objectContaining({
        reason: 'CLUSTER_REPLACED',
        metadata: { cluster_uid: HERE, expected_cluster_uid: ELSEWHERE },
      }),
    );
    expect(binding.header.get(CLUSTER_UID_HEADER)).toEqual([HERE]);
  });
});

describe('a token', () => {
  it('is accepted by the cluster that issued it, and by one that had no uid at that time', () => {
    const marked = markToken('dG9rZW4', HERE);
    expect(markToken(marked, HERE)).toBe(marked);
    expect([unmarkToken(marked, HERE), unmarkToken(marked, undefined), unmarkToken('dG9rZW4', HERE)]).toEqual(
      Array(3).fill('dG9rZW4'),
    );
    expect(() => unmarkToken(marked, ELSEWHERE)).toThrow(
      expect.objectContaining({ reason: 'CLUSTER_REPLACED' }),
    );
    expect(markToken('', HERE)).toBe('');
    expect(unmarkToken('no.token', HERE)).toBe('no.token');
  });
});

describe('a watch that began before the cluster had a uid', () => {
  let node: FakeNode;
  let grpc: GrpcFixture;
  beforeEach(async () => {
    node = new FakeNode();
    grpc = await startGrpc(node);
  });
  afterEach(() => grpc.close());

  it('receives the uid through another connection, and misses nothing', async () => {
    const client = new SextonClient({ endpoints: grpc.address });
    try {
      let broken = 0;
      const watch = client.watchStreams({ progressIntervalMs: 100, onDisconnect: () => (broken += 1) });
      await watch.next();
      expect(client.clusterUid).toBe('');
      node.cluster.uid = HERE;
      while (client.clusterUid === '') await watch.next();
      expect(client.clusterUid).toBe(HERE);
      expect(broken).toBeGreaterThan(0);
      await watch.return();
    } finally {
      client.close();
    }
  });
});
