/** Calls of git. */
import { execFileSync } from 'node:child_process';

/** Returns the lines of the output. */
export function git(...args: string[]): string[] {
  const output = execFileSync('git', ['--no-optional-locks', '-c', 'core.quotePath=false', ...args]);
  return output.toString().split('\n').filter(Boolean);
}
