/**
 * Writes a line when an alarm of `sexton status` begins and when it ends, for operators who have logs and no metrics.
 *
 * Alarms are conditions that a member finds whenever it is asked. The leader finds those of the whole cluster, any other member only its
 * own. When a member stops leading, the alarms of the cluster are therefore not over, and its successor reports them again.
 */
import type { AlarmView } from '../../node/api/alarm.js';
import type { Clock, Timer } from '../../../shared/clock.js';
import type { Logger } from '../../../shared/logger.js';

export interface AlarmLogOptions {
  readonly alarms: () => Promise<readonly AlarmView[]>;
  /** Whether {@link alarms} includes those of the whole cluster. */
  readonly knowsCluster: () => boolean;
  readonly clock: Clock;
  readonly logger: Logger;
}

const POLL_EVERY_MS = 10_000;

export class AlarmLog {
  readonly #options: AlarmLogOptions;
  #known: ReadonlyMap<string, AlarmView> = new Map();
  #knewCluster = false;
  #timer: Timer | undefined;
  #isClosed = false;

  constructor(options: AlarmLogOptions) {
    this.#options = options;
    this.#schedule();
  }

  /** Looks now. Never rejects. */
  async look(): Promise<void> {
    const { alarms, knowsCluster, logger } = this.#options;
    let found: readonly AlarmView[];
    try {
      found = await alarms();
    } catch (err) {
      logger.debug({ err }, 'could not read the alarms; will retry');
      return;
    }
    if (this.#isClosed) return;
    const now = new Map(found.map((alarm) => [`${alarm.kind} ${alarm.memberId}`, alarm]));
    const canCompare = knowsCluster() || !this.#knewCluster;
    for (const [id, { kind, memberId, message }] of now)
      if (!this.#known.has(id))
        logger.warn({ event: 'alarm.raised', kind, aboutMember: memberId ?? 0 }, message);
    for (const [id, { kind, memberId }] of this.#known)
      if (canCompare && !now.has(id))
        logger.info(
          { event: 'alarm.cleared', kind, aboutMember: memberId ?? 0 },
          `the alarm ${kind} is over`,
        );
    this.#known = now;
    this.#knewCluster = knowsCluster();
  }

  close(): void {
    this.#isClosed = true;
    this.#timer?.cancel();
  }

  #schedule(): void {
    this.#timer = this.#options.clock.setTimer(POLL_EVERY_MS, () => {
      void this.look().then(() => {
        if (!this.#isClosed) this.#schedule();
      });
    });
  }
}
