/** Builds `simulation.ts` in place of the simulator's worker, with a switch for each mutant. */
import { pathToFileURL } from 'node:url';
import { buildSimulator } from '../../../../sim/build.js';
import type { Worlds } from '../../../../sim/live/mutants.js';
import { ACTIVE_MUTANT } from '../../../../sim/mutants/mutant.js';
import { switchesFor } from '../../../../sim/mutants/switches.js';
import { SCAN_MUTANTS } from './mutants.js';
import type * as Simulation from './simulation.js';

/** Only a failed assertion counts as a violation. Any other error is thrown. */
export async function openScans(): Promise<Worlds> {
  const { sources } = await switchesFor(SCAN_MUTANTS);
  const entry = ['test/sim/worker.ts', "export * from '../unit/addons/reports/scan/simulation.js';"] as const;
  const built = await buildSimulator(new Map([...sources, entry]));
  const loading = import(pathToFileURL(built.program).href).finally(() => built.remove());
  const { simulate } = (await loading) as typeof Simulation;
  return async (seed, switchedOn) => {
    Reflect.set(globalThis, ACTIVE_MUTANT, switchedOn?.name);
    try {
      await simulate(seed);
      return undefined;
    } catch (error) {
      if (error instanceof Error && error.name === 'AssertionError') return error.message;
      throw error;
    } finally {
      Reflect.deleteProperty(globalThis, ACTIVE_MUTANT);
    }
  };
}
