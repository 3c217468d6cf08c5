/** A flood of calls must neither stall a node nor lock its other clients out. */
import { once } from 'node:events';
import { connect } from 'node:http2';
import { createConnection } from 'node:net';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { describe, expect, it, onTestFinished } from 'vitest';
import { CallAdmission } from '../../../src/server/admission/call-admission.js';
import { FakeNode } from '../../support/fake-node/node.js';
import { startGrpc, unary } from '../../support/grpc-fixture.js';
import {
  callHeaders,
  END_HEADERS,
  END_STREAM,
  frame,
  OPENING,
  TYPE,
} from '../../system/hostile/http2-frames.js';

function admission() {
  const begun: string[] = [];
  const closed: string[] = [];
  const calls = new CallAdmission<string>({ callsPerTurn: 2, backlogMax: 6, fairShare: 2 }, (connection) =>
    closed.push(connection),
  );
  const send = (connection: string, count: number): void => {
    for (let nth = 1; nth <= count; nth++) calls.admit(connection, () => begun.push(`${connection}${nth}`));
  };
  return { begun, closed, send };
}

describe('CallAdmission', () => {
  it('begins the first calls at once, and lets connections take turns with the others', async () => {
    const { begun, closed, send } = admission();
    send('a', 5);
    send('b', 1);
    expect(begun.splice(0)).toEqual(['a1', 'a2']);
    await nextTurn();
    expect(begun.splice(0)).toEqual(['a3', 'b1']);
    await nextTurn();
    expect(begun.splice(0)).toEqual(['a4', 'a5']);
    await nextTurn();
    send('c', 2);
    expect({ begun, closed }).toEqual({ begun: ['c1', 'c2'], closed: [] });
  });

  it('closes connections that add more than their share to a full backlog, and serves the others', async () => {
    const { begun, closed, send } = admission();
    send('a', 7);
    send('b', 3);
    send('c', 2);
    await nextTurn();
    expect({ begun, closed }).toEqual({ begun: ['a1', 'a2', 'c1', 'c2'], closed: ['a', 'b'] });
  });
});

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

  it.each([0, 1])('survives a call that follows a GOAWAY with code %i in the same read', async (code) => {
    const { address, cluster } = (await start()).grpc;
    const { hostname, port } = new URL(`http://${address}`);
    const socket = createConnection(Number(port), hostname).on('error', () => undefined);
    socket
      .resume()
      .end(
        Buffer.concat([
          OPENING,
          frame(TYPE.goAway, 0, 0, Buffer.of(0, 0, 0, 0, 0, 0, 0, code)),
          frame(TYPE.headers, END_HEADERS, 1, callHeaders('/sexton.v1.StreamService/GetStream')),
          frame(TYPE.data, END_STREAM, 1, Buffer.alloc(5)),
        ]),
      );
    await new Promise((resolve) => void socket.once('close', resolve));
    await expect(unary(cluster, cluster.GetNodeStatus.bind(cluster), {})).resolves.toBeDefined();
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
