/**
 * A fleet of clients that call all members at a fixed rate, and do not wait for each other. Each round finds a system's capacity, the
 * highest rate that it answers in full, and then offers twice and four times that. A polite client makes ten creates a second meanwhile.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { SextonClient } from '../../../src/client/index.js';
import { SextonError } from '../../../src/shared/errors.js';
import { buildGoLoad, type GoLoad } from '../load/go-load.js';
import type { LoadSummary } from '../load/work.js';
import type { Bench, Context, Figures, Measure } from '../suite/bench.js';
import { findCapacity } from '../suite/capacity.js';
import { peakMiBDuring } from '../suite/processes.js';
import { SextonSystem } from '../systems/sexton-system.js';
import { pidsOf, type System } from '../systems/system.js';
import { until } from '../systems/waiting.js';
import { serverOf, writeRecords } from './calls.js';
import { newPrefix, startSystems } from './sides.js';

/** See `go-load/fleet.go`. */
interface FleetSummary extends LoadSummary {
  readonly offered: number;
  readonly sent: number;
  readonly prompt: number;
  readonly refused: number;
  readonly failed: number;
}

type Offer = (rate: number, warmUpSeconds: number, seconds: number) => Promise<FleetSummary>;

const CONNECTIONS = 60;
const DEADLINE_MS = 5_000;
const FIRST_RATE = 1_500;
/** V8 needs some seconds of load to compile a server. */
const FIRST_WARM_UP_SECONDS = 10;
/** Less than all, because some calls are on their way when a measurement ends. */
const FULL_SHARE = 0.97;
const OVERLOADS = [2, 4];
const POLITE_RATE = 10;
const UPLOAD_PAUSE_MS = 50;

const MEASURES: readonly Measure[] = [
  { key: 'capacity', label: 'capacity, calls per second', better: 'higher' },
  ...OVERLOADS.flatMap((times): Measure[] =>
    (
      [
        { key: 'offered', label: 'offered, % of capacity', better: 'higher' },
        { key: 'answered', label: 'answered, % of capacity', better: 'higher' },
        { key: 'failed', label: 'neither answered nor refused, % of calls', better: 'lower' },
        { key: 'polite', label: 'polite calls answered within 1 s, %', better: 'higher' },
        { key: 'uploadWaitMs', label: "longest wait of a session's uploads, ms", better: 'lower' },
        { key: 'purgeMs', label: 'purge of an empty stream, ms', better: 'lower' },
        { key: 'elections', label: 'elections in the worst round', better: 'lower', quantile: 1 },
        { key: 'memoryMiB', label: 'memory of the largest member, MiB', better: 'lower' },
      ] as const
    ).map((each) => ({ ...each, key: `${times} ${each.key}`, label: `${times}x: ${each.label}` })),
  ),
];

export const FLEET_BENCHES: readonly Bench[] = [fleetBench('write'), fleetBench('read')];

function fleetBench(operation: 'write' | 'read'): Bench {
  return {
    name: `fleet-${operation}`,
    summary: `${operation}s at a fixed rate, on ${CONNECTIONS} connections to all members, with a deadline of ${DEADLINE_MS} ms`,
    measures: MEASURES,
    rounds: 3,
    usesEtcd: true,
    open: async (context) => {
      const load = await buildGoLoad(context);
      const systems = await startSystems(context);
      const records = await writeRecords(
        load,
        systems.map((system) => serverOf(system)),
      );
      const contestants = [];
      for (const system of systems) {
        const offer = offerTo(load, system, () => ({
          ...(operation === 'read' ? records : { prefix: newPrefix() }),
          operation,
          connections: CONNECTIONS,
          deadline: `${DEADLINE_MS}ms`,
        }));
        const polite = offerTo(load, system, () => ({ prefix: newPrefix(), connections: 3, lean: 'false' }));
        await offer(FIRST_RATE, 0, Math.min(FIRST_WARM_UP_SECONDS, 2 * context.seconds));
        let capacity = FIRST_RATE;
        const round = async (): Promise<Figures> => {
          capacity = await findCapacity(capacity, (rate) => answersInFull(context, system, offer, rate));
          const figures: Record<string, number | undefined> = { capacity };
          for (const times of OVERLOADS) {
            // A queue may hide a collapse until its first calls reach their deadline.
            const during = [DEADLINE_MS / 1000 + 1, context.seconds] as const;
            const flood = async (): Promise<Figures> => {
              const [fleet, few] = await Promise.all([
                offer(times * capacity, ...during),
                polite(POLITE_RATE, ...during),
              ]);
              return {
                offered: (100 * fleet.offered) / capacity,
                answered: (100 * fleet.rate) / capacity,
                failed: (100 * fleet.failed) / fleet.sent,
                polite: (100 * few.prompt) / few.sent,
              };
            };
            for (const [key, value] of Object.entries(await observed(system, flood)))
              figures[`${times} ${key}`] = value;
            await system.caughtUp();
          }
          return figures;
        };
        contestants.push({ name: system.name, round });
      }
      return contestants;
    },
  };
}

function offerTo(load: GoLoad, { target }: System, flags: () => Parameters<GoLoad>[0]): Offer {
  return (rate, warmUpSeconds, seconds) =>
    load({
      api: target.system === 'etcd' ? 'etcd-transaction' : 'unary',
      lean: 'true',
      endpoint: target.endpoints.join(','),
      rate,
      'warm-up': `${warmUpSeconds}s`,
      duration: `${seconds}s`,
      ...flags(),
    }) as Promise<FleetSummary>;
}

/** Nothing is refused or lost, and no backlog builds up. */
async function answersInFull(context: Context, system: System, offer: Offer, rate: number): Promise<boolean> {
  const { sent, done, rate: answered } = await offer(rate, 1, context.seconds);
  context.say(`${system.name}: ${Math.round(answered)} of ${Math.round(rate)} calls a second`);
  await system.caughtUp();
  return done === sent && answered >= FULL_SHARE * rate;
}

/** Adds what the members and their other users saw during the flood. */
async function observed(system: System, flood: () => Promise<Figures>): Promise<Figures> {
  let figures: Figures = {};
  const run = async (): Promise<void> => {
    figures = system instanceof SextonSystem ? await besideOwnWork(system, flood) : await flood();
  };
  const memoryMiB = await peakMiBDuring(pidsOf(system), run);
  return { ...figures, memoryMiB };
}

/** Runs the flood beside an ingest node that reads its stream before each upload, and beside a purge. */
async function besideOwnWork(system: SextonSystem, flood: () => Promise<Figures>): Promise<Figures> {
  const client = new SextonClient({ endpoints: system.target.endpoints });
  try {
    const { term } = await client.leaderStatus();
    const namePrefix = `own-${newPrefix()}-`;
    const [kept, deleted] = [{ name: `${namePrefix}kept` }, { name: `${namePrefix}deleted` }];
    for (const name of [kept, deleted]) await client.createStream(name);
    const session = await client.openIngestSession({ nodeId: 'bench', namePrefix });
    let isOver = false;
    const upload = async (): Promise<number> => {
      let longestMs = 0;
      let lastMs = performance.now();
      while (!isOver) {
        await sleep(UPLOAD_PAUSE_MS);
        try {
          const stream = await session.lookUp(kept);
          if (stream === undefined) throw new Error('a stream that nobody deleted is not ACTIVE');
          await session.guard(stream, () => Promise.resolve());
          longestMs = Math.max(longestMs, performance.now() - lastMs);
          lastMs = performance.now();
        } catch (error) {
          if (!(error instanceof SextonError)) throw error;
          longestMs = Math.max(longestMs, performance.now() - lastMs);
        }
      }
      return longestMs;
    };
    const purge = async (): Promise<number> => {
      // Until the flood has begun.
      await sleep(2_000);
      const startedMs = performance.now();
      // A call that outlasts the flood is a result, and must not end the benchmark.
      const patiently = { timeoutMs: 60_000 };
      await client.deleteStream({ ...deleted, gracePeriodMs: 0 }, patiently);
      await until('the stream is purged', async () =>
        (await client.getStream(deleted, patiently)).stream.state === 'PURGED' ? true : undefined,
      );
      return performance.now() - startedMs;
    };
    const [figures, uploadWaitMs, purgeMs] = await Promise.all([
      flood().finally(() => (isOver = true)),
      upload(),
      purge(),
    ]);
    await session.close();
    return { ...figures, uploadWaitMs, purgeMs, elections: (await client.leaderStatus()).term - term };
  } finally {
    client.close();
  }
}
