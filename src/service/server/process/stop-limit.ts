/** A node that is asked to stop ends, even if a part of it hangs. To its storage and to the other members, that is like a crash. */
import { onAbort } from '../../../shared/abort.js';
import type { Clock, Timer } from '../../../shared/clock.js';
import { EXIT_STATUS } from '../../../shared/fatal.js';
import type { Logger } from '../../../shared/logger.js';

/** The files in `deploy` allow 60 s. */
export const STOP_LIMIT_MS = 45_000;

/** The exit status of `serving`, or that of a bug if it has not ended in time after `stop`. */
export function withinStopLimit(
  serving: Promise<number>,
  stop: AbortSignal,
  clock: Clock,
  logger: Logger,
): Promise<number> {
  let timer: Timer | undefined;
  const start = (resolve: (status: number) => void): void => {
    timer = clock.setTimer(STOP_LIMIT_MS, () => {
      logger.error(
        { open: process.getActiveResourcesInfo() },
        `the node has not stopped within ${STOP_LIMIT_MS / 1_000} s, and ends now`,
      );
      resolve(EXIT_STATUS.BUG);
    });
  };
  const overdue = new Promise<number>((resolve) => onAbort(stop, () => start(resolve)));
  return Promise.race([serving, overdue]).finally(() => timer?.cancel());
}
