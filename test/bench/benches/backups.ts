/** What the record of holds and the scheduled backups cost, in the default backup location of an imitation of S3. */
import { mkdtemp } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { RECENT_SUFFIX } from '../../../src/service/backup/backup-names.js';
import { recentPauseMs } from '../../../src/service/backup/schedule.js';
import type { SextonClient } from '../../../src/client/index.js';
import { DAY_MS, SECOND_MS } from '../../../src/shared/time-units.js';
import type { Bench, Context, Figures, Measure } from '../suite/bench.js';
import { median, quantile } from '../suite/statistics.js';
import { type Build, comparedBuilds, THIS_BUILD } from '../systems/builds.js';
import { PurgeStage } from '../systems/purge-stage.js';
import { killAll, startAll } from '../systems/system.js';
import { newPrefix } from './sides.js';

const SINGLE_HOLDS = 10;
const MANY_HOLDS = 1_000;
const SIZES = [1_000, 10_000, 100_000];
const LARGE = 100_000;
const WRITE_EVERY_MS = 10;
const TRICKLE_EVERY_MS = 10 * SECOND_MS;
/** Multiples of `--seconds`. With its default, each covers a whole cycle of the backups of 2.0.0 with 100,000 streams. */
const WRITE_WINDOWS = 12;
const TRICKLE_WINDOWS = 20;

const lower = (key: string, label: string): Measure => ({ key, label, better: 'lower' });
const number = (count: number): string => count.toLocaleString('en-US');

async function timed(work: () => Promise<unknown>): Promise<number> {
  const startedMs = performance.now();
  await work();
  return performance.now() - startedMs;
}

async function createStreams(client: SextonClient, count: number): Promise<string[]> {
  const prefix = newPrefix();
  const names = Array.from({ length: count }, (_, nth) => `${prefix}-${nth}`);
  for await (const result of client.mutateStreams(names.values().map((name) => ({ kind: 'create', name }))))
    if (!result.ok) throw result.error;
  return names;
}

/** Starts a create at each interval, whether or not the one before has ended. Returns the time of each. */
async function createSteadily(client: SextonClient, everyMs: number, forMs: number): Promise<number[]> {
  const [prefix, startedMs] = [newPrefix(), performance.now()];
  const writes = [];
  for (let nth = 0; nth * everyMs < forMs; nth++) {
    writes.push(timed(() => client.createStream({ name: `${prefix}-${nth}` })));
    await sleep(Math.max(0, startedMs + (nth + 1) * everyMs - performance.now()));
  }
  return Promise.all(writes);
}

function holdBench(storeDelayMs: number): Bench {
  return {
    name: `hold-${storeDelayMs}`,
    summary: `holds on three members, with ${storeDelayMs} ms added to each request to the store`,
    measures: [
      lower('oneMs', 'one hold, ms'),
      lower('manyMs', `${number(MANY_HOLDS)} (x --scale) at once, ms`),
    ],
    rounds: 3,
    usesEtcd: false,
    open: async (context) =>
      Promise.all(
        (await comparedBuilds(context.against)).map(async (build) => {
          const { client } = (await PurgeStage.start(context, storeDelayMs, { build })).system;
          const hold = (name: string) => client.guards.hold({ name, reason: 'case 2041' });
          const round = async (): Promise<Figures> => {
            const singleMs = [];
            for (const name of await createStreams(client, SINGLE_HOLDS))
              singleMs.push(await timed(() => hold(name)));
            const many = await createStreams(client, context.scaled(MANY_HOLDS));
            return { oneMs: median(singleMs), manyMs: await timed(() => Promise.all(many.map(hold))) };
          };
          // This warms the code up, and waits for the leader's first probe of the store.
          await round();
          return { name: build.name, round };
        }),
      ),
  };
}

const largeWriteBench: Bench = {
  name: 'write-with-backups',
  summary: `a create every ${WRITE_EVERY_MS} ms for ${WRITE_WINDOWS} x --seconds, on three members with ${number(LARGE)} streams (x --scale)`,
  measures: [
    lower('p99Ms', 'p99 latency, ms'),
    lower('p50Ms', 'median latency, ms'),
    lower('maxMs', 'slowest, ms'),
  ],
  rounds: 1,
  usesEtcd: false,
  isSequential: true,
  open: async (context) =>
    (await comparedBuilds(context.against)).map((build) => {
      let stage: PurgeStage | undefined;
      return {
        name: build.name,
        round: async () => {
          stage ??= await filledStage(context, build, 3, LARGE);
          const forMs = WRITE_WINDOWS * context.seconds * SECOND_MS;
          const timesMs = await createSteadily(stage.system.client, WRITE_EVERY_MS, forMs);
          return { p99Ms: quantile(timesMs, 0.99), p50Ms: median(timesMs), maxMs: quantile(timesMs, 1) };
        },
        close: async () => stage && killAll(stage.system),
      };
    }),
};

const trafficBench: Bench = {
  name: 'backup-traffic',
  summary: `a day's traffic to the store with a create every ${TRICKLE_EVERY_MS / SECOND_MS} s, extrapolated from ${TRICKLE_WINDOWS} x --seconds; streams x --scale`,
  measures: SIZES.flatMap((size): Measure[] => [
    lower(`${size} backupMB`, `${number(size)} streams: one backup, MB`),
    { key: `${size} cycleS`, label: `${number(size)} streams: seen between two, s`, better: 'higher' },
    lower(`${size} dayGB`, `${number(size)} streams: GB uploaded a day`),
    lower(`${size} requests`, `${number(size)} streams: requests a day`),
  ]),
  rounds: 1,
  usesEtcd: false,
  // These are counts, so all clusters are watched at the same time.
  open: async (context) => {
    const builds = await comparedBuilds(context.against);
    const stages = await Promise.all(
      builds.map((build) => Promise.all(SIZES.map((size) => filledStage(context, build, 1, size)))),
    );
    return Promise.all(
      builds.map(async (build, at) => {
        const measured = await Promise.all((stages[at] ?? []).map((stage) => traffic(context, build, stage)));
        const entries = measured.flatMap((figures, nth) =>
          Object.entries(figures).map(([key, value]) => [`${SIZES[nth]} ${key}`, value] as const),
        );
        return { name: build.name, round: () => Promise.resolve(Object.fromEntries(entries)) };
      }),
    );
  },
};

async function filledStage(
  shared: Context,
  build: Build,
  members: number,
  size: number,
): Promise<PurgeStage> {
  const context = { ...shared, directory: await mkdtemp(join(shared.directory, 'stage-')) };
  const stage = await PurgeStage.start(context, 0, { build, members });
  await createStreams(stage.system.client, context.scaled(size));
  return stage;
}

/** A pause of this checkout that outlasts the measurement is computed from the size of the backup. */
async function traffic(
  { seconds }: Context,
  build: Build,
  { system, endpoint }: PurgeStage,
): Promise<Figures> {
  // Otherwise the pause after a backup of the half-filled catalog would still run.
  await killAll(system);
  startAll(system);
  await system.caughtUp();
  // The probe of a new leader is no part of a day's traffic.
  await sleep(seconds * SECOND_MS);
  const backups = new Map<string, { readonly atMs: number; bytes: number }>();
  let [requests, otherBytes] = [0, 0];
  endpoint.onRequest = ({ method, key, body }) => {
    requests++;
    if (method !== 'PUT') return undefined;
    if (key.endsWith(RECENT_SUFFIX))
      backups.getOrInsert(key, { atMs: performance.now(), bytes: 0 }).bytes += body.length;
    else otherBytes += body.length;
    return undefined;
  };
  const windowMs = TRICKLE_WINDOWS * seconds * SECOND_MS;
  await createSteadily(system.client, TRICKLE_EVERY_MS, windowMs);
  const [first, ...later] = backups.values();
  if (first === undefined) throw new Error(`${build.name} has saved no backup; raise --seconds`);
  const last = later.at(-1);
  const seenMs = last && (last.atMs - first.atMs) / later.length;
  const cycleMs = seenMs ?? (build === THIS_BUILD ? recentPauseMs(first.bytes) : undefined);
  return {
    backupMB: first.bytes / 1e6,
    cycleS: seenMs && seenMs / SECOND_MS,
    dayGB: cycleMs && ((first.bytes / cycleMs + otherBytes / windowMs) * DAY_MS) / 1e9,
    requests: (requests * DAY_MS) / windowMs,
  };
}

export const BACKUP_BENCHES: readonly Bench[] = [holdBench(0), holdBench(100), largeWriteBench, trafficBench];
