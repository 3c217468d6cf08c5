/** One trace from a program that calls the client to the disks of the members, with real nodes and a real SDK. */
import { afterEach, expect, it, onTestFinished } from 'vitest';
import { SextonClient } from '../../../../src/client/index.js';
import { createGrpcServer, type GrpcServer } from '../../../../src/service/server/grpc/grpc-server.js';
import { silentLogger } from '../../../../src/shared/logger.js';
import { Tracer } from '../../../../src/shared/tracing.js';
import { FakeNode } from '../../../support/fake-node/node.js';
import { startGrpc, unary } from '../../../support/grpc-fixture.js';
import { NO_ROLLBACKS } from '../../../support/no-rollbacks.js';
import { NodeCluster } from '../../../support/node-cluster.js';
import { RecordedSpans } from '../../../support/recorded-spans.js';

let cluster: NodeCluster | undefined;
let server: GrpcServer | undefined;
let client: SextonClient | undefined;
afterEach(async () => {
  client?.close();
  await server?.stop(0);
  await cluster?.stop();
});

it('leads from the caller through the client and the server to the applied entry, on single and on shared streams', async () => {
  const spans = new RecordedSpans();
  cluster = await NodeCluster.start(1);
  const node = await cluster.leader();
  server = createGrpcServer({
    node,
    logger: silentLogger,
    history: NO_ROLLBACKS,
    metrics: { requestFinished: () => undefined },
    tracer: new Tracer(spans.api),
  });
  const port = await server.listen('127.0.0.1:0');
  client = new SextonClient({ endpoints: `127.0.0.1:${port}`, openTelemetry: spans.api });

  spans.active = spans.begin('ingest');
  // The first call has a stream of its own, because it finds out which cluster answers. The second one is multiplexed.
  const streams = [
    await client.createStream({ tenant: 'shop', name: 'web' }),
    await client.createStream({ name: 'app' }),
  ];
  await expect(client.createStream({ name: 'app' })).rejects.toMatchObject({ reason: 'STREAM_EXISTS' });
  spans.active.end();

  const method = 'sexton.v1.StreamService/CreateStream';
  const proposals = spans.ended.filter(({ name }) => name === 'sexton.propose');
  expect(proposals.map((span) => spans.lineOf(span))).toEqual(
    Array(3).fill(['sexton.propose', method, method, 'ingest']),
  );
  expect(proposals.map(({ attributes }) => attributes)).toMatchObject([
    { 'sexton.command': 'createStream', 'sexton.raft.index': streams[0]?.incarnation },
    { 'sexton.raft.index': streams[1]?.incarnation },
    { 'sexton.refusal': 'STREAM_EXISTS' },
  ]);
  const calls = spans.ended.filter(({ name }) => name === method).map(({ attributes }) => attributes);
  expect(calls.slice(0, 2)).toEqual([
    {
      'rpc.system.name': 'grpc',
      'rpc.method': method,
      'rpc.response.status_code': 'OK',
      'sexton.tenant': 'shop',
      'sexton.stream': 'web',
    },
    {
      'rpc.system.name': 'grpc',
      'rpc.method': method,
      'rpc.response.status_code': 'OK',
      'server.address': '127.0.0.1',
      'server.port': port,
    },
  ]);
  // To the caller a refusal is an error, to the server it is an answer.
  expect(calls.slice(-2)).toMatchObject([
    { 'rpc.response.status_code': 'ALREADY_EXISTS', 'sexton.stream': 'app' },
    { 'rpc.response.status_code': 'ALREADY_EXISTS', 'error.type': 'STREAM_EXISTS' },
  ]);
  expect(calls.at(-2)).not.toHaveProperty('error.type');
});

it.each(['leader', 'follower'])(
  'shows the append of each member below a pipeline to the %s',
  async (role) => {
    const spans = new RecordedSpans();
    const tracer = new Tracer(spans.api);
    cluster = await NodeCluster.start(3, {}, () => ({ tracer }));
    const leader = await cluster.leader();
    const node = role === 'leader' ? leader : cluster.node((leader.memberId % 3) + 1);
    await cluster.until(() => node.engine?.core.leader);
    server = createGrpcServer({
      node,
      logger: silentLogger,
      history: NO_ROLLBACKS,
      metrics: { requestFinished: () => undefined },
      tracer,
    });
    const port = await server.listen('127.0.0.1:0');
    client = new SextonClient({ endpoints: `127.0.0.1:${port}`, openTelemetry: spans.api });

    const mutations = ['web', 'app'].map((name) => ({ kind: 'create' as const, name }));
    for await (const result of client.mutateStreams(mutations)) expect(result.ok).toBe(true);

    const method = 'sexton.v1.StreamService/MutateStreams';
    const named = (name: string) => spans.ended.filter((span) => span.name === name);
    await cluster.until(() => (named('sexton.append').length >= 6 && named(method).length >= 2) || undefined);
    expect(named('sexton.append').map((span) => spans.lineOf(span))).toEqual(
      Array(6).fill(['sexton.append', 'sexton.propose', method, method]),
    );
    for (const proposal of named('sexton.propose')) {
      const appends = spans.ended
        .filter((span) => span.parentSpanContext?.spanId === proposal.spanContext().spanId)
        .map(({ attributes }) => [attributes['sexton.member'], attributes['sexton.raft.index']]);
      expect(new Set(appends)).toEqual(
        new Set([1, 2, 3].map((id) => [id, proposal.attributes['sexton.raft.index']])),
      );
    }
  },
);

it('ends both spans of a watch without an error when the caller stops reading', async () => {
  const spans = new RecordedSpans();
  const served = await startGrpc(new FakeNode(), { tracer: new Tracer(spans.api) });
  onTestFinished(() => served.close());
  client = new SextonClient({ endpoints: served.address, openTelemetry: spans.api });
  const { revision } = await client.createStream({ name: 'web' });
  await client.createStream({ name: 'app' });
  const watch = client.watchStreams({ from: revision })[Symbol.asyncIterator]();
  await watch.next();
  await watch.return?.();
  const watches = () => spans.ended.filter(({ name }) => name.endsWith('/WatchStreams'));
  await expect.poll(watches).toHaveLength(2);
  expect(watches().map(({ attributes }) => attributes['error.type'])).toEqual([undefined, undefined]);
});

it('continues at the leader when a follower forwards the call', async () => {
  const spans = new RecordedSpans();
  const tracer = new Tracer(spans.api);
  const [leader, follower] = [new FakeNode({ memberId: 1 }), new FakeNode({ memberId: 2 })];
  const atLeader = await startGrpc(leader, { tracer });
  const atFollower = await startGrpc(follower, { tracer });
  for (const node of [leader, follower]) node.setLeader({ id: 1, address: atLeader.address });
  await unary(atFollower.cluster, atFollower.cluster.GetLeaderStatus, {});
  await Promise.all([atFollower.close(), atLeader.close()]);
  const method = 'sexton.v1.ClusterService/GetLeaderStatus';
  expect(spans.ended.map((span) => spans.lineOf(span))).toEqual([[method, method], [method]]);
});
