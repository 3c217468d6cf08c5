/** The file of another program keeps the form in which that program reads it, whatever Sexton's own settings are. */
import { beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { S3Store } from '../../../../../src/service/objectstore/s3/store.js';
import { systemClock } from '../../../../../src/shared/clock.js';
import { silentLogger } from '../../../../../src/shared/logger.js';
import type { Bucket } from '../../../../support/s3-endpoint/bucket.js';
import { S3Endpoint } from '../../../../support/s3-endpoint/endpoint.js';
import { s3Config } from '../s3-subject.js';

const call = { signal: new AbortController().signal };
const FILE = 'web/.stream/.stream.json';
const KEY = Buffer.alloc(32, 7).toString('base64');
const WITH_KEY = { P_S3_SSEC_ENCRYPTION_KEY: `SSE-C:AES256:${KEY}` };
const SSE = 'x-amz-server-side-encryption';

let endpoint: S3Endpoint;
let bucket: Bucket;
/** The headers for encryption of each object. */
let encryptions: Map<string, Record<string, unknown>>;

beforeEach(async () => {
  endpoint = await S3Endpoint.start();
  bucket = endpoint.createBucket('logs');
  encryptions = new Map();
  // As on Amazon S3, a write needs no old key, and a read needs exactly the key of the write.
  endpoint.onRequest = ({ operation, key, headers }) => {
    if (operation === 'PutObject')
      encryptions.set(
        key,
        Object.fromEntries(Object.entries(headers).filter(([name]) => name.startsWith(SSE))),
      );
    const needed = encryptions.get(key)?.[`${SSE}-customer-key`];
    const isRefused =
      operation === 'GetObject' && encryptions.has(key) && headers[`${SSE}-customer-key`] !== needed;
    return isRefused ? { kind: 'error', status: 400, code: 'InvalidRequest' } : undefined;
  };
  return () => endpoint.stop();
});

function open(query: string, env: object): S3Store {
  const config = s3Config(endpoint.storeUrl('logs') + query, { ...endpoint.environment, ...env });
  const store = new S3Store(config, { clock: systemClock, logger: silentLogger, sameKeyWaitMs: 0 });
  onTestFinished(() => store.close());
  return store;
}

function replace(store: S3Store): Promise<void> {
  return store.replaceObject(
    { key: FILE, etag: bucket.current(FILE)?.etag ?? '"1"' },
    Buffer.from('new'),
    call,
  );
}

describe.each([
  ['with a customer key', '&sse=customer'],
  ['without a key', ''],
])('a file that was written %s', (_, theirQuery) => {
  it.each(['', '&sse=AES256', '&sse-kms-key-id=only-for-sexton', '&sse=customer'])(
    'keeps its encryption if Sexton has the parameters "%s"',
    async (query) => {
      await open(theirQuery, WITH_KEY).putObject(FILE, Buffer.from('old'), {}, call);
      const theirs = encryptions.get(FILE);
      await replace(open(query, WITH_KEY));
      expect(String(bucket.current(FILE)?.body)).toBe('new');
      expect(encryptions.get(FILE)).toEqual(theirs);
    },
  );
});

it('a file stays as it is if Sexton lacks its key', async () => {
  await open('&sse=customer', WITH_KEY).putObject(FILE, Buffer.from('old'), {}, call);
  await expect(replace(open('', {}))).rejects.toMatchObject({ kind: 'INVALID' });
  expect(String(bucket.current(FILE)?.body)).toBe('old');
});

it.each(['no-store', undefined])('a file keeps the Cache-Control %s', async (cacheControl) => {
  bucket.put(FILE, Buffer.from('old')).cacheControl = cacheControl;
  await replace(open('', {}));
  expect(bucket.current(FILE)).toMatchObject({ body: Buffer.from('new'), cacheControl });
});

it('a file that is gone is not created again', async () => {
  await expect(replace(open('', {}))).rejects.toMatchObject({ kind: 'PRECONDITION_FAILED' });
  expect(bucket.keys()).toEqual([]);
});
