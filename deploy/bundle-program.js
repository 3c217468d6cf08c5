/**
 * The second step of `npm run build`: joins the modules of the `sexton` program into a few files. Node needs longer to find and link
 * 400 modules than to run them. What a command imports on demand stays on demand, packages stay outside, and nothing is minified.
 *
 * The client library is not bundled: programs import the compiler's output.
 */
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { build } from 'esbuild';

const ROOT = join(import.meta.dirname, '..');
const CHUNKS = join(ROOT, 'dist', 'program');

const { outputFiles } = await build({
  absWorkingDir: ROOT,
  entryPoints: { 'cli/main': 'src/cli/main.ts' },
  outdir: 'dist',
  chunkNames: 'program/[name]-[hash]',
  bundle: true,
  splitting: true,
  packages: 'external',
  format: 'esm',
  platform: 'node',
  target: 'node20',
  sourcemap: true,
  sourcesContent: false,
  write: false,
});

mkdirSync(CHUNKS, { recursive: true });
for (const { path, contents } of outputFiles) {
  // A process that starts meanwhile must not find half of a file that has not changed.
  if (!existsSync(path) || !readFileSync(path).equals(contents)) writeFileSync(path, contents);
}
const current = new Set(outputFiles.map(({ path }) => path));
for (const name of readdirSync(CHUNKS)) if (!current.has(join(CHUNKS, name))) rmSync(join(CHUNKS, name));
