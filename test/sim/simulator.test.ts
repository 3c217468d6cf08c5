/** The simulator runs, and repeats itself. `npm run sim` runs any number of seeds, and shows single ones. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { failuresIn } from './failures.js';
import { seedsFrom, Simulator, type RunOptions } from './runner.js';

describe('the simulator', () => {
  let simulator: Simulator;

  beforeAll(async () => {
    simulator = await Simulator.open();
  });

  afterAll(() => simulator.close());

  /** Returns one trace for each seed, in the order in which the runs end. */
  async function tracesOf(
    seeds: Iterable<number>,
    world: Pick<RunOptions, 'parseable'> = {},
  ): Promise<readonly string[]> {
    const traces: string[] = [];
    await simulator.run(seeds, {
      ...world,
      trace: true,
      ended: ({ result }) => {
        expect(result.trace.length).toBeGreaterThan(100);
        traces.push([...result.trace, `${result.events} events`].join('\n'));
        return true;
      },
    });
    return traces;
  }

  it.each([
    ['a cluster alone', { parseable: false }],
    ['a Parseable', { parseable: true }],
    ['guards', { guarded: true }],
    ["Parseable's gateway", { gateway: true }],
  ])('finds nothing in three worlds with %s', async (_, world) => {
    expect(await failuresIn(simulator, seedsFrom(1, 3), world)).toBe('');
  });

  // On more than one core the two run in threads of their own.
  it.each([4711, 20688, 20737])('writes the same trace, byte for byte, for seed %i', async (seed) => {
    const [once, again] = await tracesOf([seed, seed]);
    expect(again).toBe(once);
  });

  it('also writes the same trace for a world with a Parseable', async () => {
    const [once, again] = await tracesOf([4711, 4711], { parseable: true });
    expect(again).toBe(once);
  });

  it('writes another trace for another seed', async () => {
    const [one, other] = await tracesOf([4711, 4712]);
    expect(other).not.toBe(one);
  });
});
