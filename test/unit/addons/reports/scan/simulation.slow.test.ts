/** Runs `simulation.ts`, and shows that it finds known bugs. `SEXTON_TEST_CASES=250` makes it a soak. */
import { build } from 'esbuild';
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { join, relative, sep } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { packagePath } from '../../../../../src/shared/package-path.js';
import { HUNTS_ALL_MUTANTS } from '../../../../sim/mutants/chosen.js';
import { hunt, HUNT_TIMEOUT } from '../../../../sim/mutants/hunt.js';
import { ACTIVE_MUTANT } from '../../../../sim/mutants/mutant.js';
import { switchesFor } from '../../../../sim/mutants/switches.js';
import { seedsFrom } from '../../../../sim/runner.js';
import { cases, FIRST_CASE_SEED, RUNS_ALL_CASES } from '../../../../support/suite/random-cases.js';
import { SCAN_MUTANTS } from './mutants.js';
import type * as Simulation from './simulation.js';

const SEEDS = cases(4);
const WORLDS_MAX = 300;

let simulate: typeof Simulation.simulate;
let directory: string;

beforeAll(async () => {
  const { sources } = await switchesFor(SCAN_MUTANTS);
  // Inside the project, so that packages are found.
  const cache = packagePath('node_modules/.cache');
  mkdirSync(cache, { recursive: true });
  directory = mkdtempSync(join(cache, 'sexton-scan-'));
  const outfile = join(directory, 'simulation.mjs');
  await build({
    entryPoints: [join(import.meta.dirname, 'simulation.ts')],
    outfile,
    bundle: true,
    packages: 'external',
    format: 'esm',
    platform: 'node',
    plugins: [
      {
        name: 'mutants',
        setup: ({ onLoad }) =>
          onLoad({ filter: /[/\\](scan|audit|check)[/\\]/ }, ({ path }) => {
            const contents = sources.get(relative(packagePath('.'), path).split(sep).join('/'));
            return contents === undefined ? undefined : { contents, loader: 'ts' };
          }),
      },
    ],
  });
  ({ simulate } = (await import(pathToFileURL(outfile).href)) as typeof Simulation);
});

afterAll(() => {
  vi.unstubAllGlobals();
  rmSync(directory, { recursive: true, force: true });
});

/** The first seed with a violation, and its message. */
async function search(mutant: string | undefined, from: number, count: number) {
  vi.stubGlobal(ACTIVE_MUTANT, mutant);
  let resumed = 0;
  for (let seed = from; seed < from + count; seed++) {
    try {
      resumed += await simulate(seed);
    } catch (error) {
      return { resumed, violation: `seed ${seed}: ${String(error)}` };
    }
  }
  return { resumed, violation: undefined };
}

it('counts the bucket exactly and keeps its alarms, through failures and failovers', async () => {
  const { resumed, violation } = await search(undefined, FIRST_CASE_SEED, SEEDS);
  expect(violation).toBeUndefined();
  if (RUNS_ALL_CASES) expect(resumed).toBeGreaterThan(SEEDS);
});

it.each(HUNTS_ALL_MUTANTS ? SCAN_MUTANTS : [])('finds a scan that $name', HUNT_TIMEOUT, async ({ name }) => {
  const hit = await hunt({
    name,
    seeds: () => seedsFrom(1, WORLDS_MAX),
    withMutant: async (seed) => (await search(name, seed, 1)).violation,
    withoutMutant: async (seed) => (await search(undefined, seed, 1)).violation,
  });
  expect(hit?.failure).toContain('AssertionError');
});
