/** Buckets whose policies and settings refuse some requests, as the vendors document them. */
import { createHash } from 'node:crypto';
import { createServer } from 'node:http';
import { connect, type AddressInfo, type Socket } from 'node:net';
import { Readable } from 'node:stream';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { LOCK_NOTE_KEY, OWNERSHIP_MARKER_KEY } from '../../../../../src/service/objectstore/reserved-keys.js';
import { S3LargeObjects } from '../../../../../src/service/objectstore/s3/large-objects.js';
import { S3Store } from '../../../../../src/service/objectstore/s3/store.js';
import { sendsConditions } from '../../../../../src/service/purge/pass/reuse-fence.js';
import { systemClock } from '../../../../../src/shared/clock.js';
import { silentLogger } from '../../../../../src/shared/logger.js';
import type { Bucket } from '../../../../support/s3-endpoint/bucket.js';
import { S3Endpoint } from '../../../../support/s3-endpoint/endpoint.js';
import type { EndpointRequest } from '../../../../support/s3-endpoint/exchange.js';
import { s3Config } from '../s3-subject.js';

const call = { signal: new AbortController().signal };
const KEY = Buffer.alloc(32, 7).toString('base64');
const WITH_KEY = { P_S3_SSEC_ENCRYPTION_KEY: `SSE-C:AES256:${KEY}` };
const ends: (() => unknown)[] = [];
let endpoint: S3Endpoint;
let bucket: Bucket;

beforeEach(async () => {
  endpoint = await S3Endpoint.start();
  bucket = endpoint.createBucket('logs');
});
afterEach(async () => {
  for (const end of ends.splice(0)) await end();
  await endpoint.stop();
});

const configOf = (query: string, env = {}) =>
  s3Config(`${endpoint.storeUrl('logs')}&delete-batch-max=2${query}`, { ...endpoint.environment, ...env });

function open(query = '', env = {}, waits: object = { sameKeyWaitMs: 0 }): S3Store {
  const store = new S3Store(configOf(query, env), { clock: systemClock, logger: silentLogger, ...waits });
  ends.push(() => store.close());
  return store;
}

async function saveBackup(query = '', env = {}): Promise<void> {
  const objects = new S3LargeObjects(configOf(query, env));
  ends.push(() => objects.close());
  await objects.put('backup', Readable.from([Buffer.from('x')]));
}

function refuse(
  isRefused: (request: EndpointRequest) => boolean,
  status = 403,
  code = 'AccessDenied',
  message?: string,
): void {
  endpoint.onRequest = (request) =>
    isRefused(request) ? { kind: 'error', status, code, ...(message && { message }) } : undefined;
}

async function expectDeletes(store: S3Store): Promise<void> {
  bucket.put('web/a', Buffer.from('x'));
  expect(await (await store.prepareDelete([{ key: 'web/a' }], call)).send(call)).toEqual([
    { kind: 'deleted' },
  ]);
  expect(bucket.keys()).toEqual([]);
}

describe('presigned requests', () => {
  const isPresigned = ({ expiresAtMs }: EndpointRequest) => expiresAtMs !== undefined;

  it.each(['AccessDenied', 'SignatureDoesNotMatch'])(
    'keep their expiry if only batches get %s',
    async (code) => {
      refuse((request) => isPresigned(request) && request.method === 'POST', 403, code);
      const store = open();
      expect(await store.probe(call)).toMatchObject({ requestExpiry: true, deleteBatchMax: 1, limits: [] });
      await expectDeletes(store);
    },
  );

  it('are replaced where they are forbidden, and the weaker fence is stated', async () => {
    refuse(isPresigned);
    const store = open();
    const limits = [expect.stringMatching(/presigned requests are forbidden; only its condition/)];
    expect(await store.probe(call)).toMatchObject({ requestExpiry: false, deleteBatchMax: 2, limits });
    await expectDeletes(store);
  });

  it('are never given up after a probe has promised their expiry', async () => {
    const store = open();
    await store.probe(call);
    refuse(isPresigned);
    await expect(store.probe(call)).rejects.toThrow('restart the nodes');
    await expect(expectDeletes(store)).rejects.toMatchObject({ kind: 'ACCESS_DENIED' });
  });
});

describe.each([
  [400, 'XMinioAdminBucketQuotaExceeded', 'the store is full'],
  [507, 'XMinioStorageFull', 'the store is full'],
  [403, 'QuotaExceeded', 'the store is full'],
  [500, 'InternalError', 'InternalError'],
  [403, 'AccessDenied', 'allow s3:PutObject'],
])('a bucket that answers writes with %d %s', (status, code, cause) => {
  beforeEach(() =>
    refuse(
      ({ method, query }) => method === 'PUT' || (method === 'POST' && query.has('uploads')),
      status,
      code,
    ),
  );

  it.each([undefined, 'Enabled'] as const)(
    'passes the probe with a marker, and versioning %s',
    async (versioning) => {
      if (versioning !== undefined) bucket.versioning = versioning;
      bucket.put(OWNERSHIP_MARKER_KEY, Buffer.from('{}'));
      expect(await open().probe(call)).toMatchObject({
        writeProblem: expect.stringContaining(cause) as string,
        conditionalDelete: false,
        conditionalCreate: false,
        requestExpiry: true,
        deleteBatchMax: 2,
      });
      expect([bucket.keys(), bucket.objects.size]).toEqual([[OWNERSHIP_MARKER_KEY], 1]);
    },
  );

  it('fails the probe without a marker', async () => {
    await expect(open().probe(call)).rejects.toThrow(cause);
  });
});

it.each([true, false])(
  'without writes and expiry, sends unchecked conditions if they are accepted: %s',
  async (isAccepted) => {
    bucket.put(OWNERSHIP_MARKER_KEY, Buffer.from('{}'));
    refuse(
      ({ method, expiresAtMs, headers }) =>
        method === 'PUT' || expiresAtMs !== undefined || (!isAccepted && 'if-match' in headers),
    );
    const capabilities = await open().probe(call);
    expect(capabilities).toMatchObject({ requestExpiry: false, conditionalDelete: false });
    expect(sendsConditions(capabilities)).toBe(isAccepted);
  },
);

it('continues after the last key if the token is that key in encoded form', async () => {
  for (const key of ['day=1', 'day=2']) bucket.put(key, Buffer.from('x'));
  const body =
    '<ListBucketResult><EncodingType>url</EncodingType><IsTruncated>true</IsTruncated><NextContinuationToken>day%3D1</NextContinuationToken>' +
    '<Contents><Key>day%3D1</Key><Size>1</Size><LastModified>2026-01-01T00:00:00Z</LastModified></Contents></ListBucketResult>';
  endpoint.onRequest = ({ query }) =>
    query.has('start-after') ? undefined : { kind: 'answer', status: 200, body };
  const store = open();
  const { next = '' } = await store.listObjects({ prefix: '' }, call);
  expect((await store.listObjects({ prefix: '', page: next }, call)).items).toMatchObject([{ key: 'day=2' }]);
});

it('keeps its features after a single failed write', async () => {
  bucket.put(OWNERSHIP_MARKER_KEY, Buffer.from('{}'));
  let writes = 0;
  refuse(({ method }) => method === 'PUT' && ++writes === 1, 500, 'InternalError');
  expect(await open().probe(call)).toMatchObject({ conditionalDelete: true, limits: [] });
});

it('deletes in batches without conditions if the store answers those with 501', async () => {
  refuse(
    ({ headers, body }) => headers['if-match'] !== undefined || Buffer.from(body).includes('<ETag>'),
    501,
    'NotImplemented',
  );
  const store = open();
  expect(await store.probe(call)).toMatchObject({
    conditionalDelete: false,
    requestExpiry: true,
    deleteBatchMax: 2,
  });
  await expectDeletes(store);
});

it('names the region of a redirect, also for backups', async () => {
  bucket.region = 'eu-west-1';
  await expect(open().probe(call)).rejects.toThrow('set region=eu-west-1');
  await expect(saveBackup()).rejects.toThrow('set region=eu-west-1');
  expect(await open('&region=eu-west-1').probe(call)).toMatchObject({ limits: [] });
});

it.each([
  [400, '<Error><Code>AuthorizationHeaderMalformed</Code><Region>home</Region></Error>', 'set region=home'],
  [200, '<!DOCTYPE html><html><br></html>', 'web console'],
])('says what to change in the URL after %i %s', async (status, body, remedy) => {
  endpoint.onRequest = () => ({ kind: 'answer', status, body });
  await expect(open().probe(call)).rejects.toThrow(remedy);
});

describe('permissions', () => {
  it('that exclude log data from reads end conditions', async () => {
    refuse(({ operation, key }) => operation === 'GetObject' && !key.startsWith('.sexton/'));
    const limits = [expect.stringContaining('s3:GetObject')];
    expect(await open().probe(call)).toMatchObject({
      conditionalDelete: false,
      conditionalBatches: false,
      limits,
    });
  });

  it('without deletes of versions fail the probe before it writes', async () => {
    bucket.versioning = 'Enabled';
    refuse(({ query }) => query.has('versionId'));
    await expect(open().probe(call)).rejects.toThrow('and s3:DeleteObjectVersion to');
    expect(bucket.objects.size).toBe(0);
  });

  it('that are named as missing leave out a write which the store refuses because it is full', async () => {
    endpoint.onRequest = ({ method, query }) => {
      if (query.has('versions')) return { kind: 'error', status: 403, code: 'AccessDenied' };
      return method === 'PUT' ? { kind: 'error', status: 403, code: 'QuotaExceeded' } : undefined;
    };
    await expect(open().probe(call)).rejects.toThrow(
      /allow s3:ListBucketVersions to Sexton's identity; 'sexton/,
    );
  });

  it('cannot help with MFA Delete', async () => {
    const body =
      '<VersioningConfiguration><Status>Enabled</Status><MfaDelete>Enabled</MfaDelete></VersioningConfiguration>';
    endpoint.onRequest = ({ query }) =>
      query.has('versioning') ? { kind: 'answer', status: 200, body } : undefined;
    await expect(open().probe(call)).rejects.toThrow(/MFA Delete.*must disable it/);
  });

  it.each([
    ['SecondLevelDomainForbidden', 'Forbidden', 'path-style=false'],
    ['AccessDenied', 'User is not authorized to perform: kms:GenerateDataKey', 'allow kms:Decrypt'],
  ])('of S3 are not the advice for %s: %s', async (code, message, remedy) => {
    refuse(() => true, 403, code, message);
    await expect(open().probe(call)).rejects.toMatchObject({
      remedy: expect.stringContaining(remedy) as string,
    });
  });
});

describe('encryption', () => {
  const sendsKey = ({ headers }: EndpointRequest) =>
    headers['x-amz-server-side-encryption-customer-key'] === KEY;
  const isWrite = ({ operation }: EndpointRequest) =>
    ['PutObject', 'CreateMultipartUpload'].includes(operation);

  it('fails the probe if KMS lets Sexton write, but not read', async () => {
    const message = 'User is not authorized to perform: kms:Decrypt';
    refuse(({ operation }) => operation === 'GetObject', 403, 'AccessDenied', message);
    await expect(open().probe(call)).rejects.toThrow('allow kms:Decrypt');
  });

  it("with Parseable's key reads its objects and ours, which have none", async () => {
    for (const key of ['theirs', 'ours']) bucket.put(key, Buffer.from(key));
    const message = 'The object was stored using a form of Server Side Encryption.';
    refuse((request) => sendsKey(request) !== (request.key === 'theirs'), 400, 'InvalidRequest', message);
    const store = open('', WITH_KEY);
    for (const key of ['theirs', 'ours'])
      expect(Buffer.from((await store.getObject(key, call))!).toString()).toBe(key);
    await store.putObject('ours', Buffer.from('x'), {}, call);
    await expect(open().getObject('theirs', call)).rejects.toThrow('set P_S3_SSEC_ENCRYPTION_KEY');
    refuse(sendsKey);
    await expect(store.getObject('theirs', call)).rejects.toThrow('check that P_S3_SSEC_ENCRYPTION_KEY');
  });

  it.each([false, true])(
    'never bypasses a key that KMS denies; a header is demanded: %s',
    async (isDemanded) => {
      bucket.deniedKmsKey = 'arn:aws:kms:eu-west-1:111122223333:key/1';
      refuse(
        (request) =>
          isDemanded && isWrite(request) && request.headers['x-amz-server-side-encryption'] !== 'aws:kms',
      );
      await expect(open().probe(call)).rejects.toThrow('--kms-key');
    },
  );

  it.each(['AES256', 'aws:kms', 'customer'])(
    '%s is found if the bucket demands it, and can be set for backups',
    async (sse) => {
      const isEncrypted = (request: EndpointRequest) =>
        (sendsKey(request) ? 'customer' : request.headers['x-amz-server-side-encryption']) === sse;
      refuse((request) => isWrite(request) && !isEncrypted(request));
      const store = open('', WITH_KEY);
      expect(await store.probe(call)).toMatchObject({
        limits: [expect.stringContaining(`writes with sse=${sse},`)],
      });
      await store.putObject('marker', Buffer.from('x'), {}, call);
      await expect(saveBackup()).rejects.toThrow('set the parameter sse');
      await saveBackup(`&sse=${sse}`, WITH_KEY);
      // The next probe notices that the bucket no longer accepts it.
      refuse((request) => isWrite(request) && isEncrypted(request), 400, 'InvalidArgument');
      expect(await store.probe(call)).toMatchObject({ limits: [] });
    },
  );
});

describe('writes', () => {
  it('have the checksum that Object Lock demands', async () => {
    const isRight = ({ headers, body }: EndpointRequest) =>
      headers['content-md5'] === createHash('md5').update(body).digest('base64');
    refuse((request) => request.method === 'PUT' && !isRight(request), 400, 'InvalidRequest');
    await open().putObject('marker', Buffer.from('x'), {}, call);
    await saveBackup();
    expect(bucket.keys()).toEqual(['backup', 'marker']);
  });

  it('of probes store nothing while Object Lock keeps the first ones, also in another process', async () => {
    bucket.versioning = 'Enabled';
    const isLocked = ({ key, query }: EndpointRequest) =>
      bucket.version(key, query.get('versionId') ?? '')?.isDeleteMarker === false;
    refuse(isLocked, 403, 'AccessDenied', 'Access Denied because object protected by object lock.');
    const store = open();
    const { limits } = await store.probe(call);
    expect(limits).toEqual([expect.stringContaining('Object Lock')]);
    const kept = bucket.objects.size;
    const found = { versioning: 'enabled', requestExpiry: true, deleteBatchMax: 2 };
    for (const each of [store, open()])
      expect(await each.probe(call)).toMatchObject({
        ...found,
        limits: [limits![0], expect.stringContaining('conditions')],
      });
    expect(bucket.objects.size).toBe(kept);

    refuse((request) => isLocked(request) || request.method === 'PUT', 403, 'AccessDenied', 'object lock');
    await expect(store.probe(call)).rejects.toThrow('writing a scratch object');
    refuse(() => false);
    expect(await store.probe(call)).toMatchObject({ conditionalDelete: true, limits: [] });
  });

  it('of earlier probes are left alone while Object Lock keeps them, and are removed afterwards', async () => {
    let shiftMs = -3_600_000;
    await endpoint.stop();
    endpoint = await S3Endpoint.start({ now: () => Date.now() + shiftMs });
    bucket = endpoint.createBucket('logs', 'Enabled');
    const refused = new Set<string>();
    const isLocked = ({ key, query }: EndpointRequest) =>
      bucket.version(key, query.get('versionId') ?? '')?.isDeleteMarker === false &&
      Boolean(refused.add(key));
    refuse(isLocked, 403, 'AccessDenied', 'Access Denied because object protected by object lock.');
    await open().probe(call);
    shiftMs = 0;
    refused.clear();
    await open().probe(call);
    expect([...refused]).toEqual([LOCK_NOTE_KEY]);
    refuse(() => false);
    await open().probe(call);
    expect(bucket.objects.size).toBe(0);
  });

  it('of probes do not pile up under a retention policy without versions', async () => {
    const isDelete = ({ method, key, body }: EndpointRequest) =>
      (method === 'DELETE' && bucket.current(key) !== undefined) ||
      bucket.keys().some((each) => Buffer.from(body).includes(`>${each}<`));
    refuse(isDelete, 403, 'RetentionPolicyNotMet');
    for (const store of [open(), open()]) {
      const { versioning, limits } = await store.probe(call);
      expect([versioning, limits?.[0]]).toEqual(['never', expect.stringContaining('Object Lock')]);
      expect(bucket.keys()).toHaveLength(2);
    }
  });

  it('of a probe reach one key at most once a second', async () => {
    const writtenMs = new Map<string, number>();
    const isTooSoon = ({ method, key, receivedMs }: EndpointRequest) => {
      if (method !== 'PUT') return false;
      if (receivedMs - (writtenMs.get(key) ?? 0) < 1_000) return true;
      writtenMs.set(key, receivedMs);
      return false;
    };
    refuse(isTooSoon, 400, 'TooSoon');
    endpoint.quirks = { ignoreBatchConditions: true };
    const store = open('', {}, {});
    expect(await store.probe(call)).toMatchObject({ conditionalCreate: true, conditionalDelete: true });
    const { etag } = bucket.put('theirs', Buffer.from('old'));
    await store.replaceObject({ key: 'theirs', etag }, Buffer.from('new'), call);
    expect(String(bucket.current('theirs')?.body)).toBe('new');
  });
});

it('reaches the store and the backups through a proxy', async () => {
  const targets = new Set<string | undefined>();
  const proxy = createServer().on('connect', ({ url, headers }, socket: Socket) => {
    if (headers['proxy-authorization'] !== `Basic ${btoa('me:p@ss')}`) {
      socket.end('HTTP/1.1 407 Proxy Authentication Required\r\n\r\n');
      return;
    }
    targets.add(url);
    const upstream = connect(endpoint.port, '127.0.0.1', () => socket.write('HTTP/1.1 200 OK\r\n\r\n'));
    for (const each of [socket, upstream]) each.on('error', () => each.destroy());
    socket.pipe(upstream).pipe(socket);
  });
  await new Promise<void>((resolve) => void proxy.listen(0, '127.0.0.1', resolve));
  ends.push(() => proxy.close());
  const address = `127.0.0.1:${(proxy.address() as AddressInfo).port}`;
  const env = { S3_PROXY_URL: `http://me:p%40ss@${address}` };
  await saveBackup('', env);
  expect([...targets]).toEqual([`127.0.0.1:${endpoint.port}`]);
  expect(await open('', env).getObject('backup', call)).toHaveLength(1);
  await expect(open(`&proxy=http://${address}`).getObject('backup', call)).rejects.toThrow(
    /the proxy .* HTTP 407/,
  );
});
