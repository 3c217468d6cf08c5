/** Credentials that are replaced while a node runs: if the store refuses them, they are read again from their source. */
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { S3LargeObjects } from '../../../../../src/service/objectstore/s3/large-objects.js';
import { S3Store } from '../../../../../src/service/objectstore/s3/store.js';
import { systemClock } from '../../../../../src/shared/clock.js';
import { silentLogger } from '../../../../../src/shared/logger.js';
import { RENEW_AFTER_MS } from '../../../../../src/shared/renewal.js';
import { VirtualClock } from '../../../../support/clocks.js';
import { S3Endpoint } from '../../../../support/s3-endpoint/endpoint.js';
import { s3Config } from '../s3-subject.js';

const call = { signal: new AbortController().signal };
const pair = (name: string): { accessKeyId: string; secretAccessKey: string } => ({
  accessKeyId: `${name}-key`,
  secretAccessKey: `${name}-secret`,
});

describe('credentials that are replaced', () => {
  let endpoint: S3Endpoint;
  let directory: string;
  let file: string;
  let store: S3Store;
  let tokenService: Server | undefined;
  const keys = async (): Promise<string[]> =>
    (await store.listObjects({ prefix: '' }, call)).items.map(({ key }) => key);
  const open = (env: Record<string, string> = {}): S3Store =>
    new S3Store(s3Config(endpoint.storeUrl('logs'), env), { clock: systemClock, logger: silentLogger });
  const writeShared = (name: string): Promise<void> => {
    const { accessKeyId, secretAccessKey } = pair(name);
    const text = `[default]\naws_access_key_id = ${accessKeyId}\naws_secret_access_key = ${secretAccessKey}\n`;
    return writeFile(file, text);
  };

  beforeEach(async () => {
    directory = await mkdtemp(join(tmpdir(), 'sexton-credentials-'));
    file = join(directory, 'credentials');
    endpoint = await S3Endpoint.start({ credentials: pair('old') });
    endpoint.createBucket('logs').put('a', Buffer.from('x'));
    for (const name of ['AWS_ACCESS_KEY_ID', 'AWS_SECRET_ACCESS_KEY', 'AWS_SESSION_TOKEN', 'AWS_PROFILE'])
      vi.stubEnv(name, undefined);
    vi.stubEnv('AWS_SHARED_CREDENTIALS_FILE', file);
    vi.stubEnv('AWS_CONFIG_FILE', join(directory, 'none'));
    vi.stubEnv('AWS_EC2_METADATA_DISABLED', 'true');
  });
  afterEach(async () => {
    vi.unstubAllEnvs();
    await store.close();
    await endpoint.stop();
    tokenService?.close();
    tokenService = undefined;
    await rm(directory, { recursive: true });
  });

  it('in the shared file are read again when the old ones are refused', async () => {
    await writeShared('old');
    store = open();
    expect(await keys()).toEqual(['a']);
    await writeShared('new');
    endpoint.credentials = pair('new');
    expect(await Promise.all([keys(), keys(), keys()])).toEqual([['a'], ['a'], ['a']]);
  });

  it('are read again for backups too', async () => {
    await writeShared('old');
    store = open();
    const backups = new S3LargeObjects(s3Config(endpoint.storeUrl('logs'), {}));
    await backups.delete('a');
    await writeShared('new');
    endpoint.credentials = pair('new');
    await backups.put('b', Readable.from([Buffer.from('x')]));
    backups.close();
    expect(await keys()).toEqual(['b']);
  });

  it.each(['bucket', 'backups'])('are read again for the %s after a plain AccessDenied', async (use) => {
    await writeShared('old');
    const [clock, config] = [new VirtualClock(), s3Config(endpoint.storeUrl('logs'), {})];
    store = new S3Store(config, { clock, logger: silentLogger });
    const backups = new S3LargeObjects(config, clock);
    const list = use === 'bucket' ? keys : () => buffer(backups.read('a')).then(() => ['a']);
    const deny = (accepted: string): void => {
      endpoint.onRequest = () => {
        endpoint.onRequest = () => undefined;
        endpoint.credentials = pair(accepted);
        return { kind: 'error', status: 403, code: 'AccessDenied', message: '' };
      };
    };
    await list();
    // A source that fails must not take away credentials that still work.
    await rm(file);
    clock.advanceSync(RENEW_AFTER_MS);
    deny('old');
    await expect(list()).rejects.toMatchObject({ kind: 'ACCESS_DENIED' });
    expect(await list()).toEqual(['a']);
    await writeShared('new');
    deny('new');
    expect(await list()).toEqual(['a']);
    backups.close();
  });

  it('expire a prepared delete, but keep the store usable', async () => {
    await writeShared('old');
    store = open();
    await keys();
    const outdated = await store.prepareDelete([{ key: 'a' }], call);
    await writeShared('new');
    endpoint.credentials = pair('new');
    await expect(outdated.send(call)).rejects.toMatchObject({ kind: 'EXPIRED' });
    const prepared = await store.prepareDelete([{ key: 'a' }], call);
    expect(await prepared.send(call)).toEqual([{ kind: 'deleted' }]);
    expect(await keys()).toEqual([]);
  });

  it('are read again once for each refusal, and a second refusal is reported', async () => {
    await writeShared('old');
    store = open();
    await keys();
    endpoint.credentials = pair('new');
    endpoint.requestCount = 0;
    await expect(keys()).rejects.toMatchObject({ kind: 'BAD_CREDENTIALS' });
    expect(endpoint.requestCount).toBe(1);
    // The file is incomplete: the next request reads it again.
    await writeFile(file, '[default]\n');
    await expect(keys()).rejects.toMatchObject({ kind: 'BAD_CREDENTIALS' });
    await writeShared('new');
    expect(await keys()).toEqual(['a']);
  });

  it('from a web identity token are requested with the current token in the file', async () => {
    const tokenFile = join(directory, 'token');
    tokenService = createServer((request, response) => {
      let body = '';
      request.on('data', (chunk: Buffer) => (body += chunk.toString()));
      request.on('end', () => {
        const { accessKeyId, secretAccessKey } = pair(
          new URLSearchParams(body).get('WebIdentityToken') ?? 'none',
        );
        response.setHeader('content-type', 'text/xml');
        response.end(
          `<AssumeRoleWithWebIdentityResponse xmlns="https://sts.amazonaws.com/doc/2011-06-15/"><AssumeRoleWithWebIdentityResult>` +
            `<Credentials><AccessKeyId>${accessKeyId}</AccessKeyId><SecretAccessKey>${secretAccessKey}</SecretAccessKey>` +
            `<SessionToken>t</SessionToken><Expiration>${new Date(Date.now() + 3_600_000).toISOString()}</Expiration></Credentials>` +
            `</AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>`,
        );
      });
    });
    const service = tokenService;
    await new Promise<void>((resolve) => service.listen(0, '127.0.0.1', resolve));
    vi.stubEnv('AWS_ENDPOINT_URL_STS', `http://127.0.0.1:${(service.address() as AddressInfo).port}`);
    vi.stubEnv('AWS_WEB_IDENTITY_TOKEN_FILE', tokenFile);
    vi.stubEnv('AWS_ROLE_ARN', 'arn:aws:iam::123456789012:role/sexton');
    await writeFile(tokenFile, 'old');
    store = open();
    expect(await keys()).toEqual(['a']);
    await writeFile(tokenFile, 'new');
    endpoint.credentials = pair('new');
    expect(await keys()).toEqual(['a']);
  });

  it.each(['bucket', 'backups'])('that have expired report the outage of STS for the %s', async (use) => {
    let answer: { name: string; lifetimeMs: number } | undefined = { name: 'old', lifetimeMs: -1_000 };
    const service = createServer((_, response) => {
      if (answer === undefined) {
        const error = '<Code>ServiceUnavailable</Code><Message>away</Message>';
        response.writeHead(503).end(`<ErrorResponse><Error>${error}</Error></ErrorResponse>`);
        return;
      }
      const { accessKeyId, secretAccessKey } = pair(answer.name);
      response.end(
        `<R><AssumeRoleWithWebIdentityResult><Credentials><AccessKeyId>${accessKeyId}</AccessKeyId>` +
          `<SecretAccessKey>${secretAccessKey}</SecretAccessKey><SessionToken>t</SessionToken>` +
          `<Expiration>${new Date(Date.now() + answer.lifetimeMs).toISOString()}</Expiration>` +
          '</Credentials></AssumeRoleWithWebIdentityResult></R>',
      );
    });
    tokenService = service;
    await new Promise<void>((resolve) => service.listen(0, '127.0.0.1', resolve));
    await writeFile(join(directory, 'token'), 'token');
    vi.stubEnv('AWS_ENDPOINT_URL_STS', `http://127.0.0.1:${(service.address() as AddressInfo).port}`);
    vi.stubEnv('AWS_WEB_IDENTITY_TOKEN_FILE', join(directory, 'token'));
    vi.stubEnv('AWS_ROLE_ARN', 'arn:aws:iam::123456789012:role/sexton');
    store = open();
    const backups = new S3LargeObjects(s3Config(endpoint.storeUrl('logs'), {}));
    const list = use === 'bucket' ? keys : () => buffer(backups.read('a')).then(() => ['a']);
    expect(await list()).toEqual(['a']);
    answer = undefined;
    // Only the store decides whether they have expired, because this machine's clock may be wrong.
    expect(await list()).toEqual(['a']);
    endpoint.credentials = pair('new');
    await expect(list()).rejects.toMatchObject({
      kind: 'TRANSIENT',
      message: expect.stringMatching(/their source fails with ServiceUnavailable: away$/) as string,
    });
    answer = { name: 'new', lifetimeMs: 3_600_000 };
    expect(await list()).toEqual(['a']);
    backups.close();
  });

  it('are requested from STS through the proxy of the store', async () => {
    const targets = new Set<string | undefined>();
    const proxy = createServer().on('connect', ({ url }, socket) => {
      targets.add(url);
      socket.end('HTTP/1.1 403 Forbidden\r\n\r\n');
    });
    tokenService = proxy;
    await new Promise<void>((resolve) => proxy.listen(0, '127.0.0.1', resolve));
    await writeFile(join(directory, 'token'), 'token');
    vi.stubEnv('AWS_ENDPOINT_URL_STS', `https://127.0.0.1:${endpoint.port}`);
    vi.stubEnv('AWS_WEB_IDENTITY_TOKEN_FILE', join(directory, 'token'));
    vi.stubEnv('AWS_ROLE_ARN', 'arn:aws:iam::123456789012:role/sexton');
    store = open({ S3_PROXY_URL: `http://127.0.0.1:${(proxy.address() as AddressInfo).port}` });
    await expect(keys()).rejects.toThrow(/no credentials .* the proxy .* HTTP 403/);
    expect([...targets]).toEqual([`127.0.0.1:${endpoint.port}`]);
  });

  it.each(['STS', 'instance metadata'])(
    'are a temporary error while %s is down, and work afterwards',
    async (source) => {
      const { accessKeyId: AccessKeyId, secretAccessKey: SecretAccessKey } = pair('old');
      const fields = {
        AccessKeyId,
        SecretAccessKey,
        Expiration: new Date(Date.now() + 3_600_000).toISOString(),
      };
      const xml = Object.entries({ ...fields, SessionToken: 't' }).map(
        ([name, value]) => `<${name}>${value}</${name}>`,
      );
      const answers: Record<string, string> = {
        '/': `<R><AssumeRoleWithWebIdentityResult><Credentials>${xml.join('')}</Credentials></AssumeRoleWithWebIdentityResult></R>`,
        '/latest/meta-data/iam/security-credentials/role': JSON.stringify({ ...fields, Token: 't' }),
      };
      let status = 503;
      const service = createServer(({ url = '' }, response) =>
        response.writeHead(status).end(answers[url] ?? 'role'),
      );
      tokenService = service;
      await new Promise<void>((resolve) => service.listen(0, '127.0.0.1', resolve));
      const url = `http://127.0.0.1:${(service.address() as AddressInfo).port}`;
      vi.stubEnv('AWS_EC2_METADATA_SERVICE_ENDPOINT', url);
      vi.stubEnv('AWS_ENDPOINT_URL_STS', url);
      if (source === 'STS') {
        await writeFile(join(directory, 'token'), 'token');
        vi.stubEnv('AWS_WEB_IDENTITY_TOKEN_FILE', join(directory, 'token'));
        vi.stubEnv('AWS_ROLE_ARN', 'arn:aws:iam::123456789012:role/sexton');
      } else vi.stubEnv('AWS_EC2_METADATA_DISABLED', 'false');
      store = open();
      await expect(store.probe(call)).rejects.toMatchObject({
        kind: 'TRANSIENT',
        code: 'CredentialsUnavailable',
      });
      status = 200;
      expect(await keys()).toEqual(['a']);
    },
  );

  it('in variables are read only at start: the refusal names the way out', async () => {
    store = open({ AWS_ACCESS_KEY_ID: 'old-key', AWS_SECRET_ACCESS_KEY: 'old-secret' });
    expect(await keys()).toEqual(['a']);
    endpoint.credentials = pair('new');
    await expect(keys()).rejects.toThrow(/needs a restart for new variables/);
  });
});
