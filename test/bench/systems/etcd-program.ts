/** Finds the etcd program. */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';

export interface EtcdProgram {
  readonly path: string;
  readonly version: string;
}

export const HOW_TO_GET_ETCD =
  'build etcd 3.7 as docs/internals/profiles.md says, and put it on PATH or name it with --etcd PATH';

/**
 * Without a path, looks for `etcd` on PATH and returns undefined if there is none. Throws an Error if the program cannot
 * be run.
 */
export async function findEtcd(path: string | undefined): Promise<EtcdProgram | undefined> {
  const program = path ?? 'etcd';
  try {
    const { stdout } = await promisify(execFile)(program, ['--version']);
    const version = /^etcd Version: (\S+)/m.exec(stdout)?.[1];
    if (version === undefined) throw new Error("it does not answer '--version' as etcd does");
    return { path: program, version };
  } catch (error) {
    if (path === undefined && (error as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
    throw new Error(`${program} cannot be used as etcd: ${(error as Error).message}`, { cause: error });
  }
}
