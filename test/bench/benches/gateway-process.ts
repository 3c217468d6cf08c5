/**
 * The processes of the gateway benchmark: `node` answers every event, `proxies` has the gateway and the proxy library
 * alone. Each sends its ports to the parent.
 */
import http from 'node:http';
import type { AddressInfo } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { createProxyServer } from 'httpxy';
import { streamOf } from '../../support/parseable/fixtures.js';
import { assembleGateway } from '../../unit/parseable/gateway/assemble.js';

const [role, nodePort = '', deadStreams = ''] = process.argv.slice(2);

async function serveNode(): Promise<Record<string, number>> {
  const server = http.createServer((request, response) => {
    request.resume();
    request.on('end', () => response.end());
  });
  return { node: await listen(server) };
}

async function serveProxies(): Promise<Record<string, number>> {
  const target = { protocol: 'http:', hostname: '127.0.0.1', port: Number(nodePort), pathname: '/' };
  const agent = new http.Agent({ keepAlive: true, maxFreeSockets: 256, timeout: 4_000 });
  const proxy = createProxyServer();
  const library = http.createServer((request, response) => {
    proxy.web(request, response, { target, agent }).catch(() => response.destroy());
  });
  const { link, port } = await assembleGateway({ node: `http://127.0.0.1:${nodePort}` }, (catalog) => {
    for (let at = 0; at < Number(deadStreams); at++) {
      const name = `dead-${at}`;
      catalog.streams.set(`/${name}`, streamOf({ name, state: 'DELETED', tombstoneRevision: 1 }));
    }
  });
  while (link.unknownBecause() !== undefined) await sleep(10);
  return { library: await listen(library), gateway: port };
}

function listen(server: http.Server): Promise<number> {
  return new Promise((resolve) =>
    server.listen(0, '127.0.0.1', () => resolve((server.address() as AddressInfo).port)),
  );
}

process.send?.(role === 'node' ? await serveNode() : await serveProxies());
process.on('disconnect', () => process.exit());
