/**
 * Gets the parts of a runtime that this machine does not have. Node comes from nodejs.org, or from NODEJS_ORG_MIRROR.
 * libatomic comes from the cross compiler's package, which apt downloads without root.
 */
import { execFileSync } from 'node:child_process';
import { hash } from 'node:crypto';
import { globSync } from 'node:fs';
import { join } from 'node:path';
import type { Program } from '../../src/addons/cluster/archive/program.js';
import { type Runtime, runtimeOf } from '../../src/addons/cluster/archive/runtime.js';
import { errorText } from '../../src/shared/error-text.js';
import { MINUTE_MS } from '../../src/shared/time-units.js';

const DOWNLOAD_MS_MAX = 10 * MINUTE_MS;
const LIBATOMIC = {
  x64: { name: 'libatomic1-amd64-cross', path: 'usr/x86_64-linux-gnu/lib/libatomic.so.1' },
  arm64: { name: 'libatomic1-arm64-cross', path: 'usr/aarch64-linux-gnu/lib/libatomic.so.1' },
};

/** The files stay in `directory`, which must exist until the archive is written. */
export async function downloadRuntime(arch: Program['arch'], directory: string): Promise<Runtime> {
  const libatomic = downloadLibatomic(arch, directory);
  const node = await downloadNode(arch, directory);
  return runtimeOf({ arch, nodeVersion: process.version, node, libatomic });
}

function downloadLibatomic(arch: Program['arch'], directory: string): string {
  const { name, path } = LIBATOMIC[arch];
  const options = { cwd: directory, stdio: 'pipe', timeout: DOWNLOAD_MS_MAX } as const;
  try {
    execFileSync('apt-get', ['download', name], options);
    execFileSync('dpkg-deb', ['--extract', ...globSync('*.deb', { cwd: directory }), '.'], options);
  } catch (cause) {
    throw new Error(
      `it needs Debian or Ubuntu, after \`apt-get update\`, to download ${name}: ${errorText(cause)}`,
      { cause },
    );
  }
  return join(directory, path);
}

async function downloadNode(arch: Program['arch'], directory: string): Promise<string> {
  const release = `${process.env['NODEJS_ORG_MIRROR'] ?? 'https://nodejs.org/dist'}/${process.version}`;
  const folder = `node-${process.version}-linux-${arch}`;
  const checksums = await download(`${release}/SHASUMS256.txt`);
  const input = await download(`${release}/${folder}.tar.gz`);
  if (!checksums.includes(`${hash('sha256', input)}  ${folder}.tar.gz\n`))
    throw new Error(`${release}/${folder}.tar.gz does not have the checksum in SHASUMS256.txt`);
  execFileSync('tar', ['-xzf', '-', `${folder}/bin/node`, `${folder}/LICENSE`], { cwd: directory, input });
  return join(directory, folder, 'bin/node');
}

async function download(url: string): Promise<Buffer> {
  try {
    const response = await fetch(url, { signal: AbortSignal.timeout(DOWNLOAD_MS_MAX) });
    if (!response.ok) throw new Error(`HTTP status ${response.status}`);
    return Buffer.from(await response.arrayBuffer());
  } catch (cause) {
    // The error of `fetch` itself says only that it has failed.
    const reason = errorText(cause instanceof TypeError ? (cause.cause ?? cause) : cause);
    throw new Error(`cannot download ${url}: ${reason}`, { cause });
  }
}
