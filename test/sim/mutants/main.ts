/**
 * Proves that the simulations can find bugs: every known bug must fail a world that passes without it. `seeds.json` names that world.
 *
 *   npm run test:mutants [-- NAME…]       replays the seeds
 *   npm run test:mutants -- --changed     only the mutants whose files have changed since a hunt last replayed them
 *   npm run test:mutants -- --no-controls plays each world only with its mutant, and not also without it
 *   npm run hunt [-- NAME…]               also searches a new seed after each miss, and writes each hit to that file
 *   npm run hunt -- --cheaper [NAME…]     also tries to replace the costly seeds
 */
import { hash } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { errorText } from '../../../src/shared/error-text.js';
import { failsWithMutant, hunt, replay, type Quarry } from './hunt.js';
import { clusterQuarries, reportQuarries } from './quarries.js';

const SEEDS_FILE = join(import.meta.dirname, 'seeds.json');

/** The world that shows a mutant, and the {@link digestOf} both when a hunt last saw that. */
interface Recorded {
  readonly seed: number;
  readonly digest: string;
}

const digestOf = ({ code }: Quarry, seed: number | undefined): string =>
  hash('sha256', JSON.stringify([seed, ...code])).slice(0, 8);

const { values: flags, positionals: names } = parseArgs({
  options: {
    hunt: { type: 'boolean' },
    cheaper: { type: 'boolean' },
    changed: { type: 'boolean' },
    'no-controls': { type: 'boolean' },
    threads: { type: 'string' },
  },
  allowPositionals: true,
});
const threads = Number(flags.threads ?? availableParallelism());
if (!Number.isInteger(threads) || threads < 1) throw new Error('--threads must be a whole number from 1');
if (flags.hunt && flags['no-controls']) throw new Error('a hunt needs its controls: omit --no-controls');

await using resources = new AsyncDisposableStack();
const clusters = await clusterQuarries(resources);
const reports = await reportQuarries();
const all = [...clusters, ...reports];
const unknown = names.filter((name) => !all.some((quarry) => quarry.name === name));
if (unknown.length > 0) throw new Error(`there is no mutant ${unknown.join(', ')}`);

const seeds = JSON.parse(readFileSync(SEEDS_FILE, 'utf8')) as Record<string, Recorded>;
const isUnchanged = (quarry: Quarry): boolean =>
  seeds[quarry.name]?.digest === digestOf(quarry, seeds[quarry.name]?.seed);
const chosen = all.filter(
  (quarry) => (names.length === 0 || names.includes(quarry.name)) && !(flags.changed && isUnchanged(quarry)),
);
const missed: string[] = [];
let foundCount = 0;
let brokenCount = 0;

/** Writes after each hit, so that an interrupted hunt loses nothing. Drops the names of former mutants. */
function save(): void {
  const lines = Object.entries(seeds)
    .filter(([name]) => all.some((quarry) => quarry.name === name))
    .map(([name, { seed, digest }]) => `  "${name}": { "seed": ${seed}, "digest": "${digest}" }`);
  writeFileSync(SEEDS_FILE, `{\n${lines.toSorted().join(',\n')}\n}\n`);
}

async function isFound(quarry: Quarry): Promise<boolean> {
  const { name, world } = quarry;
  const seed = seeds[name]?.seed;
  if (flags['no-controls']) return seed !== undefined && failsWithMutant(quarry, seed);
  const others = all.filter((other) => other !== quarry && other.world === world);
  const shared = new Set(others.flatMap((other) => seeds[other.name]?.seed ?? []));
  const known = seed === undefined ? undefined : await replay(quarry, seed, shared);
  if (!flags.hunt) return known !== undefined;
  if (known === undefined) console.log(`${name}: missed, searching`);
  const hit = known === undefined || flags.cheaper ? await hunt(quarry, shared, known) : known;
  if (hit === undefined) return false;
  if (hit !== known) console.log(`${name}: found with the seed ${hit.seed}`);
  seeds[name] = { seed: hit.seed, digest: digestOf(quarry, hit.seed) };
  save();
  return true;
}

async function work(queue: Iterable<Quarry>): Promise<void> {
  for (const quarry of queue) {
    if (!chosen.includes(quarry)) continue;
    try {
      if (await isFound(quarry)) foundCount += 1;
      else missed.push(quarry.name);
    } catch (error) {
      brokenCount += 1;
      console.error(`${quarry.name}: ${errorText(error)}`);
    }
  }
}

// All loops take from one iterator. The first begins with the worlds that run in this thread.
const queue = clusters.values();
await Promise.all([
  work(reports).then(() => work(queue)),
  ...Array.from({ length: threads - 1 }, () => work(queue)),
]);

const { user, system } = process.cpuUsage();
console.log(
  `Of ${all.length} mutants, ${foundCount} found, ${missed.length} missed, ${brokenCount} broken, in ${Math.round((user + system) / 1e6)} s of processor time`,
);
if (flags.changed && !flags.hunt && foundCount > 0)
  console.log(
    'The code of these mutants has changed. To spare later runs their replay: npm run hunt -- --changed',
  );
if (missed.length > 0) {
  const words = missed.map((name) => (name.includes(' ') ? `'${name}'` : name)).join(' ');
  console.error(
    flags.hunt
      ? `No world shows ${words}. See "Mutants" in docs/internals/simulator.md.`
      : `A change can move the seed that shows a mutant. Find new ones, and commit them: npm run hunt -- ${words}`,
  );
}
process.exitCode = missed.length + brokenCount === 0 ? 0 : 1;
