/** Applies known bugs, and runs worlds until one fails. */
import { writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { runSeeds, seedsFrom, type RunOptions, type Simulator, type SimulatorOptions } from '../runner.js';
import type { WorkerAnswer } from '../worker.js';
import { FOUND_AT } from './found-at.js';
import type { Mutant } from './mutant.js';

export interface Catch {
  readonly seed: number;
  readonly invariant: string;
  /** How many events the world needed until it failed. */
  readonly events: number;
}

export interface HuntOptions {
  /** The first seed. */
  readonly from: number;
  /** Default: one for each core. */
  readonly threads?: number;
  /** A simulator that has a switch for the mutant. Default: a build for this mutant alone. */
  readonly shared?: Simulator | undefined;
}

/** A search for a better seed ends with one that needs no more events than this: starting a world then costs more than running it. */
const FEW_EVENTS = 6_000;
/** A search that has found a seed looks at this many worlds for a better one. */
const WORLDS_FOR_A_BETTER_SEED = 20;

const RECORDS = fileURLToPath(new URL('found-at.ts', import.meta.url));

/** Returns undefined if the bug was not found within the seeds that the mutant allows. */
export async function hunt(
  mutant: Mutant,
  { from, threads, shared }: HuntOptions,
): Promise<Catch | undefined> {
  let found: Catch | undefined;
  const seeds = seedsFrom(from, mutant.withinSeeds);
  const options: SimulatorOptions & RunOptions = {
    ...worldsOf(mutant),
    ...(threads === undefined ? {} : { threads }),
    ended: (answer) => {
      const caught = catchOf(answer);
      // Several threads run at the same time, so a lower seed may end later.
      if (caught !== undefined && (found === undefined || caught.seed < found.seed)) found = caught;
      return caught === undefined;
    },
  };
  if (shared === undefined) await runSeeds(seeds, options);
  else await shared.run(seeds, { ...options, switchedOn: mutant.name });
  return found;
}

/** Searches for bugs from the first seed on. Returns true if all were found. */
export async function huntMutants(mutants: readonly Mutant[], say: (line: string) => void): Promise<boolean> {
  let missed = 0;
  for (const mutant of mutants) {
    const { name, withinSeeds } = mutant;
    const found = await hunt(mutant, { from: 1 });
    if (found === undefined) missed += 1;
    say(
      found === undefined
        ? `MISSED  ${name}: not within ${withinSeeds} seeds`
        : `caught  ${name}: seed ${found.seed} of ${withinSeeds}, ${found.invariant}`,
    );
  }
  say(`${mutants.length - missed} of ${mutants.length} caught`);
  return missed === 0;
}

/**
 * Writes a seed for each bug into `found-at.ts`: the recorded one if it still needs few events, otherwise the best one of a
 * search through at most `worldsMax` worlds.
 */
export async function recordSeeds(
  mutants: readonly Mutant[],
  worldsMax: number,
  say: (line: string) => void,
): Promise<void> {
  const records: Record<string, number | undefined> = { ...FOUND_AT };
  for (const mutant of mutants) {
    const { name } = mutant;
    const best = await cheapestCatch(mutant, records[name], worldsMax);
    records[name] = best?.seed;
    writeFileSync(RECORDS, textOf(records));
    say(
      best === undefined
        ? `none    ${name}: not within ${worldsMax} worlds`
        : `seed    ${name}: ${best.seed}, ${best.events} events, ${best.invariant}`,
    );
  }
}

async function cheapestCatch(
  mutant: Mutant,
  recorded: number | undefined,
  worldsMax: number,
): Promise<Catch | undefined> {
  let best: Catch | undefined;
  let worlds = 0;
  await runSeeds([...(recorded === undefined ? [] : [recorded]), ...seedsFrom(1, worldsMax)], {
    ...worldsOf(mutant),
    ended: (answer) => {
      worlds += 1;
      const caught = catchOf(answer);
      if (caught !== undefined && (best === undefined || caught.events < best.events)) best = caught;
      return best === undefined || (best.events > FEW_EVENTS && worlds < WORLDS_FOR_A_BETTER_SEED);
    },
  });
  return best;
}

const worldsOf = (
  mutant: Mutant,
): SimulatorOptions &
  Pick<
    RunOptions,
    'parseable' | 'guarded' | 'gateway' | 'scenes' | 'absences' | 'disks' | 'recovery' | 'relay' | 'buckets'
  > => ({
  mutant,
  parseable: mutant.inParseableWorlds ?? false,
  guarded: mutant.inGuardedWorlds ?? false,
  gateway: mutant.inGatewayWorlds ?? false,
  scenes: mutant.inScenes ?? false,
  disks: mutant.onSlowDisks ?? false,
  recovery: mutant.inRecoveries ?? false,
  relay: mutant.inRelayWorlds ?? false,
  buckets: mutant.inBucketWorlds ?? false,
  absences: mutant.inAbsences ?? false,
});

const catchOf = ({ seed, result, violation }: WorkerAnswer): Catch | undefined =>
  violation === undefined ? undefined : { seed, invariant: violation.invariant, events: result.events };

function textOf(records: Readonly<Record<string, number | undefined>>): string {
  const lines = Object.entries(records)
    .filter(([, seed]) => seed !== undefined)
    .map(([name, seed]) => `  '${name}': ${seed},\n`);
  return `/**
 * Mutant -> a seed that shows it after few events. \`npm run test:mutants\` starts there, or at 1 for a mutant without
 * a seed. Written by \`npm run sim -- --mutants --record\`.
 */
export const FOUND_AT: Readonly<Record<string, number>> = {
${lines.join('')}};
`;
}
