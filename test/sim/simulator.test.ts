/** A few worlds of each kind. `worlds.slow.test.ts` has more. `npm run sim` runs any number of seeds, and shows single ones. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { caseSeeds } from '../support/suite/random-cases.js';
import { failuresIn } from './failures.js';
import { Simulator } from './runner.js';
import { STORIES } from './scenes/stories.js';

describe('the simulator', () => {
  let simulator: Simulator;

  beforeAll(async () => {
    simulator = await Simulator.open();
  });

  afterAll(() => simulator.close());

  it.each([
    ['a cluster alone', 'cluster'],
    ['a Parseable', 'parseable'],
    ['guards', 'guarded'],
    ["Parseable's gateway", 'gateway'],
    ['parts that are away', 'absences'],
    ['an outdated catalog', 'recovery'],
  ] as const)('finds nothing in worlds with %s', async (_, world) => {
    expect(await failuresIn(simulator, caseSeeds(2), world)).toBeUndefined();
  });

  it('finds nothing in scenes', async () => {
    // With all cases, each story comes once.
    const seeds = caseSeeds(Object.keys(STORIES).length);
    expect(await failuresIn(simulator, seeds, 'scenes')).toBeUndefined();
  });
});
