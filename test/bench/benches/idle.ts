/** What nodes cost that have nothing to do. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Bench } from '../suite/bench.js';
import { cpuSecondsDuring } from '../suite/processes.js';
import { pidsOf } from '../systems/system.js';
import { startSystems } from './sides.js';

/** Starting takes CPU time for a while after a node is ready: V8 compacts the heap some ten seconds later. */
const SETTLE_MS = 20_000;

export const idleBench: Bench = {
  name: 'idle',
  summary: 'CPU of a node without any call, the mean of three nodes',
  measures: [{ key: 'percent', label: '% of a core', better: 'lower' }],
  rounds: 3,
  usesEtcd: true,
  open: async (context) => {
    const systems = await startSystems(context);
    await sleep(SETTLE_MS);
    return systems.map((system) => ({
      name: system.name,
      round: async () => {
        const startedMs = performance.now();
        const { cpuSeconds } = await cpuSecondsDuring(pidsOf(system), () => sleep(context.seconds * 1_000));
        const seconds = (performance.now() - startedMs) / 1_000;
        return {
          percent:
            cpuSeconds === undefined ? undefined : (100 * cpuSeconds) / seconds / system.members.length,
        };
      },
    }));
  },
};
