/**
 * `npm run sim`: runs seeds until one fails, or shows one run.
 *
 *   npm run sim -- --seeds 1000 [--from 1]      many, on all cores
 *   npm run sim -- --seed 42 --trace            one, event by event
 *   npm run sim -- --mutants                    all known bugs; each must be found
 *   npm run sim -- --mutants --record           choose the seeds with which `npm run test:mutants` finds them
 *   npm run sim -- --seeds 50 --mutant NAME     one of them
 *   npm run sim -- --seeds 1000 --parseable     each with an unpatched Parseable in it
 *   npm run sim -- --seeds 1000 --guarded       each with hostile principals, guards and restores
 *   npm run sim -- --seeds 1000 --gateway       each with Parseable's gateway and its callers
 *   npm run sim -- --seeds 1000 --scenes        each a short story about the last look before a purge
 *   npm run sim -- --seeds 1000 --absences      each a purge during which a helper, a node or the leader is away
 *   npm run sim -- --seeds 1000 --disks         each a story about disks that are slow or hang
 *   npm run sim -- --seeds 1000 --recovery      each with a catalog that goes back in time
 *   npm run sim -- --seeds 1000 --relay         each a story about held and late keep-alives
 *   npm run sim -- --seeds 1000 --buckets       each a story about members on different buckets
 */
import { Command, InvalidArgumentError } from 'commander';
import { SEED } from '../support/suite/random-cases.js';
import { MUTANTS } from './mutants/index.js';
import { huntMutants, recordSeeds } from './mutants/hunt.js';
import { failureText, Totals } from './report.js';
import { runSeeds, seedsFrom } from './runner.js';

interface Flags {
  readonly seeds?: number;
  readonly from: number;
  readonly seed?: number;
  readonly trace?: boolean;
  readonly threads?: number;
  readonly mutant?: string;
  readonly mutants?: boolean;
  readonly record?: boolean;
  readonly keepGoing?: boolean;
  readonly parseable?: boolean;
  readonly guarded?: boolean;
  readonly gateway?: boolean;
  readonly scenes?: boolean;
  readonly absences?: boolean;
  readonly disks?: boolean;
  readonly recovery?: boolean;
  readonly relay?: boolean;
  readonly buckets?: boolean;
}

const program = new Command('sim')
  .description('Runs whole clusters in simulated worlds. The seed of a world determines everything in it.')
  .option('--seeds <n>', 'number of worlds (default 300)', positive)
  .option('--from <seed>', 'first seed; SEXTON_TEST_SEED sets the default', positive, SEED)
  .option('--seed <seed>', 'run only this seed', positive)
  .option('--trace', 'print every event')
  .option('--threads <n>', 'number of threads; default: one for each core', positive)
  .option('--mutant <name>', `apply a known bug: ${MUTANTS.map(({ name }) => name).join(', ')}`)
  .option('--mutants', 'check that every known bug is found')
  .option(
    '--record',
    'with --mutants or --mutant: write a fast seed for each into mutants/found-at.ts, searching --seeds worlds at most',
  )
  .option('--parseable', 'add an unpatched Parseable to every world')
  .option('--no-parseable', 'add no Parseable to any world')
  .option('--guarded', 'run only worlds with hostile principals, guards and restores')
  .option('--gateway', "run only worlds with Parseable's gateway and its callers")
  .option('--scenes', 'run only short stories about the last look before a purge')
  .option('--absences', 'run only purges during which a helper, a node or the leader is away')
  .option('--disks', 'run only stories about disks that are slow or hang')
  .option('--recovery', 'run only worlds whose catalog goes back in time')
  .option('--relay', 'run only stories about held and late keep-alives')
  .option('--buckets', 'run only stories about members on different buckets')
  .option('--keep-going', 'do not stop at the first failure');

function positive(text: string): number {
  const value = Number(text);
  if (!Number.isSafeInteger(value) || value < 1)
    throw new InvalidArgumentError('It must be a whole number from 1.');
  return value;
}

async function main(): Promise<number> {
  const flags = program.parse().opts<Flags>();
  const say = (line: string): void => {
    console.log(line);
  };
  if (flags.mutants === true && flags.record !== true) return (await huntMutants(MUTANTS, say)) ? 0 : 1;
  const mutant = MUTANTS.find(({ name }) => name === flags.mutant);
  if (flags.mutant !== undefined && mutant === undefined) {
    console.error(
      `--mutant: there is no "${flags.mutant}"; known: ${MUTANTS.map(({ name }) => name).join(', ')}`,
    );
    return 2;
  }
  if (flags.record === true) {
    await recordSeeds(mutant === undefined ? MUTANTS : [mutant], flags.seeds ?? 300, say);
    return 0;
  }
  const range =
    flags.seed === undefined
      ? { from: flags.from, count: flags.seeds ?? 300 }
      : { from: flags.seed, count: 1 };
  const totals = new Totals();
  const startedMs = performance.now();
  let saidMs = startedMs;
  let failures = 0;
  await runSeeds(seedsFrom(range.from, range.count), {
    ...(mutant === undefined ? {} : { mutant }),
    ...(flags.threads === undefined ? {} : { threads: flags.threads }),
    trace: flags.trace ?? false,
    ...(flags.parseable === undefined ? {} : { parseable: flags.parseable }),
    ...(flags.guarded === undefined ? {} : { guarded: flags.guarded }),
    ...(flags.gateway === undefined ? {} : { gateway: flags.gateway }),
    ...(flags.scenes === undefined ? {} : { scenes: flags.scenes }),
    ...(flags.absences === undefined ? {} : { absences: flags.absences }),
    ...(flags.disks === undefined ? {} : { disks: flags.disks }),
    ...(flags.recovery === undefined ? {} : { recovery: flags.recovery }),
    ...(flags.relay === undefined ? {} : { relay: flags.relay }),
    ...(flags.buckets === undefined ? {} : { buckets: flags.buckets }),
    ended: (answer) => {
      totals.add(answer);
      for (const line of answer.result.trace) console.log(line);
      if (answer.violation !== undefined) {
        failures += 1;
        console.error(failureText(answer, flags));
        return flags.keepGoing ?? false;
      }
      if (performance.now() - saidMs > 30_000) {
        saidMs = performance.now();
        console.log(`${totals.runs} of ${range.count} runs, ${failures} failed`);
      }
      return true;
    },
  });
  console.log(totals.text());
  console.log(`${failures} failed, ${((performance.now() - startedMs) / 1_000).toFixed(1)} s`);
  return failures === 0 ? 0 : 1;
}

process.exitCode = await main();
