/** What ingest sessions with their watches cost while nothing happens, and how long a purge waits for all of them. */
import type { ChildProcess } from 'node:child_process';
import { setTimeout as sleep } from 'node:timers/promises';
import { holdGoSessions } from '../load/go-load.js';
import type { Bench, Context, Figures } from '../suite/bench.js';
import { cpuSecondsDuring, residentMiB } from '../suite/processes.js';
import { SextonSystem } from '../systems/sexton-system.js';
import { pidsOf } from '../systems/system.js';
import { until } from '../systems/waiting.js';
import { newPrefix } from './sides.js';

const SESSIONS = 10_000;
const FAILOVER_SESSIONS = 5_000;
/** Each session sends one keep-alive in this time. */
const IDLE_MS = 10_000;
/** Until every watch has received the latest event. */
const SETTLE_MS = 3_000;

/** Deletes the stream. Returns the time until every session has reported that. */
async function drainMs({ client }: SextonSystem, name: string): Promise<number> {
  const startedMs = performance.now();
  await client.deleteStream({ name, gracePeriodMs: 0 });
  // The state is PURGING already while the purge waits for the sessions.
  await until('every session has drained the stream', async () => {
    const { purge } = (await client.getStream({ name })).stream;
    return purge?.phase === 'WAITING' || purge?.phase === 'DRAINING' ? undefined : true;
  });
  return performance.now() - startedMs;
}

async function failoverRound(system: SextonSystem, holder: ChildProcess): Promise<Figures> {
  const { client } = system;
  const name = newPrefix();
  await client.createStream({ name });
  await sleep(SETTLE_MS);
  const { term } = await client.leaderStatus();
  const leader = await system.leader();
  await leader.kill();
  const recoveredMs = await drainMs(system, name);
  leader.start();
  await system.caughtUp();
  if (holder.exitCode !== null) throw new Error('a session has failed');
  return { recoveredMs, elections: (await client.leaderStatus()).term - term };
}

async function withSessions(
  context: Context,
  count: number,
): Promise<{ readonly system: SextonSystem; readonly holder: ChildProcess; readonly term: number }> {
  const system = await SextonSystem.start(context);
  const { term } = await system.client.leaderStatus();
  const leader = await system.leader();
  const members = [leader, ...system.members.filter((member) => member !== leader)];
  const endpoints = members.map(({ endpoint }) => endpoint);
  return { system, term, holder: await holdGoSessions(context, endpoints, context.scaled(count)) };
}

async function round(system: SextonSystem, holder: ChildProcess, firstTerm: number): Promise<Figures> {
  const { client } = system;
  const leaderPid = (await system.leader()).pid ?? 0;
  const name = newPrefix();
  await client.createStream({ name });
  await sleep(SETTLE_MS);
  const idle = await cpuSecondsDuring([leaderPid], () => sleep(IDLE_MS));

  const drain = (): Promise<number> => drainMs(system, name);
  const ofNodes = await cpuSecondsDuring(pidsOf(system), () => cpuSecondsDuring([holder.pid ?? 0], drain));
  if (holder.exitCode !== null) throw new Error('a session has failed');
  const times = (factor: number, seconds: number | undefined): number | undefined =>
    seconds && factor * seconds;
  return {
    drainMs: ofNodes.result.result,
    nodeCpuMs: times(1_000, ofNodes.cpuSeconds),
    clientCpuMs: times(1_000, ofNodes.result.cpuSeconds),
    idlePercent: times(100_000 / IDLE_MS, idle.cpuSeconds),
    leaderMiB: residentMiB(leaderPid),
    elections: (await client.leaderStatus()).term - firstTerm,
  };
}

export const sessionsBench: Bench = {
  name: 'sessions',
  summary: `${SESSIONS.toLocaleString('en-US')} ingest sessions (x --scale) from Go, each with a watch and a TTL of 30 s`,
  measures: [
    { key: 'drainMs', label: 'from a delete until the purge begins, ms', better: 'lower' },
    { key: 'nodeCpuMs', label: 'CPU of all servers meanwhile, ms', better: 'lower' },
    { key: 'clientCpuMs', label: 'CPU of the client meanwhile, ms', better: 'lower' },
    { key: 'idlePercent', label: 'leader while nothing changes, % of a core', better: 'lower' },
    { key: 'leaderMiB', label: 'memory of the leader, MiB', better: 'lower' },
    { key: 'elections', label: 'elections since the start', better: 'lower', quantile: 1 },
  ],
  rounds: 3,
  usesEtcd: false,
  open: async (context) => {
    const { system, holder, term } = await withSessions(context, SESSIONS);
    return [{ name: 'Sexton', round: () => round(system, holder, term) }];
  },
};

export const sessionsFailoverBench: Bench = {
  name: 'sessions-failover',
  summary: `the leader is killed under ${FAILOVER_SESSIONS.toLocaleString('en-US')} such sessions (x --scale), and none may end`,
  measures: [
    { key: 'recoveredMs', label: 'until all have reported a new delete, ms', better: 'lower' },
    { key: 'elections', label: 'terms begun in the worst round', better: 'lower', quantile: 1 },
  ],
  rounds: 3,
  usesEtcd: false,
  open: async (context) => {
    const { system, holder } = await withSessions(context, FAILOVER_SESSIONS);
    return [{ name: 'Sexton', round: () => failoverRound(system, holder) }];
  },
};
