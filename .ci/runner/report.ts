/** Prints the results. */
import { type Failure, LOGS, readRecords } from './records.js';
import type { Step } from './step.js';

const minutes = (seconds: number): string =>
  `${Math.floor(seconds / 60)}:${String(seconds % 60).padStart(2, '0')}`;

const row = (step: string, result: string, ...figures: string[]): string =>
  (step.padEnd(25) + result.padEnd(7) + figures.map((figure) => figure.padStart(9)).join('')).trimEnd();

export function openFailures(): [string, Failure][] {
  return Object.entries(readRecords().failures).filter(([, { cause }]) => cause === undefined);
}

export function resultOf({ name }: Step, isDue: boolean): 'passed' | 'to do' | 'FAILED' | 'FLAKY' {
  const open = openFailures().filter(([, { step }]) => step === name);
  if (open.length > 0) return open.every(([, { passedWith }]) => passedWith) ? 'FLAKY' : 'FAILED';
  return isDue ? 'to do' : 'passed';
}

/** The figures are those of the last pass, even if the step is due again. */
export function printResults(results: ReadonlyMap<Step, string>): void {
  const { passes } = readRecords();
  console.log(`\n${row('step', 'result', 'elapsed', 'CPU', 'load')}`);
  for (const [{ name }, result] of results) {
    const pass = passes[name];
    const figures = pass ? [minutes(pass.elapsedS), minutes(pass.cpuS), `${pass.load}`] : [];
    console.log(row(name, result, ...figures));
  }
  for (const [name, { step, commit, passedWith }] of openFailures()) {
    console.log(
      `\n${name} has failed at ${commit}. That checkout has the output in ${LOGS}/${name}.failed.log`,
    );
    if (passedWith === undefined) console.log(`  To repeat it: .ci/release ${step}`);
    console.log(`  When it passes, and you know the cause: .ci/release --explain ${name} 'THE CAUSE'`);
  }
}
