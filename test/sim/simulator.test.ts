/** The default run of the simulator. `npm run sim` runs any number of seeds, and shows single ones. */
import { availableParallelism } from 'node:os';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { failureText } from './report.js';
import { seedsFrom, Simulator, type RunOptions } from './runner.js';

/** Every night thousands more run (`.github/workflows/soak.yaml`). */
const DEFAULT_SEEDS = 50;
/** Each thread compiles the code anew, which costs as much as twenty worlds. The other cores run other tests meanwhile. */
const THREADS = Math.ceil(availableParallelism() / 2);

describe('the simulator', () => {
  let simulator: Simulator;

  beforeAll(async () => {
    simulator = await Simulator.open();
  });

  afterAll(() => simulator.close());

  async function failuresIn(
    seeds: Iterable<number>,
    world: Pick<RunOptions, 'parseable' | 'guarded' | 'gateway'> = {},
  ): Promise<string> {
    const failures: string[] = [];
    await simulator.run(seeds, {
      ...world,
      threads: THREADS,
      ended: (answer) => {
        if (answer.violation !== undefined) failures.push(failureText(answer, world));
        return answer.violation === undefined;
      },
    });
    return failures.join('\n');
  }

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

  it(`finds nothing in ${DEFAULT_SEEDS} worlds`, async () => {
    expect(await failuresIn(seedsFrom(1, DEFAULT_SEEDS))).toBe('');
  });

  it("finds nothing in 20 worlds with Parseable's gateway", async () => {
    expect(await failuresIn(seedsFrom(1, 20), { gateway: true })).toBe('');
  });

  it.each([
    ['a Parseable', { parseable: true }],
    ['guards', { guarded: true }],
  ])('finds nothing in 10 worlds with %s', async (_, world) => {
    expect(await failuresIn(seedsFrom(1, 10), world)).toBe('');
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
