import { mkdirSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { LeaderStatus } from '../../../../src/client/index.js';
import { describe as describeAzure } from '../../../../src/service/objectstore/azure/account.js';
import {
  parseObjectStoreUrl,
  resolveObjectStoreConfig,
} from '../../../../src/service/objectstore/object-store-url.js';
import { describe as describeS3 } from '../../../../src/service/objectstore/s3/config.js';
import { StoreCheck } from '../../../../src/addons/parseable/store-check.js';
import { VirtualClock } from '../../../support/clocks.js';

/** `location`: as for --object-store. */
function difference(reported: string, location: string, sameStores: readonly string[] = []) {
  const config = resolveObjectStoreConfig(parseObjectStoreUrl(location), { AWS_REGION: 'eu-west-1' });
  let description = `local directory ${location}`;
  if (config.kind !== 'local')
    description = config.kind === 's3' ? describeS3(config) : describeAzure(config);
  const client = { leaderStatus: async () => ({ objectStore: { description } }) as LeaderStatus };
  const check = new StoreCheck(sameStores, { client, clock: new VirtualClock() });
  return check.difference(reported, new AbortController().signal);
}

const MINIO = 's3://logs?endpoint=http://minio:9000';

describe('the store of a node', () => {
  it.each([
    ['http://minio:9000/logs', MINIO],
    ['http://MinIO:9000//logs', MINIO],
    ['http://logs.minio:9000/logs', MINIO],
    ['http://localhost:9000/logs', 's3://logs?endpoint=http://127.0.0.1:9000'],
    ['https://s3.amazonaws.com/logs', 's3://logs'],
    ['https://s3.eusc-de-east-1.amazonaws.eu/logs', 's3://logs'],
    ['https://logs.s3.eu-west-1.amazonaws.com/logs', 's3://logs'],
    ['https://storage.googleapis.com/logs', 's3://logs?endpoint=https://storage.googleapis.com'],
    ['https://acme.blob.core.windows.net/', 'azure://logs?account=acme'],
    ['/no/such/directory', '/no/such/directory'],
    ['', MINIO],
  ])('%s is accepted for %s', async (reported, location) => {
    expect(await difference(reported, location)).toBeUndefined();
  });

  it.each([
    ['http://minio:9000/logs-copy', MINIO],
    ['http://minio:9001/logs', MINIO],
    ['http://other:9000/logs', MINIO],
    ['http://minio:9000/logs', 's3://logs'],
    ['https://s3-1.eu-west-1.elb.amazonaws.com/logs', 's3://logs'],
    ['https://other.blob.core.windows.net', 'azure://logs?account=acme'],
    ['/logs', MINIO],
    ['/no/such/directory', '/no/such/copy'],
  ])('%s is refused for %s, until the pair in the message is declared', async (reported, location) => {
    const [, pair = ''] = /--same-store '(.*)'$/.exec((await difference(reported, location)) ?? '') ?? [];
    expect(pair).toContain(`${reported}=`);
    expect(await difference(reported, location, [pair])).toBeUndefined();
    expect(await difference(reported, '/a/copy', [pair])).toBeDefined();
  });

  it('may be reached through a link, but may not be a copy', async () => {
    const root = mkdtempSync(join(tmpdir(), 'sexton-store-'));
    onTestFinished(() => rmSync(root, { recursive: true }));
    const [data, copy, link] = [join(root, 'data'), join(root, 'copy'), join(root, 'link')];
    for (const directory of [data, copy]) mkdirSync(directory);
    symlinkSync(data, link);
    expect(await difference(data, link)).toBeUndefined();
    expect(await difference(data, copy)).toContain(`stores its data in ${data}`);
  });
});
