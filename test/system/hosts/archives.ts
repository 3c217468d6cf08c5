/** The archives of the tests. The last one of each kind stays for the next run, because packing costs as much as a cluster's start. */
import { globSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type { ProgramArchive } from '../../../src/addons/cluster/archive/program.js';
import { ownRuntime, type Runtime } from '../../../src/addons/cluster/archive/runtime.js';
import { writeArchive } from '../../../src/addons/cluster/archive/write-archive.js';
import { CACHE, ROOT } from './places.js';

async function cached(folder: string, runtime: Runtime): Promise<ProgramArchive> {
  const archive = await writeArchive(ROOT, runtime, join(CACHE, folder));
  for (const path of globSync(join(CACHE, folder, '*'))) if (path !== archive.path) rmSync(path);
  return archive;
}

export function builtProgram(): Promise<ProgramArchive> {
  return cached('built', ownRuntime(ROOT));
}

/** The same program with another id. */
export function nextProgram(): Promise<ProgramArchive> {
  const { arch, files } = ownRuntime(ROOT);
  return cached('next', { arch, files: new Map([...files, ['lib/next', Buffer.from('')]]) });
}
