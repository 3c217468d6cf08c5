/** Runs steps in their lanes, and records each result at once. */
import { randomInt } from 'node:crypto';
import { appendFileSync, readFileSync } from 'node:fs';
import { git } from './git.js';
import type { Inputs } from './inputs.js';
import { execute } from './machine.js';
import { LOGS, nameOf, readRecords, updateRecords } from './records.js';
import type { Step } from './step.js';

export interface Job {
  readonly step: Step;
  readonly inputs: Inputs;
  readonly seed: number | undefined;
  /** True: the seed has failed before, so its pass does not stand for a fresh sample. */
  readonly isReplay: boolean;
}

export interface Run {
  readonly commit: string;
  readonly stop: AbortSignal;
  /** No job starts after this time of `performance.now()`. */
  readonly endMs: number;
}

const SKIP = /SKIPPED|NOT TESTED|WAS NOT CHECKED|[1-9]\d* skipped/;

export function freshJob(step: Step, inputs: Inputs): Job {
  return { step, inputs, seed: step.isRandom ? randomInt(1, 1_000_000_000) : undefined, isReplay: false };
}

/** What must still pass on these inputs: each seed that has ever failed, and a fresh run. */
export function dueJobs(step: Step, inputs: Inputs): Job[] {
  const { passes, failures } = readRecords();
  const jobs = Object.values(failures)
    .filter((failure) => failure.step === step.name && failure.passedWith !== inputs.fingerprint)
    .map(({ seed }): Job => ({ step, inputs, seed, isReplay: seed !== undefined }));
  const hasPassed = passes[step.name]?.fingerprint === inputs.fingerprint;
  return hasPassed || jobs.some(({ isReplay }) => !isReplay) ? jobs : [...jobs, freshJob(step, inputs)];
}

/** A failure stops no other job, so that one run shows everything that is wrong. */
export async function runJobs(jobs: readonly Job[], run: Run): Promise<void> {
  const runLane = async (lane: Step['lane']): Promise<void> => {
    for (const job of jobs)
      if (job.step.lane === lane && !run.stop.aborted && performance.now() < run.endMs)
        await runJob(job, run);
  };
  await runLane('alone');
  const background = runLane('background');
  await Promise.all([runLane('a'), runLane('b')]);
  await Promise.all([runLane('last'), background]);
}

async function runJob({ step, inputs, seed, isReplay }: Job, { commit, stop }: Run): Promise<void> {
  const name = nameOf(step.name, seed);
  const log = `${LOGS}/${step.name}.log`;
  console.log(`== ${name}: ${step.command}`);
  const cost = await execute(step, seed, log, stop);
  if (stop.aborted) return;
  const output = readFileSync(log, 'utf8');
  const lines = output.split('\n');
  const skips = lines.filter((line) => SKIP.test(line) && !step.maySkip?.test(line));
  if (cost === undefined || skips.length > 0) {
    updateRecords(({ failures }) => (failures[name] = { step: step.name, seed, commit }));
    appendFileSync(`${LOGS}/${name}.failed.log`, output);
    const reason = cost
      ? ['It has skipped something:', ...skips]
      : ['Its output ends with:', ...lines.slice(-20)];
    console.log(`${name} has failed. ${reason.join('\n')}`);
  } else if (git('diff', '--name-only', '--no-renames', commit).some((file) => inputs.files.has(file))) {
    console.log(`${name} has no result: its files have changed since the run began.`);
  } else {
    updateRecords(({ passes, failures }) => {
      if (!isReplay) passes[step.name] = { fingerprint: inputs.fingerprint, ...cost };
      if (failures[name]) failures[name].passedWith = inputs.fingerprint;
    });
    console.log(`${name} has passed after ${cost.elapsedS} s.`);
  }
}
