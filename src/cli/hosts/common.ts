/** What the commands of `sexton cluster` share: their directory, their ssh, and their errors. */
import type { Command } from 'commander';
import { clusterDirectoryPath } from '../../addons/cluster/directory/location.js';
import { ClusterFailure } from '../../addons/cluster/failure.js';
import type { SshOptions } from '../../addons/cluster/hosts/ssh.js';
import { onAbort } from '../../shared/abort.js';
import { invalidArgument } from '../../shared/errors.js';
import { EXIT_STATUS } from '../../shared/fatal.js';
import { printable, shellWord } from '../../shared/text.js';
import type { CliIo } from '../io.js';

export const EXIT_STATUS_HELP = `
Exit status:
  0  done
  1  a step has failed, or something is left to do; the command can be repeated
  2  done, but 'doctor' has found an error
  3  invalid input: the message names the flag or file
  4  refused, and nothing was changed
  5  interrupted`;

export function directoryPath(named: string | undefined, { env }: CliIo): string {
  const path = clusterDirectoryPath(named, env);
  if (path === undefined) throw invalidArgument('--cluster', 'is required, because HOME is not set');
  return path;
}

export function sshOptions(io: CliIo, signal: AbortSignal): SshOptions {
  return { env: io.env, isInteractive: io.ask !== undefined, signal };
}

/** `next` for the same cluster directory. */
export function forDirectory(command: Command, next: string): string {
  const isGiven = command.getOptionValueSource('cluster') === 'cli';
  return isGiven ? `${next} --cluster ${shellWord(String(command.getOptionValue('cluster')))}` : next;
}

/** `work` gets a signal that also ends its calls of ssh when it is over. */
export async function reportingFailure(
  io: CliIo,
  command: Command,
  work: (signal: AbortSignal) => Promise<number>,
): Promise<number> {
  const ended = new AbortController();
  const forget = onAbort(io.interrupt, () => ended.abort());
  try {
    return await work(ended.signal);
  } catch (error) {
    if (io.interrupt.aborted) {
      io.stderr('Interrupted. A restart that has begun ends by itself. Repeat the command to continue.\n');
      return EXIT_STATUS.INTERRUPTED;
    }
    if (!(error instanceof ClusterFailure)) throw error;
    const next =
      error.next === undefined
        ? 'correct the cause, and repeat the command'
        : forDirectory(command, error.next);
    const lines = [
      ...`error: ${error.message}`.split('\n'),
      ...(error.isRefusal ? ['Nothing was changed.'] : []),
      `Next: ${next}`,
    ];
    io.stderr(lines.map((line) => `${printable(line)}\n`).join(''));
    return error.isRefusal ? EXIT_STATUS.REFUSED : EXIT_STATUS.ERROR;
  } finally {
    forget();
    ended.abort();
  }
}
