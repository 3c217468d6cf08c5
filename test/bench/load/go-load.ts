/** Builds and runs the load program in `go-load/`, which calls Sexton and etcd in the same way. */
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { Skipped, type Context } from '../suite/bench.js';
import type { LoadSummary } from './work.js';

const SOURCE = join(import.meta.dirname, '../go-load');
const run = promisify(execFile);

/** `flags`: see `go-load/main.go`. Rejects if a call fails or gets a wrong answer. */
export type GoLoad = (flags: Readonly<Record<string, string | number>>) => Promise<LoadSummary>;

/** Throws {@link Skipped} if Go is not installed. */
export async function buildGoLoad(context: Context): Promise<GoLoad> {
  const program = await buildGoProgram(context, '.');
  const ended = new AbortController();
  context.cleanup.add(() => ended.abort());
  return async (flags) => {
    const args = Object.entries(flags).map(([name, value]) => `-${name}=${value}`);
    // A fleet has its own machines, and servers that take its CPU time would slow it down. Only root may raise a priority.
    const isFirst = 'rate' in flags && process.getuid?.() === 0;
    const [command = program, ...rest] = [...(isFirst ? ['nice', '-n', '-5'] : []), program, ...args];
    const { stdout } = await run(command, rest, { signal: ended.signal });
    return JSON.parse(stdout) as LoadSummary;
  };
}

/** `folder`: below `go-load/`. Resolves to the path of the program. Throws {@link Skipped} if Go is not installed. */
export async function buildGoProgram({ directory }: Context, folder: string): Promise<string> {
  const program = join(directory, 'go-load');
  try {
    await run('go', ['build', '-o', program, '.'], { cwd: join(SOURCE, folder) });
    return program;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
    throw new Skipped("its load program is written in Go, and 'go' is not on PATH");
  }
}
