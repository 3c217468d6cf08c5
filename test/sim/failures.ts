/** Runs worlds for a test. */
import { availableParallelism } from 'node:os';
import type { WorldKind } from './kinds.js';
import { failureText } from './report.js';
import type { Simulator } from './runner.js';

/** Each thread compiles the code anew, which costs as much as twenty worlds. The other cores run other tests meanwhile. */
const THREADS = Math.ceil(availableParallelism() / 2);

/** Returns the report of the first world that fails, or undefined. */
export async function failuresIn(
  simulator: Simulator,
  seeds: Iterable<number>,
  world?: WorldKind,
): Promise<string | undefined> {
  const failures: string[] = [];
  await simulator.run(seeds, {
    world,
    threads: THREADS,
    ended: (answer) => {
      if (answer.violation !== undefined) failures.push(failureText(answer, world, undefined));
      return answer.violation === undefined;
    },
  });
  return failures[0];
}
