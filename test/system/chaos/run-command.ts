/** Runs a program to its end. */
import { spawnSync } from 'node:child_process';
import { type Ran, runProcess } from '../../support/run-process.js';

const TIMEOUT_MS = 60_000;

/** Rejects only when the program cannot be run at all. One that takes longer than a minute is killed. */
export function run(command: string, args: readonly string[]): Promise<Ran> {
  return runProcess(command, args, TIMEOUT_MS);
}

/** Rejects when it does not end with 0. */
export async function mustRun(command: string, args: readonly string[]): Promise<string> {
  const { code, stdout, stderr } = await run(command, args);
  if (code === 0) return stdout;
  throw new Error(`${command} ${args.join(' ')} ended with ${String(code)}: ${stderr.trim()}`);
}

/** For a process that is about to end. Whatever comes of it. */
export function runNow(command: string, args: readonly string[]): void {
  spawnSync(command, args);
}
