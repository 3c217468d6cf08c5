/** Whether a node needs more memory for more streams, and whether a very large catalog still restarts, lists and replicates. */
import { mkdtemp } from 'node:fs/promises';
import { join } from 'node:path';
import { Load } from '../load/load.js';
import { keyOf } from '../load/work.js';
import type { Bench, Context, Figures, Measure } from '../suite/bench.js';
import { anonymousMiB, peakMiBDuring, residentMiB } from '../suite/processes.js';
import { SextonSystem } from '../systems/sexton-system.js';
import { killAll, pidsOf, startAll } from '../systems/system.js';
import { until } from '../systems/waiting.js';

const RECORDS = 100_000;
const STEPS = 10;
const VALUE_BYTES = 100;
const CATCH_UP_TIMEOUT_MS = 3_600_000;

const MEASURES: readonly Measure[] = [
  { key: 'firstRate', label: 'first tenth: created per second', better: 'higher' },
  { key: 'lastRate', label: 'last tenth: created per second', better: 'higher' },
  { key: 'firstMiB', label: 'first tenth: highest memory, MiB', better: 'lower' },
  { key: 'lastMiB', label: 'last tenth: highest memory, MiB', better: 'lower' },
  { key: 'restartS', label: 'restart after SIGKILL, s', better: 'lower' },
  { key: 'listRate', label: 'listed per second', better: 'higher' },
  { key: 'listMiB', label: 'highest memory during the list, MiB', better: 'lower' },
  { key: 'learnerS', label: 'until a new learner has caught up, s', better: 'lower' },
  { key: 'learnerMiB', label: 'highest memory of both meanwhile, MiB', better: 'lower' },
  { key: 'residentMiB', label: 'memory with mapped files at the end, MiB', better: 'lower' },
];

export const growthBench: Bench = {
  name: 'growth',
  summary: `one node gets ${RECORDS.toLocaleString('en-US')} streams (x --scale), restarts, lists them, and fills a learner; memory without mapped files`,
  measures: MEASURES,
  rounds: 1,
  usesEtcd: false,
  open: (context) => Promise.resolve([{ name: 'Sexton', round: () => round(context) }]),
};

interface Cost {
  readonly seconds: number;
  readonly peakMiB: number | undefined;
}

async function round(shared: Context): Promise<Figures> {
  const context = { ...shared, directory: await mkdtemp(join(shared.directory, 'round-')) };
  const system = await SextonSystem.start(context, { members: 1 });
  const load = new Load(context, system.target);
  const count = context.scaled(RECORDS / STEPS);
  const measure = async (
    what: string,
    work: () => Promise<unknown>,
    pids = pidsOf(system),
  ): Promise<Cost> => {
    const startedMs = performance.now();
    const peakMiB = await peakMiBDuring(pids, work, anonymousMiB);
    const seconds = (performance.now() - startedMs) / 1_000;
    context.say(`${what}: ${seconds.toFixed(1)} s, ${peakMiB?.toFixed(0) ?? '?'} MiB`);
    return { seconds, peakMiB };
  };
  const create = (step: number): Promise<Cost> =>
    measure(`up to ${step * count} streams`, () =>
      load.complete({ kind: 'bulk', valueBytes: VALUE_BYTES, prefix: `s${step}`, count }),
    );

  const first = await create(1);
  for (let step = 2; step < STEPS; step++) await create(step);
  const last = await create(STEPS);

  await killAll(system);
  startAll(system);
  const lastName = keyOf(`s${STEPS}`, count - 1);
  const restart = await measure('restart', () => load.complete({ kind: 'first-read', key: lastName }));

  const list = await measure('list', async () => {
    const { done } = await load.complete({ kind: 'list' });
    if (done !== STEPS * count) throw new Error(`${done} streams were listed instead of ${STEPS * count}`);
  });

  const learner = await system.addLearner(context);
  const pids = [...pidsOf(system), learner.pid ?? 0];
  const catchUp = await measure('learner', () => caughtUp(system, learner.id), pids);
  return {
    firstRate: count / first.seconds,
    lastRate: count / last.seconds,
    firstMiB: first.peakMiB,
    lastMiB: last.peakMiB,
    restartS: restart.seconds,
    listRate: (STEPS * count) / list.seconds,
    listMiB: list.peakMiB,
    learnerS: catchUp.seconds,
    learnerMiB: catchUp.peakMiB,
    residentMiB: residentMiB(pids[0] ?? 0),
  };
}

async function caughtUp({ client }: SextonSystem, memberId: number): Promise<void> {
  const probe = async (): Promise<true | undefined> => {
    const { members, commitIndex } = await client.leaderStatus();
    return (
      members.some(({ member, matchIndex }) => member.memberId === memberId && matchIndex >= commitIndex) ||
      undefined
    );
  };
  await until('the learner has caught up', probe, CATCH_UP_TIMEOUT_MS);
}
