/** Builds the three simulations with their mutants: those of clusters, of the check, and of the scan. */
import { SCAN_MUTANTS } from '../../unit/addons/reports/scan/mutants.js';
import { openScans } from '../../unit/addons/reports/scan/switched-simulation.js';
import { CHECK_MUTANTS, openWorlds } from '../live/mutants.js';
import { failureText } from '../report.js';
import { seedsFrom, Simulator } from '../runner.js';
import type { Outcome, Play, Quarry } from './hunt.js';
import { MUTANTS } from './index.js';
import { mutatedSources, worldOf, type Mutant } from './mutant.js';
import { seedsFor } from './needs.js';
import { switchesFor } from './switches.js';

/** Many times what any mutant needs, so that chance does not decide. Only a missed mutant costs this much. */
const WORLDS_MAX = { cluster: 1_000, check: 20_000, scan: 300 };

/** Their worlds run in other threads, so several can run at once. */
export async function clusterQuarries(resources: AsyncDisposableStack): Promise<Quarry[]> {
  const open = async (...sources: Parameters<typeof Simulator.open>): Promise<Simulator> =>
    resources.adopt(await Simulator.open(...sources), (simulator) => simulator.close());
  const switches = await switchesFor(MUTANTS);
  const shared = await open(switches.sources);
  const controls = new Map<string, Promise<Outcome>>();
  return MUTANTS.map((mutant) => {
    let own: Promise<Simulator> | undefined;
    const build = async (): Promise<Simulator> =>
      switches.mutants.has(mutant) ? shared : (own ??= open(mutatedSources(mutant)));
    const world = worldOf(mutant);
    return {
      name: mutant.name,
      world,
      code: mutatedSources(mutant),
      seeds: () => seedsFor(mutant.name, 1, WORLDS_MAX.cluster),
      withMutant: async (seed) => play(await build(), seed, mutant, mutant.name),
      withoutMutant: (seed) =>
        controls.getOrInsertComputed(`${world} ${seed}`, () => play(shared, seed, mutant)),
    };
  });
}

async function play(
  simulator: Simulator,
  seed: number,
  mutant: Mutant,
  switchedOn?: string,
): Promise<Outcome> {
  const world = worldOf(mutant);
  const { promise, resolve } = Promise.withResolvers<Outcome>();
  await simulator.run([seed], {
    world,
    switchedOn,
    threads: 1,
    ended: (answer) => {
      resolve({
        failure: answer.violation && failureText(answer, world, switchedOn),
        events: answer.result.events,
      });
      return true;
    },
  });
  return promise;
}

/** Their worlds run in this thread, one at a time. They are cheap, so the first hit will do. */
export async function reportQuarries(): Promise<Quarry[]> {
  const simulations = [
    ['check', CHECK_MUTANTS, await openWorlds()],
    ['scan', SCAN_MUTANTS, await openScans()],
  ] as const;
  return simulations.flatMap(([world, mutants, failureIn]) => {
    const playWith =
      (mutant?: Mutant): Play =>
      async (seed) => ({ failure: await failureIn(seed, mutant), events: 0 });
    return mutants.map((mutant) => ({
      name: mutant.name,
      world,
      code: mutatedSources(mutant),
      seeds: () => seedsFrom(1, WORLDS_MAX[world]),
      withMutant: playWith(mutant),
      withoutMutant: playWith(),
    }));
  });
}
