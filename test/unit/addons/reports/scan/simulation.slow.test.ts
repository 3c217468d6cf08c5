/** Runs `simulation.ts`. `npm run test:mutants` shows that it finds known bugs. */
import { expect, it } from 'vitest';
import { caseSeeds, RUNS_ALL_CASES } from '../../../../support/suite/random-cases.js';
import { simulate } from './simulation.js';

it('counts the bucket exactly and keeps its alarms, through failures and failovers', async () => {
  const seeds = caseSeeds(4);
  let resumed = 0;
  for (const seed of seeds)
    resumed += await simulate(seed).catch((cause: unknown) => {
      throw new Error(`seed ${seed} has failed`, { cause });
    });
  expect(resumed).toBeGreaterThanOrEqual(RUNS_ALL_CASES ? seeds.length + 1 : 0);
});
