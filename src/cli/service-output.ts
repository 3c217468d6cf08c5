/** The output of a service is only a log. The service continues if that log is full, has lost its reader, or is not being read. */
import { systemTimer } from '../shared/clock.js';
import { errorText } from '../shared/error-text.js';
import { LogOutput } from '../shared/log-output.js';
import { STDERR, stderrQueue, STDOUT, stdoutQueue } from '../shared/standard-output.js';
import { writeFully } from './terminal/write-fully.js';
import type { ProcessOutput } from './process-output.js';

const CLOSE_MS_MAX = 2_000;

export function serviceOutput(): ProcessOutput {
  // Node writes its own warnings to these streams, and reports a terminal that has gone with this event.
  for (const stream of [process.stdout, process.stderr]) stream.on('error', () => undefined);
  // After a crash, the event loop does not run again. A failure of these writes cannot be reported anywhere.
  process.on('uncaughtExceptionMonitor', () => {
    writeFully(STDOUT, stdoutQueue.takeWaiting());
    writeFully(STDERR, stderrQueue.takeWaiting());
  });
  const log = new LogOutput({
    write: (text, done) => stderrQueue.write(text, done),
    describeLoss: (message, fields) =>
      JSON.stringify({ time: new Date().toISOString(), level: 'warn', message, ...fields }),
  });
  let hasLostLines = false;
  const stdout = (output: string | Uint8Array): void =>
    stdoutQueue.write(output, (error) => {
      if (error === undefined || hasLostLines) return;
      hasLostLines = true;
      log.write(`warning: cannot write the output, so lines are missing: ${errorText(error)}\n`);
    });
  return {
    stdout,
    stderr: (text) => log.write(text),
    drained: () => stdoutQueue.drained(),
    stdoutBytes(bytes) {
      stdout(bytes);
      return stdoutQueue.drained();
    },
  };
}

/** Waits a short time for the last lines of a service. */
export function lastLinesWritten(): Promise<void> {
  return new Promise((resolve) => {
    systemTimer(CLOSE_MS_MAX, resolve, { keepsAlive: true });
    void stdoutQueue
      .drained()
      .then(() => stderrQueue.drained())
      .then(resolve);
  });
}
