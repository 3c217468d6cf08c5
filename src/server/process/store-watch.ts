/** A follower does not use the object store. Without this watch, its revoked key would be noticed only when it has to lead. */
import type { ObjectStore } from '../../objectstore/object-store.js';
import { OWNERSHIP_MARKER_KEY } from '../../objectstore/reserved-keys.js';
import { type Clock, sleep } from '../../shared/clock.js';
import { Duty } from '../../shared/duty.js';
import { isUnrecoverable } from '../../shared/fatal.js';
import type { Logger } from '../../shared/logger.js';
import { MINUTE_MS, SECOND_MS } from '../../shared/time-units.js';

const READ_EVERY_MS = MINUTE_MS;
/** After an outage of the whole store, a follower should not be blamed for long. */
const RETRY_MS = 10 * SECOND_MS;
/** The leader reads the marker every minute too. If the whole store fails, its alarm therefore comes first. */
const ALARM_AFTER_MS = 90 * SECOND_MS;

export class StoreWatch {
  readonly #clock: Clock;
  readonly #duty: Duty;

  constructor(clock: Clock) {
    this.#clock = clock;
    this.#duty = new Duty(clock, ALARM_AFTER_MS);
  }

  get problem(): string | undefined {
    return this.#duty.problem;
  }

  /** Runs until the signal fires. Throws only bugs and fatal errors. */
  async run(store: Pick<ObjectStore, 'getObject'>, logger: Logger, signal: AbortSignal): Promise<void> {
    for (;;) {
      await sleep(this.#clock, this.problem === undefined ? READ_EVERY_MS : RETRY_MS, signal);
      if (signal.aborted) return;
      try {
        await this.#duty.attempt(async () => {
          if ((await store.getObject(OWNERSHIP_MARKER_KEY, { signal })) === undefined)
            throw new Error(
              `${OWNERSHIP_MARKER_KEY} is missing there; check its --object-store and its mounts`,
            );
        });
      } catch (error) {
        if (isUnrecoverable(error)) throw error;
        logger.debug({ err: error }, 'could not read from the object store, will retry');
      }
    }
  }
}
