/** The worlds of every run in continuous integration. Every night thousands more run (`.github/workflows/soak.yaml`). */
import { afterAll, beforeAll, expect, it } from 'vitest';
import { failuresIn } from './failures.js';
import { seedsFrom, Simulator } from './runner.js';

/** `simulator.test.ts` has the first seeds. */
const FIRST_SEED = 101;

let simulator: Simulator;

beforeAll(async () => {
  simulator = await Simulator.open();
});

afterAll(() => simulator.close());

it.each([
  [50, 'whatever their seeds draw', {}],
  [10, 'a Parseable', { parseable: true }],
  [10, 'guards', { guarded: true }],
  [20, "Parseable's gateway", { gateway: true }],
])('finds nothing in %i worlds with %s', async (count, _, world) => {
  expect(await failuresIn(simulator, seedsFrom(FIRST_SEED, count), world)).toBe('');
});
