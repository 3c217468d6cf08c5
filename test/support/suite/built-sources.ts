/**
 * Lets tests that import `src/` run the compiler's output in `dist/`, which Node loads by itself. Otherwise vitest transforms every
 * module again, sends it to each worker, and turns each use of an import into the call of a getter. Failures still show lines of `src/`.
 */
import { existsSync } from 'node:fs';
import { dirname, join, relative, sep } from 'node:path';
import type { Plugin } from 'vitest/config';

const ROOT = join(import.meta.dirname, '..', '..', '..');
const SOURCES = join(ROOT, 'src', sep);
const BUILT = join(ROOT, 'dist', sep);

export const builtSources: Plugin = {
  name: 'built-sources',
  enforce: 'pre',
  config: () => ({
    test: { server: { deps: { external: [new RegExp(`^${BUILT.replaceAll(/\W/g, '\\$&')}`)] } } },
  }),
  resolveId(specifier, importer) {
    if (importer === undefined || !specifier.startsWith('.')) return undefined;
    const path = join(dirname(importer), specifier);
    // The scripts of the status page are JavaScript, and are not compiled.
    return path.startsWith(SOURCES) && !existsSync(path) ? join(BUILT, relative(SOURCES, path)) : undefined;
  },
};
