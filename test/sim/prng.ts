/**
 * Random numbers from a seed. Each part of the world has its own generator, forked by name. An additional draw in one part does
 * not change the numbers of the others. After a small change of the code, a seed therefore still produces a similar run.
 */
import type { Random } from '../../src/shared/random.js';
import { seededRandom } from '../support/clocks.js';

export class Prng implements Random {
  readonly #seed: number;
  readonly #generator: Random;

  constructor(seed: number) {
    this.#seed = seed >>> 0;
    this.#generator = seededRandom(this.#seed);
  }

  fork(name: string): Prng {
    let hash = this.#seed ^ 0x811c9dc5;
    for (let at = 0; at < name.length; at++) hash = Math.imul(hash ^ name.charCodeAt(at), 0x01000193);
    return new Prng(hash ^ (hash >>> 15));
  }

  /** Uniform in [0, 1). */
  next(): number {
    return this.#generator.next();
  }

  chance(probability: number): boolean {
    return this.next() < probability;
  }

  /** A whole number from `low` to `high`, including both. */
  between(low: number, high: number): number {
    return low + Math.floor(this.next() * (high - low + 1));
  }

  pick<T>(items: readonly T[]): T {
    const item = items[Math.floor(this.next() * items.length)];
    if (item === undefined) throw new Error('there is nothing to pick from');
    return item;
  }

  shuffle<T>(items: readonly T[]): T[] {
    const shuffled = [...items];
    for (let at = shuffled.length - 1; at > 0; at--) {
      const other = this.between(0, at);
      [shuffled[at], shuffled[other]] = [shuffled[other] as T, shuffled[at] as T];
    }
    return shuffled;
  }

  /** Usually near `typicalMs`, and sometimes many times longer, like a real latency. */
  latencyMs(typicalMs: number): number {
    const spread = typicalMs * (0.5 + this.next());
    return this.chance(0.01) ? spread * (1 + 20 * this.next()) : spread;
  }
}
