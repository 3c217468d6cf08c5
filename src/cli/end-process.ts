/** Ends this process even if a system call hangs. `process.exit` waits for every thread of the pool, and would then never return. */
import { setTimeout as sleep } from 'node:timers/promises';
import { inspect } from 'node:util';
import { EXIT_STATUS } from '../shared/fatal.js';
import { type ThreadShare, threadShares } from '../shared/thread-share.js';

const WAIT_MS_MAX = 1_000;
const POLL_MS = 5;
/** Node's names for file calls and name lookups. They include the calls of libraries, and those to the data directory. */
const POOL_REQUEST = /^(FSReq|CloseReq|FileHandleCloseReq|GetAddrInfoReq)/;

export async function endProcess(status: number): Promise<void> {
  for (let waitedMs = 0; waitedMs < WAIT_MS_MAX; waitedMs += POLL_MS) {
    if (!process.getActiveResourcesInfo().some((name) => POOL_REQUEST.test(name))) process.exit(status);
    await sleep(POLL_MS);
  }
  endWithoutThreads(status);
}

/** After an uncaught exception, Node prints it and waits for the threads too. `flush` writes the last output synchronously. */
export function endAfterCrash(flush: (lastWords: string) => void): void {
  process.on('uncaughtExceptionMonitor', (error) => {
    const wouldHang = Object.values(threadShares).some(isHeld);
    flush(wouldHang ? `${inspect(error)}\n` : '');
    if (wouldHang) endWithoutThreads(EXIT_STATUS.ERROR);
  });
}

/** Whether a call has taken longer than the end of the process waits for it. */
export function isHeld(share: ThreadShare): boolean {
  return share.silentMs >= WAIT_MS_MAX;
}

/** The kernel ends all other threads when a process runs a new program, or dies of a signal. Only the first way keeps the status. */
function endWithoutThreads(status: number): void {
  // Since Node 22.15.
  const { execve } = process as { execve?: (file: string, args: string[], env: NodeJS.ProcessEnv) => never };
  if (process.platform !== 'win32')
    execve?.(process.execPath, [process.execPath, '-e', `process.exit(${status})`], {
      ...process.env,
      NODE_OPTIONS: '',
    });
  // For systemd, SIGTERM is a clean end and SIGKILL is a failure.
  process.removeAllListeners('SIGTERM');
  process.kill(process.pid, status === EXIT_STATUS.OK ? 'SIGTERM' : 'SIGKILL');
}
