/** The contract under faults, on the imitations of S3 and Azure, and on a real directory whose system calls can fail. */
import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  rmSync,
  statSync,
  utimesSync,
  writeFileSync,
  type Dirent,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { vi } from 'vitest';
import { resolveAzureConfig } from '../../../../src/service/objectstore/azure/config.js';
import { AzureStore } from '../../../../src/service/objectstore/azure/store.js';
import { LocalStore } from '../../../../src/service/objectstore/local/store.js';
import { S3Store } from '../../../../src/service/objectstore/s3/store.js';
import { systemClock as clock } from '../../../../src/shared/clock.js';
import { silentLogger } from '../../../../src/shared/logger.js';
import { AzureEndpoint, refusal } from '../../../support/azure-endpoint.js';
import { S3Endpoint } from '../../../support/s3-endpoint/endpoint.js';
import type { EndpointRequest } from '../../../support/s3-endpoint/exchange.js';
import type { Action, Quirks } from '../../../support/s3-endpoint/faults.js';
import { faultContract } from './fault-contract.js';
import { s3Config } from './s3-subject.js';

type SystemCall = (name: string, run: () => Promise<unknown>) => Promise<unknown>;

const system = vi.hoisted(() => ({ around: undefined as SystemCall | undefined }));

vi.mock('../../../../src/service/objectstore/frequent-file-calls.js', () => import('node:fs/promises'));
vi.mock('node:fs/promises', async (importActual) => {
  const actual = await importActual<Record<string, unknown>>();
  const wrapped = Object.entries(actual).map(([name, value]) => {
    if (typeof value !== 'function' || name === 'default') return [name, value];
    const call = value as (...args: unknown[]) => Promise<unknown>;
    return [name, (...args: unknown[]) => system.around?.(name, () => call(...args)) ?? call(...args)];
  });
  return Object.fromEntries(wrapped) as Record<string, unknown>;
});

async function openS3() {
  const endpoint = await S3Endpoint.start();
  const bucket = endpoint.createBucket('logs');
  const config = s3Config(`${endpoint.storeUrl('logs')}&delete-batch-max=2`, endpoint.environment);
  const store = new S3Store(config, { clock, logger: silentLogger, sameKeyWaitMs: 0 });
  return {
    store,
    endpoint,
    bucket,
    put: (key: string, lastModifiedMs = Date.now()) =>
      void Object.assign(bucket.put(key, Buffer.from('x')), { lastModifiedMs }),
    keys: () => bucket.keys(),
    close: () => store.close().then(() => endpoint.stop()),
  };
}

type S3Subject = Awaited<ReturnType<typeof openS3>>;

const quirk =
  (quirks: Quirks, versioning: 'Enabled' | '' = '') =>
  ({ endpoint, bucket }: S3Subject) => {
    endpoint.quirks = quirks;
    bucket.versioning = versioning;
  };
const answerIf =
  (applies: (request: EndpointRequest, subject: S3Subject) => boolean, action: Action) =>
  (subject: S3Subject) => {
    subject.endpoint.onRequest = (request) => (applies(request, subject) ? action : undefined);
  };
const DENIED: Action = { kind: 'error', status: 403, code: 'AccessDenied' };

faultContract('S3', openS3, {
  outage: answerIf(() => true, { kind: 'error', status: 500, code: 'InternalError' }),
  bucketGone: ({ endpoint }) => endpoint.buckets.delete('logs'),
  deletesDenied: answerIf(({ operation }) => operation.startsWith('DeleteObject'), DENIED),
  newObjectsRetained: answerIf(
    ({ operation, key, body }, { keys }) =>
      operation.startsWith('DeleteObject') &&
      keys().some((each) => each === key || Buffer.from(body).includes(`>${each}<`)),
    { kind: 'error', status: 403, code: 'RetentionPolicyNotMet' },
  ),
  signedDeletesForbidden: answerIf(({ expiresAtMs }) => expiresAtMs !== undefined, DENIED),
  conditionsIgnored: quirk({ ignoreConditions: true }),
  createOnlyIgnored: quirk({ ignoreCreateOnly: true }),
  keptConnectionClosed: ({ endpoint }) => {
    const actions: Action[] = [{ kind: 'cut', when: 'before' }];
    endpoint.onRequest = () => actions.pop();
  },
  emptyBatchAnswer: quirk({ emptyBatchAnswer: 'ignores' }),
  keysChanged: quirk({ versionEncodingElement: 'Unknown' }, 'Enabled'),
  etagsOmitted: quirk({ omitListedEtags: true }),
  versionsOmitted: quirk({ omitVersions: true }, 'Enabled'),
  prefixIgnored: quirk({ ignorePrefix: true }),
  positionRepeated: answerIf(() => true, {
    kind: 'answer',
    status: 200,
    body: '<ListBucketResult><IsTruncated>true</IsTruncated><NextContinuationToken>1</NextContinuationToken></ListBucketResult>',
  }),
});

async function openAzure() {
  const endpoint = new AzureEndpoint();
  return {
    store: await AzureStore.open(resolveAzureConfig({}, await endpoint.start()), { clock }),
    endpoint,
    put: (key: string, writtenMs?: number) => void endpoint.put(key, 'x', writtenMs),
    keys: () => endpoint.blobs.map(({ name }) => name),
    close: () => endpoint.close(),
  };
}

type AzureSubject = Awaited<ReturnType<typeof openAzure>>;

const refuseIf =
  (applies: (method: string, url: URL, subject: AzureSubject) => boolean, status: number, code: string) =>
  (subject: AzureSubject) => {
    subject.endpoint.intercept = (method, url) =>
      applies(method, url, subject) ? refusal(status, code) : undefined;
  };
const distort =
  (change: AzureEndpoint['distortListing'], isVersioned = false) =>
  ({ endpoint }: AzureSubject) => {
    endpoint.distortListing = change;
    endpoint.isVersioned = isVersioned;
  };

faultContract('Azure', openAzure, {
  outage: refuseIf(() => true, 500, 'InternalError'),
  bucketGone: refuseIf(() => true, 404, 'ContainerNotFound'),
  deletesDenied: refuseIf((method) => method === 'DELETE', 403, 'AuthorizationPermissionMismatch'),
  newObjectsRetained: refuseIf(
    (method, { pathname }, { keys }) =>
      method === 'DELETE' && keys().some((key) => decodeURIComponent(pathname).endsWith(key)),
    409,
    'BlobImmutableDueToPolicy',
  ),
  signedDeletesForbidden: refuseIf(
    (_, { searchParams }) => searchParams.has('sig'),
    403,
    'AuthenticationFailed',
  ),
  conditionsIgnored: ({ endpoint }) => (endpoint.ignoresConditions = true),
  createOnlyIgnored: ({ endpoint }) => (endpoint.ignoresConditions = true),
  keptConnectionClosed: ({ endpoint }) => (endpoint.connectionsToCut = 1),
  emptyBatchAnswer: ({ endpoint }) => {
    const headers = { 'content-type': 'multipart/mixed; boundary=b' };
    endpoint.intercept = (method) =>
      method === 'POST' ? { status: 202, headers, body: '--b--' } : undefined;
  },
  keysChanged: distort((text) => text.replaceAll('+', ' ')),
  etagsOmitted: distort((text) => text.replaceAll(/<Etag>.*?<\/Etag>/g, '')),
  versionsOmitted: distort((text, query) => (query.has('include') ? '<Blobs/>' : text), true),
  prefixIgnored: ({ endpoint }) => {
    endpoint.intercept = (_, { searchParams }) => {
      searchParams.delete('prefix');
      return undefined;
    };
  },
  positionRepeated: distort(() => '<Blobs/><NextMarker>1</NextMarker>'),
});

function openLocal() {
  const directory = mkdtempSync(join(tmpdir(), 'sexton-faults-'));
  return Promise.resolve({
    store: new LocalStore({ directory, clock, durable: false }),
    directory,
    put(key: string, writtenMs = Date.now()) {
      const path = join(directory, key);
      mkdirSync(dirname(path), { recursive: true });
      writeFileSync(path, 'x');
      utimesSync(path, writtenMs / 1000, writtenMs / 1000);
    },
    keys: () =>
      readdirSync(directory, { recursive: true, encoding: 'utf8' }).filter(
        (name) => !name.startsWith('%~~tmp/reserve') && statSync(join(directory, name)).isFile(),
      ),
    close() {
      system.around = undefined;
      rmSync(directory, { recursive: true, force: true });
    },
  });
}

const failIf = (names: RegExp, code: string) => () => {
  system.around = (name, run) =>
    names.test(name) ? Promise.reject(Object.assign(new Error(code), { code })) : run();
};

faultContract('local directory', openLocal, {
  outage: failIf(/./, 'EIO'),
  bucketGone: ({ directory }) => rmSync(directory, { recursive: true }),
  deletesDenied: failIf(/^(unlink|rmdir|rename)$/, 'EACCES'),
  // A network file system may replace characters in names.
  keysChanged: () => {
    system.around = async (name, run) => {
      const result = await run();
      if (name === 'readdir')
        for (const entry of result as (Dirent | string)[])
          if (typeof entry !== 'string') entry.name = entry.name.replace('date=1 ', 'date=1_');
      return result;
    };
  },
  // The store itself makes the listings and checks the conditions. It has no versions, retention, signatures or connections.
  newObjectsRetained: undefined,
  signedDeletesForbidden: undefined,
  conditionsIgnored: undefined,
  createOnlyIgnored: undefined,
  keptConnectionClosed: undefined,
  emptyBatchAnswer: undefined,
  etagsOmitted: undefined,
  versionsOmitted: undefined,
  prefixIgnored: undefined,
  positionRepeated: undefined,
});
