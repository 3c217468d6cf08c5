/** The files of an archive, and their hashes. */
import { createHash } from 'node:crypto';
import { existsSync, globSync, readFileSync, statSync } from 'node:fs';
import { basename, join, relative } from 'node:path';

/** By the path inside the archive: the path of a file on this machine, or the content. */
export type Files = ReadonlyMap<string, string | Buffer>;
export type LoadedFiles = ReadonlyMap<string, Buffer>;

const ID_DIGITS = 16;

export function matchingFiles(root: string, patterns: readonly string[]): Files {
  const paths = globSync(patterns, { cwd: root, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => join(entry.parentPath, entry.name));
  return new Map(paths.map((path) => [relative(root, path), path]));
}

/** Those of `paths` that exist, as files of `folder`. */
export function existingFiles(folder: string, paths: readonly string[]): Files {
  return new Map(
    paths.filter((path) => existsSync(path)).map((path) => [`${folder}/${basename(path)}`, path]),
  );
}

export function loadFiles(files: Files): LoadedFiles {
  return new Map(
    [...files].map(([name, source]) => [name, typeof source === 'string' ? readFileSync(source) : source]),
  );
}

/** Changes whenever the content may have changed. It reads no file. */
export function fingerprint(files: Files): string {
  return contentId(
    new Map(
      [...files].map(([name, source]) => [name, typeof source === 'string' ? stampOf(source) : source]),
    ),
  );
}

function stampOf(path: string): Buffer {
  const { ino, size, ctimeMs } = statSync(path);
  return Buffer.from(`${path} ${ino} ${size} ${ctimeMs}`);
}

export function contentId(files: LoadedFiles): string {
  const hash = createHash('sha256');
  for (const [name, content] of [...files].toSorted(([a], [b]) => (a < b ? -1 : 1)))
    hash.update(`${name}\0${content.length}\0`).update(content);
  return hash.digest('hex').slice(0, ID_DIGITS);
}
