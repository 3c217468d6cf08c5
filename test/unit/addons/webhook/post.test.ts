import { once } from 'node:events';
import { createServer, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import { json } from 'node:stream/consumers';
import { describe, expect, it, onTestFinished } from 'vitest';
import { httpPost } from '../../../../src/addons/webhook/post.js';
import { VirtualClock } from '../../../support/clocks.js';

async function receiver(listener: RequestListener) {
  const server = createServer(listener).listen(0, '127.0.0.1');
  onTestFinished(() => server.close().closeAllConnections());
  await once(server, 'listening');
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/hooks/secret_key`;
  const clock = new VirtualClock();
  return { server, clock, post: () => httpPost(clock)(url, { text: 'é' }, new AbortController().signal) };
}

describe('a post to the webhook', () => {
  it('sends JSON', async () => {
    const received: unknown[] = [];
    const { post } = await receiver((request, response) => {
      void json(request).then((body) => {
        received.push(request.method, request.url, request.headers['content-type'], body);
        response.end('ok');
      });
    });
    expect(await post()).toBeUndefined();
    expect(received).toEqual(['POST', '/hooks/secret_key', 'application/json', { text: 'é' }]);
  });

  it.each([
    [410, 'channel_is_archived', '410 (channel_is_archived)'],
    [404, 'Cannot POST /hooks/secret_key', '404'],
    [404, 'secret_key', '404'],
    [302, '', '302'],
  ])('reports the status %i with the body %j, without the URL', async (status, body, shown) => {
    const { post } = await receiver((_, response) => response.writeHead(status, { location: '/' }).end(body));
    expect(await post()).toEqual({ cause: `the receiver answers with the HTTP status ${shown}` });
  });

  it('passes on Retry-After', async () => {
    const { post } = await receiver((_, response) => response.writeHead(429, { 'retry-after': '30' }).end());
    expect(await post()).toMatchObject({ retryAfterMs: 30_000 });
  });

  it('names no address when the connection breaks', async () => {
    const { post } = await receiver((request) => request.socket.resetAndDestroy());
    expect(await post()).toEqual({ cause: 'the receiver cannot be reached (ECONNRESET)' });
  });

  it('gives up on a receiver that hangs', async () => {
    const { server, clock, post } = await receiver(() => undefined);
    const posted = post();
    await once(server, 'request');
    await clock.advance(10_000);
    expect(await posted).toEqual({ cause: 'the receiver has not answered within 10 s' });
  });
});
