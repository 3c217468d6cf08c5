/** A few worlds of each kind, and the determinism of their traces. A release and the nightly workflow run many more of each kind. */
import { afterAll, beforeAll, expect, it } from 'vitest';
import { cases, FIRST_CASE_SEED } from '../support/suite/random-cases.js';
import { failuresIn } from './failures.js';
import type { WorldKind } from './kinds.js';
import { seedsFrom, Simulator } from './runner.js';

/** `simulator.test.ts` has the first seeds. */
const FIRST_SEED = FIRST_CASE_SEED + cases(100, { atLeast: 100 });

let simulator: Simulator;

beforeAll(async () => {
  simulator = await Simulator.open();
});

afterAll(() => simulator.close());

it.each([
  // `simulator.test.ts` has two worlds of each other kind, and one scene of each story.
  [cases(4), 'whatever their seeds draw', undefined],
  [cases(6), "Parseable's gateway", 'gateway'],
  [cases(12), 'protections that a rollback loses', 'protections'],
  [cases(6), 'the history of decisions', 'history'],
  [cases(6), 'throwaway streams', 'throwaway'],
  [cases(12), 'disks that are slow or hang', 'disks'],
  [cases(8), 'held and late keep-alives', 'relay'],
  [cases(16), 'members on different buckets', 'buckets'],
  [cases(4), 'programs that watch a dead or rolled-back member', 'watchers'],
] as const)('finds nothing in %i worlds with %s', async (count, _, world) => {
  expect(await failuresIn(simulator, seedsFrom(FIRST_SEED, count), world)).toBeUndefined();
});

it('takes no overtaken report from a member whose clock has just been set', async () => {
  expect(await failuresIn(simulator, [105_000_141], 'relay')).toBeUndefined();
});

it('accepts two deletions of one null version, of which only the second was confirmed', async () => {
  expect(await failuresIn(simulator, [116_962_785])).toBeUndefined();
});

// These seeds have failed, and no scripted test has their faults. A change can alter the events of a seed, but it mostly keeps its plan.
it.each([
  ['whatever their seeds draw', undefined, [50_008_461, 69_272_036, 101_001_875, 101_005_787, 101_006_517]],
  ['a cluster alone', 'cluster', [9_004_386]],
  ['a Parseable', 'parseable', [120, 69_100_288, 69_100_393, 69_200_161]],
  ['guards', 'guarded', [16_008_800, 19_012_310, 103_000_327]],
  ['parts that are away', 'absences', [68_200_182, 69_304_514]],
  ['an outdated catalog', 'recovery', [68_100_441, 76_100_057, 105_000_183, 123_000_212]],
  ["Parseable's gateway", 'gateway', [105_000_036]],
  ['held and late keep-alives', 'relay', [45_571_851, 693_319_459]],
  ['members on different buckets', 'buckets', [708_001_817]],
  ['programs that watch a dead or rolled-back member', 'watchers', [69_301_762]],
] as const)('finds nothing in the worlds with %s that have once failed', async (_, world, seeds) => {
  expect(await failuresIn(simulator, seeds, world)).toBeUndefined();
});

/** Returns one trace for each seed, in the order in which the runs end. */
async function tracesOf(seeds: Iterable<number>, world?: WorldKind): Promise<readonly string[]> {
  const traces: string[] = [];
  await simulator.run(seeds, {
    world,
    trace: true,
    ended: ({ result }) => {
      // Empty traces would be equal too. A quiet scene can have fewer than 70 lines.
      expect(result.trace.length).toBeGreaterThan(10);
      traces.push([...result.trace, `${result.events} events`].join('\n'));
      return true;
    },
  });
  return traces;
}

// On more than one core the two run in threads of their own.
it.each([FIRST_SEED, 20688, 20737])('writes the same trace, byte for byte, for seed %i', async (seed) => {
  const [once, again] = await tracesOf([seed, seed]);
  expect(again).toBe(once);
});

it('also writes the same trace for a world with a Parseable', async () => {
  const [once, again] = await tracesOf([FIRST_SEED, FIRST_SEED], 'parseable');
  expect(again).toBe(once);
});

it('writes another trace for another seed', async () => {
  const [one, other] = await tracesOf([FIRST_SEED, 20688]);
  expect(other).not.toBe(one);
});
