import { copyFileSync, mkdirSync, readdirSync } from 'node:fs';
import { readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';

/** A copy of a node's directory as it is on disk now: what a killed process leaves. */
export function copyDirectory(from: string, to: string): void {
  // `cp` makes several trips to the thread pool for each file, which took a third of the time of the damage tests.
  mkdirSync(to);
  for (const entry of readdirSync(from, { withFileTypes: true })) {
    const copy = entry.isDirectory() ? copyDirectory : copyFileSync;
    copy(join(from, entry.name), join(to, entry.name));
  }
}

export interface FileInDirectory {
  /** Relative to the directory. */
  readonly name: string;
  readonly sizeBytes: number;
}

export async function filesIn(directory: string, prefix = ''): Promise<FileInDirectory[]> {
  const found: FileInDirectory[] = [];
  for (const entry of await readdir(join(directory, prefix), { withFileTypes: true })) {
    const name = join(prefix, entry.name);
    if (entry.isDirectory()) found.push(...(await filesIn(directory, name)));
    else found.push({ name, sizeBytes: (await stat(join(directory, name))).size });
  }
  return found.sort((a, b) => (a.name < b.name ? -1 : 1));
}
