/** Lists folders of the checkout without the files that its user has left there. It needs no git, because an archive has no history. */
import { readdirSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';

const ROOT = join(import.meta.dirname, '..', '..');

/** Of the wildcards, only `*` and `?` are known. */
function patternOf(glob: string): RegExp {
  const escaped = glob.replaceAll(/[.+^${}()|[\]]/g, '\\$&');
  return new RegExp(`^${escaped.replaceAll('*', '.*').replaceAll('?', '.')}/?$`);
}

/** The names that git ignores in every folder. */
const STRAY = readFileSync(join(ROOT, '.gitignore'), 'utf8')
  .split('\n')
  .filter((line) => /^[^#/]/.test(line))
  .map(patternOf);

/** The files and links at any depth, sorted, as paths from `folder` on. `folder` is absolute, or relative to the checkout. */
export function checkoutFiles(folder: string): string[] {
  return readdirSync(resolve(ROOT, folder), { withFileTypes: true })
    .map((entry) => (entry.isDirectory() ? `${entry.name}/` : entry.name))
    .filter((name) => !STRAY.some((pattern) => pattern.test(name)))
    .flatMap((name) =>
      name.endsWith('/') ? checkoutFiles(join(folder, name)).map((file) => name + file) : name,
    )
    .sort();
}
