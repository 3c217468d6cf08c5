/** A flood of calls must neither stall a node nor lock its other clients out. */
import { once } from 'node:events';
import { connect } from 'node:http2';
import { createConnection } from 'node:net';
import { describe, expect, it, onTestFinished } from 'vitest';
import { FakeNode } from '../../../../support/fake-node/node.js';
import { startGrpc, unary } from '../../../../support/grpc-fixture.js';
import {
  callHeaders,
  END_HEADERS,
  END_STREAM,
  frame,
  OPENING,
  TYPE,
} from '../../../../system/hostile/http2-frames.js';

describe('the gRPC port', () => {
  async function start() {
    const grpc = await startGrpc(new FakeNode());
    const session = connect(`http://${grpc.address}`);
    onTestFinished(async () => {
      session.destroy();
      await grpc.close();
    });
    await once(session, 'remoteSettings');
    return { grpc, session };
  }

  it('answers a burst of more calls than one turn admits', async () => {
    const { cluster } = (await start()).grpc;
    const calls = Array.from({ length: 300 }, () => unary(cluster, cluster.GetNodeStatus.bind(cluster), {}));
    await expect(Promise.all(calls)).resolves.toHaveLength(300);
  });

  it('limits the open calls of a connection, unless it is that of a member', async () => {
    const { session } = await start();
    expect(session.remoteSettings.maxConcurrentStreams).toBe(4_096);
    session.request({ ':method': 'POST', ':path': '/sexton.raft.v1.RaftService/Handshake' }).end().resume();
    expect(await once(session, 'remoteSettings')).toMatchObject([{ maxConcurrentStreams: 2 ** 31 - 1 }]);
  });

  /** Sends both in one packet. Resolves to all that the server has sent when it closes the connection. */
  async function callAfterGoAway(address: string, code: number): Promise<Buffer> {
    const { hostname, port } = new URL(`http://${address}`);
    const received: Buffer[] = [];
    const socket = createConnection(Number(port), hostname).on('error', () => undefined);
    socket.on('data', (chunk: Buffer) => received.push(chunk));
    socket.write(
      Buffer.concat([
        OPENING,
        frame(TYPE.goAway, 0, 0, Buffer.of(0, 0, 0, 0, 0, 0, 0, code)),
        frame(TYPE.headers, END_HEADERS, 1, callHeaders('/sexton.v1.StreamService/GetStream')),
        frame(TYPE.data, END_STREAM, 1, Buffer.alloc(5)),
      ]),
    );
    await new Promise((resolve) => void socket.once('close', resolve));
    return Buffer.concat(received);
  }

  it.each([0, 1])('survives a call that follows a GOAWAY with code %i in the same read', async (code) => {
    const { address, cluster } = (await start()).grpc;
    await callAfterGoAway(address, code);
    await expect(unary(cluster, cluster.GetNodeStatus.bind(cluster), {})).resolves.toBeDefined();
  });

  it('accepts a call that follows an orderly GOAWAY, because Node uses freed memory to refuse it', async () => {
    const received = await callAfterGoAway((await start()).grpc.address, 0);
    const acceptsFirstCall = frame(TYPE.goAway, 0, 0, Buffer.of(0, 0, 0, 1, 0, 0, 0, 0));
    expect(received.includes(acceptsFirstCall)).toBe(true);
  });

  it('refuses an unknown compression, and says what it accepts', async () => {
    const call = (await start()).session.request({
      ':method': 'POST',
      ':path': '/sexton.v1.StreamService/GetStream',
      'content-type': 'application/grpc',
      'grpc-encoding': 'snappy',
    });
    const [headers] = await once(call.end().resume(), 'response');
    expect(headers).toMatchObject({ 'grpc-status': '12', 'grpc-accept-encoding': 'identity,gzip,deflate' });
  });
});
