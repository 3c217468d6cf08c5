/** `compose.slow.test.ts` runs the check against real members, with TLS and tokens. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { startProcess } from '../../support/run-process.js';

it.each([
  [200, 0],
  [503, 1],
])('if /readyz answers %d, the health check prints why and exits with %d', async (status, code) => {
  const server = createServer(({ url }, response) => response.writeHead(status).end(`answer of ${url}`));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  const address = `127.0.0.1:${(server.address() as AddressInfo).port}`;

  const { ran } = startProcess(
    process.execPath,
    ['deploy/health-check.cjs', address, address],
    undefined,
    {},
  );

  expect(await ran).toMatchObject({ code, stdout: 'answer of /readyz' });
});
