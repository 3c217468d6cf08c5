/**
 * Shares the watches of a node among principals. A principal may open one more while it holds fewer than are free, and may always
 * open its first. One principal can therefore take half of all watches, a second one half of the rest, and nobody is locked out.
 */
import type { Principal } from '../../access/roles.js';
import { SextonError } from '../../../shared/errors.js';

const RETRY_AFTER_MS = 1_000;

export class WatchQuota {
  readonly #watchesMax: number;
  /** By principal. Without access control all callers are one, which may take every watch. */
  readonly #held = new Map<string | undefined, number>();
  #open = 0;

  constructor(watchesMax: number) {
    this.#watchesMax = watchesMax;
  }

  /** Counts one watch while `watch` runs. Rejects with TOO_MANY_REQUESTS. */
  async run({ name }: Principal, watch: () => Promise<void>): Promise<void> {
    const held = this.#held.get(name) ?? 0;
    const free = this.#watchesMax - this.#open;
    if (name === undefined ? free <= 0 : held > 0 && held >= free) {
      const text =
        name === undefined
          ? `${held} watches are open on this node`
          : `${name} has ${held} watches on this node; the rest are kept for other principals`;
      throw new SextonError('TOO_MANY_REQUESTS', text, { retryAfterMs: RETRY_AFTER_MS });
    }
    this.#count(name, 1);
    try {
      await watch();
    } finally {
      this.#count(name, -1);
    }
  }

  #count(name: string | undefined, more: number): void {
    const held = (this.#held.get(name) ?? 0) + more;
    if (held === 0) this.#held.delete(name);
    else this.#held.set(name, held);
    this.#open += more;
  }
}
