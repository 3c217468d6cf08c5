/** Settings: precedence, missing and contradictory values, and no secret in any message. */
import { describe, expect, it } from 'vitest';
import { openObjectStore } from '../../../../../src/service/objectstore/open-object-store.js';
import {
  parseObjectStoreUrl,
  resolveObjectStoreConfig,
  type ObjectStoreConfig,
} from '../../../../../src/service/objectstore/object-store-url.js';
import { openS3Account } from '../../../../../src/service/objectstore/s3/account.js';
import type { Environment } from '../../../../../src/service/objectstore/settings.js';
import { resolveS3Config, type S3Config } from '../../../../../src/service/objectstore/s3/config.js';
import { systemClock } from '../../../../../src/shared/clock.js';
import { silentLogger } from '../../../../../src/shared/logger.js';

const resolve = (url: string, env: Environment = {}): ObjectStoreConfig =>
  resolveObjectStoreConfig(parseObjectStoreUrl(url), env);
const PARSEABLE = {
  P_S3_URL: 'https://minio.example:9000',
  P_S3_REGION: 'eu-1',
  P_S3_BUCKET: 'logs',
  P_S3_ACCESS_KEY: 'pid',
  P_S3_SECRET_KEY: 'psecret',
};
const AWS = {
  AWS_REGION: 'eu-central-1',
  AWS_ACCESS_KEY_ID: 'aid',
  AWS_SECRET_ACCESS_KEY: 'asecret',
  AWS_SESSION_TOKEN: 'atoken',
};

describe('--object-store', () => {
  it.each([
    ['local:/var/lib/objects', '/var/lib/objects'],
    ['/var/lib/objects', '/var/lib/objects'],
    ['./objects', './objects'],
    ['../objects', '../objects'],
    ['local:objects', 'objects'],
  ])('%s is a directory', (url, directory) => {
    expect(resolve(url)).toEqual({ kind: 'local', directory });
  });

  it('accepts everything except credentials', () => {
    const url =
      's3://my-bucket?endpoint=http://127.0.0.1:9000&region=r&path-style=false&tls-skip-verify=true&checksum=md5&delete-batch-max=100';
    expect(resolve(url, AWS)).toEqual({
      kind: 's3',
      bucket: 'my-bucket',
      endpoint: 'http://127.0.0.1:9000',
      region: 'r',
      pathStyle: false,
      tlsSkipVerify: true,
      checksum: 'md5',
      deleteBatchMax: 100,
      credentials: { accessKeyId: 'aid', secretAccessKey: 'asecret', sessionToken: 'atoken' },
    } satisfies S3Config);
  });

  it.each([
    ['objects', /must be s3:/],
    ['gs://bucket', /unknown scheme gs:/],
    ['local:', /needs a directory/],
    ['s3://bucket/prefix', /\/prefix inside the bucket/],
    ['s3://b', /bucket/],
    ['s3://minio:9000/logs', /names a server.*endpoint=URL/],
    ['s3://bucket?region=', /region: must be a code/],
    ['s3://bucket?region=Europe (Frankfurt)', /region: must be a code/],
    ['s3://bucket?region=eu-west-1?sse=AES256', /region: must be a code/],
    ['s3://bucket?endpoint=minio:9000', /scheme minio:/],
    ['s3://bucket?endpoint=nonsense', /not a URL/],
    ['s3://bucket?endpoint=http://h?x=1', /query/],
    ['s3://bucket?path-style=maybe&region=r', /path-style.*neither true nor false/],
    ['s3://bucket?checksum=sha1&region=r', /auto or md5/],
    ['s3://bucket?delete-batch-max=1001&region=r', /1 to 1000/],
    ['s3://bucket?colour=red', /"colour"; it takes endpoint/],
    ['s3://bucket', /AWS needs a region.*P_S3_REGION or AWS_REGION.*AWS profile.*endpoint=/],
    ['s3://', /no bucket.*P_S3_BUCKET/],
  ])('refuses %s and names the valid form', (url, message) => {
    expect(() => resolve(url)).toThrow(message);
  });

  it.each([
    's3://id:hunter2@bucket',
    's3://bucket?secret-key=hunter2',
    's3://bucket?endpoint=http://id:hunter2@host',
  ])('refuses credentials in %s without repeating them', (url) => {
    let message = '';
    try {
      resolve(url);
    } catch (error) {
      message = String(error);
    }
    expect(message).toMatch(/credentials/);
    expect(message).not.toContain('hunter2');
  });
});

describe('the environment', () => {
  it('of a Parseable node works unchanged', () => {
    expect(resolveObjectStoreConfig(undefined, PARSEABLE)).toMatchObject({
      bucket: 'logs',
      endpoint: 'https://minio.example:9000',
      region: 'eu-1',
      pathStyle: true,
      tlsSkipVerify: false,
      credentials: { accessKeyId: 'pid', secretAccessKey: 'psecret' },
    });
    expect(resolveObjectStoreConfig(undefined, {})).toBeUndefined();
    expect(resolveObjectStoreConfig(undefined, AWS)).toBeUndefined();
  });

  it('is overridden by explicit settings, and Parseable names come before AWS ones', () => {
    const both = { ...AWS, ...PARSEABLE };
    expect(resolve('s3://mine', both)).toMatchObject({
      bucket: 'mine',
      region: 'eu-1',
      credentials: { accessKeyId: 'pid' },
    });
    expect(resolve('s3://mine?region=here&endpoint=http://h:1', both)).toMatchObject({
      region: 'here',
      endpoint: 'http://h:1',
    });
    expect(
      resolve('s3://mine', { ...AWS, AWS_ENDPOINT_URL: 'http://all', AWS_ENDPOINT_URL_S3: 'http://s3' }),
    ).toMatchObject({ endpoint: 'http://s3' });
    expect(resolve('s3://mine', { ...AWS, AWS_ENDPOINT_URL: 'http://all' })).toMatchObject({
      endpoint: 'http://all',
    });
  });

  it('may omit both keys, but not one of them', () => {
    expect(resolve('s3://bucket?region=r')).toMatchObject({ credentials: undefined });
    expect(() => resolve('s3://bucket?region=r', { P_S3_ACCESS_KEY: 'x' })).toThrow(
      /P_S3_SECRET_KEY: is not set but P_S3_ACCESS_KEY is/,
    );
    expect(() => resolve('s3://bucket?region=r', { AWS_SECRET_ACCESS_KEY: 'x' })).toThrow(
      /AWS_ACCESS_KEY_ID/,
    );
    expect(resolve('s3://bucket?region=r', { P_S3_ACCESS_KEY: '', P_S3_SECRET_KEY: '' })).toMatchObject({
      credentials: undefined,
    });
  });

  it.each([
    ['P_S3_ACCESS_KEY', { ...PARSEABLE, P_S3_ACCESS_KEY: ' pid' }],
    ['P_S3_SECRET_KEY', { ...PARSEABLE, P_S3_SECRET_KEY: 'hunter2\n' }],
    ['P_S3_REGION', { ...PARSEABLE, P_S3_REGION: 'eu-1\r' }],
    ['AWS_REGION', { ...AWS, AWS_REGION: ' eu-central-1' }],
    ['AWS_ACCESS_KEY_ID', { ...AWS, AWS_ACCESS_KEY_ID: 'aid\t' }],
    ['AWS_SECRET_ACCESS_KEY', { ...AWS, AWS_SECRET_ACCESS_KEY: 'hunter2 ' }],
    ['AWS_SESSION_TOKEN', { ...AWS, AWS_SESSION_TOKEN: 'hunter2\n' }],
  ])('refuses white space in %s, with which the store would report the key as unknown', (name, env) => {
    expect(() => resolve('s3://logs', env)).toThrow(`${name}: contains white space`);
    expect(() => resolve('s3://logs', env)).not.toThrow(/hunter2/);
  });

  it('accepts several spellings of booleans', () => {
    expect(
      resolve('s3://bucket?region=r', { P_S3_PATH_STYLE: 'False', P_S3_TLS_SKIP_VERIFY: '1' }),
    ).toMatchObject({ pathStyle: false, tlsSkipVerify: true });
    expect(() => resolve('s3://bucket?region=r', { P_S3_PATH_STYLE: 'perhaps' })).toThrow(/P_S3_PATH_STYLE/);
  });

  it('needs no region for a server that is not AWS', () => {
    expect(resolve('s3://bucket?endpoint=http://127.0.0.1:9000')).toMatchObject({ region: 'us-east-1' });
    expect(() => resolve('s3://bucket?endpoint=https://s3.eu-west-1.amazonaws.com')).toThrow(/region/);
  });
});

describe('the address of the bucket', () => {
  const addressOf = (url: string): string => openS3Account(resolve(url, AWS) as S3Config).bucketUrl;

  it.each([
    ['s3://logs?endpoint=http://127.0.0.1:9000', 'http://127.0.0.1:9000/logs'],
    ['s3://logs?endpoint=https://minio.example&path-style=false', 'https://logs.minio.example'],
    ['s3://logs?endpoint=https://gw.example/storage/v1/s3/', 'https://gw.example/storage/v1/s3/logs'],
    ['s3://logs?region=eu-west-1', 'https://s3.eu-west-1.amazonaws.com/logs'],
    ['s3://logs?region=eu-west-1&path-style=false', 'https://logs.s3.eu-west-1.amazonaws.com'],
    ['s3://logs?region=cn-north-1', 'https://s3.cn-north-1.amazonaws.com.cn/logs'],
  ])('of %s is %s', (url, address) => {
    expect(addressOf(url)).toBe(address);
  });

  it('is part of the description of the store, which contains no credential', async () => {
    const store = await openObjectStore(resolve('s3://logs?endpoint=http://127.0.0.1:9000', AWS), {
      clock: systemClock,
      logger: silentLogger,
    });
    expect(store.description).toBe('s3://logs at http://127.0.0.1:9000');
    await store.close();
  });
});

describe('the address and the connection', () => {
  const config = (url: string, env: Environment) => resolve(url, env) as S3Config;
  const virtual = { ...PARSEABLE, P_S3_PATH_STYLE: 'false', P_S3_URL: 'https://logs.s3.example' };

  it.each([
    ['s3://logs', virtual, 'https://logs.s3.example'],
    ['s3://backups', virtual, 'https://backups.s3.example'],
    ['s3://logs', { ...virtual, P_S3_URL: 'https://s3.example' }, 'https://logs.s3.example'],
    [
      's3://logs?region=us-east-2',
      { AWS_USE_FIPS_ENDPOINT: 'true' },
      'https://logs.s3-fips.us-east-2.amazonaws.com',
    ],
    ['s3://logs?endpoint=https://s3.example', { AWS_USE_FIPS_ENDPOINT: 'true' }, 'https://s3.example/logs'],
  ])('of %s with %j is %s', (url, env, expected) => {
    expect(openS3Account(config(url, env)).bucketUrl).toBe(expected);
  });

  it.each([
    [
      '',
      { P_S3_SSEC_ENCRYPTION_KEY: 'SSE-C:AES256:hunter2' },
      /P_S3_SSEC_ENCRYPTION_KEY: must be SSE-C:AES256: and a key of 32 bytes/,
    ],
    ['?sse=customer', {}, /P_S3_SSEC_ENCRYPTION_KEY: is not set/],
    ['?sse=AES256&sse-kms-key-id=a', {}, /cannot be used with sse=AES256/],
    ['?sse=kms', {}, /must be AES256, aws:kms, aws:kms:dsse or customer/],
    ['?proxy=http://me:hunter2@proxy', {}, /set S3_PROXY_URL instead/],
    ['', { S3_PROXY_URL: 'me:hunter2@proxy:3128' }, /S3_PROXY_URL: must be the URL of a proxy/],
    ['', { AWS_CA_BUNDLE: '/no/such.pem' }, /AWS_CA_BUNDLE.*such.pem/],
  ])('refuses %j with %j', (query, env, message) => {
    const attempt = () => config(`s3://logs${query}`, { ...PARSEABLE, ...env });
    expect(attempt).toThrow(message);
    expect(attempt).not.toThrow('hunter2');
  });
});

it.each(['logs--use1-az4--x-s3', 'point--use1-az4--xa-s3'])(
  'refuses the directory bucket %s by its name',
  (bucket) => {
    expect(() => resolveS3Config({ bucket, region: 'us-east-1' }, {})).toThrow('is a directory bucket');
  },
);
