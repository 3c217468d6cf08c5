/** The gRPC listener itself: binding, extra services, and an orderly stop. */
import { status } from '@grpc/grpc-js';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { createGrpcServer } from '../../../../../src/service/server/grpc/grpc-server.js';
import { silentLogger } from '../../../../../src/shared/logger.js';
import { FakeNode } from '../../../../support/fake-node/node.js';
import { failure, type GrpcFixture, startGrpc, unary } from '../../../../support/grpc-fixture.js';
import { NO_ROLLBACKS } from '../../../../support/no-rollbacks.js';

let node: FakeNode;
let grpc: GrpcFixture;
beforeEach(async () => {
  node = new FakeNode();
  grpc = await startGrpc(node);
});
afterEach(() => grpc.close());

const another = () =>
  createGrpcServer({
    node,
    logger: silentLogger,
    history: NO_ROLLBACKS,
    metrics: { requestFinished: () => undefined },
  });

describe('listening', () => {
  it('on a port in use fails with the address and what to do', async () => {
    const second = another();
    await expect(second.listen(grpc.address)).rejects.toMatchObject({
      name: 'FatalError',
      kind: 'PORT_IN_USE',
      message: `cannot listen for gRPC on ${grpc.address}: this port is in use. Stop the program that uses it (see 'lsof -nP -iTCP -sTCP:LISTEN'), or choose another address with --listen`,
    });
    await second.stop(0);
  });

  it.each([
    ['192.0.2.1:7401', 'PORT_IN_USE'],
    ['not an address', 'PORT_IN_USE'],
    ['unix:/no/such/directory/socket', 'CONFIG'],
  ])('on %s fails with %s, because only an address or a name may still appear', async (address, kind) => {
    const second = another();
    await expect(second.listen(address)).rejects.toMatchObject({
      name: 'FatalError',
      kind,
      message: expect.stringContaining(`cannot listen for gRPC on ${address} (--listen)`) as string,
    });
    await second.stop(0);
  });
});

describe('stopping', () => {
  it('lets calls in flight finish, accepts no new ones, and is idempotent', async () => {
    node.hold();
    const underWay = unary(grpc.streams, grpc.streams.CreateStream, { name: 'app' });
    while (!node.seen.some((call) => call.method === 'propose')) await new Promise(setImmediate);
    let isStopped = false;
    const stopped = grpc.server.stop(60_000).then(() => {
      isStopped = true;
    });
    expect(grpc.server.stop(60_000)).toBeInstanceOf(Promise);
    await new Promise((resolve) => setTimeout(resolve, 30));
    expect(isStopped).toBe(false);
    node.release();
    expect((await underWay).stream?.name).toBe('app');
    await stopped;
    expect(await failure(unary(grpc.streams, grpc.streams.GetStream, { name: 'app' }))).toMatchObject({
      code: status.UNAVAILABLE,
    });
  });

  // The limit is below the server's keepalive time, which would end the call too.
  it('takes no longer than the grace time, whatever a call does', { timeout: 15_000 }, async () => {
    node.hold();
    const underWay = failure(unary(grpc.streams, grpc.streams.CreateStream, { name: 'app' }));
    while (!node.seen.some((call) => call.method === 'propose')) await new Promise(setImmediate);
    await grpc.server.stop(20);
    expect((await underWay).code).not.toBe(status.OK);
    node.release();
  });
});
