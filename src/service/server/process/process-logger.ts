/** The log of a node process: JSON lines, or readable text on a terminal. */
import { createRequire } from 'node:module';
import { Writable } from 'node:stream';
import { pino } from 'pino';
import type * as Pretty from 'pino-pretty';
import { LogOutput, type WriteText } from '../../../shared/log-output.js';
import type { Logger } from '../../../shared/logger.js';
import { stdoutQueue } from '../../../shared/standard-output.js';
import { printableJson } from '../../../shared/text.js';

export const LOG_LEVELS = ['debug', 'info', 'warn', 'error', 'silent'] as const;
export type LogLevel = (typeof LOG_LEVELS)[number];
export const LOG_FORMATS = ['auto', 'json', 'pretty'] as const;
export type LogFormat = (typeof LOG_FORMATS)[number];

export interface LoggerOptions {
  readonly level: LogLevel;
  readonly format: LogFormat;
  /** Fields on every line. */
  readonly fields: object;
  /** Default: the process's stdout, without blocking. */
  readonly write?: WriteText;
}

export interface ProcessLogger extends Logger {
  /** The number of lines that could not be written since the start. */
  readonly droppedLines: () => number;
}

const toStdout: WriteText = (text, done) => stdoutQueue.write(text, done);

export function createProcessLogger(options: LoggerOptions): ProcessLogger {
  const { level, format, fields, write = toStdout } = options;
  const pretty = format === 'pretty' || (format === 'auto' && process.stdout.isTTY);
  const settings = { level, base: fields, timestamp: pino.stdTimeFunctions.isoTime };
  let loss = '';
  const output = new LogOutput({
    write,
    describeLoss: (message, lost) => {
      // The same logger formats this line, so that it looks like all others.
      describing.warn(lost, message);
      return loss.trimEnd();
    },
  });
  const streamTo = (take: (line: string) => void): { write(line: string): void } => {
    const stream = pretty ? prettyStream(take) : { write: take };
    return { write: (line) => stream.write(printableJson(line)) };
  };
  const describing = pino(
    settings,
    streamTo((line) => (loss = line)),
  );
  const logger = pino(
    settings,
    streamTo((line) => output.write(line)),
  );
  return Object.assign(logger, { droppedLines: () => output.droppedTotal });
}

function prettyStream(take: (line: string) => void): { write(line: string): void } {
  // Loaded here: a node that writes JSON starts sooner without it.
  const { PinoPretty } = createRequire(import.meta.url)('pino-pretty') as typeof Pretty;
  const destination = new Writable({
    decodeStrings: false,
    write: (line: string | Buffer, _encoding, done) => {
      take(line.toString());
      done();
    },
  });
  // The name of the event is for programs: the message says the same to a person.
  const ignore = 'pid,hostname,event';
  const stream = PinoPretty({ destination, sync: true, colorize: process.stdout.isTTY, ignore });
  return { write: (line) => void stream.write(keepEscapes(line)) };
}

/** pino-pretty parses the JSON and prints its texts as they are. Escapes therefore become text, and further lines are indented. */
function keepEscapes(json: string): string {
  return json.replace(/\\(.)/g, (escape, letter: string) => {
    if (letter === 'n') return `${escape}    `;
    return 'ubfr'.includes(letter) ? `\\${escape}` : escape;
  });
}
