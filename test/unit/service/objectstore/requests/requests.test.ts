/**
 * The method, query and headers of every kind of request to S3 and Azure. An SDK can change its defaults in any release, and the
 * imitations of the stores accept much that a real one treats differently.
 *
 * If a record differs, look up in the vendor's documentation what the difference means. Then run this file with `--update`.
 */
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { expect, it, onTestFinished } from 'vitest';
import { AzureAccount, ONE_TRY } from '../../../../../src/service/objectstore/azure/account.js';
import { resolveAzureConfig } from '../../../../../src/service/objectstore/azure/config.js';
import { AzureConnection } from '../../../../../src/service/objectstore/azure/connection.js';
import { Signer } from '../../../../../src/service/objectstore/azure/signer.js';
import { AzureStore } from '../../../../../src/service/objectstore/azure/store.js';
import type { LargeObjects } from '../../../../../src/service/objectstore/large-objects.js';
import type { DeleteTarget, ObjectStore } from '../../../../../src/service/objectstore/object-store.js';
import { S3LargeObjects } from '../../../../../src/service/objectstore/s3/large-objects.js';
import { S3Reader } from '../../../../../src/service/objectstore/s3/reader.js';
import { S3Store } from '../../../../../src/service/objectstore/s3/store.js';
import { systemClock as clock } from '../../../../../src/shared/clock.js';
import { silentLogger } from '../../../../../src/shared/logger.js';
import { AzureEndpoint } from '../../../../support/azure-endpoint.js';
import { S3Endpoint } from '../../../../support/s3-endpoint/endpoint.js';
import { s3Config } from '../s3-subject.js';
import { Recording } from './recording.js';

const call = { signal: new AbortController().signal };
const BODY = Buffer.from('x');
/** More than one part or block. */
const LARGE = Buffer.alloc(9 * 1024 * 1024);

type Store = S3Store | AzureStore;

/** A new method of a store does not compile until it has a step here. Undefined: it sends nothing. */
type Steps<Subject> = {
  readonly [
    Name in keyof Subject as Subject[Name] extends ((...args: never) => unknown) | undefined ? Name : never
  ]-?: ((store: Store) => Promise<unknown>) | undefined;
};

const STEPS: Steps<ObjectStore & Pick<Store, 'openLargeObjects'>> = {
  probe: (store) => store.probe(call),
  putObject: async (store) => {
    await store.putObject('web/a', BODY, { ifNoneMatch: true }, call);
    for (const key of ['web/b', 'web/c']) await store.putObject(key, BODY, {}, call);
  },
  getObject: (store) => store.getObject('web/a', call),
  replaceObject: async (store) => {
    const [listed] = (await store.listObjects({ prefix: 'web/a' }, call)).items;
    await store.replaceObject({ key: 'web/a', etag: listed!.etag! }, BODY, call);
  },
  listObjects: (store) => listInEveryForm((options) => store.listObjects(options, call)),
  listVersions: (store) => listInEveryForm((options) => store.listVersions(options, call)),
  listUploads: (store) => store.listUploads({ prefix: 'web/' }, call),
  abortUpload: (store) => store.abortUpload({ key: 'web/u', uploadId: 'u', initiatedMs: 0 }, call),
  prepareDelete: async (store) => {
    const { items } = await store.listObjects({ prefix: 'web/' }, call);
    await remove(store, items.map(({ key, etag }) => ({ key, ifMatch: etag! })).slice(1));
    await remove(store, (await store.listVersions({ prefix: 'web/' }, call)).items);
  },
  deleteObject: (store) => store.deleteObject('web/a', call),
  // Azure refuses this without a request.
  expiryRules: (store) => Promise.allSettled([store.expiryRules(call)]),
  retainedCopies: (store) => store.retainedCopies(call),
  isHiddenByObject: async (store: ObjectStore) => store.isHiddenByObject?.('web/', call),
  openLargeObjects: async (store) => useLargeObjects(await store.openLargeObjects()),
  assertPurgeable: undefined,
  expectMarker: undefined,
  commandToShow: undefined,
  close: undefined,
};

async function listInEveryForm(
  list: (options: Parameters<Store['listObjects']>[0]) => Promise<{ readonly next: string | undefined }>,
): Promise<void> {
  const { next } = await list({ prefix: 'web/', maxKeys: 1 });
  await list({ prefix: 'web/', maxKeys: 1, page: next! });
  await list({ prefix: 'web/', startAfter: 'web/a' });
  await list({ prefix: '', delimiter: '/' });
}

async function remove(store: Store, targets: readonly DeleteTarget[]): Promise<void> {
  const outcomes = await (await store.prepareDelete(targets, call)).send(call);
  expect(outcomes).toEqual(targets.map(() => ({ kind: 'deleted' })));
}

async function useLargeObjects(objects: LargeObjects): Promise<void> {
  onTestFinished(() => objects.close());
  for (const body of [LARGE, BODY]) await objects.put('backup', Readable.from([body]));
  await buffer(objects.read('backup'));
  await objects.delete('backup');
}

async function recordSteps(
  recording: Recording,
  store: Store,
  variant = '',
  names = Object.keys(STEPS),
): Promise<void> {
  onTestFinished(() => store.close());
  for (const [name, step] of Object.entries(STEPS))
    if (step !== undefined && names.includes(name))
      await recording.section(name + variant, () => step(store));
}

it('S3 gets the recorded requests', async () => {
  const recording = new Recording();
  const endpoint = await S3Endpoint.start({
    onRequest: (request) => {
      recording.add({ ...request, path: `/${request.bucket}/${request.key}` });
      const isRefused = request.operation === 'UploadPart' && request.key === 'refused';
      return isRefused ? { kind: 'error', status: 400, code: 'InvalidRequest' } : undefined;
    },
  });
  onTestFinished(() => endpoint.stop());
  const deps = { clock, logger: silentLogger, sameKeyWaitMs: 0 };
  const configOf = (query = '', env = {}) =>
    s3Config(endpoint.storeUrl('logs') + query, { ...endpoint.environment, ...env });
  const open = (...settings: Parameters<typeof configOf>): S3Store => {
    endpoint.createBucket('logs', 'Enabled');
    return new S3Store(configOf(...settings), deps);
  };

  await recordSteps(recording, open());
  const reader = new S3Reader(configOf(), deps);
  onTestFinished(() => reader.close());
  await recording.section('probe, read-only', () => reader.probe(call));

  const objects = new S3LargeObjects(configOf());
  onTestFinished(() => objects.close());
  await recording.section('an upload that fails', () =>
    expect(objects.put('refused', Readable.from([LARGE]))).rejects.toThrow('InvalidRequest'),
  );

  const key = { P_S3_SSEC_ENCRYPTION_KEY: `SSE-C:AES256:${Buffer.alloc(32).toString('base64')}` };
  const writes = ['putObject', 'replaceObject', 'openLargeObjects'];
  await recordSteps(recording, open('&sse=customer', key), ', with SSE-C', writes);
  await recordSteps(
    recording,
    open('&sse-kms-key-id=k', { AWS_SESSION_TOKEN: 't' }),
    ', with KMS and a session',
    writes,
  );
  const deletes = ['putObject', 'prepareDelete'];
  await recordSteps(recording, open('&checksum=md5'), ', with MD5', deletes);

  endpoint.quirks = { refuseBatches: true };
  const single = open();
  await single.probe(call);
  await recordSteps(recording, single, ', without batches', deletes);

  const locked = open();
  onTestFinished(() => locked.close());
  endpoint.buckets.get('logs')!.put('.sexton/probe/locked', BODY).locked = true;
  await recordSteps(recording, locked, ', with Object Lock', ['probe']);
  await expect(recording.text).toMatchFileSnapshot('s3.txt');
});

it('Azure gets the recorded requests', async () => {
  const recording = new Recording();
  const endpoint = new AzureEndpoint();
  const env = await endpoint.start();
  onTestFinished(() => endpoint.close());
  endpoint.isVersioned = true;
  const add = (
    method: string,
    target: string,
    headers: Record<string, string | string[] | undefined>,
  ): void => {
    const { pathname, searchParams } = new URL(target, 'http://store');
    recording.add({ method, path: pathname, query: searchParams, headers });
  };
  endpoint.onRequest = ({ method = '', url = '', headers }, body) => {
    add(method, url, headers);
    for (const [, target = '', head = ''] of body.matchAll(/^DELETE (\S+) HTTP\/1.1\r\n(.*?)\r\n\r\n/gms)) {
      const fields = Array.from(
        head.matchAll(/^(.+?): (.*)$/gm),
        ([, name = '', value]) => [name.toLowerCase(), value] as const,
      );
      add('in a batch: DELETE', target, Object.fromEntries(fields));
    }
  };

  const config = resolveAzureConfig({}, env);
  await recordSteps(recording, await AzureStore.open(config, { clock }));
  const reader = await AzureStore.openReadOnly(config, { clock });
  onTestFinished(() => reader.close());
  await recording.section('probe, read-only', () => reader.probe(call));

  const withSas = { ...config, credentials: { kind: 'sas', token: 'sv=2020-12-06&sig=s' } } as const;
  await recordSteps(recording, await AzureStore.open(withSas, { clock }), ', with a SAS', [
    'putObject',
    'prepareDelete',
  ]);

  const refusal = { status: 400, headers: { 'x-ms-error-code': 'InvalidQueryParameterValue' } };
  endpoint.intercept = (_method, { searchParams }) =>
    searchParams.get('comp') === 'batch' ? refusal : undefined;
  const single = await AzureStore.open(config, { clock });
  await single.probe(call);
  await recordSteps(recording, single, ', without batches', ['putObject', 'prepareDelete']);

  // An identity needs a login service and TLS. The request for its key is the same on a connection with a SAS.
  const connection = await AzureConnection.open(withSas, ONE_TRY, clock);
  onTestFinished(() => connection.close());
  const body = '<UserDelegationKey><Value>a2V5</Value></UserDelegationKey>';
  endpoint.intercept = () => ({ status: 200, headers: { 'content-type': 'application/xml' }, body });
  await recording.section('the key of an identity', () =>
    new Signer(new AzureAccount(config, connection, clock)).ready(call),
  );
  await expect(recording.text).toMatchFileSnapshot('azure.txt');
});
