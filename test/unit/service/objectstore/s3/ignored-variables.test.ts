/** An error names the variable that another program would have obeyed, and the one that Sexton reads. */
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer, type AddressInfo, type Server } from 'node:net';
import { Readable } from 'node:stream';
import { createServer as createTlsServer } from 'node:tls';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { networkError } from '../../../../../src/service/objectstore/s3/errors.js';
import { S3LargeObjects } from '../../../../../src/service/objectstore/s3/large-objects.js';
import { S3Transport } from '../../../../../src/service/objectstore/s3/transport.js';
import type { Environment } from '../../../../../src/service/objectstore/settings.js';
import { systemClock } from '../../../../../src/shared/clock.js';
import { pemPath } from '../../../../support/tls/files.js';
import { s3Config } from '../s3-subject.js';

const PROXY = 'http://me:hunter2@127.0.0.1:3128';
const KEY = { AWS_ACCESS_KEY_ID: 'id', AWS_SECRET_ACCESS_KEY: 'secret' };
const PROXY_HINT = 'Sexton ignores HTTP_PROXY for S3: if the store needs that proxy, set S3_PROXY_URL';

describe('the hint', () => {
  function messageOf(code: string, env: Environment): string {
    const { ignored } = s3Config('s3://logs?endpoint=https://s3.example.com', env);
    return networkError(Object.assign(new Error('failed'), { code }), 'listing', 'here', '', ignored).message;
  }

  it.each([
    ['ENETUNREACH', { https_proxy: PROXY }, /ignores https_proxy .* S3_PROXY_URL$/],
    ['ENOTFOUND', { ALL_PROXY: PROXY, NO_PROXY: 'ample.com' }, /host name.*; Sexton ignores ALL_PROXY/],
    ['SELF_SIGNED_CERT_IN_CHAIN', { SSL_CERT_DIR: '/hunter2' }, /ignores SSL_CERT_DIR .* AWS_CA_BUNDLE$/],
  ])('follows %s with %o, and quotes no value', (code, env, expected) => {
    expect(messageOf(code, env)).toMatch(expected);
    expect(messageOf(code, env)).not.toContain('hunter2');
  });

  it.each([
    ['ENETUNREACH', { HTTPS_PROXY: '', SSL_CERT_FILE: '/ca.crt' }],
    ['ENETUNREACH', { HTTPS_PROXY: PROXY, S3_PROXY_URL: PROXY }],
    ['ENETUNREACH', { HTTPS_PROXY: PROXY, NO_PROXY: 'localhost, .example.com' }],
    ['ENETUNREACH', { HTTPS_PROXY: PROXY, no_proxy: '*' }],
    ['SELF_SIGNED_CERT_IN_CHAIN', { HTTPS_PROXY: PROXY }],
    ['ERR_TLS_CERT_ALTNAME_INVALID', { SSL_CERT_FILE: '/ca.crt' }],
  ])('does not follow %s with %o', (code, env) => {
    expect(messageOf(code, env)).toBe(messageOf(code, {}));
  });
});

describe('a real request', () => {
  async function addressOf(server: Server): Promise<string> {
    await once(server.listen(0, '127.0.0.1'), 'listening');
    onTestFinished(() => void server.close());
    return `127.0.0.1:${(server.address() as AddressInfo).port}`;
  }
  const resetting = () => addressOf(createServer((socket) => socket.once('data', () => socket.destroy())));

  function request(endpoint: string, env: Environment, deadlineMs = 60_000): Promise<unknown> {
    const config = s3Config(`s3://logs?endpoint=${endpoint}`, env);
    const transport = new S3Transport(config, { clock: systemClock, deadlineMs });
    onTestFinished(() => transport.close());
    return transport.call({ method: 'GET' }, 'listing', { signal: new AbortController().signal });
  }

  it('to a store with an unknown certificate authority names SSL_CERT_FILE', async () => {
    const tls = { cert: readFileSync(pemPath('member')), key: readFileSync(pemPath('member-key')) };
    const endpoint = `https://${await addressOf(createTlsServer(tls))}`;
    const env = { ...KEY, SSL_CERT_FILE: pemPath('authority') };
    await expect(request(endpoint, env)).rejects.toThrow('Sexton ignores SSL_CERT_FILE');
  });

  it('without a response names the proxy', async () => {
    const endpoint = `http://${await addressOf(createServer((socket) => socket.resume()))}`;
    await expect(request(endpoint, { ...KEY, HTTP_PROXY: PROXY }, 1)).rejects.toThrow(PROXY_HINT);
  });

  it('for backups names the proxy', async () => {
    const url = `s3://logs?endpoint=http://${await resetting()}`;
    const backups = new S3LargeObjects(s3Config(url, { ...KEY, HTTP_PROXY: PROXY }));
    onTestFinished(() => backups.close());
    await expect(Readable.from(backups.read('a')).toArray()).rejects.toThrow(PROXY_HINT);
  });

  it('to STS names the proxy', async () => {
    const endpoint = `http://${await resetting()}`;
    onTestFinished(() => void vi.unstubAllEnvs());
    for (const name of [...Object.keys(KEY), 'AWS_PROFILE']) vi.stubEnv(name, undefined);
    for (const name of ['AWS_CONFIG_FILE', 'AWS_SHARED_CREDENTIALS_FILE']) vi.stubEnv(name, '/dev/null');
    vi.stubEnv('AWS_EC2_METADATA_DISABLED', 'true');
    vi.stubEnv('AWS_ENDPOINT_URL_STS', endpoint);
    vi.stubEnv('AWS_WEB_IDENTITY_TOKEN_FILE', pemPath('member'));
    vi.stubEnv('AWS_ROLE_ARN', 'arn:aws:iam::123456789012:role/sexton');
    await expect(request(endpoint, { HTTP_PROXY: PROXY })).rejects.toThrow(
      new RegExp(`^no credentials .*; ${PROXY_HINT}$`),
    );
  });
});
