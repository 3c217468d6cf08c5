/** A read gets the same answer however its bytes arrive, and so whether grpc-js sees it or not. */
import { once } from 'node:events';
import { connect, type IncomingHttpHeaders } from 'node:http2';
import { gzipSync } from 'node:zlib';
import { expect, it, onTestFinished } from 'vitest';
import { streamServiceDefinition } from '../../../../../src/rpc/proto.js';
import { CALLS_PER_STEP } from '../../../../../src/service/server/admission/call-lane.js';
import { FakeNode } from '../../../../support/fake-node/node.js';
import { startGrpc, unary } from '../../../../support/grpc-fixture.js';

const { path, requestSerialize, responseDeserialize } = streamServiceDefinition.GetStream;
const framed = (bytes: Buffer, flag = 0) => Buffer.concat([Buffer.of(flag, 0, 0, 0, bytes.length), bytes]);

async function reader() {
  const node = new FakeNode();
  node.cluster.uid = 'ab'.repeat(16);
  const grpc = await startGrpc(node);
  await unary(grpc.streams, grpc.streams.CreateStream.bind(grpc.streams), { name: 'web' });
  const session = connect(`http://${grpc.address}`);
  await once(session, 'connect');
  onTestFinished(async () => {
    session.destroy();
    await grpc.close();
  });
  return async (pieces: readonly Buffer[], more = {}) => {
    const call = session.request({
      ':method': 'POST',
      ':path': path,
      'content-type': 'application/grpc',
      ...more,
    });
    const seen: IncomingHttpHeaders = {};
    for (const event of ['response', 'trailers'])
      call.on(event, (headers: object) => Object.assign(seen, headers));
    const chunks = call.toArray();
    for (const piece of pieces) {
      await new Promise((resolve) => call.write(piece, resolve));
      await new Promise((resolve) => session.ping(resolve));
    }
    call.end();
    const body = Buffer.concat(await chunks);
    return {
      code: seen['grpc-status'],
      message: seen['grpc-status'] === '0' ? undefined : seen['grpc-message'],
      details: seen['grpc-status-details-bin'],
      uid: seen['sexton-cluster-uid'],
      stream: body.length === 0 ? undefined : responseDeserialize(body.subarray(5)).stream,
    };
  };
}

it.each([
  ['a stream', requestSerialize({ name: 'web' }), '0'],
  ['an unknown name', requestSerialize({ name: 'größe' }), '5'],
  ['an invalid name', requestSerialize({ name: '100%\r\n' }), '3'],
  ['bytes that are no request', Buffer.of(0x12, 0x7f), '3'],
])('answers alike for %s', async (_, request, code) => {
  const read = await reader();
  const whole = framed(request);
  const direct = await read([whole]);
  expect(direct.code).toBe(code);
  for (const at of [2, 6]) expect(await read([whole.subarray(0, at), whole.subarray(at)])).toEqual(direct);
  expect(await read([framed(gzipSync(request), 1)], { 'grpc-encoding': 'gzip' })).toEqual(direct);
});

it('ends a call without a request, or with two', async () => {
  const read = await reader();
  const one = framed(requestSerialize({ name: 'web' }));
  expect([await read([]), await read([Buffer.concat([one, one])])]).toMatchObject([
    { code: '12' },
    { code: '12' },
  ]);
});

it.each([path, streamServiceDefinition.CreateStream.path])(
  'ends calls without a request that have waited for their turn: %s',
  async (waitingPath) => {
    const read = await reader();
    const calls = Array.from({ length: 4 * CALLS_PER_STEP }, () => read([], { ':path': waitingPath }));
    expect(new Set((await Promise.all(calls)).map(({ code }) => code))).toEqual(new Set(['12']));
  },
);
