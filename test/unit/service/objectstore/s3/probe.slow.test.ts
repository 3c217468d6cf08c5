/** The results of the probe on servers that lack a feature, and its cleanup. */
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { Capabilities } from '../../../../../src/service/objectstore/object-store.js';
import { S3Store } from '../../../../../src/service/objectstore/s3/store.js';
import { bucketTokens } from '../../../../../src/service/purge/store/bucket-tokens.js';
import { StoreWatch } from '../../../../../src/service/purge/store/store-watch.js';
import { silentLogger } from '../../../../../src/shared/logger.js';
import { SkewedClock } from '../../../../support/clocks.js';
import type { Versioning } from '../../../../support/s3-endpoint/bucket.js';
import { S3Endpoint } from '../../../../support/s3-endpoint/endpoint.js';
import type { Quirks } from '../../../../support/s3-endpoint/faults.js';
import { s3Config } from '../s3-subject.js';

const FULL = {
  versioning: 'never',
  conditionalDelete: true,
  conditionalBatches: true,
  conditionalCreate: true,
  requestExpiry: true,
  deleteBatchMax: 1000,
  multipartUploads: true,
} satisfies Partial<Capabilities>;

const NO_CONDITIONS = { conditionalDelete: false, conditionalBatches: false };

describe('the S3 probe', () => {
  let endpoint: S3Endpoint;
  let store: S3Store;
  const DEPS = { clock: new SkewedClock(), logger: silentLogger, sameKeyWaitMs: 0 };
  const call = { signal: new AbortController().signal };

  beforeEach(async () => {
    endpoint = await S3Endpoint.start();
  });
  afterEach(async () => {
    await store.close();
    await endpoint.stop();
  });

  const probe = async (quirks: Quirks, versioning: Versioning = '', query = ''): Promise<Capabilities> => {
    endpoint.quirks = quirks;
    const bucket = endpoint.createBucket('probe', versioning);
    store = new S3Store(s3Config(`${endpoint.storeUrl('probe')}${query}`, endpoint.environment), DEPS);
    const capabilities = await store.probe(call);
    expect(bucket.objects.size).toBe(0);
    expect(bucket.uploads.size).toBe(0);
    return capabilities;
  };

  it('replaces no object on a server that ignores If-Match, and leaves no scratch object', async () => {
    await probe({ ignoreConditions: true });
    const replaced = store.replaceObject({ key: 'a', etag: '"1"' }, Buffer.from('x'), call);
    await expect(replaced).rejects.toMatchObject({ kind: 'UNSUPPORTED' });
    expect((await store.listObjects({ prefix: '' }, call)).items).toEqual([]);
  });

  it('finds every feature if each listing begins with an empty page', async () => {
    const body =
      '<ListMultipartUploadsResult><IsTruncated>true</IsTruncated><NextKeyMarker>.</NextKeyMarker></ListMultipartUploadsResult>';
    endpoint.onRequest = ({ operation, query }) => {
      if (!operation.startsWith('List') || query.has('continuation-token') || query.has('key-marker'))
        return undefined;
      return query.has('uploads') ? { kind: 'answer', status: 200, body } : { kind: 'empty-page' };
    };
    expect(await probe({ denyGetVersioning: true }, 'Enabled')).toMatchObject({
      ...FULL,
      versioning: 'enabled',
      limits: [],
    });
  });

  it.each<[string, Quirks, Versioning, Partial<Capabilities>]>([
    ['everything', {}, '', {}],
    ['versions', {}, 'Enabled', { versioning: 'enabled' }],
    ['suspended versions', {}, 'Suspended', { versioning: 'suspended' }],
    [
      'versions, without permission to read the setting',
      { denyGetVersioning: true },
      'Enabled',
      { versioning: 'enabled' },
    ],
    [
      'suspended versions, without permission to read the setting',
      { denyGetVersioning: true },
      'Suspended',
      { versioning: 'suspended' },
    ],
    ['no versions, without permission to read the setting', { denyGetVersioning: true }, '', {}],
    ['no API for versions', { refuseVersioning: true }, '', {}],
    ['conditions that are parsed and ignored', { ignoreConditions: true }, '', NO_CONDITIONS],
    ['listings without etags', { omitListedEtags: true, ignoreEmptyConditions: true }, '', NO_CONDITIONS],
    ['conditions on single deletes only', { ignoreBatchConditions: true }, '', { conditionalBatches: false }],
    ['writes that ignore If-None-Match', { ignoreCreateOnly: true }, '', { conditionalCreate: false }],
    ['no expiry', { ignoreExpiry: true }, '', { requestExpiry: false }],
    ['Content-MD5 only', { requireMd5: true }, '', {}],
    ['signatures that fail with a CRC32 header', { missignCrc32: true }, '', {}],
    ['no batches', { refuseBatches: true }, '', { deleteBatchMax: 1, conditionalBatches: false }],
    ['responses that omit the deleted keys', { omitDeleted: true }, '', {}],
    ['batches with an empty response', { emptyBatchAnswer: 'deletes' }, '', { conditionalBatches: false }],
    [
      'batches that are ignored, with an empty response',
      { emptyBatchAnswer: 'ignores' },
      '',
      { deleteBatchMax: 1, conditionalBatches: false },
    ],
    ['no multipart uploads', { refuseMultipart: true }, '', { multipartUploads: false }],
    ['no Date header', { omitDate: true }, '', { clockOffsetMs: undefined, requestExpiry: false }],
  ])('finds %s', async (_name, quirks, versioning, expected) => {
    expect(await probe(quirks, versioning)).toMatchObject({ ...FULL, ...expected });
  });

  it('reports the configured size of batches without trying it, because stores send an event for each key', async () => {
    expect(await probe({}, 'Enabled', '&delete-batch-max=300')).toMatchObject({ deleteBatchMax: 300 });
    expect(endpoint.deletes.flatMap(({ targets }) => targets).length).toBeLessThan(30);
  });

  it.each([false, true])(
    'finds uploads, and aborts only old scratch ones (by key only: %s)',
    async (uploadsByKeyOnly) => {
      endpoint.quirks = { uploadsByKeyOnly, foreignUploads: ['web/a', 'web/b'] };
      const bucket = endpoint.createBucket('probe');
      for (const key of ['.sexton/probe/killed/upload', 'web/a', 'web2/a'])
        bucket.uploads.set(key, {
          key,
          uploadId: key,
          initiatedMs: Date.now() - 3_600_000,
          parts: new Map(),
        });
      store = new S3Store(s3Config(endpoint.storeUrl('probe'), endpoint.environment), DEPS);
      await store.probe(call);
      expect((await store.listUploads({ prefix: 'web/' }, call)).items).toMatchObject([{ key: 'web/a' }]);
      expect([...bucket.uploads.keys()]).toEqual(['web/a', 'web2/a']);
    },
  );

  it('states that it could not check uploads if its own is not listed', async () => {
    const body = '<ListMultipartUploadsResult><IsTruncated>false</IsTruncated></ListMultipartUploadsResult>';
    endpoint.onRequest = ({ operation }) =>
      operation === 'ListMultipartUploads' ? { kind: 'answer', status: 200, body } : undefined;
    expect((await probe({})).limits).toEqual([
      expect.stringContaining('may not list every unfinished upload'),
    ]);
    expect(await store.retainedCopies(call)).toMatchObject({ hidesUploads: true });
  });

  it('passes a listing of uploads that continues from an id alone, as on SeaweedFS after an interrupted probe', async () => {
    const upload = '<Upload><Key>.sexton/probe/left</Key><UploadId>u1</UploadId></Upload>';
    const more = '<IsTruncated>true</IsTruncated><NextUploadIdMarker>u1</NextUploadIdMarker>';
    const body = `<ListMultipartUploadsResult>${more}${upload}</ListMultipartUploadsResult>`;
    endpoint.onRequest = ({ operation }) =>
      operation === 'ListMultipartUploads' ? { kind: 'answer', status: 200, body } : undefined;
    expect(await probe({})).toMatchObject({ multipartUploads: true });
    const { next = '' } = await store.listUploads({ prefix: '' }, call);
    // A server that ignores such a position must not cause an endless loop.
    await expect(store.listUploads({ prefix: '', page: next }, call)).rejects.toThrow(/does not advance/);
  });

  it('succeeds, and begins no upload, if it may not abort one', async () => {
    endpoint.onRequest = ({ operation }) =>
      operation === 'AbortMultipartUpload' ? { kind: 'error', status: 403, code: 'AccessDenied' } : undefined;
    expect(await probe({})).toMatchObject(FULL);
  });

  it('removes what a killed probe left behind, and touches nothing else', async () => {
    let shiftMs = -3_600_000;
    await endpoint.stop();
    endpoint = await S3Endpoint.start({ now: () => Date.now() + shiftMs });
    const bucket = endpoint.createBucket('probe');
    bucket.put('.sexton/probe/killed/first', Buffer.from('x'));
    bucket.put('.sexton/owner', Buffer.from('x'));
    shiftMs = 0;
    store = new S3Store(s3Config(endpoint.storeUrl('probe'), endpoint.environment), DEPS);
    await store.probe(call);
    expect(bucket.keys()).toEqual(['.sexton/owner']);
  });

  it("removes the versions of the members' old tokens", async () => {
    let shiftMs = -11 * 60_000;
    await endpoint.stop();
    endpoint = await S3Endpoint.start({ now: () => Date.now() + shiftMs });
    const bucket = endpoint.createBucket('probe', 'Enabled');
    store = new S3Store(s3Config(endpoint.storeUrl('probe'), endpoint.environment), DEPS);
    const watch = new StoreWatch({
      clock: DEPS.clock,
      store,
      clusterId: 'c',
      isJoining: false,
      boundId: () => undefined,
    });
    const tokens = bucketTokens(store, watch, call.signal);
    await tokens.write('a-1');
    expect((await store.listVersions({ prefix: '.sexton/' }, call)).items).toHaveLength(1);
    shiftMs = 0;
    await tokens.write('a-2');
    await store.probe(call);
    expect([bucket.objects.size, bucket.keys()]).toEqual([1, ['.sexton/probe/member-a-2']]);
  });

  it('names the missing permissions, and leaves nothing behind, not even from earlier starts', async () => {
    let shiftMs = -3_600_000;
    await endpoint.stop();
    endpoint = await S3Endpoint.start({ now: () => Date.now() + shiftMs });
    const bucket = endpoint.createBucket('probe');
    // More than one page.
    for (let start = 0; start < 1_100; start++) bucket.put(`.sexton/probe/${start}/first`, Buffer.from('x'));
    shiftMs = 0;
    endpoint.quirks = { denyGetVersioning: true, denyListVersions: true };
    store = new S3Store(s3Config(endpoint.storeUrl('probe'), endpoint.environment), DEPS);
    await expect(store.probe(call)).rejects.toMatchObject({
      kind: 'ACCESS_DENIED',
      message: expect.stringContaining('allow s3:ListBucketVersions') as string,
    });
    expect(bucket.keys()).toEqual([]);
  });

  it.each([
    ['ListObjectsV2', 's3:ListBucket'],
    ['PutObject', 's3:PutObject'],
    ['DeleteObject', 's3:DeleteObject'],
    ['ListObjectVersions', 's3:ListBucketVersions'],
    ['ListMultipartUploads', 's3:ListBucketMultipartUploads'],
  ])('names the permission for %s', async (operation, permission) => {
    endpoint.createBucket('probe');
    endpoint.onRequest = (request) =>
      request.operation === operation ? { kind: 'error', status: 403, code: 'AccessDenied' } : undefined;
    store = new S3Store(s3Config(endpoint.storeUrl('probe'), endpoint.environment), DEPS);
    await expect(store.probe(call)).rejects.toThrow(`allow ${permission}`);
  });

  it('names every missing permission in the first refusal', async () => {
    const bucket = endpoint.createBucket('probe');
    const denied = ['ListObjectVersions', 'ListMultipartUploads', 'AbortMultipartUpload'];
    endpoint.onRequest = ({ operation }) =>
      denied.includes(operation) ? { kind: 'error', status: 403, code: 'AccessDenied' } : undefined;
    store = new S3Store(s3Config(endpoint.storeUrl('probe'), endpoint.environment), DEPS);
    await expect(store.probe(call)).rejects.toMatchObject({
      remedy:
        "allow s3:ListBucketVersions to Sexton's identity; the identity also lacks s3:ListBucketMultipartUploads, s3:AbortMultipartUpload; " +
        "'sexton permissions --object-store s3://BUCKET' prints the whole policy",
    });
    expect(bucket.keys()).toEqual([]);
  });

  it('uses no conditions if it may not read its scratch objects, although a missing key gets 404', async () => {
    endpoint.createBucket('probe');
    endpoint.onRequest = ({ operation, key }) =>
      operation === 'GetObject' && key.startsWith('.sexton/probe/')
        ? { kind: 'error', status: 403, code: 'AccessDenied' }
        : undefined;
    store = new S3Store(s3Config(endpoint.storeUrl('probe'), endpoint.environment), DEPS);
    expect(await store.probe(call)).toMatchObject({
      conditionalDelete: false,
      limits: [expect.stringContaining('needs s3:GetObject')],
    });
  });

  it('leaves nothing behind if it may write but not delete, however often it is tried', async () => {
    const bucket = endpoint.createBucket('probe');
    endpoint.onRequest = ({ operation }) =>
      operation.startsWith('Delete') ? { kind: 'error', status: 403, code: 'AccessDenied' } : undefined;
    store = new S3Store(s3Config(endpoint.storeUrl('probe'), endpoint.environment), DEPS);
    for (let start = 0; start < 3; start++)
      await expect(store.probe(call)).rejects.toThrow('allow s3:DeleteObject');
    expect(bucket.keys()).toEqual([]);
  });

  it('names the forbidden operation', async () => {
    endpoint.createBucket('probe');
    endpoint.onRequest = (request) =>
      request.operation === 'PutObject' ? { kind: 'error', status: 403, code: 'AccessDenied' } : undefined;
    store = new S3Store(s3Config(endpoint.storeUrl('probe'), endpoint.environment), DEPS);
    await expect(store.probe(call)).rejects.toThrow(/writing a scratch object.*AccessDenied/);
  });
});
