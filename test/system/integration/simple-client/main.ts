/** The program that the conformance kit starts for a client of the simple form. */
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { request, type IncomingMessage } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import { GrpcTransport } from '../../../../src/client/transport/grpc-transport.js';
import { systemClock } from '../../../../src/shared/clock.js';
import { SimpleSession } from '../../../support/simple-session.js';

const { SEXTON_ENDPOINTS = '', SEXTON_UPLOAD_URL = '', SEXTON_STREAMS = '' } = process.env;
const PAUSE_MS = 200;

// The program ends with its session, and the kit starts it again.
const transport = new GrpcTransport();
const session = new SimpleSession({ transport, endpoints: SEXTON_ENDPOINTS.split(','), clock: systemClock });
let isStopping = false;
process.once('SIGTERM', () => (isStopping = true));
const opening = { nodeId: 'simple', requestId: randomUUID() };
while (!(await session.open(opening))) await sleep(PAUSE_MS);
await Promise.all(SEXTON_STREAMS.split(',').map(ingest));
await session.close();
transport.close();

async function ingest(name: string): Promise<void> {
  while (!session.isOver && !isStopping) {
    const fate = await session
      .upload(name, ({ stream, signal }) => send('PUT', stream.prefix + randomUUID(), signal))
      .catch(console.error);
    if (fate === 'discard') await send('DELETE', name);
    await sleep(PAUSE_MS);
  }
}

async function send(method: string, key: string, signal?: AbortSignal): Promise<void> {
  const sent = request(SEXTON_UPLOAD_URL + key, { method, signal }).end();
  const [response] = (await once(sent, 'response')) as [IncomingMessage];
  if (response.resume().statusCode !== 200) throw new Error(`the bucket answered ${response.statusCode}`);
}
