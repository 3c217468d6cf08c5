/** Counts acknowledged records and their latencies. Ignores those of the warm-up. */
import { quantile } from '../suite/statistics.js';
import type { LoadResult } from './work.js';

export class Recorder {
  readonly #countFromMs: number;
  readonly #startedCpu = process.cpuUsage();
  readonly #latenciesMs: number[] = [];
  #done = 0;
  #counted = 0;
  #lastMs: number;

  constructor(warmUpMs: number) {
    this.#countFromMs = performance.now() + warmUpMs;
    this.#lastMs = this.#countFromMs;
  }

  acknowledged(count: number): void {
    this.#done += count;
    const nowMs = performance.now();
    if (nowMs < this.#countFromMs) return;
    this.#counted += count;
    this.#lastMs = nowMs;
  }

  /** Records one call that has just been answered. */
  answered(startedMs: number): void {
    const tookMs = performance.now() - startedMs;
    this.acknowledged(1);
    if (startedMs >= this.#countFromMs) this.#latenciesMs.push(tookMs);
  }

  result(): LoadResult {
    const { user, system } = process.cpuUsage(this.#startedCpu);
    const latencyMs = (share: number): number | undefined =>
      this.#latenciesMs.length === 0 ? undefined : quantile(this.#latenciesMs, share);
    return {
      done: this.#done,
      rate: this.#counted === 0 ? 0 : (this.#counted * 1_000) / (this.#lastMs - this.#countFromMs),
      p50Ms: latencyMs(0.5),
      p99Ms: latencyMs(0.99),
      cpuSeconds: (user + system) / 1e6,
    };
  }
}
