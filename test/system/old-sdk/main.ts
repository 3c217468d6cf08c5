/**
 * `npm run test:old-sdk [-- DIRECTORY]` runs the tests of `guardS3` with the oldest AWS SDK that docs/client.md names. It installs that
 * SDK into a temporary directory, and reports SKIPPED if npm cannot. With DIRECTORY, it uses the SDK that is installed there.
 */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';

const PACKAGES = ['@aws-sdk/client-s3', '@aws-sdk/lib-storage'];
/** The date also keeps the packages below the SDK as old as they were then. */
const INSTALL = ['install', '--no-audit', '--no-fund', '--ignore-scripts', '--before=2025-01-10'];

function test(directory: string): number {
  const manifest = createRequire(join(directory, 'index.js'))('@aws-sdk/client-s3/package.json') as {
    readonly version: string;
  };
  process.stdout.write(`@aws-sdk/client-s3 ${manifest.version}\n`);
  const env = { ...process.env, SEXTON_TEST_SDK_DIR: directory };
  return (
    spawnSync('npm', ['run', '-s', 't', '--', 'test/unit/client/s3'], { env, stdio: 'inherit' }).status ?? 1
  );
}

const [given] = process.argv.slice(2);
if (given === undefined) {
  const directory = mkdtempSync(join(tmpdir(), 'sexton-old-sdk-'));
  try {
    const { status } = spawnSync('npm', [...INSTALL, `--prefix=${directory}`, ...PACKAGES], {
      stdio: 'inherit',
    });
    if (status === 0) process.exitCode = test(directory);
    else process.stdout.write('SKIPPED: npm could not install the old SDK\n');
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
} else process.exitCode = test(resolve(given));
