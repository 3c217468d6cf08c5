/** The program where its packages are behind symbolic links, as pnpm installs them. */
import { cp, rm, symlink } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { freePorts } from '../../../src/addons/demo/local-cluster.js';
import { packagePath } from '../../../src/shared/package-path.js';
import { runProcess } from '../../support/run-process.js';
import { PROCESS_TIMEOUT_MS } from '../../support/suite/patience.js';
import { scratchDirectory } from './processes.js';

it('a node whose output is a pipe loads its packages, and gets as far as its data directory', async () => {
  const directory = await scratchDirectory();
  onTestFinished(() => rm(directory, { recursive: true }));
  for (const name of ['package.json', 'dist/cli/main.js', 'dist/program'])
    await cp(packagePath(name), join(directory, name), { recursive: true });
  for (const name of ['node_modules', 'proto', 'src'])
    await symlink(packagePath(name), join(directory, name));
  const [grpc = 0, http = 0] = await freePorts('127.0.0.1', 2);
  const args = [
    join(directory, 'dist/cli/main.js'),
    'serve',
    '--cluster-id=linked',
    '--member-id=1',
    `--members=1=127.0.0.1:${grpc}`,
    `--listen=127.0.0.1:${grpc}`,
    `--http-listen=127.0.0.1:${http}`,
    `--object-store=local:${join(directory, 'bucket')}`,
    `--data-dir=${join(directory, 'package.json')}`,
  ];
  // A module that is loaded in advance could hide the fault.
  const { stdout, stderr } = await runProcess(process.execPath, args, PROCESS_TIMEOUT_MS, {
    ...process.env,
    NODE_OPTIONS: '',
  });
  expect(stdout + stderr).toContain('DATA_DIRECTORY_UNUSABLE');
});
