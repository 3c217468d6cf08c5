/** How much slower writes become while the cluster has other work: a purge, or a member that needs a snapshot. */
import { setTimeout as sleep } from 'node:timers/promises';
import { Load } from '../load/load.js';
import type { LoadResult } from '../load/work.js';
import type { Bench, Contestant, Context, Figures, Measure } from '../suite/bench.js';
import { PurgeStage } from '../systems/purge-stage.js';
import { SextonSystem } from '../systems/sexton-system.js';
import type { Member } from '../systems/system.js';
import { until } from '../systems/waiting.js';
import { newPrefix } from './sides.js';

const IN_FLIGHT = 16;
const VALUE_BYTES = 100;
const OBJECTS = 50_000;
const RECORDS = 50_000;
/** More than a frame of mutations, and a small part of what the log keeps. */
const LAG_STEP = 2_000;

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

const duringPurge: Bench = {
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

const duringSnapshot: Bench = {
  name: 'write-during-snapshot',
  summary: `single writes, ${IN_FLIGHT} in flight, while a member receives a snapshot of ${RECORDS.toLocaleString('en-US')} streams (x --scale)`,
  measures: MEASURES,
  rounds: 3,
  usesEtcd: false,
  open: async (context) => {
    const system = await SextonSystem.start(context, { serveArguments: ['--snapshot-entries=100'] });
    const load = new Load(context, system.target);
    await create(load, context.scaled(RECORDS));
    return withAndWithout(context, load, 'during a snapshot', async () => {
      const { member, lastIndex } = await stopFollower(system);
      // A snapshot is needed as soon as the leader no longer has the entries that the member misses.
      while ((await statusOf(system, await system.leader())).firstLogIndex <= lastIndex + 1)
        await create(load, LAG_STEP);
      return async () => {
        member.start();
        const target = (await system.client.leaderStatus()).commitIndex;
        await until('the member has caught up', async () => {
          const { members } = await system.client.leaderStatus();
          const progress = members.find((each) => each.member.memberId === member.id);
          return (progress?.matchIndex ?? 0) >= target ? true : undefined;
        });
        const { firstLogIndex } = await statusOf(system, member);
        if (firstLogIndex <= lastIndex) throw new Error('the member caught up without a snapshot');
      };
    });
  },
};

async function create(load: Load, count: number): Promise<void> {
  await load.complete({ kind: 'bulk', valueBytes: VALUE_BYTES, prefix: newPrefix(), count });
}

function statusOf(system: SextonSystem, member: Member): ReturnType<SextonSystem['client']['nodeStatus']> {
  return system.client.nodeStatus(member.endpoint);
}

async function stopFollower(
  system: SextonSystem,
): Promise<{ readonly member: Member; readonly lastIndex: number }> {
  await system.caughtUp();
  const leader = await system.leader();
  const member = system.members.find(({ id }) => id !== leader.id);
  if (member === undefined) throw new Error('the cluster has no follower');
  const { lastLogIndex } = await statusOf(system, member);
  await member.stop();
  return { member, lastIndex: lastLogIndex };
}

export const DISTURBED_WRITE_BENCHES: readonly Bench[] = [duringPurge, duringSnapshot];
