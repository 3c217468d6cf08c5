/** The last answer of one source, and since when later ones are missing. An old answer with its age is worth more than none. */
import type { Clock } from '../../shared/clock.js';
import { errorText } from '../../shared/error-text.js';
import { SextonError } from '../../shared/errors.js';
import type { Logger } from '../../shared/logger.js';

export interface LatestDeps {
  readonly clock: Clock;
  readonly logger: Logger;
}

export class Latest<Value> {
  readonly #deps: LatestDeps;
  readonly #ask: () => Promise<Value>;
  #asking: Promise<void> | undefined;
  #value: Value | undefined;
  #asOfTimeMs: number | undefined;
  #problem: string | undefined;
  #problemTimeMs: number | undefined;

  constructor(deps: LatestDeps, ask: () => Promise<Value>) {
    this.#deps = deps;
    this.#ask = ask;
  }

  get value(): Value | undefined {
    return this.#value;
  }

  /** Undefined: there has been no answer. */
  get asOfTimeMs(): number | undefined {
    return this.#asOfTimeMs;
  }

  /** Why the last question has no answer; undefined: it has one. */
  get problem(): string | undefined {
    return this.#problem;
  }

  /** When the first question without an answer ended. Undefined: the last one has an answer. */
  get problemTimeMs(): number | undefined {
    return this.#problemTimeMs;
  }

  /** Asks again, unless the last question is still open. Resolves when it is settled, and never rejects. */
  refresh(): Promise<void> {
    this.#asking ??= this.#refresh().finally(() => (this.#asking = undefined));
    return this.#asking;
  }

  async #refresh(): Promise<void> {
    const { clock, logger } = this.#deps;
    try {
      this.#value = await this.#ask();
      this.#asOfTimeMs = clock.wallMs();
      this.#problem = undefined;
      this.#problemTimeMs = undefined;
    } catch (error) {
      this.#problem = error instanceof SextonError ? error.rawMessage : errorText(error);
      // Once for each series of failures: the next one is due in a second.
      if (!(error instanceof SextonError) && this.#problemTimeMs === undefined) {
        logger.error({ err: error }, 'unexpected error while the status page asks for data');
      }
      this.#problemTimeMs ??= clock.wallMs();
    }
  }
}
