import { connect, type Socket } from 'node:net';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { connect as connectHttp2 } from 'node:http2';
import { afterEach, describe, expect, it } from 'vitest';
import { type ClientReadableStream } from '@grpc/grpc-js';
import { CertificateFiles } from '../../../../src/rpc/certificate-files.js';
import { FORWARDED_KEY } from '../../../../src/service/server/security/call-access.js';
import { ConnectionLimit } from '../../../../src/service/server/admission/connection-limit.js';
import { createHttpServer } from '../../../../src/service/server/http/http-server.js';
import { createMetrics } from '../../../../src/service/server/metrics.js';
import {
  connectionShares,
  lowLimitWarning,
  openFilesMax,
} from '../../../../src/service/server/process/open-files.js';
import { silentLogger } from '../../../../src/shared/logger.js';
import { MemberAuthenticator } from '../../../../src/service/transport/member-authenticator.js';
import { VirtualClock } from '../../../support/clocks.js';
import { FakeNode } from '../../../support/fake-node/node.js';
import { startGrpc, unary } from '../../../support/grpc-fixture.js';
import { clientTls, pemPath } from '../../../support/tls/files.js';

const MINUTE_MS = 60_000;

function limited(connectionsMax: number) {
  const clock = new VirtualClock();
  const closed: string[] = [];
  let warnings = 0;
  const limit = new ConnectionLimit<string>({
    connectionsMax,
    clock,
    close: (connection) => closed.push(connection),
    onPressure: () => warnings++,
  });
  return { clock, closed, limit, warnings: () => warnings };
}

describe('ConnectionLimit', () => {
  // 2 of the 8 places are the reserve.
  it('closes the connection that has been idle the longest for a new one, and reports it once', () => {
    const { limit, closed, warnings } = limited(8);
    for (const name of ['a', 'b', 'c', 'd', 'e', 'f']) limit.opened(name);
    limit.callBegan('a', false);
    limit.callBegan('b', false);
    limit.callEnded('b', false);
    expect(closed).toEqual([]);
    limit.opened('g');
    limit.opened('h');
    expect(closed).toEqual(['c', 'd']);
    expect(warnings()).toBe(1);
    expect(limit.openCount).toBe(6);
  });

  it('never closes a busy connection for another: the new one gets a short time to show that it is a member', () => {
    const { limit, closed, clock } = limited(4);
    for (const name of ['a', 'b', 'c']) {
      limit.opened(name);
      limit.callBegan(name, false);
    }
    limit.opened('client');
    limit.callBegan('client', false);
    limit.opened('member');
    // The reserve has one place.
    expect(closed).toEqual(['client']);
    limit.callBegan('member', true);
    limit.opened('late');
    clock.advanceSync(MINUTE_MS);
    expect(closed).toEqual(['client', 'late']);
  });

  it('keeps a new connection if a place becomes free in time', () => {
    const { limit, closed, clock } = limited(4);
    for (const name of ['a', 'b', 'c', 'd']) {
      limit.opened(name);
      limit.callBegan(name, false);
    }
    limit.closed('a');
    clock.advanceSync(MINUTE_MS);
    expect(closed).toEqual([]);
  });

  it('closes connections that are idle for long, but never one with a call, even a quiet one', () => {
    const { limit, closed, clock } = limited(100);
    for (const name of ['idle', 'watch', 'now-and-then']) limit.opened(name);
    limit.callBegan('watch', false);
    clock.advanceSync(4 * MINUTE_MS);
    limit.callBegan('now-and-then', false);
    limit.callEnded('now-and-then', false);
    clock.advanceSync(2 * MINUTE_MS);
    expect(closed).toEqual(['idle']);
    clock.advanceSync(60 * MINUTE_MS);
    expect(closed).toEqual(['idle', 'now-and-then']);
  });
});

describe('shares of the open files', () => {
  it('leave enough for the node itself', () => {
    expect(connectionShares(128)).toEqual({ grpc: 48, http: 16 });
    expect(connectionShares(1024)).toEqual({ grpc: 384, http: 128 });
    expect(connectionShares(1_048_576)).toEqual({ grpc: 10_000, http: 256 });
    expect(connectionShares(undefined)).toEqual({ grpc: 10_000, http: 256 });
  });

  it('are calculated from the limit that Linux reports; other systems report none', () => {
    const table =
      'Limit   Soft Limit  Hard Limit  Units\nMax open files            128                  4096     files\n';
    expect(openFilesMax(() => table)).toBe(128);
    expect(openFilesMax(() => 'Max open files  unlimited  unlimited  files')).toBeUndefined();
    expect(
      openFilesMax(() => {
        throw new Error('ENOENT');
      }),
    ).toBeUndefined();
  });

  it('warn about a low limit, with what to do', () => {
    expect(lowLimitWarning(1024)).toBeUndefined();
    expect(lowLimitWarning(undefined)).toBeUndefined();
    expect(lowLimitWarning(128)).toMatch(/only 128 files.*ulimit -n/);
  });
});

describe('with idle connections of unknown clients', () => {
  const cleanups: (() => unknown)[] = [];
  afterEach(async () => {
    for (const cleanup of cleanups.splice(0).reverse()) await cleanup();
  });

  async function idle(port: number): Promise<Socket> {
    const socket = connect(port, '127.0.0.1');
    socket.on('error', () => undefined);
    socket.resume();
    cleanups.push(() => socket.destroy());
    await once(socket, 'connect');
    return socket;
  }

  it('the gRPC port accepts new clients, and a quiet watch stays open', async () => {
    const node = new FakeNode();
    const grpc = await startGrpc(node, { connectionsMax: 8 });
    cleanups.push(() => grpc.close());
    const port = Number(grpc.address.split(':')[1]);
    const watch = grpc.streams.WatchStreams({}) as ClientReadableStream<unknown>;
    let watchEnded = false;
    watch.on('error', () => (watchEnded = true));
    watch.on('end', () => (watchEnded = true));
    await once(watch, 'data');
    const sockets: Socket[] = [];
    const closes: Promise<unknown>[] = [];
    for (let count = 0; count < 20; count++) {
      const socket = await idle(port);
      sockets.push(socket);
      closes.push(once(socket, 'close'));
    }
    await Promise.all(closes.slice(0, 14));
    await unary(grpc.cluster, grpc.cluster.GetNodeStatus.bind(grpc.cluster), {});
    expect(sockets.filter((socket) => !socket.destroyed).length).toBeLessThanOrEqual(6);
    expect(watchEnded).toBe(false);
    watch.cancel();
  });

  /** Starts a listener with TLS that has three places and one in reserve. Resolves to its port. */
  async function listenWithTls(kind: 'gRPC' | 'HTTP'): Promise<{ port: number; stop: () => Promise<void> }> {
    const deps = { clock: new VirtualClock(), logger: silentLogger };
    const certificate = new CertificateFiles(
      clientTls('member'),
      { cert: 'cert', key: 'key', ca: 'ca' },
      deps,
    );
    const memberAuthenticator = new MemberAuthenticator({
      ...deps,
      certificate,
      memberNames: () => ['127.0.0.1'],
    });
    const options = {
      ...deps,
      connectionsMax: 4,
      security: { certificate, memberAuthenticator, authenticator: undefined },
    };
    if (kind === 'gRPC') {
      const { address, server } = await startGrpc(new FakeNode(), options);
      return { port: Number(address.split(':')[1]), stop: () => server.stop(MINUTE_MS) };
    }
    const metrics = createMetrics({ version: '1', processMetrics: false });
    const http = createHttpServer({ node: new FakeNode(), metrics, ...options });
    return { port: await http.listen('127.0.0.1:0'), stop: () => http.stop() };
  }

  it.each(['gRPC', 'HTTP'] as const)(
    'the %s port limits unfinished TLS handshakes, and stops without waiting for them',
    async (kind) => {
      const { port, stop } = await listenWithTls(kind);
      const sockets: Socket[] = [];
      for (let count = 0; count < 10; count++) sockets.push(await idle(port));
      await expect.poll(() => sockets.filter((socket) => !socket.destroyed).length).toBe(3);
      await stop();
    },
  );

  it.each([
    ['member', 6],
    ['stranger', 4],
    ['forged', 4],
  ] as const)(
    'six connections that claim to be members with the certificate "%s" get %i places',
    async (name, places) => {
      const { port, stop } = await listenWithTls('gRPC');
      cleanups.push(stop);
      const [ca, cert, key] = (['authority', name, `${name}-key`] as const).map((file) =>
        readFileSync(pemPath(file)),
      );
      let open = 0;
      for (let count = 0; count < 6; count++) {
        const session = connectHttp2(`https://127.0.0.1:${port}`, { ca, cert, key });
        cleanups.push(() => session.destroy());
        open++;
        session.on('error', () => undefined).once('close', () => open--);
        const headers = { ':method': 'POST', 'content-type': 'application/grpc', [FORWARDED_KEY]: '2' };
        const call = (path: string) =>
          session.request({ ...headers, ':path': path }).on('error', () => undefined);
        // The first call never sends its message. The answer to the second one shows that both have arrived.
        call('/sexton.v1.StreamService/GetStream');
        await once(call('/unknown').end(), 'response');
      }
      await expect.poll(() => open).toBe(places);
    },
  );

  it('the HTTP port answers probes', async () => {
    const http = createHttpServer({
      node: new FakeNode(),
      metrics: createMetrics({ version: '1', processMetrics: false }),
      logger: silentLogger,
      connectionsMax: 4,
    });
    const port = await http.listen('127.0.0.1:0');
    cleanups.push(() => http.stop());
    const first = await idle(port);
    const closed = once(first, 'close');
    for (let count = 0; count < 10; count++) await idle(port);
    await closed;
    expect((await fetch(`http://127.0.0.1:${port}/livez`)).status).toBe(200);
  });
});
