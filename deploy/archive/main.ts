/**
 * Builds the program as one archive with Node for each processor, and prints their paths.
 *
 *   npm run archive [-- x64|arm64]     default: both; they go to .tmp/archives
 *
 * The archive for this machine has the running Node, and needs no download. The other one gets the same version (download.ts).
 * So do both, if a host could not run a copy of this Node.
 */
import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ARCHES, isArch, type Program } from '../../src/addons/cluster/archive/program.js';
import {
  NODE_LICENCE,
  ownRuntime,
  runningNode,
  whyNotPortable,
} from '../../src/addons/cluster/archive/runtime.js';
import { writeArchive } from '../../src/addons/cluster/archive/write-archive.js';
import { errorText } from '../../src/shared/error-text.js';
import { downloadRuntime } from './download.js';

const ROOT = join(import.meta.dirname, '..', '..');

async function build(arch: Program['arch']): Promise<string> {
  await using downloads = await mkdtempDisposable(join(tmpdir(), 'sexton-node-'));
  const isOwn = arch === process.arch && whyNotPortable(runningNode()) === undefined;
  const runtime = isOwn ? ownRuntime(ROOT) : await downloadRuntime(arch, downloads.path);
  if (!runtime.files.has(NODE_LICENCE))
    console.error(
      `warning: ${process.execPath} is installed without its LICENSE, so the archive for ${arch} only links to that text. ` +
        "To publish an archive, build it with Node's own download.",
    );
  return (await writeArchive(ROOT, runtime, join(ROOT, '.tmp', 'archives'))).path;
}

const named = process.argv.slice(2);
if (!named.every(isArch)) {
  console.error(`usage: npm run archive [-- ${ARCHES.join('|')}]`);
  process.exit(3);
}
for (const arch of named.length === 0 ? ARCHES : named) {
  try {
    console.log(await build(arch));
  } catch (error) {
    console.error(`error: no archive for ${arch}: ${errorText(error)}`);
    process.exitCode = 1;
  }
}
