/** The search for a world that fails with a known bug, and passes without it. */
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { packagePath } from '../../../src/shared/package-path.js';
import { ignoreMissing } from '../../../src/shared/volume.js';

/** Runs one world. Returns its failure, or undefined if it has passed. */
type Play = (seed: number) => Promise<string | undefined>;

export interface Hunt {
  readonly name: string;
  /** In ascending order. */
  readonly seeds: () => Iterable<number>;
  readonly withMutant: Play;
  readonly withoutMutant: Play;
}

export interface Hit {
  readonly seed: number;
  readonly failure: string;
}

/** A hunt without a last hit can take minutes. It ends by its number of worlds. */
export const HUNT_TIMEOUT = { timeout: 3_600_000 };

/** Has a file for each mutant, with the seed of its last hit. That seed is tried first, which only saves time. */
const LAST_HITS = packagePath('.tmp/mutants');

/** Returns undefined if no seed shows the bug. Throws if a world fails for another reason. */
export async function hunt(
  { name, seeds, withMutant, withoutMutant }: Hunt,
  lastHits = LAST_HITS,
): Promise<Hit | undefined> {
  const file = join(lastHits, name);
  const lastSeed = Number(await readFile(file, 'utf8').catch(ignoreMissing)) || 0;
  for (const seed of beginningWith(lastSeed, seeds)) {
    const failure = await withMutant(seed);
    if (failure === undefined) continue;
    // Nothing checks the types of an edit, so it can still use a name that the source has dropped.
    if (/ReferenceError|is not defined|is not a function/.test(failure))
      throw new Error(`the edit of ${name} no longer fits the code around it:\n${failure}`);
    const ownFailure = await withoutMutant(seed);
    if (ownFailure !== undefined) throw new Error(`seed ${seed} also fails without ${name}:\n${ownFailure}`);
    await mkdir(lastHits, { recursive: true });
    await writeFile(file, `${seed}\n`);
    return { seed, failure };
  }
  return undefined;
}

/** `first` counts only if it is one of the seeds, so that a fresh checkout finds the same mutants. */
function* beginningWith(first: number, seeds: Hunt['seeds']): Generator<number> {
  for (const seed of seeds()) {
    if (seed === first) yield seed;
    if (seed >= first) break;
  }
  for (const seed of seeds()) if (seed !== first) yield seed;
}
