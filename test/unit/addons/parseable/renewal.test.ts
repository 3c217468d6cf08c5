/** The helper and the gateway follow a node to a new address or certificate authority. */
import { expect, it, onTestFinished } from 'vitest';
import { NodeConnections } from '../../../../src/addons/parseable/gateway/node-connections.js';
import { HttpCaller, type HttpCallerOptions } from '../../../../src/addons/parseable/http-call.js';
import { RENEW_AFTER_MS } from '../../../../src/shared/renewal.js';
import { VirtualClock } from '../../../support/clocks.js';
import { movingServer } from '../../../support/moving-server.js';
import { issue } from '../../../support/tls/issue.js';

function caller(url: string, options: HttpCallerOptions) {
  const http = new HttpCaller({ ...options, connectionsMax: 1 });
  onTestFinished(() => http.close());
  const request = { method: 'GET', url, headers: {}, timeoutMs: 1_000, bodyBytesMax: 1_000 } as const;
  return async () => (await http.call(request, new AbortController().signal)).status;
}

function forwarder(url: string, { ca }: HttpCallerOptions) {
  const connections = new NodeConnections(url, ca);
  onTestFinished(() => connections.close());
  return () =>
    new Promise<number>((resolve, reject) => {
      connections.take(0).send(
        { method: 'GET', path: '/' },
        {
          onRequestStart: () => undefined,
          onResponseStart: (_, status) => resolve(status),
          onResponseData: () => undefined,
          onResponseEnd: () => undefined,
          onResponseError: (_, error) => reject(error),
        },
      );
    });
}

it('leaves a connection that keeps getting errors', async () => {
  const [clock, server] = [new VirtualClock(), await movingServer('')];
  const call = caller(server.url, { clock });
  await call();
  server.move();
  expect([await call(), await call()]).toEqual([403, 403]);
  clock.advanceSync(RENEW_AFTER_MS);
  expect([await call(), await call()]).toEqual([403, 404]);
});

it.each([
  ['calls', caller],
  ['forwarded requests', forwarder],
])('trusts the current authorities for %s', async (_, open) => {
  const authority = issue('new');
  let pem = issue('old').cert;
  const call = open((await movingServer('', authority)).url, { clock: new VirtualClock(), ca: () => pem });
  await expect(call()).rejects.toThrow('unable to verify');
  pem = authority.cert;
  expect(await call()).toBe(404);
});
