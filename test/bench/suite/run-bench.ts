/** Runs one benchmark: its contestants take turns, round after round, on the same machine. */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Bench, Context, Figures } from './bench.js';
import { Cleanup } from './cleanup.js';
import { evaluate, hasFailed, type BenchResult, type Failure } from './results.js';
import { turnOrder } from './statistics.js';

export interface RunSettings extends Omit<Context, 'directory' | 'cleanup'> {
  /** Undefined: the benchmark's own default. */
  readonly rounds: number | undefined;
  /** Cleanups that still have to run if the program is interrupted. */
  readonly unfinished: Set<Cleanup>;
}

/** Rounds are counted from 1, and `at` is the index of a contestant. */
function turnsOf(
  { isSequential }: Bench,
  contestants: number,
  rounds: number,
): { round: number; at: number }[] {
  const turns = Array.from({ length: rounds }, (_, played) =>
    turnOrder(contestants, played).map((at) => ({ round: played + 1, at })),
  ).flat();
  return isSequential ? turns.toSorted((a, b) => a.at - b.at) : turns;
}

export async function runBench(bench: Bench, settings: RunSettings): Promise<BenchResult> {
  const rounds = settings.rounds ?? bench.rounds;
  const cleanup = new Cleanup();
  settings.unfinished.add(cleanup);
  try {
    const directory = await mkdtemp(join(tmpdir(), 'sexton-bench-'));
    cleanup.add(() => rm(directory, { recursive: true, force: true }));
    const context = { ...settings, directory, cleanup };
    const contestants = await bench.open(context);
    const figures: Figures[][] = contestants.map(() => []);
    const failures: Failure[] = [];
    for (const { round, at } of turnsOf(bench, contestants.length, rounds)) {
      const contestant = contestants[at];
      if (contestant === undefined || failures.some((each) => each.contestant === contestant.name)) continue;
      settings.say(`${bench.name}: round ${round} of ${rounds}, ${contestant.name}`);
      const measured = await contestant.round();
      figures[at]?.push(measured);
      const isFailure = hasFailed(bench.measures, measured);
      if (isFailure) failures.push({ contestant: contestant.name, round });
      if (isFailure || round === rounds) await contestant.close?.();
    }
    return {
      name: bench.name,
      summary: bench.summaryOfRun?.(context) ?? bench.summary,
      rounds,
      contestants: contestants.map(({ name }) => name),
      missing: bench.usesEtcd && settings.etcd === undefined ? ['etcd'] : [],
      measures: evaluate(
        bench.measures,
        contestants.map(({ name }, at) => ({ contestant: name, figures: figures[at] ?? [] })),
      ),
      failures,
    };
  } finally {
    await cleanup.run();
    settings.unfinished.delete(cleanup);
  }
}
