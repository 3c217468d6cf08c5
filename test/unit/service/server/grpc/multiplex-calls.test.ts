/** MultiplexCalls over real gRPC: each call ends as it does on a stream of its own, and the stream ends in order. */
import type { ClientDuplexStream, ServiceError } from '@grpc/grpc-js';
import { Metadata, status } from '@grpc/grpc-js';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { MultiplexCallsRequest } from '../../../../../src/generated/sexton/v1/MultiplexCallsRequest.js';
import type { MultiplexCallsResponse__Output } from '../../../../../src/generated/sexton/v1/MultiplexCallsResponse.js';
import type { MultiplexedAnswer__Output } from '../../../../../src/generated/sexton/v1/MultiplexedAnswer.js';
import type { MultiplexedCall } from '../../../../../src/generated/sexton/v1/MultiplexedCall.js';
import { CLUSTER_UID_HEADER } from '../../../../../src/rpc/cluster-uid.js';
import { serializeStatus } from '../../../../../src/rpc/status-details.js';
import { decodeCallStatus, errorDetails, fromRpcStatus } from '../../../../../src/rpc/status.js';
import { FakeNode } from '../../../../support/fake-node/node.js';
import { failure, type GrpcFixture, startGrpc, unary } from '../../../../support/grpc-fixture.js';

const IN_FLIGHT_MAX = 64;
const UID = 'ab'.repeat(16);

let node: FakeNode;
let grpc: GrpcFixture;
let stream: ClientDuplexStream<MultiplexCallsRequest, MultiplexCallsResponse__Output>;
let answers: Map<number, MultiplexedAnswer__Output>;
let messages: number;
/** Undefined: the stream ended with OK. */
let ended: Promise<ServiceError | undefined>;

beforeEach(async () => {
  node = new FakeNode();
  node.cluster.uid = UID;
  grpc = await startGrpc(node, { limits: { multiplexedInFlightMax: IN_FLIGHT_MAX } });
  open();
});
afterEach(async () => {
  stream.cancel();
  node.release();
  await grpc.close();
});

function open(metadata = new Metadata()): void {
  answers = new Map();
  messages = 0;
  stream = grpc.streams.MultiplexCalls(metadata);
  stream.on('data', (message: MultiplexCallsResponse__Output) => {
    messages++;
    for (const answer of message.answers) answers.set(answer.id, answer);
  });
  ended = new Promise((resolve) => {
    stream.on('end', () => resolve(undefined));
    stream.on('error', (error) => resolve(error as ServiceError));
  });
}

const create = (id: number, name = `s${id}`): MultiplexedCall => ({ id, createStream: { name } });
const range = (from: number, to: number): number[] =>
  Array.from({ length: to - from + 1 }, (_, at) => from + at);
/** The calls that have reached the node. Its health checks are calls too. */
const seen = (method: string) => node.seen.filter((call) => call.method === method);
const proposals = (): number => seen('propose').length;
const reasonOf = (id: number): string | undefined => {
  const error = answers.get(id)?.error;
  return error ? fromRpcStatus(error, { readOnly: false }).reason : undefined;
};

async function until(condition: () => boolean): Promise<void> {
  while (!condition()) await new Promise((resolve) => setImmediate(resolve));
}

describe('a call in the stream', () => {
  it('has the answer of the single call', async () => {
    stream.write({
      calls: [create(1, 'app'), { id: 2, deleteStream: { name: 'never', allowMissing: true } }],
    });
    await until(() => answers.size === 2);
    stream.write({
      calls: [
        { id: 3, getStream: { name: 'app' } },
        { id: 4, deleteStream: { name: 'app' } },
      ],
    });
    await until(() => answers.size === 4);
    stream.write({ calls: [{ id: 5, undeleteStream: { name: 'app' } }] });
    stream.end();
    expect(await ended).toBeUndefined();
    expect(answers.get(1)?.createStream?.stream).toMatchObject({ name: 'app', state: 'STREAM_STATE_ACTIVE' });
    expect(answers.get(2)?.deleteStream).toEqual({ stream: null });
    expect(answers.get(3)?.getStream?.stream?.name).toBe('app');
    expect(answers.get(4)?.deleteStream?.stream?.state).toBe('STREAM_STATE_DELETED');
    expect(answers.get(5)?.undeleteStream?.stream?.state).toBe('STREAM_STATE_ACTIVE');
    const single = await unary(grpc.streams, grpc.streams.GetStream, { name: 'app' });
    expect(answers.get(5)?.undeleteStream?.stream).toEqual(single.stream);
  });

  it.each([
    ['refused by the rules', { name: 'app' }, undefined],
    ['with a wrong field', { name: 'no/good' }, undefined],
    ['that fails unexpectedly', { name: 'other' }, new Error('a bug')],
  ])('%s has the status, reason and details of the single call', async (_, request, failNext) => {
    node.apply({ kind: 'createStream', tenant: '', name: 'app', prefix: undefined, labels: [] });
    node.failNext = failNext;
    const single = await unary(grpc.streams, grpc.streams.CreateStream, request).catch(
      (error: unknown) => error as ServiceError,
    );
    node.failNext = failNext;
    stream.write({ calls: [{ id: 1, createStream: request }] });
    stream.end();
    await ended;
    const same = decodeCallStatus(serializeStatus(answers.get(1)?.error ?? {}));
    const anonymous = (error: unknown) =>
      JSON.stringify(errorDetails(error)).replaceAll(/[0-9a-f]{8}-[0-9a-f-]{27}/g, 'ID');
    expect(errorDetails(same)).toBeDefined();
    expect(anonymous(same)).toBe(anonymous(single));
    expect(same.code).toBe((single as ServiceError).code);
  });

  it('is counted as a call of its method', async () => {
    stream.write({
      calls: [create(1, 'app'), create(2, 'no/good'), { id: 3, getStream: { name: 'never' } }],
    });
    stream.end();
    await ended;
    expect(grpc.requests.map(({ method, code }) => `${method} ${code}`).sort()).toEqual([
      'StreamService/CreateStream INVALID_ARGUMENT',
      'StreamService/CreateStream OK',
      'StreamService/GetStream NOT_FOUND',
      'StreamService/MultiplexCalls OK',
    ]);
  });

  it('has a deadline of its own', async () => {
    node.readsHang = true;
    stream.write({ calls: [{ id: 1, timeoutMs: 20, getStream: { name: 'app' } }, create(2)] });
    await until(() => answers.size === 2);
    const [[read], [write]] = [seen('getStream'), seen('propose')];
    expect(read?.deadlineMs).toBeLessThanOrEqual(20);
    expect(read?.signal?.aborted).toBe(true);
    expect(write?.deadlineMs).toBe(Infinity);
    expect([reasonOf(1), reasonOf(2)]).toEqual(['CANCELLED', undefined]);
  });

  it('can be cancelled without the others', async () => {
    node.readsHang = true;
    stream.write({ calls: [1, 2].map((id) => ({ id, getStream: { name: 'app' } })) });
    await until(() => seen('getStream').length === 2);
    stream.write({ calls: [{ id: 2, cancel: true }] });
    await until(() => answers.size === 1);
    expect([reasonOf(1), reasonOf(2)]).toEqual([undefined, 'CANCELLED']);
  });

  it('without a request that the node knows is UNIMPLEMENTED', async () => {
    stream.write({ calls: [{ id: 1 }, create(2)] });
    stream.end();
    expect(await ended).toBeUndefined();
    expect([reasonOf(1), reasonOf(2)]).toEqual(['UNIMPLEMENTED', undefined]);
  });
});

describe('the stream', () => {
  it('sends answers that become known together in one message', async () => {
    node.hold();
    stream.write({ calls: range(1, 50).map((id) => create(id)) });
    await until(() => proposals() === 50);
    node.release();
    stream.end();
    await ended;
    expect(answers.size).toBe(50);
    expect(messages).toBeLessThan(5);
  });

  it('reads no more while too many calls are in flight', async () => {
    node.hold();
    for (let from = 1; from <= 640; from += 16) {
      stream.write({ calls: range(from, from + 15).map((id) => create(id)) });
    }
    await until(() => proposals() >= IN_FLIGHT_MAX);
    await new Promise((resolve) => setTimeout(resolve, 50));
    // grpc-js has read a few messages ahead.
    expect(proposals()).toBeLessThanOrEqual(IN_FLIGHT_MAX + 16);
    node.release();
    stream.end();
    expect(await ended).toBeUndefined();
    expect(answers.size).toBe(640);
  });

  it('when the node stops, answers what it has read, refuses the rest, and ends with OK', async () => {
    node.hold();
    stream.write({ calls: [create(1)] });
    await until(() => proposals() === 1);
    const stopped = grpc.server.stop(60_000);
    stream.write({ calls: [create(2)] });
    await until(() => answers.size === 1);
    expect(reasonOf(2)).toBe('NODE_STOPPING');
    node.release();
    expect(await ended).toBeUndefined();
    expect(answers.get(1)?.createStream?.stream?.name).toBe('s1');
    expect(proposals()).toBe(1);
    await stopped;
  });

  it('stops the work on its calls when the caller is gone', async () => {
    node.readsHang = true;
    stream.write({ calls: [{ id: 1, getStream: { name: 'app' } }] });
    await until(() => seen('getStream').length === 1);
    stream.cancel();
    await until(() => seen('getStream')[0]?.signal?.aborted === true);
  });

  it('is refused by another cluster, before anything is executed', async () => {
    const metadata = new Metadata();
    metadata.set(CLUSTER_UID_HEADER, 'cd'.repeat(16));
    open(metadata);
    stream.write({ calls: [create(1)] });
    expect(errorDetails(await ended)?.reason).toBe('CLUSTER_REPLACED');
    expect([proposals(), answers.size]).toEqual([0, 0]);
  });

  it.each([
    ['too many calls', range(1, 1_001).map((id) => create(id)), 'calls'],
    ['a call without an id', [create(1), create(0)], 'calls[1].id'],
    ['an id twice', [create(7), create(7)], 'calls[1].id'],
    ['too many bytes', [create(1, 'x'.repeat(1024 * 1024))], 'request'],
  ])('ends with INVALID_ARGUMENT for a message with %s, and executes none of it', async (_, calls, field) => {
    stream.write({ calls });
    expect(await failure(ended.then((error) => Promise.reject(error as Error)))).toMatchObject({
      code: status.INVALID_ARGUMENT,
      fields: [field],
    });
    expect(proposals()).toBe(0);
  });
});
