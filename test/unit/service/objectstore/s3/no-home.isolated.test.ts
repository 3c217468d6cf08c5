/** A container may run a member with a uid that belongs to no user, and without HOME. */
import { afterEach, expect, it, vi } from 'vitest';
import { openS3Account } from '../../../../../src/service/objectstore/s3/account.js';
import { s3Config } from '../s3-subject.js';

vi.mock('node:os', async (original) => ({
  ...(await original<object>()),
  homedir: () => {
    if (process.env['HOME'] === undefined) throw new Error('uv_os_homedir returned ENOENT');
    return process.env['HOME'];
  },
}));
afterEach(() => vi.unstubAllEnvs());

it.each([
  [undefined, '/'],
  ['/data', '/data'],
])('with keys in variables and the home %s, the SDK gets the home %s', (home, expected) => {
  vi.stubEnv('HOME', home);
  const keys = { AWS_ACCESS_KEY_ID: 'key', AWS_SECRET_ACCESS_KEY: 'secret' };
  openS3Account(s3Config('s3://logs?endpoint=http://127.0.0.1:1', keys));
  expect(process.env['HOME']).toBe(expected);
});
