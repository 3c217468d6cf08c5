import { describe, expect, it } from 'vitest';
import { CASES_FACTOR, caseSeeds, SEED } from '../../../support/suite/random-cases.js';
import { RandomCluster } from './random-cluster.js';

const SEEDS = caseSeeds(200);
const RUNS = SEEDS.length;
const STEPS = 1_500;

describe('random clusters', () => {
  it(`stay safe under arbitrary faults, and recover (${RUNS} seeds)`, () => {
    const total = { committed: 0, configurations: 0, leaders: 0, reads: 0 };
    for (const seed of SEEDS) {
      const cluster = new RandomCluster(seed);
      try {
        cluster.misbehave(STEPS);
        cluster.recover();
      } catch (cause) {
        const settings = `SEXTON_TEST_SEED=${SEED} SEXTON_TEST_CASES=${CASES_FACTOR}`;
        throw new Error(`cluster ${seed}: ${(cause as Error).message}\nrepeat with: ${settings}`, { cause });
      }
      total.committed += cluster.checks.committedCount;
      total.configurations += cluster.checks.configurationsCommitted;
      total.leaders += cluster.checks.leaderCount;
      total.reads += cluster.checks.readsServed;
    }
    if (RUNS > 200) process.stdout.write(`${RUNS} seeds: ${JSON.stringify(total)}\n`);
    // A run in which nothing happens proves nothing. Each floor is over five standard errors below the mean of 200 seeds.
    if (RUNS < 100) return;
    expect(total.committed / RUNS).toBeGreaterThan(10);
    expect(total.leaders / RUNS).toBeGreaterThan(2.5);
    expect(total.configurations / RUNS).toBeGreaterThan(0.5);
    expect(total.reads / RUNS).toBeGreaterThan(1);
  });
});
