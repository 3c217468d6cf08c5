/**
 * A cluster that was started again with the same flags after its directories were deleted. It has the same id and addresses,
 * but its revisions, incarnations and sessions start from the beginning.
 */
import { afterEach, describe, expect, it } from 'vitest';
import { SextonClient, type WatchItem } from '../../../src/client/index.js';
import { GrpcTransport } from '../../../src/client/transport/grpc-transport.js';
import { createGrpcServer, type GrpcServer } from '../../../src/service/server/grpc/grpc-server.js';
import { SextonError } from '../../../src/shared/errors.js';
import { silentLogger } from '../../../src/shared/logger.js';
import { NO_ROLLBACKS } from '../../support/no-rollbacks.js';
import { NodeCluster } from '../../support/node-cluster.js';

let nodes: NodeCluster;
let server: GrpcServer;
const clients: SextonClient[] = [];

afterEach(async () => {
  for (const client of clients.splice(0)) client.close();
  await server.stop(0);
  await nodes.stop();
});

/** Starts a new cluster with one node, waits until it has a uid, and returns its address. */
async function start(address = '127.0.0.1:0'): Promise<string> {
  nodes = await NodeCluster.start(1);
  await nodes.until(() => (nodes.node(1).cluster.clusterUid() === undefined ? undefined : true));
  const metrics = { requestFinished: () => undefined };
  server = createGrpcServer({ node: nodes.node(1), logger: silentLogger, history: NO_ROLLBACKS, metrics });
  return `127.0.0.1:${await server.listen(address)}`;
}

async function recreate(address: string): Promise<void> {
  await server.stop(0);
  await nodes.stop();
  await start(address);
}

function connect(endpoints: string, clusterUid = ''): SextonClient {
  const client = new SextonClient({ endpoints, clusterUid });
  clients.push(client);
  return client;
}

async function createStreams(client: SextonClient, count: number): Promise<void> {
  for (let at = 1; at <= count; at++) await client.createStream({ name: `s${at}` });
}

const replaced = { reason: 'CLUSTER_REPLACED' };

describe('a cluster that was created again with the same id', () => {
  it('ends a watch from the old cluster instead of continuing it with its own revisions', async () => {
    const address = await start();
    const watching = connect(address);
    await createStreams(connect(address), 6);
    const seen: WatchItem[] = [];
    let begun = (): void => undefined;
    const following = new Promise<void>((resolve) => (begun = resolve));
    const watch = (async () => {
      for await (const item of watching.watchStreams({ progressIntervalMs: 100 })) {
        seen.push(item);
        begun();
      }
    })();
    watch.catch(() => undefined);
    await following;
    await recreate(address);
    await createStreams(connect(address), 8);
    await expect(watch).rejects.toMatchObject(replaced);
    expect(seen.filter(({ kind }) => kind === 'event')).toEqual([]);
  });

  it('refuses revisions, sessions and tokens from the old cluster, and ends its sessions', async () => {
    const address = await start();
    const client = connect(address);
    await createStreams(client, 3);
    const { clusterUid } = client;
    expect(clusterUid).toMatch(/^[0-9a-f]{32}$/);
    const { nextPageToken } = await client.listStreamsPage({ pageSize: 1 });
    const session = await client.openIngestSession({ nodeId: 'ingest-1' });
    await recreate(address);
    const stranger = connect(address);
    await createStreams(stranger, 3);

    await expect(client.deleteStream({ name: 's1' })).rejects.toMatchObject(replaced);
    expect(await session.ended).toMatchObject({ reason: 'FAILED', error: replaced });
    // A program that was restarted with stored data from the old cluster.
    const later = connect(address, clusterUid).watchStreams({ from: 1 });
    await expect(later.next()).rejects.toMatchObject(replaced);
    // This client does not name a cluster, but its page token does.
    await expect(stranger.listStreamsPage({ pageSize: 1, pageToken: nextPageToken })).rejects.toMatchObject(
      replaced,
    );
    expect(stranger.clusterUid).not.toBe(clusterUid);
  });

  it('refuses a watch from a revision that is not committed yet, even if the client names no cluster', async () => {
    const address = await start();
    const client = connect(address);
    await createStreams(client, 1);
    const { revision } = await client.listStreamsPage();
    const beyond = client.watchStreams({ from: 1_000_000 });
    const refused: unknown = await beyond.next().catch((error: unknown) => error);
    expect(refused).toMatchObject({ reason: 'INVALID_ARGUMENT', violations: [{ field: 'start_revision' }] });
    expect(Number((refused as SextonError).metadata['confirmed_revision'])).toBeGreaterThanOrEqual(revision);
  });

  it('still returns its node status to clients of the old cluster', async () => {
    const address = await start();
    const transport = new GrpcTransport('0'.repeat(32));
    const signal = new AbortController().signal;
    try {
      const status = await transport.unary(address, 'GetNodeStatus', {}, { timeoutMs: 5_000, signal });
      expect(status.clusterId).toBe('test');
    } finally {
      transport.close();
    }
  });
});
