/** Calls that share one gRPC stream to a node end as they do on streams of their own, whatever happens to the node. */
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { SextonClient } from '../../../src/client/index.js';
import { GrpcTransport } from '../../../src/client/transport/grpc-transport.js';
import { TransportError } from '../../../src/client/transport/transport.js';
import { invalidArgument, SextonError } from '../../../src/shared/errors.js';
import { FakeNode } from '../../support/fake-node/node.js';
import { type GrpcFixture, startGrpc } from '../../support/grpc-fixture.js';

const UID = 'ab'.repeat(16);

/** Two servers of one node: what one of them has executed, the other one knows. */
let node: FakeNode;
let servers: [GrpcFixture, GrpcFixture, ...GrpcFixture[]];
const open: { close(): void }[] = [];

beforeEach(async () => {
  node = new FakeNode();
  node.cluster.uid = UID;
  servers = [await startGrpc(node), await startGrpc(node)];
});
afterEach(async () => {
  for (const each of open.splice(0)) each.close();
  node.release();
  for (const server of servers) await server.close();
});

/** It begins with the first server. Without a `clusterUid`, its first call has a stream of its own. */
function connect(clusterUid = UID): SextonClient {
  const endpoints = servers.map(({ address }) => address);
  const client = new SextonClient({
    ...{ endpoints, clusterUid, random: { next: () => 0 } },
    // No call is repeated because the machine is slow.
    ...{ requestTimeoutMs: 60_000, perTryTimeoutMs: 60_000 },
  });
  open.push(client);
  return client;
}

function openTransport(clusterUid: string): GrpcTransport {
  const transport = new GrpcTransport(clusterUid);
  open.push(transport);
  return transport;
}

const proposals = () => node.seen.filter(({ method }) => method === 'propose');
const namesOf = (from: number, to: number): string[] =>
  Array.from({ length: to - from }, (_, at) => `s${from + at}`);

async function until(condition: () => boolean): Promise<void> {
  while (!condition()) await new Promise((resolve) => setImmediate(resolve));
}

it('calls share one stream as soon as the cluster is known, and are counted by their methods', async () => {
  const client = connect('');
  await client.createStream({ name: 'first' });
  await Promise.all(namesOf(0, 50).map((name) => client.createStream({ name })));
  await client.getStream({ name: 's0' });
  client.close();
  const { requests } = servers[0];
  await until(() => requests.some(({ method }) => method === 'StreamService/MultiplexCalls'));
  const countOf = (of: string): number => requests.filter(({ method }) => method === of).length;
  expect(countOf('StreamService/CreateStream')).toBe(51);
  expect(countOf('StreamService/GetStream')).toBe(1);
  expect(countOf('StreamService/MultiplexCalls')).toBe(1);
});

describe('a call fails with the same error as on a stream of its own', () => {
  const notLeader = new SextonError('NOT_LEADER', 'ask member 2', {
    metadata: { leader_address: '127.0.0.1:7402' },
  });
  const busy = new SextonError('TOO_MANY_REQUESTS', 'too many proposals', { retryAfterMs: 40 });
  it.each([
    ['that names the leader', notLeader],
    ['that names a field', invalidArgument('name', 'is taken')],
    ['that says when to try again', busy],
    ['that says that the outcome is unknown', new SextonError('OUTCOME_UNKNOWN', 'the leader has changed')],
    ['of a bug in the node', new Error('a bug')],
  ])('%s', async (_, thrown) => {
    const [own, shared] = [await failureOf('', thrown), await failureOf(UID, thrown)];
    expect(shared).toEqual(own);
    const { requests } = servers[0];
    await until(() => requests.some(({ method }) => method === 'StreamService/MultiplexCalls'));
  });

  async function failureOf(clusterUid: string, thrown: Error): Promise<object> {
    const transport = openTransport(clusterUid);
    node.failNext = thrown;
    const settings = { timeoutMs: 10_000, signal: new AbortController().signal };
    const error = await transport.unary(servers[0].address, 'CreateStream', { name: 'a' }, settings).then(
      () => undefined,
      (failure: unknown) => failure as SextonError,
    );
    transport.close();
    const { reason, rawMessage, metadata, violations, retryAfterMs } = error as SextonError;
    const { error_id: _, ...rest } = metadata;
    return { reason, text: rawMessage.replace(/[0-9a-f-]{36}/, 'ID'), rest, violations, retryAfterMs };
  }

  it('that no answer came in time', async () => {
    node.readsHang = true;
    expect(await givenUp(50, new AbortController())).toEqual(['timeout', 'timeout']);
  });

  it('that its caller gave it up, and the node stops working on it', async () => {
    node.readsHang = true;
    const caller = new AbortController();
    const reads = () => node.seen.filter(({ method }) => method === 'getStream');
    const ends = givenUp(60_000, caller);
    await until(() => reads().length === 2);
    caller.abort();
    expect(await ends).toEqual(['cancelled', 'cancelled']);
    await until(() => reads().every(({ signal }) => signal?.aborted === true));
  });

  function givenUp(timeoutMs: number, { signal }: AbortController): Promise<unknown[]> {
    const calls = ['', UID].map(async (clusterUid) => {
      const transport = openTransport(clusterUid);
      const answer = transport.unary(servers[0].address, 'GetStream', { name: 'a' }, { timeoutMs, signal });
      return answer.catch((error: unknown) => (error instanceof TransportError ? error.kind : error));
    });
    return Promise.all(calls);
  }
});

it('a call is sent to the leader that the refusal names', async () => {
  const client = connect();
  const metadata = { leader_address: servers[1].address };
  node.failNext = new SextonError('NOT_LEADER', 'another member leads', { metadata });
  await client.createStream({ name: 'a' });
  await client.createStream({ name: 'b' });
  const creates = servers.map(({ requests }) =>
    requests.filter(({ method }) => method === 'StreamService/CreateStream').map(({ code }) => code),
  );
  expect(creates).toEqual([['UNAVAILABLE'], ['OK', 'OK']]);
});

describe('when a node stops', () => {
  it('in order, every call is executed exactly once', async () => {
    const client = connect();
    node.hold();
    const early = namesOf(0, 100).map((name) => client.createStream({ name }));
    await until(() => proposals().length === 100);
    const stopped = servers[0].server.stop(60_000);
    // These are sent while the node still answers the others. It refuses them, and the other node executes them.
    const late = namesOf(100, 200).map((name) => client.createStream({ name }));
    await until(() => proposals().length === 200);
    node.release();
    const created = await Promise.all([...early, ...late]);
    await stopped;
    expect(created.map(({ name }) => name)).toEqual(namesOf(0, 200));
    expect(proposals()).toHaveLength(200);
  });

  it('without an answer, the calls are repeated with the same request ids', async () => {
    const client = connect();
    node.hold();
    const answers = namesOf(0, 20).map((name) => client.createStream({ name }));
    await until(() => proposals().length === 20);
    const ids = proposals().map(({ requestId }) => requestId);
    await servers[0].server.stop(0);
    await until(() => proposals().length === 40);
    node.release();
    const created = await Promise.all(answers);
    expect(proposals().map(({ requestId }) => requestId)).toEqual([...ids, ...ids]);
    expect(new Set(ids).size).toBe(20);
    // Each stream has the incarnation of the first proposal.
    expect(Math.max(...created.map(({ incarnation }) => incarnation))).toBeLessThanOrEqual(20);
  });
});

it('neither a slow call nor a watch that nobody reads delays the other calls', async () => {
  const transport = openTransport(UID);
  const settings = () => ({ timeoutMs: 60_000, signal: new AbortController().signal });
  const { address } = servers[0];
  const { signal } = settings();
  const watch = transport.watchStreams(address, { startRevision: 0 }, signal)[Symbol.asyncIterator]();
  await watch.next();
  const labels = Array.from({ length: 30 }, (_, at) => [`k${at}`, 'x'.repeat(250)] as const);
  // Much more than the flow control of HTTP/2 lets through to a stream that is not read.
  for (const name of namesOf(0, 100))
    node.apply({ kind: 'createStream', tenant: '', name, prefix: undefined, labels });
  node.readsHang = true;
  const slow = transport.unary(address, 'GetStream', { name: 's0' }, settings());
  await until(() => node.seen.some(({ method }) => method === 'getStream'));
  const answers = namesOf(100, 150).map((name) =>
    transport.unary(address, 'CreateStream', { name }, settings()),
  );
  expect(await Promise.all(answers)).toHaveLength(50);
  transport.close();
  await expect(slow).rejects.toMatchObject({ kind: 'cancelled' });
});
