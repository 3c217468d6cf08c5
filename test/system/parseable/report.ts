/** The verdicts of a run, as text. */
import { join } from 'node:path';
import { seconds } from './stage.js';

export interface Outcome {
  readonly name: string;
  readonly verdict: 'PASS' | 'FAIL';
  readonly durationMs: number;
  readonly text: string;
}

/** It exists from the first failure on, so that an interrupted run keeps its logs too. */
export function failuresFile(directory: string): string {
  return join(directory, 'failures.txt');
}

export function lineOf({ name, verdict, durationMs, text }: Outcome): string {
  return `${verdict}  ${name.padEnd(24)}${String(seconds(durationMs)).padStart(5)} s  ${text}\n`;
}

export function reportOf(outcomes: readonly Outcome[]): string {
  const lines = outcomes.toSorted((a, b) => a.name.localeCompare(b.name)).map(lineOf);
  const passed = outcomes.filter(({ verdict }) => verdict === 'PASS').length;
  return `\n${lines.join('')}${passed} passed, ${outcomes.length - passed} failed\n`;
}
