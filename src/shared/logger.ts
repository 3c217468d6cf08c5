/** The log, as the code uses it. `service/server/process/process-logger.ts` writes it. */
import type { LogEvent } from './log-events.js';

/** The loggers write these keys themselves. A field of the same name would hide their value from whoever parses the line. */
type OwnKey = 'level' | 'time' | 'msg' | 'message' | 'cluster' | 'member' | 'component';

/** What a line says besides its text. */
export interface LogFields extends Partial<Record<OwnKey, never>> {
  /** The name by which operators find the line. */
  readonly event?: LogEvent;
  readonly [field: string]: unknown;
}

/** The part of pino's interface that the code uses. Tests and the simulator have their own implementations. */
export interface Logger {
  /** Retries, and which node leads. */
  debug(fields: LogFields, message: string): void;
  /** What happens in normal operation. */
  info(fields: LogFields, message: string): void;
  /** Something failed, and the program continues. */
  warn(fields: LogFields, message: string): void;
  /** Something failed, and somebody must act. */
  error(fields: LogFields, message: string): void;
  /** Returns a logger that adds `fields` to everything that it logs. */
  child(fields: object): Logger;
}

export const silentLogger: Logger = {
  debug: () => undefined,
  info: () => undefined,
  warn: () => undefined,
  error: () => undefined,
  child: () => silentLogger,
};
