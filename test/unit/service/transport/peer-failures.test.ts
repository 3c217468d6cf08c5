/** Tests what a node logs when TLS to a peer fails at a first start, with real certificates. */
import { Server, ServerCredentials, status } from '@grpc/grpc-js';
import { expect, it, onTestFinished, vi } from 'vitest';
import { openCredentials } from '../../../../src/client/transport/credentials.js';
import { failedHandshakes } from '../../../../src/service/node/status/handshake-problem.js';
import { systemClock } from '../../../../src/shared/clock.js';
import { silentLogger } from '../../../../src/shared/logger.js';
import { systemRandom } from '../../../../src/shared/random.js';
import { GrpcTransport } from '../../../../src/service/transport/grpc-transport.js';
import { MemberAuthenticator } from '../../../../src/service/transport/member-authenticator.js';
import { PeerFailures } from '../../../../src/service/transport/peer-failures.js';
import { clientTls } from '../../../support/tls/files.js';

function certificatesOf(name: Parameters<typeof clientTls>[0]) {
  const opened = openCredentials({ tls: clientTls(name) }, silentLogger);
  onTestFinished(() => opened.close());
  return opened.certificates!;
}

it.each([
  ['plain text', () => ServerCredentials.createInsecure(), /the peer does not use TLS/],
  ['a certificate for another name', () => certificatesOf('ingest').serverCredentials(), /certificate/],
])('a handshake with a peer that has %s logs the cause once', async (_, credentials, cause) => {
  const server = new Server();
  onTestFinished(() => server.forceShutdown());
  const port = await new Promise<number>((resolve) => {
    server.bindAsync('127.0.0.1:0', credentials(), (_error, bound) => resolve(bound));
  });
  const error = vi.fn();
  const info = {
    clusterId: 'c',
    from: 1,
    to: 2,
    directoryId: 'd',
    initialized: false,
    knownDirectories: new Map(),
  };
  const transport = new GrpcTransport({
    clock: systemClock,
    random: systemRandom,
    logger: { ...silentLogger, error },
    processEpoch: 1,
    authenticator: new MemberAuthenticator({ clock: systemClock, certificate: certificatesOf('member') }),
    defer: queueMicrotask,
    info: () => info,
    featureLevel: () => undefined,
    dropped: () => undefined,
    refused: () => undefined,
  });
  const handshake = () =>
    transport.handshake({ id: 2, address: `127.0.0.1:${port}`, directoryId: undefined }, info);
  while (error.mock.calls.length === 0) await handshake();
  await handshake();
  expect(error.mock.calls).toMatchObject([
    [{ event: 'peer.refused', cause: expect.stringMatching(cause) }, expect.any(String)],
  ]);
  expect(transport.refusals.get(2)).toMatch(cause);
});

it('names a wrong secret until the member is down or connected', () => {
  const failures = new PeerFailures(silentLogger);
  const problemAfter = (cause: string): string | undefined => {
    failures.failed({ id: 2, address: 'b:1', directoryId: undefined }, cause, status.UNAVAILABLE);
    return failedHandshakes(3, failures.refusals);
  };
  const wrong = 'the two members have different secrets in --cluster-secret-file';
  expect(problemAfter(wrong)).toContain(`member 2 at b:1 answers, but the handshake fails: ${wrong}`);
  expect(problemAfter('connect ECONNREFUSED')).toBeUndefined();
  expect(problemAfter(wrong)).toContain(wrong);
  failures.failed({ id: 1, address: 'a:1', directoryId: undefined }, wrong, status.UNAVAILABLE);
  expect(problemAfter(wrong)).toMatch(/^member 3 cannot complete its handshake with member 1 or member 2/);
  failures.forget(1);
  failures.forget(2);
  expect(failedHandshakes(3, failures.refusals)).toBeUndefined();
});

it('says once at the default level why a peer cannot be reached, and warns unless its port is closed', () => {
  const [info, warn] = [vi.fn(), vi.fn()];
  const failures = new PeerFailures({ ...silentLogger, info, warn });
  const [closed, slow] = ['connect ECONNREFUSED', 'the connection was not established in time'];
  for (const cause of [closed, slow, closed, slow])
    failures.failed({ id: 2, address: 'b:1', directoryId: undefined }, cause, status.UNAVAILABLE);
  expect(info.mock.calls).toEqual([[{ peer: 2, address: 'b:1', cause: closed }, expect.any(String)]]);
  expect(warn.mock.calls).toEqual([[{ peer: 2, address: 'b:1', cause: slow }, expect.any(String)]]);
});

it('remembers the latest cause and the last failed handshake until the outage is over', () => {
  const failures = new PeerFailures(silentLogger);
  const member = { id: 2, address: 'b:1', directoryId: undefined };
  const [expired, unknown] = ['certificate has expired', 'Name resolution failed for target dns:b:1'];
  failures.failed(member, expired, status.UNAVAILABLE);
  failures.failed(member, unknown, status.UNAVAILABLE);
  expect(failures.outageOf(2)).toEqual({ cause: unknown, handshakeFailure: expired });
  failures.forget(2);
  expect(failures.outageOf(2)).toBeUndefined();
  failures.failed(member, 'x'.repeat(1_000), status.UNAVAILABLE);
  expect(failures.outageOf(2)).toEqual({ cause: 'x'.repeat(300), handshakeFailure: undefined });
});
