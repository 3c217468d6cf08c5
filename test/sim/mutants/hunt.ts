/** The search for a world that fails with a known bug, and passes without it. */

import type { Sources } from './mutant.js';

export interface Outcome {
  /** Undefined: the world has passed. */
  readonly failure: string | undefined;
  /** The measure of its cost, which is the same on every machine. */
  readonly events: number;
}

export type Play = (seed: number) => Promise<Outcome>;

/** A mutant, and the worlds that can show it. */
export interface Quarry {
  readonly name: string;
  /** Mutants of one kind of world and one seed share the run without a mutant. */
  readonly world: string;
  /** The files that it touches, with its edits. */
  readonly code: Sources;
  readonly seeds: () => Iterable<number>;
  readonly withMutant: Play;
  readonly withoutMutant: Play;
}

export interface Hit {
  readonly seed: number;
  /** What its replay adds to those of the other mutants. */
  readonly events: number;
}

/** About a second of processor time. A hit that costs more is worth a further search. */
const CHEAP_EVENTS = 12_000;
/** That search may cost as much as this many replays of the best hit. */
const EFFORT = 6;

/** The cheaper half of {@link replay}. It notices a seed that has stopped showing its bug, but not a world that also fails without it. */
export async function failsWithMutant(quarry: Quarry, seed: number): Promise<boolean> {
  const { failure } = await playMutant(quarry, seed);
  return failure !== undefined;
}

/**
 * Returns undefined if the seed does not show the bug. Throws if the world fails for another reason. `shared` has the seeds of
 * the other mutants of this kind of world.
 */
export async function replay(
  quarry: Quarry,
  seed: number,
  shared: ReadonlySet<number>,
): Promise<Hit | undefined> {
  const outcome = await playMutant(quarry, seed);
  return outcome.failure === undefined ? undefined : confirm(quarry, seed, outcome, shared);
}

/** Returns the cheapest hit that it finds, or `known` if none is cheaper. It tries the shared seeds first. */
export async function hunt(
  quarry: Quarry,
  shared: ReadonlySet<number>,
  known?: Hit,
): Promise<Hit | undefined> {
  const seeds = [...quarry.seeds()].filter((seed) => seed !== known?.seed);
  let best = known;
  let spentEvents = 0;
  for (const seed of seeds.toSorted((a, b) => Number(shared.has(b)) - Number(shared.has(a)))) {
    if (best !== undefined && (best.events <= CHEAP_EVENTS || spentEvents > EFFORT * best.events)) break;
    const outcome = await playMutant(quarry, seed);
    if (best !== undefined) spentEvents += outcome.events;
    if (outcome.failure === undefined || outcome.events >= (best?.events ?? Infinity)) continue;
    const hit = await confirm(quarry, seed, outcome, shared);
    if (hit.events < (best?.events ?? Infinity)) best = hit;
  }
  return best;
}

async function playMutant({ name, withMutant }: Quarry, seed: number): Promise<Outcome> {
  const outcome = await withMutant(seed);
  const { failure = '' } = outcome;
  // Nothing checks the types of an edit, so it can still use a name that the source has dropped.
  if (/ReferenceError|is not defined|is not a function/.test(failure))
    throw new Error(`the edit of ${name} no longer fits the code around it:\n${failure}`);
  return outcome;
}

async function confirm(
  { name, withoutMutant }: Quarry,
  seed: number,
  { events }: Outcome,
  shared: ReadonlySet<number>,
): Promise<Hit> {
  const control = await withoutMutant(seed);
  if (control.failure !== undefined)
    throw new Error(`seed ${seed} also fails without ${name}:\n${control.failure}`);
  return { seed, events: events + (shared.has(seed) ? 0 : control.events) };
}
