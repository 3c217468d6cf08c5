/**
 * Checks that this node still keeps up with the cluster, for as long as it has watches. A watch cannot distinguish a catalog
 * without changes from a node that no longer receives them.
 *
 * The check is a linearizable read, once in each election timeout. Knowing a leader is not enough: a follower that cannot
 * answer, or whose disk hangs, still hears heartbeats.
 */
import { sleep, type Clock } from '../../../shared/clock.js';
import { errorText } from '../../../shared/error-text.js';
import { SextonError } from '../../../shared/errors.js';

/** An ordinary election lets at most this many checks fail. */
const MISSED_CHECKS_MAX = 3;

export interface FreshnessDeps {
  readonly clock: Clock;
  readonly electionTimeoutMs: number;
  /** Resolves with the last index that a majority has committed, once it is applied here. */
  readonly confirmedIndex: () => Promise<number>;
}

export class Freshness {
  readonly #deps: FreshnessDeps;
  readonly #onChange: () => void;
  readonly #stopped = new AbortController();
  /** Checks are counted instead of time, so that a pause of this process does not end its watches. */
  #checks = 0;
  #confirmedCheck = -Infinity;
  #isReading = false;
  #failure: unknown;

  /** Begins to check. `onChange` is called when an answer of this class may have changed. */
  constructor(deps: FreshnessDeps, onChange: () => void) {
    this.#deps = deps;
    this.#onChange = onChange;
    void this.#run();
  }

  /** The number of the current check. */
  get check(): number {
    return this.#checks;
  }

  /** A recent check has succeeded. */
  get isFresh(): boolean {
    return this.#checks - this.#confirmedCheck <= MISSED_CHECKS_MAX;
  }

  /** Too many checks have failed, counted from `check` at the earliest. */
  isStaleSince(check: number): boolean {
    return !this.isFresh && this.#checks - check > MISSED_CHECKS_MAX;
  }

  /** The error that sends a watch to another node. Clients answer NO_LEADER by trying the next node. */
  refusal(): SextonError {
    const failure = this.#failure ?? 'it has not applied the latest entries in time';
    const cause = failure instanceof SextonError ? failure.rawMessage : errorText(failure);
    return new SextonError('NO_LEADER', `this node may be missing changes; resume on another (${cause})`);
  }

  stop(): void {
    this.#stopped.abort();
  }

  async #run(): Promise<void> {
    const { signal } = this.#stopped;
    while (!signal.aborted) {
      this.#checks += 1;
      if (!this.#isReading) void this.#read();
      this.#onChange();
      await sleep(this.#deps.clock, this.#deps.electionTimeoutMs, signal);
    }
  }

  async #read(): Promise<void> {
    this.#isReading = true;
    try {
      await this.#deps.confirmedIndex();
      this.#confirmedCheck = this.#checks;
      this.#failure = undefined;
      this.#onChange();
    } catch (error) {
      this.#failure = error;
    } finally {
      this.#isReading = false;
    }
  }
}
