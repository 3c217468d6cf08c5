/**
 * Single writes and linearizable reads, a fixed number in flight. One Go program calls every server, on one connection to
 * its leader. Sexton is measured with unary and with multiplexed calls. etcd has only unary calls, which count for both.
 */
import { buildGoLoad, type GoLoad } from '../load/go-load.js';
import type { Bench, Contestant, Context, Figures, Measure } from '../suite/bench.js';
import { startHelper } from '../suite/helper-process.js';
import { pidsOf, type System } from '../systems/system.js';
import { LOAD_MEASURES, measureLoad, newPrefix, startSystems } from './sides.js';

const VALUE_BYTES = 100;
const READ_RECORDS = 1_000;
const READ_PREFIX = 'read';
const WARM_UP_SECONDS = 0.5;
/** Before the first round: V8 needs some seconds of load to compile a server. */
const FIRST_WARM_UP = { seconds: 5, inFlight: 64 };

type Way = 'unary' | 'multiplexed';
/** The flag `-api` of the load program, and the ways for which its figures count. */
type Apis = Readonly<Record<string, readonly Way[]>>;
type Flags = Parameters<GoLoad>[0];

interface Server {
  readonly name: string;
  readonly apis: Apis;
  readonly pids: readonly number[];
  readonly endpoint: () => Promise<string>;
}

const WAYS: readonly Way[] = ['unary', 'multiplexed'];

const MEASURES: readonly Measure[] = WAYS.flatMap((way) =>
  Object.values(LOAD_MEASURES).map((measure) => ({
    ...measure,
    key: `${way} ${measure.key}`,
    label: `${way}: ${measure.label}`,
  })),
);

export function writeBench(inFlight: number): Bench {
  return {
    name: `write-${inFlight}`,
    summary: `single writes from Go, ${inFlight} in flight: CreateStream, an etcd put of the same size, and a transaction that claims a name and a prefix`,
    measures: MEASURES,
    rounds: 3,
    usesEtcd: true,
    open: async (context) => {
      const load = await buildGoLoad(context);
      const servers = (await startSystems(context)).flatMap((system): Server[] => {
        const server = serverOf(system);
        if (system.target.system !== 'etcd') return [server];
        return [server, { ...server, name: 'etcd transaction', apis: { 'etcd-transaction': WAYS } }];
      });
      return contestants(context, load, servers, () => ({
        operation: 'write',
        'in-flight': inFlight,
        'value-bytes': VALUE_BYTES,
        prefix: newPrefix(),
      }));
    },
  };
}

export function readBench(inFlight: number): Bench {
  return {
    name: `read-${inFlight}`,
    summary: `linearizable reads from Go, ${inFlight} in flight; also from a grpc-js server that does nothing`,
    measures: MEASURES,
    rounds: 3,
    usesEtcd: true,
    open: async (context) => {
      const load = await buildGoLoad(context);
      const servers = (await startSystems(context)).map((system) => serverOf(system));
      const records = await writeRecords(load, servers);
      const flags = { ...records, operation: 'read', 'in-flight': inFlight };
      return contestants(context, load, [...servers, await emptyServer(context)], () => flags);
    },
  };
}

/** Writes the records that are read. Returns the flags that name them. */
export async function writeRecords(load: GoLoad, servers: readonly Server[]): Promise<Flags> {
  const records = { prefix: READ_PREFIX, records: READ_RECORDS, 'value-bytes': VALUE_BYTES };
  for (const { apis, endpoint } of servers) {
    const [api = ''] = Object.keys(apis);
    await load({ ...records, api, endpoint: await endpoint(), 'warm-up': '0s', duration: '2m' });
  }
  return records;
}

export function serverOf(system: System): Server {
  return {
    name: system.name,
    apis:
      system.target.system === 'etcd' ? { etcd: WAYS } : { unary: ['unary'], multiplexed: ['multiplexed'] },
    pids: pidsOf(system),
    endpoint: async () => {
      await system.caughtUp();
      return (await system.leader()).endpoint;
    },
  };
}

async function emptyServer(context: Context): Promise<Server> {
  const { pid, ports } = await startHelper(context, new URL('../systems/empty-server.ts', import.meta.url));
  const endpoint = (): Promise<string> => Promise.resolve(`127.0.0.1:${ports['port']}`);
  return { name: 'empty server', apis: { unary: ['unary'] }, pids: [pid], endpoint };
}

async function contestants(
  context: Context,
  load: GoLoad,
  servers: readonly Server[],
  flags: () => Flags,
): Promise<Contestant[]> {
  const round = async (
    { apis, pids, endpoint }: Server,
    seconds: number,
    more: Flags = {},
  ): Promise<Figures> => {
    const figures: Record<string, number | undefined> = {};
    for (const [api, ways] of Object.entries(apis)) {
      const times = { 'warm-up': `${WARM_UP_SECONDS}s`, duration: `${seconds}s` };
      const all = { ...flags(), ...more, ...times, api, endpoint: await endpoint() };
      for (const [key, value] of Object.entries(await measureLoad(pids, () => load(all))))
        for (const way of ways) figures[`${way} ${key}`] = value;
    }
    return figures;
  };
  const { seconds, inFlight } = FIRST_WARM_UP;
  for (const server of servers)
    await round(server, Math.min(seconds, context.seconds), { 'in-flight': inFlight });
  return servers.map((server) => ({ name: server.name, round: () => round(server, context.seconds) }));
}
