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
  const post = (to = url, env = {}) => httpPost(clock, env)(to, { text: 'é' }, new AbortController().signal);
  return { server, clock, url, post };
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
    expect(await post()).toEqual({
      cause: `the receiver answers with the HTTP status ${shown}; no proxy was used`,
    });
  });

  it('sends a login in the URL as Basic authentication', async () => {
    const logins: unknown[] = [];
    const { url, post } = await receiver((request, response) => {
      logins.push(request.headers.authorization);
      response.end();
    });
    await post(url.replace('//', '//ann:p%40ss%@'));
    expect(logins).toEqual([`Basic ${btoa('ann:p@ss%')}`]);
  });

  it('goes through the proxy of the machine, unless the receiver is an exception', async () => {
    const direct = await receiver((_, response) => response.end());
    const proxied: unknown[] = [];
    const proxy = await receiver((request, response) => {
      proxied.push(request.url);
      response.writeHead(502).end();
    });
    const env = { HTTP_PROXY: new URL(proxy.url).host };
    expect((await direct.post(direct.url, env))?.cause).toMatch(/502; the proxy in HTTP_PROXY was used$/);
    for (const exception of ['*', 'a.example, 127.0.0.1', new URL(direct.url).host])
      expect(await direct.post(direct.url, { ...env, no_proxy: exception })).toBeUndefined();
    expect(proxied).toEqual([direct.url]);
  });

  it('names a proxy that refuses the tunnel or is not valid, but not its password', async () => {
    const { server, url, post } = await receiver(() => undefined);
    server.on('connect', (_, socket) => socket.end('HTTP/1.1 407 Proxy Authentication Required\r\n\r\n'));
    const [secure, { host }] = [url.replace('http:', 'https:'), new URL(url)];
    expect(await post(secure, { https_proxy: `http://ann:secret@${host}` })).toEqual({
      cause: 'the proxy refuses the connection with the HTTP status 407; the proxy in https_proxy was used',
    });
    expect(await post(secure, { HTTPS_PROXY: `socks5://ann:secret@${host}` })).toEqual({
      cause: 'HTTPS_PROXY must name a proxy as http://HOST:PORT or https://HOST:PORT',
    });
  });

  it('passes on Retry-After', async () => {
    const { post } = await receiver((_, response) => response.writeHead(429, { 'retry-after': '30' }).end());
    expect(await post()).toMatchObject({ retryAfterMs: 30_000 });
  });

  it('names no address when the connection breaks', async () => {
    const { post } = await receiver((request) => request.socket.resetAndDestroy());
    expect(await post()).toEqual({ cause: 'the receiver cannot be reached (ECONNRESET); no proxy was used' });
  });

  it('gives up on a receiver that hangs', async () => {
    const { server, clock, post } = await receiver(() => undefined);
    const posted = post();
    await once(server, 'request');
    await clock.advance(10_000);
    expect(await posted).toEqual({ cause: 'the receiver has not answered within 10 s; no proxy was used' });
  });
});
