/** Runs the system's `tar`. It gets no path of an archive, because it would take a path with a colon for another machine. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import type { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';

/** `tar` ran, and ended with an error. */
export class TarError extends Error {
  override readonly name = 'TarError';
}

/** `input` is a file descriptor. `consume` must read the output to its end, or throw. */
export async function runTar<T>(
  flags: readonly string[],
  input: number | 'ignore',
  consume: (output: Readable) => Promise<T>,
): Promise<T> {
  // The user's TAR_OPTIONS could leave files out.
  const child = spawn('tar', flags, { stdio: [input, 'pipe', 'pipe'], env: { PATH: process.env['PATH'] } });
  try {
    const [result, errors] = await Promise.all([
      consume(child.stdout as Readable),
      text(child.stderr as Readable),
      once(child, 'close'),
    ]);
    if (child.exitCode !== 0) throw new TarError(errors.trim().split('\n')[0] || 'tar was killed');
    return result;
  } finally {
    child.kill();
  }
}
