/** Runs the command line in this process. */
import { once } from 'node:events';
import { getDefaultAutoSelectFamilyAttemptTimeout, setDefaultAutoSelectFamilyAttemptTimeout } from 'node:net';
import { createInterface } from 'node:readline/promises';
import { isatty } from 'node:tty';
import { fromPrintable } from '../shared/text.js';
import { HOUR_MS, SECOND_MS } from '../shared/time-units.js';
import { isOutputOnlyLog, onClosedPipe } from './closed-pipe.js';
import { processOutput } from './process-output.js';
import { runCli } from './run-cli.js';
import { lastLinesWritten, serviceOutput } from './service-output.js';
import { stopSignal } from './stop-signal.js';
import { shareSocketLookups } from './socket-lookups.js';

// Who runs the program cannot change its libraries. gRPC causes a warning for each TLS connection to an IP address.
process.noDeprecation = true;
// Node gives up each address of a name but the last after 250 ms. That is too soon for a distant store, or after one lost packet.
// The gateway must try all addresses of a node within its own short limit.
if (process.argv[3] !== 'gateway')
  setDefaultAutoSelectFamilyAttemptTimeout(
    Math.max(getDefaultAutoSelectFamilyAttemptTimeout(), 2 * SECOND_MS),
  );
shareSocketLookups();
// Ingestion depends on these commands. Without a terminal, as under `nohup`, a hang-up is not meant for them.
const hasGateway = process.argv[2] === 'parseable' && ['gateway', 'run'].includes(process.argv[3] ?? '');
const interrupt = stopSignal(hasGateway && ![0, 1, 2].some((descriptor) => isatty(descriptor)));
// The timers of `systemClock` keep no process alive. Without this one, a command that only waits would end with status 13.
const keepAlive = setInterval(() => undefined, HOUR_MS);
const isService = isOutputOnlyLog(process.argv.slice(2));
const status = await runCli(process.argv.slice(2).map(fromPrintable), {
  ...(isService ? serviceOutput() : processOutput(onClosedPipe(process.argv.slice(2)))),
  env: process.env,
  isTerminal: process.stdout.isTTY,
  isErrorTerminal: process.stderr.isTTY,
  get columns() {
    return process.stdout.isTTY ? process.stdout.columns : process.stderr.columns;
  },
  get rows() {
    return process.stdout.rows;
  },
  ask: process.stdin.isTTY && process.stderr.isTTY ? (question) => ask(question, interrupt) : undefined,
  interrupt,
});
clearInterval(keepAlive);
process.exitCode = status;
// Handles that are still open must not keep a stopped service alive.
if (isService) {
  await lastLinesWritten();
  process.exit();
}
// Nor a command that has written its output. gRPC can leave a socket open after a failed TLS handshake.
setInterval(() => {
  if (process.stdout.writableLength + process.stderr.writableLength === 0) process.exit();
}, SECOND_MS).unref();

/** Resolves with the answer; '' also if the input ends. Rejects with the reason of `signal`. */
async function ask(question: string, signal: AbortSignal): Promise<string> {
  // Without `terminal`, Ctrl-C reaches this process as SIGINT, as during every other command.
  const lines = createInterface({ input: process.stdin, output: process.stderr, terminal: false });
  try {
    const ended = once(lines, 'close').then(() => '');
    return await Promise.race([lines.question(question, { signal }), ended]);
  } finally {
    lines.close();
  }
}
