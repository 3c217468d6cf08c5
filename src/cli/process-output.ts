/**
 * Writes the output of a command to stdout and stderr of this process. An incomplete result must not look complete: if
 * writing fails, the command reports this on stderr and fails.
 */
import { fstatSync } from 'node:fs';
import { errorText } from '../shared/error-text.js';
import { EXIT_STATUS } from '../shared/fatal.js';
import { STDOUT } from '../shared/standard-output.js';
import { writeFully } from './terminal/write-fully.js';
import type { OnClosedPipe } from './closed-pipe.js';

export interface ProcessOutput {
  readonly stdout: (text: string) => void;
  readonly stderr: (text: string) => void;
  readonly drained: () => Promise<void>;
  readonly stdoutBytes: (bytes: Uint8Array) => Promise<void>;
}

export function processOutput(onClosedPipe: OnClosedPipe = 'end'): ProcessOutput {
  let isReaderGone = false;
  const stderr = (text: string): void => void process.stderr.write(text);
  const onError = (error: NodeJS.ErrnoException): never => {
    // The reader closed the pipe because it has enough (`sexton stream list | head`). That is not an error,
    // but a command that has ended keeps its status.
    if (error.code === 'EPIPE' && onClosedPipe !== 'fail') process.exit(process.exitCode ?? EXIT_STATUS.OK);
    stderr(
      `error: cannot write the output, so it is incomplete: ${errorText(error)}\nRepeat the command with another destination for its output.\n`,
    );
    process.exit(EXIT_STATUS.ERROR);
  };
  process.stdout.on('error', (error: NodeJS.ErrnoException) => {
    if (onClosedPipe !== 'finish' || error.code !== 'EPIPE') onError(error);
    isReaderGone = true;
    // Releases whoever waits in `drained`.
    process.stdout.emit('drain');
  });
  // An error of stderr cannot be reported anywhere. Without a listener it would end the command.
  process.stderr.on('error', () => undefined);
  const write: (bytes: string | Uint8Array) => void = isStream()
    ? (bytes) => {
        if (!isReaderGone) process.stdout.write(bytes);
      }
    : (bytes) => writeToFile(bytes, onError);
  const drained = (): Promise<void> =>
    process.stdout.writableNeedDrain && !isReaderGone
      ? new Promise((resolve) => process.stdout.once('drain', resolve))
      : Promise.resolve();
  return {
    stdout: write,
    stderr,
    drained,
    stdoutBytes: (bytes) => {
      write(bytes);
      return drained();
    },
  };
}

/**
 * Node's own stream for files treats a short write as complete. On a full disk the end of the output would be lost
 * silently.
 */
function writeToFile(output: string | Uint8Array, onError: (error: NodeJS.ErrnoException) => void): void {
  const error = writeFully(STDOUT, typeof output === 'string' ? Buffer.from(output, 'utf8') : output);
  if (error !== undefined) onError(error);
}

function isStream(): boolean {
  if (process.stdout.isTTY) return true;
  try {
    // Without `bigint`, Node leaves the result in a buffer that its loader reads. After a pipe or a socket it then resolves no
    // symbolic links, and a package behind one is imported without its exports.
    const stats = fstatSync(STDOUT, { bigint: true });
    return stats.isFIFO() || stats.isSocket();
  } catch {
    // stdout is closed: Node has replaced it with a harmless stream.
    return true;
  }
}
