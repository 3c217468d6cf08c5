/** What one test gets: an operator, hosts without Sexton, and a MinIO with empty buckets. All of it ends with the test. */
import assert from 'node:assert/strict';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import { startProcess } from '../../support/run-process.js';
import { eventually } from '../runbooks/eventually.js';
import { Host } from './host.js';
import { Operator, STORE_KEYS } from './operator.js';
import { RUN } from './places.js';

export const STORE_ENDPOINT = 'http://store:9000';
export const STORE = `s3://logs?endpoint=${STORE_ENDPOINT}&region=eu-central-1&path-style=true`;

export interface Site {
  readonly operator: Operator;
  /** From `sexton-1` on. */
  readonly hosts: readonly [Host, ...Host[]];
}

/** `name`: of its folder. */
export async function startSite(name: string, hostCount: number): Promise<Site> {
  const directory = join(RUN, name);
  mkdirSync(directory);
  const operator = new Operator(directory);
  const hosts = Array.from({ length: hostCount }, (_, at) => new Host(at + 1, operator));
  for (const host of hosts) onTestFinished(() => host[Symbol.asyncDispose]());
  await Promise.all([startStore(join(directory, 'store')), ...hosts.map((host) => host.boot())]);
  return { operator, hosts: hosts as [Host, ...Host[]] };
}

async function startStore(directory: string): Promise<void> {
  mkdirSync(join(directory, 'data', 'logs'), { recursive: true });
  const { child, ran } = startProcess(
    'minio',
    ['server', '--quiet', '--address', 'store:9000', join(directory, 'data')],
    undefined,
    {
      PATH: process.env['PATH'],
      HOME: directory,
      MINIO_BROWSER: 'off',
      MINIO_UPDATE: 'off',
      MINIO_ROOT_USER: STORE_KEYS.AWS_ACCESS_KEY_ID,
      MINIO_ROOT_PASSWORD: STORE_KEYS.AWS_SECRET_ACCESS_KEY,
    },
  );
  onTestFinished(async () => {
    child.kill('SIGKILL');
    await ran;
  });
  await eventually(async () =>
    assert.equal((await fetch(`${STORE_ENDPOINT}/minio/health/cluster`)).status, 200),
  );
}
