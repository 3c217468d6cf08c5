/** How much slower writes become while the cluster purges a stream. */
import { setTimeout as sleep } from 'node:timers/promises';
import { Load } from '../load/load.js';
import type { LoadResult } from '../load/work.js';
import type { Bench, Contestant, Context, Figures, Measure } from '../suite/bench.js';
import { PurgeStage } from '../systems/purge-stage.js';
import { newPrefix } from './sides.js';

const IN_FLIGHT = 16;
const VALUE_BYTES = 100;
const OBJECTS = 50_000;

const MEASURES: readonly Measure[] = [
  { key: 'p99Ms', label: 'p99 latency of a write, ms', better: 'lower' },
  { key: 'p50Ms', label: 'median latency, ms', better: 'lower' },
  { key: 'rate', label: 'writes per second', better: 'higher' },
  { key: 'seconds', label: 'duration, s', better: 'lower' },
];

/** Both contestants are the same cluster: with the event, and without it. */
function withAndWithout(
  context: Context,
  load: Load,
  name: string,
  prepare: () => Promise<() => Promise<void>>,
): Contestant[] {
  const measure = async (event: () => Promise<void>): Promise<Figures> => {
    const startedMs = performance.now();
    const work = {
      kind: 'write',
      inFlight: IN_FLIGHT,
      valueBytes: VALUE_BYTES,
      prefix: newPrefix(),
    } as const;
    const { rate, p50Ms, p99Ms }: LoadResult = await load.during(work, event);
    return { rate, p50Ms, p99Ms, seconds: (performance.now() - startedMs) / 1_000 };
  };
  return [
    { name, round: async () => measure(await prepare()) },
    { name: 'undisturbed', round: () => measure(() => sleep(context.seconds * 1_000)) },
  ];
}

export const writeDuringPurgeBench: Bench = {
  name: 'write-during-purge',
  summary: `single writes, ${IN_FLIGHT} in flight, while ${OBJECTS.toLocaleString('en-US')} objects (x --scale) are purged`,
  measures: MEASURES,
  rounds: 3,
  usesEtcd: false,
  open: async (context) => {
    const stage = await PurgeStage.start(context);
    const load = new Load(context, stage.system.target);
    // Otherwise the first round, which has the purge, would also measure the compilation of the write path.
    await load.run({ kind: 'write', inFlight: IN_FLIGHT, valueBytes: VALUE_BYTES, prefix: newPrefix() }, 2);
    return withAndWithout(context, load, 'during a purge', async () => {
      const name = await stage.prepare(context.scaled(OBJECTS));
      return () => stage.purge(name);
    });
  },
};
