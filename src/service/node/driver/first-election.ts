/**
 * Shortens the first election after a start. When all members have started again, nobody leads, and they would wait one or two
 * election timeouts for a leader that does not exist. etcd advances its first timeout for the same reason.
 *
 * A member asks for pre-votes once it can have heard a working leader, and asks again while its connections come up. It stops as soon as
 * it sees a leader or a new term. After one election timeout the ordinary rules take over.
 */
import type { Term } from '../../../shared/ids.js';
import type { NodeOptions } from '../api/options.js';
import type { Driver } from './driver.js';

export class FirstElection {
  readonly #options: Pick<NodeOptions, 'electionTicks' | 'heartbeatTicks'>;
  readonly #driver: Pick<Driver, 'feed' | 'leadership'>;
  readonly #termAtStart: Term;
  #elapsedTicks = 0;
  #isOver = false;

  constructor(
    options: Pick<NodeOptions, 'electionTicks' | 'heartbeatTicks'>,
    driver: Pick<Driver, 'feed' | 'leadership'>,
  ) {
    this.#options = options;
    this.#driver = driver;
    this.#termAtStart = driver.leadership.term;
  }

  tick(): void {
    if (this.#isOver) return;
    const { leader, term } = this.#driver.leadership;
    const { electionTicks, heartbeatTicks } = this.#options;
    this.#elapsedTicks++;
    this.#isOver = leader !== undefined || term !== this.#termAtStart || this.#elapsedTicks >= electionTicks;
    if (!this.#isOver && this.#elapsedTicks % heartbeatTicks === 0) this.#driver.feed({ kind: 'campaign' });
  }
}
