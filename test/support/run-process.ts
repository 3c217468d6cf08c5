/** Runs a program until it exits, and collects its output. */
import { spawn, type ChildProcess } from 'node:child_process';

const SHOWN_CHARACTERS = 2_000;

export interface Ran {
  /** Null if a signal ended the process. */
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

/** Kills the process after `timeoutMs`, and says so in `stderr`. Rejects only if the program cannot be started. */
export function runProcess(
  command: string,
  args: readonly string[],
  timeoutMs: number,
  env: NodeJS.ProcessEnv = process.env,
): Promise<Ran> {
  return startProcess(command, args, timeoutMs, env).ran;
}

/** Like {@link runProcess}, for a caller that also observes the process. `timeoutMs` undefined: no limit. */
export function startProcess(
  command: string,
  args: readonly string[],
  timeoutMs: number | undefined,
  env: NodeJS.ProcessEnv,
): { readonly child: ChildProcess; readonly ran: Promise<Ran> } {
  const child = spawn(command, args, { env, stdio: ['ignore', 'pipe', 'pipe'] });
  const ran = new Promise<Ran>((resolve, reject) => {
    let stdout = '';
    let stderr = '';
    child.stdout.setEncoding('utf8').on('data', (text: string) => (stdout += text));
    child.stderr.setEncoding('utf8').on('data', (text: string) => (stderr += text));
    const kill = (): void => {
      if (!child.kill('SIGKILL')) return;
      // Most tests check `stderr` or the status first, and would then not show how far the program came.
      const end = stdout.slice(-SHOWN_CHARACTERS);
      stderr += `\nThe test has killed this process after ${timeoutMs} ms. The end of its output:\n${end}`;
    };
    if (timeoutMs !== undefined) {
      const timer = setTimeout(kill, timeoutMs).unref();
      child.once('exit', () => clearTimeout(timer));
    }
    child.once('error', reject);
    child.once('close', (code) => resolve({ code, stdout, stderr }));
  });
  return { child, ran };
}
