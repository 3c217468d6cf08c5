/** Proves that the simulator can find bugs. Every known bug must fail a world that passes without it. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { failuresIn } from '../failures.js';
import { Simulator } from '../runner.js';
import { HUNTS_ALL_MUTANTS } from './chosen.js';
import { GATE_MUTANTS } from './gate-mutants.js';
import { hunt } from './hunt.js';
import { MUTANTS } from './index.js';
import { mutatedSources, worldOf } from './mutant.js';
import { seedsFor } from './needs.js';
import { RAFT_MUTANTS } from './raft-mutants.js';
import { switchesFor, type Switches } from './switches.js';

const HUNTED = HUNTS_ALL_MUTANTS ? MUTANTS : [...RAFT_MUTANTS, ...GATE_MUTANTS];
/** Many times what any mutant needs, so that chance does not decide. Only a missed mutant costs this much. */
const WORLDS_MAX = 1_000;

describe('the mutant', () => {
  let switches: Switches;
  let shared: Simulator;

  beforeAll(async () => {
    switches = await switchesFor(HUNTED);
    shared = await Simulator.open(switches.sources);
  });

  afterAll(() => shared.close());

  it.concurrent.each(HUNTED.map((mutant) => [mutant.name, mutant] as const))(
    '%s is found',
    async (name, mutant) => {
      const world = worldOf(mutant);
      const own = switches.mutants.has(mutant) ? undefined : await Simulator.open(mutatedSources(mutant));
      const hit = await hunt({
        name,
        seeds: () => seedsFor(name, 1, WORLDS_MAX),
        withMutant: (seed) => failuresIn(own ?? shared, [seed], world, name),
        withoutMutant: (seed) => failuresIn(shared, [seed], world),
      }).finally(() => own?.close());
      expect(hit).toBeDefined();
    },
  );
});
