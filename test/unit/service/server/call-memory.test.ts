/** Calls that never end must not fill the memory of a node. */
import { Metadata } from '@grpc/grpc-js';
import { once } from 'node:events';
import { connect } from 'node:http2';
import { expect, it, onTestFinished } from 'vitest';
import { CallMemory } from '../../../../src/service/server/admission/call-memory.js';
import { VirtualClock } from '../../../support/clocks.js';
import { FakeNode } from '../../../support/fake-node/node.js';
import { startGrpc, unary } from '../../../support/grpc-fixture.js';

const LIMIT_BYTES = 32 * 1024;
/** The beginning of a message of one mebibyte. */
const INCOMPLETE = Buffer.concat([Buffer.of(0, 0, 0x10, 0, 0), Buffer.alloc(LIMIT_BYTES)]);

async function start(openCallBytesMax = LIMIT_BYTES) {
  const grpc = await startGrpc(new FakeNode(), { limits: { openCallBytesMax } });
  onTestFinished(() => grpc.close());
  return grpc;
}

it('closes the connection that holds the most, and counts its calls no longer', () => {
  const closed: string[] = [];
  const memory = new CallMemory<string>(100, (connection) => closed.push(connection));
  for (const name of ['client', 'stranger']) memory.opened(name);
  memory.hold('stranger', 95);
  memory.hold('client', 10);
  memory.release('stranger', 95);
  memory.hold('client', 90);
  expect(closed).toEqual(['stranger']);
  memory.hold('client', 1);
  expect(closed).toEqual(['stranger', 'client']);
});

it.each([
  ['many calls', 20, '', Buffer.of(0), LIMIT_BYTES],
  ['large metadata', 1, 'y'.repeat(10_000), Buffer.of(0), LIMIT_BYTES],
  ['an incomplete message', 1, '', INCOMPLETE, LIMIT_BYTES],
])('closes a connection with %s, and serves the others', async (_what, calls, filler, body, limitBytes) => {
  const grpc = await start(limitBytes);
  const session = connect(`http://${grpc.address}`).on('error', () => undefined);
  const headers = {
    ':method': 'POST',
    ':path': '/sexton.v1.StreamService/GetStream',
    'content-type': 'application/grpc',
    filler,
  };
  for (let count = 0; count < calls; count++)
    session
      .request(headers)
      .on('error', () => undefined)
      .resume()
      .write(body);
  await new Promise((resolve) => void session.once('close', resolve));
  // Together these exceed the limit, unless each one returns its share.
  for (let count = 0; count < 20; count++)
    await expect(
      unary(grpc.cluster, grpc.cluster.GetNodeStatus.bind(grpc.cluster), {}),
    ).resolves.toBeDefined();
});

it('counts large metadata with its real size once a call has lasted', async () => {
  const clock = new VirtualClock();
  const grpc = await startGrpc(new FakeNode(), { clock, limits: { openCallBytesMax: 400_000 } });
  onTestFinished(() => grpc.close());
  const metadata = new Metadata();
  metadata.set('authorization', 'y'.repeat(20_000));
  for (let count = 0; count < 4; count++) {
    const watch = grpc.streams.WatchStreams({}, metadata).on('error', () => undefined);
    expect(await once(watch, 'data')).toMatchObject([{ content: 'header' }]);
    clock.advanceSync(1_000);
  }
});

it('does not add up the messages of a pipeline', async () => {
  const pipeline = (await start()).streams.MutateStreams();
  for (let count = 0; count < 4; count++) {
    pipeline.write({
      mutations: [{ sequence: count + 1, createStream: { name: 'n'.repeat(LIMIT_BYTES / 2) } }],
    });
    await once(pipeline, 'data');
  }
  pipeline.end();
  expect(await once(pipeline, 'status')).toMatchObject([{ code: 0 }]);
});
