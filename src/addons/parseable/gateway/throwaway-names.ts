/** The throwaway prefixes, for `--unknown-streams refuse`. Events destroy nothing, so the last known ones will do. No delete uses them. */
import type { SextonClient } from '../../../client/index.js';
import type { Clock } from '../../../shared/clock.js';
import { SextonError } from '../../../shared/errors.js';
import { hasThrowawayName } from '../../../shared/vocabulary/throwaway.js';
import type { StreamKey } from '../stream-key.js';

/** How long an answer is used, and how long the gateway waits for the next. */
const VALID_MS = 1_000;

export class ThrowawayNames {
  readonly #guards: Pick<SextonClient['guards'], 'getPolicy'>;
  readonly #clock: Clock;
  #prefixes: readonly string[] | undefined;
  #asking = Promise.resolve();
  /** Monotonic. */
  #validUntilMs = -Infinity;

  constructor(guards: Pick<SextonClient['guards'], 'getPolicy'>, clock: Clock) {
    this.#guards = guards;
    this.#clock = clock;
  }

  has(stream: StreamKey): boolean {
    return hasThrowawayName(this.#prefixes, stream);
  }

  refresh(): Promise<void> {
    const nowMs = this.#clock.monotonicMs();
    if (nowMs >= this.#validUntilMs) {
      this.#validUntilMs = nowMs + VALID_MS;
      this.#asking = this.#ask();
    }
    return this.#asking;
  }

  async #ask(): Promise<void> {
    try {
      this.#prefixes = (await this.#guards.getPolicy({ timeoutMs: VALID_MS })).policy?.throwawayPrefixes;
    } catch (error) {
      // The link to the catalog reports an outage.
      if (!(error instanceof SextonError)) throw error;
    }
  }
}
