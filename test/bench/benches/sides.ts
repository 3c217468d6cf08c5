/** Sexton and etcd side by side, each with a load process of its own. */
import type { Contestant, Context, Figures, Measure } from '../suite/bench.js';
import { cpuSecondsDuring } from '../suite/processes.js';
import { earlierBuild } from '../systems/builds.js';
import { EtcdSystem } from '../systems/etcd-system.js';
import { SextonSystem } from '../systems/sexton-system.js';
import type { System } from '../systems/system.js';
import { Load } from '../load/load.js';
import type { LoadSummary } from '../load/work.js';

export interface Side {
  readonly system: System;
  readonly load: Load;
}

/** Sexton, etcd if it was found, and the commit of `--against`. */
export async function startSystems(context: Context): Promise<System[]> {
  const { etcd, against } = context;
  const systems: System[] = [await SextonSystem.start(context)];
  if (etcd !== undefined) systems.push(await EtcdSystem.start(context, etcd));
  if (against !== undefined)
    systems.push(await SextonSystem.start(context, { build: await earlierBuild(against) }));
  return systems;
}

/** Both clusters run during the whole benchmark; the one that is not measured is idle. */
export async function startSides(context: Context): Promise<Side[]> {
  const systems = await startSystems(context);
  return systems.map((system) => ({ system, load: new Load(context, system.target) }));
}

/** The contestants of a benchmark that treats both systems in the same way. */
export function contestantsOf(sides: readonly Side[], round: (side: Side) => Promise<Figures>): Contestant[] {
  return sides.map((side) => ({ name: side.system.name, round: () => round(side) }));
}

let prefixes = 0;

/** Every round writes new records: a name can be created only once. */
export function newPrefix(): string {
  return `r${prefixes++}`;
}

export const LOAD_MEASURES = {
  rate: { key: 'rate', label: 'per second', better: 'higher' },
  p50: { key: 'p50Ms', label: 'median latency, ms', better: 'lower' },
  p99: { key: 'p99Ms', label: 'p99 latency, ms', better: 'lower' },
  nodeCpu: { key: 'nodeCpuUs', label: 'CPU of all servers for each, us', better: 'lower' },
  clientCpu: { key: 'clientCpuUs', label: 'CPU of the client for each, us', better: 'lower' },
  clientShare: {
    key: 'clientPercent',
    label: 'client, % of a core',
    better: 'lower',
    // Every load program works on one thread.
    warning: { above: 85, text: 'THE CLIENT WAS THE LIMIT' },
  },
} as const satisfies Record<string, Measure>;

/** Runs a load, and adds what it cost the client and the servers with these process ids. */
export async function measureLoad(
  pids: readonly number[],
  run: () => Promise<LoadSummary>,
): Promise<Figures> {
  const startedMs = performance.now();
  const { result, cpuSeconds } = await cpuSecondsDuring(pids, run);
  return {
    rate: result.rate,
    p50Ms: result.p50Ms,
    p99Ms: result.p99Ms,
    nodeCpuUs: cpuSeconds === undefined ? undefined : (cpuSeconds * 1e6) / result.done,
    clientCpuUs: (result.cpuSeconds * 1e6) / result.done,
    clientPercent: (result.cpuSeconds * 100_000) / (performance.now() - startedMs),
  };
}
