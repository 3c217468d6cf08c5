/**
 * `npm run sim`: runs seeds until one fails, or shows one run.
 *
 *   npm run sim -- --seeds 1000 [--from 1]      many, on all cores
 *   npm run sim -- --seed 42 --trace            one, event by event
 *   npm run sim -- --seeds 1000 --gateway       only one kind of world; --help lists the kinds
 *   npm run sim -- --seeds 50 --mutant NAME     with a known bug, in the worlds that can show it
 */
import { Command, InvalidArgumentError, Option } from 'commander';
import { SEED } from '../support/suite/random-cases.js';
import { WORLD_KINDS, type WorldKind } from './kinds.js';
import { MUTANTS } from './mutants/index.js';
import { worldOf } from './mutants/mutant.js';
import { seedsFor } from './mutants/needs.js';
import { failureText, Totals } from './report.js';
import { runSeeds, seedsFrom } from './runner.js';

const KINDS = Object.keys(WORLD_KINDS) as WorldKind[];

interface Flags extends Partial<Record<WorldKind, boolean>> {
  readonly seeds?: number;
  readonly from: number;
  readonly seed?: number;
  readonly trace?: boolean;
  readonly threads?: number;
  readonly mutant?: string;
  readonly keepGoing?: boolean;
}

const program = new Command('sim')
  .description('Runs whole clusters in simulated worlds. The seed of a world determines everything in it.')
  .option('--seeds <n>', 'number of worlds (default 300)', positive)
  .option('--from <seed>', 'first seed; SEXTON_TEST_SEED sets the default', positive, SEED)
  .option('--seed <seed>', 'run only this seed', positive)
  .option('--trace', 'print every event')
  .option('--threads <n>', 'number of threads; default: one for each core', positive)
  .option('--mutant <name>', `apply a known bug: ${MUTANTS.map(({ name }) => name).join(', ')}`)
  .option('--keep-going', 'do not stop at the first failure');
for (const kind of KINDS) {
  const others = KINDS.filter((other) => other !== kind);
  program.addOption(new Option(`--${kind}`, `run only ${WORLD_KINDS[kind]}`).conflicts(others));
}

function positive(text: string): number {
  const value = Number(text);
  if (!Number.isSafeInteger(value) || value < 1)
    throw new InvalidArgumentError('It must be a whole number from 1.');
  return value;
}

async function main(): Promise<number> {
  const flags = program.parse().opts<Flags>();
  const mutant = MUTANTS.find(({ name }) => name === flags.mutant);
  if (flags.mutant !== undefined && mutant === undefined) {
    console.error(
      `--mutant: there is no "${flags.mutant}"; known: ${MUTANTS.map(({ name }) => name).join(', ')}`,
    );
    return 2;
  }
  const world = KINDS.find((kind) => flags[kind] === true) ?? (mutant && worldOf(mutant));
  const count = flags.seed === undefined ? (flags.seeds ?? 300) : 1;
  const seeds =
    mutant === undefined ? seedsFrom(flags.from, count) : seedsFor(mutant.name, flags.from, count);
  const totals = new Totals();
  const startedMs = performance.now();
  let saidMs = startedMs;
  let failures = 0;
  await runSeeds(flags.seed === undefined ? seeds : [flags.seed], {
    ...(mutant === undefined ? {} : { mutant }),
    ...(flags.threads === undefined ? {} : { threads: flags.threads }),
    trace: flags.trace ?? false,
    world,
    ended: (answer) => {
      totals.add(answer);
      for (const line of answer.result.trace) console.log(line);
      if (answer.violation !== undefined) {
        failures += 1;
        console.error(failureText(answer, world, flags.mutant));
        return flags.keepGoing ?? false;
      }
      if (performance.now() - saidMs > 30_000) {
        saidMs = performance.now();
        console.log(`${totals.runs} of ${count} runs, ${failures} failed`);
      }
      return true;
    },
  });
  console.log(totals.text());
  console.log(`${failures} failed, ${((performance.now() - startedMs) / 1_000).toFixed(1)} s`);
  return failures === 0 ? 0 : 1;
}

process.exitCode = await main();
