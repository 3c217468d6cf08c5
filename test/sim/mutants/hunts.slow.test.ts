/**
 * Proves that the simulator can find bugs. Every known bug must be found. The search starts at the
 * seed that found the bug last, and continues with the following seeds, because a change of the product can move it.
 */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import '../../support/suite/late-optimizer.js';
import { Simulator } from '../runner.js';
import { HUNTS_ALL_MUTANTS } from './chosen.js';
import { FOUND_AT } from './found-at.js';
import { GATE_MUTANTS } from './gate-mutants.js';
import { hunt } from './hunt.js';
import { MUTANTS } from './index.js';
import { RAFT_MUTANTS } from './raft-mutants.js';
import { switchesFor, type Switches } from './switches.js';

const HUNTED = HUNTS_ALL_MUTANTS ? MUTANTS : [...RAFT_MUTANTS, ...GATE_MUTANTS];

describe('the mutant', () => {
  let switches: Switches;
  let simulator: Simulator;

  beforeAll(async () => {
    switches = await switchesFor(HUNTED);
    simulator = await Simulator.open(switches.sources);
  });

  afterAll(() => simulator.close());

  // One thread for each mutant. Nearly all of them need only one world.
  it.concurrent.each(
    HUNTED.map((mutant) => ({ name: mutant.name, mutant, from: FOUND_AT[mutant.name] ?? 1 })),
  )('$name is found from seed $from on', async ({ mutant, from }) => {
    const shared = switches.mutants.has(mutant) ? simulator : undefined;
    const found = await hunt(mutant, { from, threads: 1, shared });
    expect(found).toBeDefined();
    if (found?.seed !== from)
      process.stdout.write(`A faster start for found-at.ts: '${mutant.name}': ${found?.seed},\n`);
  });

  // Otherwise a faulty switch, or what a failed world left in its thread, could pass for a mutant.
  it('leaves nothing behind when it is switched off', async () => {
    const violations: unknown[] = [];
    await simulator.run([1], { ended: ({ violation }) => violations.push(violation) > 0 });
    expect(violations).toEqual([undefined]);
  });
});
