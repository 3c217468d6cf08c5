/** MinIO refuses the signatures of a node whose clock is days behind. This proxy signs each request again with the true time. */
import { once } from 'node:events';
import { createServer, request, type IncomingMessage, type ServerResponse } from 'node:http';
import { buffer } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import { Sha256 } from '@smithy/core/checksum';
import { SignatureV4 } from '@smithy/signature-v4';
import { say } from '../waiting.js';
import { BRIDGE_ADDRESS } from './network.js';
import { STORE } from './store.js';

const PORT = 9001;
export const SIGNING_PROXY_URL = `http://${BRIDGE_ADDRESS}:${PORT}`;

const signer = new SignatureV4({
  service: 's3',
  region: STORE.region,
  credentials: STORE.credentials,
  sha256: Sha256,
  uriEscapePath: false,
});

/** It runs until the process ends. */
export async function startSigningProxy(): Promise<void> {
  const server = createServer({ keepAliveTimeout: 0 }, (incoming, outgoing) => {
    forward(incoming, outgoing).catch((error: unknown) => {
      say(`the signing proxy drops ${incoming.method} ${incoming.url}: ${String(error)}`);
      outgoing.destroy();
    });
  });
  await once(server.listen(PORT, BRIDGE_ADDRESS), 'listening');
}

async function forward(incoming: IncomingMessage, outgoing: ServerResponse): Promise<void> {
  const { method = 'GET', url: path = '/' } = incoming;
  const { protocol, hostname, pathname, searchParams } = new URL(path, STORE.endpoint);
  const body = await buffer(incoming);
  const { headers } = await signer.sign({
    method,
    protocol,
    hostname,
    path: pathname,
    query: Object.fromEntries(searchParams),
    headers: incoming.headers as Record<string, string>,
    body,
  });
  const answer = await new Promise<IncomingMessage>((resolve, reject) => {
    request(STORE.endpoint, { method, path, headers }, resolve).on('error', reject).end(body);
  });
  await pipeline(answer, outgoing.writeHead(answer.statusCode ?? 502, answer.headers));
}
