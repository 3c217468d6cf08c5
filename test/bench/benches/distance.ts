/**
 * Writes to a cluster whose members are far apart. Sexton and etcd have default settings and the same relays. One Go program calls
 * the leader of each, without a delay.
 */
import { buildGoLoad, type GoLoad } from '../load/go-load.js';
import type { LoadSummary } from '../load/work.js';
import type { Bench, Contestant, Context, Measure } from '../suite/bench.js';
import { Distance } from '../systems/distance.js';
import { EtcdSystem } from '../systems/etcd-system.js';
import { SextonSystem } from '../systems/sexton-system.js';
import type { System } from '../systems/system.js';
import { serverOf } from './calls.js';
import { LOAD_MEASURES, newPrefix } from './sides.js';
import { tickBench } from './tick-interval.js';

const MANY = 64;
const IN_FLIGHT = [1, MANY];
/** V8 needs some seconds of load to compile a server. The code for each batch gets hot only with single writes, which distance makes rare. */
const FIRST_WARM_UP_SECONDS = 10;
const SHOWN = [LOAD_MEASURES.rate, LOAD_MEASURES.p50, LOAD_MEASURES.p99];

const MEASURES: readonly Measure[] = IN_FLIGHT.flatMap((inFlight) =>
  SHOWN.map(({ key, label, better }) => ({
    key: `${inFlight} ${key}`,
    label: `${inFlight} in flight: ${label}`,
    better,
  })),
);

function distanceBench(roundTripMs: number): Bench {
  return {
    name: `distance-${roundTripMs}`,
    summary: `unary CreateStream and an etcd put from Go, with a round trip of ${roundTripMs} ms between the members`,
    measures: MEASURES,
    rounds: 3,
    usesEtcd: true,
    open: async (context) => {
      const load = await buildGoLoad(context);
      const distance = new Distance(context, roundTripMs);
      const systems: System[] = [await SextonSystem.start(context, { distance })];
      if (context.etcd !== undefined) systems.push(await EtcdSystem.start(context, context.etcd, distance));
      for (const system of systems)
        for (const inFlight of IN_FLIGHT) await write(load, system, inFlight, FIRST_WARM_UP_SECONDS);
      return systems.map((system) => contestantOf(context, load, system, distance));
    },
  };
}

function contestantOf({ seconds }: Context, load: GoLoad, system: System, distance: Distance): Contestant {
  return {
    name: system.name,
    round: async () => {
      const figures: Record<string, number | undefined> = {};
      for (const inFlight of IN_FLIGHT) {
        const summary = await distance.during(() => write(load, system, inFlight, seconds));
        for (const { key } of SHOWN) figures[`${inFlight} ${key}`] = summary[key];
      }
      return figures;
    },
  };
}

async function write(load: GoLoad, system: System, inFlight: number, seconds: number): Promise<LoadSummary> {
  return load({
    api: system.target.system === 'etcd' ? 'etcd' : 'unary',
    endpoint: await serverOf(system).endpoint(),
    prefix: newPrefix(),
    'in-flight': inFlight,
    // A call that began in a warm-up would count too, which is much at a dozen calls a second.
    'warm-up': '0s',
    duration: `${seconds}s`,
  });
}

export const DISTANCE_BENCHES: readonly Bench[] = [distanceBench(30), distanceBench(80), tickBench(600)];
