/** A server whose name moves, or that gets a certificate of a new authority. It answers 404, as for a missing object. */
import { once } from 'node:events';
import { createServer, type RequestListener } from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import type { AddressInfo, Socket } from 'node:net';
import { onTestFinished } from 'vitest';
import { issue, type Issued } from './tls/issue.js';

/** After `move`, the connections from before get 403. With `authority`, the server uses TLS. */
export async function movingServer(code: string, authority?: Issued) {
  const seen = new Set<Socket>();
  let outdated = new Set<Socket>();
  const answer: RequestListener = ({ socket }, response) => {
    seen.add(socket);
    const [status, said] = outdated.has(socket) ? [403, 'AccessDenied'] : [404, code];
    response.writeHead(status, { 'content-type': 'application/xml', 'x-ms-error-code': said });
    response.end(`<Error><Code>${said}</Code></Error>`);
  };
  const server = authority
    ? createTlsServer(issue('server', { by: authority, hosts: ['localhost'] }), answer)
    : createServer(answer);
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  return {
    url: `${authority ? 'https://localhost' : 'http://127.0.0.1'}:${(server.address() as AddressInfo).port}`,
    move: () => void (outdated = new Set(seen)),
  };
}
