/** Lets an agent open its connections through an HTTP proxy, with CONNECT. TLS then runs from here to the store. */
import { request, type Agent } from 'node:http';
import { isIPv6 } from 'node:net';
import { unescape } from 'node:querystring';
import type { Duplex } from 'node:stream';

const TUNNEL_MS_MAX = 10_000;

export function tunnelThrough(proxy: string, agent: Agent, usesTls: boolean): void {
  const { host: proxyHost, origin, username, password } = new URL(proxy);
  const login = Buffer.from(`${unescape(username)}:${unescape(password)}`).toString('base64');
  const authorization = username === '' ? {} : { 'proxy-authorization': `Basic ${login}` };
  const connect = agent.createConnection.bind(agent);
  agent.createConnection = (options, done) => {
    const host = options.host ?? '';
    const target = `${isIPv6(host) ? `[${host}]` : host}:${options.port}`;
    const headers = { host: target, ...authorization };
    const tunnel = request(origin, {
      method: 'CONNECT',
      path: target,
      headers,
      agent: false,
      timeout: TUNNEL_MS_MAX,
    });
    // The agent ignores the socket of a failure.
    const fail = (why: string): void =>
      done?.(new Error(`the proxy ${proxyHost} ${why}`), undefined as never);
    tunnel.on('timeout', () => tunnel.destroy(new Error(`no answer within ${TUNNEL_MS_MAX} ms`)));
    tunnel.once('error', (error) => fail(`cannot be used: ${error.message}`));
    tunnel.once('connect', ({ statusCode }, socket) => {
      if (statusCode !== 200) {
        socket.destroy();
        fail(`answers CONNECT ${target} with HTTP ${statusCode}`);
        return;
      }
      socket.setTimeout(0);
      const overTunnel = { ...options, socket };
      done?.(null, usesTls ? (connect(overTunnel) as Duplex) : socket);
    });
    tunnel.end();
    return undefined;
  };
}
