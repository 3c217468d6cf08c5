/**
 * Builds the project for the simulator, unchanged or with one mutant. It is compiled in advance for speed. Production code has
 * no switches for mutants: a mutant is an edit that only this build applies.
 */
import { build } from 'esbuild';
import { cpSync, readFileSync, rmSync } from 'node:fs';
import { basename, join, relative, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Edit, Mutant } from './mutants/mutant.js';

const ROOT = fileURLToPath(new URL('../../', import.meta.url));
/** Inside the project, so that packages are found. Only the simulator uses it. */
const OUTPUT = join(ROOT, 'node_modules', '.cache', 'sexton-sim');

export interface SimulatorBuild {
  /** The worker to run. */
  readonly program: string;
  remove(): void;
}

/**
 * Builds a single file, because a thread would need half of its start time to find hundreds of files. Throws if the mutant does
 * not match the source any more.
 */
export async function buildSimulator(mutant?: Mutant): Promise<SimulatorBuild> {
  const output = join(OUTPUT, mutant?.name ?? 'production', String(process.pid));
  rmSync(output, { recursive: true, force: true });
  // The path at which the code expects it, relative to the worker.
  cpSync(join(ROOT, 'proto'), join(output, 'proto'), { recursive: true });
  const program = join(output, 'test', 'sim', 'worker.js');
  let applied = 0;
  await build({
    entryPoints: [join(ROOT, 'test', 'sim', 'worker.ts')],
    outfile: program,
    bundle: true,
    packages: 'external',
    format: 'esm',
    platform: 'node',
    target: 'node20',
    // A mutant is built for one or two worlds, and the map slows its build.
    sourcemap: mutant === undefined ? 'inline' : false,
    sourcesContent: false,
    logLevel: 'error',
    plugins: [
      {
        name: 'mutant',
        setup: ({ onLoad }) => {
          if (mutant === undefined) return;
          // Each file that matches costs a call from the bundler's process into this one.
          const filter = new RegExp(mutant.edits.map(({ file }) => basename(file)).join('|'));
          onLoad({ filter }, ({ path }) => {
            const name = relative(ROOT, path).split(sep).join('/');
            const edits = mutant.edits.filter(({ file }) => file === name);
            if (edits.length === 0) return undefined;
            applied += edits.length;
            return { contents: edits.reduce(mutate, readFileSync(path, 'utf8')), loader: 'ts' };
          });
        },
      },
    ],
  });
  if (mutant !== undefined && applied !== mutant.edits.length) {
    throw new Error(`mutant ${mutant.name}: the simulator does not load a file that it edits`);
  }
  return {
    program,
    remove: () => {
      rmSync(output, { recursive: true, force: true });
    },
  };
}

/** Throws if the source has changed and the edit does not apply. */
export function mutate(source: string, { file, find, replace }: Edit): string {
  const parts = source.split(find);
  if (parts.length !== 2)
    throw new Error(
      `${file} must contain this text exactly once, but contains it ${parts.length - 1} times:\n${find}`,
    );
  return parts.join(replace);
}
