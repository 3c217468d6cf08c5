/** Calls with compressed messages or large metadata work, within their limits. */
import { compressionAlgorithms, credentials, Metadata, status } from '@grpc/grpc-js';
import { once } from 'node:events';
import { connect } from 'node:http2';
import { deflateSync, gzipSync } from 'node:zlib';
import { describe, expect, it, onTestFinished } from 'vitest';
import { StreamClient, streamServiceDefinition } from '../../../../../src/rpc/proto.js';
import { Inflater } from '../../../../../src/service/server/admission/inflater.js';
import type { ServerLimits } from '../../../../../src/service/server/limits.js';
import { VirtualClock } from '../../../../support/clocks.js';
import { FakeNode } from '../../../../support/fake-node/node.js';
import { startGrpc, unary } from '../../../../support/grpc-fixture.js';

async function start(limits: Partial<ServerLimits> = {}) {
  const grpc = await startGrpc(new FakeNode(), { limits });
  onTestFinished(() => grpc.close());
  return grpc;
}

function compressing(address: string, algorithm: compressionAlgorithms) {
  const client = new StreamClient(address, credentials.createInsecure(), {
    'grpc.default_compression_algorithm': algorithm,
  });
  onTestFinished(() => client.close());
  return client;
}

/** The status of one ListStreams call that is made by hand; 'reset' if HTTP/2 ends it. */
function statusOf(address: string, headers: object, body: Buffer, isCompressed: boolean): Promise<unknown> {
  const session = connect(`http://${address}`, { maxSendHeaderBlockLength: 1_000_000 }).on(
    'error',
    () => undefined,
  );
  onTestFinished(() => session.destroy());
  const path = streamServiceDefinition.ListStreams.path;
  const call = session.request({
    ':method': 'POST',
    ':path': path,
    'content-type': 'application/grpc',
    ...headers,
  });
  const header = Buffer.of(Number(isCompressed), 0, 0, 0, 0);
  header.writeUInt32BE(body.length, 1);
  call.end(Buffer.concat([header, body])).resume();
  return new Promise((resolve) => {
    const ended = (fields: Record<string, unknown>): void => {
      if ('grpc-status' in fields)
        resolve(`${status[Number(fields['grpc-status'])]} ${decodeURI(String(fields['grpc-message']))}`);
    };
    call
      .on('response', ended)
      .on('trailers', ended)
      .on('error', () => resolve('reset'));
  });
}

describe('a compressed call', () => {
  it.each(['gzip', 'deflate'] as const)('works with %s, alone and as a long pipeline', async (name) => {
    // The frames together exceed this limit, unless each one returns its share.
    const client = compressing(
      (await start({ openCallBytesMax: 48 * 1024 })).address,
      compressionAlgorithms[name],
    );
    expect((await unary(client, client.CreateStream, { name: 'web' })).stream?.name).toBe('web');
    const pipeline = client.MutateStreams();
    for (let sequence = 1; sequence <= 5; sequence++) {
      pipeline.write({ mutations: [{ sequence, createStream: { name: 'n'.repeat(12_000) } }] });
      expect(await once(pipeline, 'data')).toMatchObject([{ results: [{ sequence }] }]);
    }
    pipeline.end();
    expect(await once(pipeline, 'status')).toMatchObject([{ code: status.OK }]);
  });

  it('may contain a plain message, and is refused if a message is damaged or expands too far', async () => {
    const { address } = await start({ expandedBytesMax: 1_000 });
    const send = (body: Buffer, isCompressed = true) =>
      statusOf(address, { 'grpc-encoding': 'gzip' }, body, isCompressed);
    expect(await send(Buffer.alloc(0), false)).toBe('OK OK');
    expect(await send(deflateSync(Buffer.alloc(0)))).toBe(
      'INTERNAL the message is not compressed as grpc-encoding says',
    );
    expect(await send(gzipSync(Buffer.alloc(1_001)))).toBe(
      'RESOURCE_EXHAUSTED the message expands to more than 1000 bytes',
    );
  });

  it('counts with its expanded size against the memory of calls', async () => {
    const { address } = await start({ openCallBytesMax: 32 * 1024 });
    const session = connect(`http://${address}`).on('error', () => undefined);
    const body = gzipSync(Buffer.alloc(40_000));
    const path = streamServiceDefinition.ListStreams.path;
    session
      .request({
        ':method': 'POST',
        ':path': path,
        'content-type': 'application/grpc',
        'grpc-encoding': 'gzip',
      })
      .on('error', () => undefined)
      .write(Buffer.concat([Buffer.of(1, 0, 0, 0, body.length), body]));
    expect((await once(session, 'goaway'))[0]).toBe(0x0b);
    session.destroy();
  });

  it('waits when much was expanded, and connections then take turns', () => {
    const clock = new VirtualClock();
    const inflater = new Inflater<string>(clock, 4_000_000);
    const bytes = gzipSync(Buffer.alloc(2_000_000));
    const order: string[] = [];
    for (const name of ['a1', 'a2', 'a3', 'gone', 'b1'])
      inflater.add(name.charAt(0), {
        encoding: 'gzip',
        bytes,
        isWanted: () => name !== 'gone',
        done: () => order.push(name),
      });
    expect(order).toEqual(['a1']);
    clock.advanceSync(1_000);
    expect(order).toEqual(['a1', 'a2', 'b1', 'a3']);
  });
});

it('a call may have 64 KiB of metadata, and no more', async () => {
  const { address, streams } = await start();
  const metadata = new Metadata();
  metadata.set('authorization', `Bearer ${'y'.repeat(63 * 1024)}`);
  await expect(new Promise((resolve) => void streams.ListStreams({}, metadata, resolve))).resolves.toBeNull();
  const halves = { one: 'y'.repeat(32 * 1024), other: 'y'.repeat(32 * 1024) };
  expect(await statusOf(address, halves, Buffer.alloc(0), false)).toBe('reset');
});
