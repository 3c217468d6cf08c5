/** The built program scans a bucket with a damaged zstd file. */
import { mkdir, utimes, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { runProgram, testCluster } from './processes.js';

/** One block that claims 98,047 matches of 64 KiB each. */
const DAMAGED = Buffer.from('28b52ffd00584d000000ffffff5400003401', 'hex');

it('a node finds its parser, and calls the file corrupt', async () => {
  const test = await testCluster({ members: 1 });
  onTestFinished(() => test.close());
  const { cluster, client, directory } = test;
  const file = join(directory, 'bucket/web/.stream/.stream.json');
  await mkdir(dirname(file), { recursive: true });
  await writeFile(file, DAMAGED);
  await utimes(file, new Date('2020-01-01'), new Date('2020-01-01'));
  cluster.start();
  await client.createStream({ name: 'web', prefix: 'web/' });
  const { stdout } = await runProgram(['usage', 'web', '--scan', '--endpoints', cluster.endpoints.join(',')]);
  expect(stdout).toContain('CORRUPT_METADATA');
});
