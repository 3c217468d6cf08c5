/** The archive of the program that is running. It downloads nothing. */
import { resolve } from 'node:path';
import { packagePath } from '../../../shared/package-path.js';
import type { ProgramArchive } from './program.js';
import { ownRuntime } from './runtime.js';
import { writeArchive } from './write-archive.js';

/** Makes the archive only if `directory` does not have it yet. If this Node cannot run on a host, the error names `--program`. */
export async function ownArchive(directory: string): Promise<ProgramArchive> {
  const root = resolve(packagePath('.'));
  return await writeArchive(root, ownRuntime(root), directory);
}
