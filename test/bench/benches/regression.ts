/** This checkout beside an earlier commit: the same calls from the same Go program, in alternating rounds. */
import { buildGoLoad } from '../load/go-load.js';
import type { Bench, Figures } from '../suite/bench.js';
import { earlierBuild } from '../systems/builds.js';
import { SextonSystem } from '../systems/sexton-system.js';
import { serverOf, writeRecords } from './calls.js';
import { measureLoad, newPrefix } from './sides.js';

/** Unary calls, which every release has. */
const LOADS = [
  { operation: 'write', inFlight: 1 },
  { operation: 'write', inFlight: 64 },
  { operation: 'write', inFlight: 256 },
  { operation: 'read', inFlight: 64 },
].map((load) => ({ ...load, key: `${load.operation}s, ${load.inFlight} in flight` }));

export const regressionBench: Bench = {
  name: 'regression',
  summary: 'single writes and reads from Go, beside the last release or the commit of --against',
  measures: LOADS.flatMap(({ key }) => [
    { key, label: `${key}: per second`, better: 'higher' },
    { key: `${key} cpu`, label: `${key}: CPU of all members for each, us`, better: 'lower' },
  ]),
  rounds: 5,
  usesEtcd: false,
  open: async (context) => {
    const load = await buildGoLoad(context);
    const build = await earlierBuild(context.against);
    const systems = [await SextonSystem.start(context), await SextonSystem.start(context, { build })];
    const servers = systems.map((system) => serverOf(system));
    const records = await writeRecords(load, servers);
    const contestants = servers.map(({ name, pids, endpoint }) => ({
      name,
      round: async (): Promise<Figures> => {
        const figures: Record<string, number | undefined> = {};
        for (const { key, operation, inFlight } of LOADS) {
          const flags = {
            ...(operation === 'read' ? records : { prefix: newPrefix() }),
            operation,
            'in-flight': inFlight,
            'warm-up': '0.5s',
            duration: `${context.seconds}s`,
            endpoint: await endpoint(),
          };
          const { rate, nodeCpuUs } = await measureLoad(pids, () => load(flags));
          figures[key] = rate;
          figures[`${key} cpu`] = nodeCpuUs;
        }
        return figures;
      },
    }));
    // Not counted: V8 needs some seconds of load to compile a server.
    for (const { round } of contestants) await round();
    return contestants;
  },
};
