/** Passes log lines to the program that runs the helper or the gateway. Debug lines are dropped. */
import type { LogFields, Logger } from '../../shared/logger.js';

export type Log = (level: 'info' | 'warn' | 'error', fields: LogFields, message: string) => void;

export function loggerOf(log: Log): Logger {
  const logger: Logger = {
    debug: () => undefined,
    info: (fields, message) => log('info', fields, message),
    warn: (fields, message) => log('warn', fields, message),
    error: (fields, message) => log('error', fields, message),
    child: () => logger,
  };
  return logger;
}
