/** Runs worlds for a test. */
import { availableParallelism } from 'node:os';
import { failureText } from './report.js';
import type { RunOptions, Simulator } from './runner.js';

/** Each thread compiles the code anew, which costs as much as twenty worlds. The other cores run other tests meanwhile. */
const THREADS = Math.ceil(availableParallelism() / 2);

/** Returns the report of the first world that fails, or ''. */
export async function failuresIn(
  simulator: Simulator,
  seeds: Iterable<number>,
  world: Pick<
    RunOptions,
    'parseable' | 'guarded' | 'gateway' | 'scenes' | 'absences' | 'disks' | 'recovery' | 'relay' | 'buckets'
  >,
): Promise<string> {
  const failures: string[] = [];
  await simulator.run(seeds, {
    ...world,
    threads: THREADS,
    ended: (answer) => {
      if (answer.violation !== undefined) failures.push(failureText(answer, world));
      return answer.violation === undefined;
    },
  });
  return failures.join('\n');
}
