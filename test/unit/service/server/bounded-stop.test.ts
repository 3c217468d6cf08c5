/** The listeners stop in bounded time, also if the other side of a connection never closes it. */
import { once } from 'node:events';
import { connect } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { createGrpcServer } from '../../../../src/service/server/grpc/grpc-server.js';
import { createHttpServer } from '../../../../src/service/server/http/http-server.js';
import { createMetrics } from '../../../../src/service/server/metrics.js';
import { silentLogger } from '../../../../src/shared/logger.js';
import { VirtualClock } from '../../../support/clocks.js';
import { FakeNode } from '../../../support/fake-node/node.js';
import { NO_ROLLBACKS } from '../../../support/no-rollbacks.js';

const HTTP2_PREFACE = 'PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\x04\0\0\0\0\0';
const metrics = createMetrics({ version: '1', processMetrics: false });

function stubbornPeer(port: number, text: string) {
  const socket = connect({ host: '127.0.0.1', port, allowHalfOpen: true }).on('error', () => undefined);
  onTestFinished(() => void socket.destroy());
  socket.write(text);
  return socket;
}

async function expectEnd(stopping: Promise<void>, clock: VirtualClock) {
  let isStopped = false;
  const stopped = stopping.then(() => (isStopped = true));
  const afterASecond = () => {
    clock.advanceSync(1_000);
    return isStopped;
  };
  await expect.poll(afterASecond, { interval: 10 }).toBe(true);
  await stopped;
}

it('gRPC stops although a peer keeps its half of the connection open', async () => {
  const clock = new VirtualClock();
  const server = createGrpcServer({
    node: new FakeNode(),
    logger: silentLogger,
    history: NO_ROLLBACKS,
    metrics: metrics.requests,
    clock,
  });
  await once(stubbornPeer(await server.listen('127.0.0.1:0'), HTTP2_PREFACE), 'data');
  await expectEnd(server.stop(5_000), clock);
});

it('HTTP stops although a client never finishes its request', async () => {
  const clock = new VirtualClock();
  const server = createHttpServer({ node: new FakeNode(), logger: silentLogger, metrics, clock });
  const port = await server.listen('127.0.0.1:0');
  await once(stubbornPeer(port, 'GET /livez HTTP/1.1\r\n'), 'connect');
  // When this is answered, the server has read the first one too.
  await once(stubbornPeer(port, 'GET /livez HTTP/1.1\r\nhost: a\r\n\r\n'), 'data');
  await expectEnd(server.stop(), clock);
});
