/** What the history of decisions costs in a large catalog, and that creates and plain deletes do not pay for it. */
import { mkdtemp } from 'node:fs/promises';
import { join } from 'node:path';
import type { Mutation, SextonClient } from '../../../src/client/index.js';
import { forEachParallel } from '../../../src/shared/parallel.js';
import type { Bench, Context, Figures, Measure } from '../suite/bench.js';
import { anonymousMiB, cpuSecondsDuring, peakMiBDuring } from '../suite/processes.js';
import { median } from '../suite/statistics.js';
import { type Build, comparedBuilds, THIS_BUILD } from '../systems/builds.js';
import { SextonSystem } from '../systems/sexton-system.js';
import { killAll, pidsOf } from '../systems/system.js';

const STREAMS = 100_000;
const CALLS_AT_ONCE = 256;
const READS = 200;

const lower = (key: string, label: string): Measure => ({ key, label, better: 'lower' });

export const historyBench: Bench = {
  name: 'history',
  summary: `one node creates, deletes and undeletes ${STREAMS.toLocaleString('en-US')} streams (x --scale), and shows their histories; memory without mapped files`,
  measures: [
    lower('createUs', 'CPU of the node for a create, us'),
    lower('deleteUs', 'CPU of the node for a delete, us'),
    lower('undeleteUs', 'CPU of the node for an undelete, us'),
    lower('deleteMiB', 'highest memory during the deletes, MiB'),
    lower('undeleteMiB', 'highest memory during the undeletes, MiB'),
    lower('readMs', 'median time to read one history, ms'),
  ],
  rounds: 1,
  usesEtcd: false,
  open: async (context) =>
    (await comparedBuilds(context.against)).map((build) => ({
      name: build.name,
      round: () => round(context, build),
    })),
};

async function round(shared: Context, build: Build): Promise<Figures> {
  const context = { ...shared, directory: await mkdtemp(join(shared.directory, 'round-')) };
  const system = await SextonSystem.start(context, { members: 1, build });
  const { client } = system;
  const pids = pidsOf(system);
  const names = Array.from({ length: context.scaled(STREAMS) }, (_, nth) => `stream-${nth}`);
  const incarnations = new Map<string, number>();
  const measure = async (what: string, work: () => Promise<void>) => {
    const { result: peakMiB, cpuSeconds } = await cpuSecondsDuring(pids, () =>
      peakMiBDuring(pids, work, anonymousMiB),
    );
    context.say(`${what}: ${cpuSeconds?.toFixed(1) ?? '?'} s of CPU`);
    return { peakMiB, eachUs: cpuSeconds && (cpuSeconds * 1e6) / names.length };
  };
  const mutate = async (kind: Mutation['kind']): Promise<void> => {
    for await (const result of client.mutateStreams(names.values().map((name) => ({ kind, name })))) {
      if (!result.ok) throw result.error;
      incarnations.set(names[result.index]!, result.stream!.incarnation);
    }
  };

  const creates = await measure('creates', () => mutate('create'));
  const deletes = await measure('deletes', () => mutate('delete'));
  const undeletes = await measure('undeletes', () =>
    forEachParallel([incarnations], CALLS_AT_ONCE, async ([name, incarnation]) => {
      await client.undeleteStream({ name, incarnation });
    }),
  );
  const readMs = build === THIS_BUILD ? await medianReadMs(client, names) : undefined;
  await killAll(system);
  return {
    createUs: creates.eachUs,
    deleteUs: deletes.eachUs,
    undeleteUs: undeletes.eachUs,
    deleteMiB: deletes.peakMiB,
    undeleteMiB: undeletes.peakMiB,
    readMs,
  };
}

async function medianReadMs(client: SextonClient, names: readonly string[]): Promise<number> {
  const timesMs: number[] = [];
  for (let nth = 0; nth < READS; nth++) {
    const name = names[Math.floor((nth * names.length) / READS)]!;
    const startedMs = performance.now();
    const [history] = await Array.fromAsync(client.guards.listHistory({ name }));
    timesMs.push(performance.now() - startedMs);
    if (history?.decisions.length !== 2)
      throw new Error(`${name} has the history ${JSON.stringify(history)}`);
  }
  return median(timesMs);
}
