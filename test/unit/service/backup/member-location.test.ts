/** Whether a backup location lies in the store of the logs. */
import { expect, it } from 'vitest';
import { prefixInStore } from '../../../../src/service/backup/member-location.js';
import {
  parseObjectStoreUrl,
  resolveObjectStoreConfig,
} from '../../../../src/service/objectstore/object-store-url.js';

const ENV = { AWS_REGION: 'us-east-1', AWS_ACCESS_KEY_ID: 'id', AWS_SECRET_ACCESS_KEY: 'secret' };

it.each([
  ['s3://logs', 's3://logs/test-a/backups', 'test-a/backups/'],
  ['s3://logs', 's3://logs/test-a/', 'test-a/'],
  ['s3://logs', 's3://other/test-a/', undefined],
  ['s3://logs', '/logs/test-a', undefined],
  ['local:/data/logs', '/data/logs/test-a', 'test-a/'],
  ['local:/data/logs', '/data/test-a', undefined],
])('beside %s, %s has the prefix %s', (store, location, prefix) => {
  const logs = resolveObjectStoreConfig(parseObjectStoreUrl(store), ENV);
  expect(prefixInStore(logs, location, ENV)).toBe(prefix);
});
