/**
 * Notices a node that is alive but fails every event, for example because it cannot write to its staging directory. Parseable answers
 * some bad events in the same way, so the failures must last, without one accepted event in between. Pure.
 */
import { MINUTE_MS } from '../../../shared/time-units.js';

const FAILING_AFTER_MS = MINUTE_MS;
const FAILURES_MIN = 5;
/** Without events, nothing shows whether the node has been repaired. */
const FORGOTTEN_AFTER_MS = 15 * MINUTE_MS;

interface Run {
  readonly firstMs: number;
  lastMs: number;
  failures: number;
}

export class FailedEvents {
  /** The failures since the last accepted event. */
  #run: Run | undefined;

  accepted(): void {
    this.#run = undefined;
  }

  failed(nowMs: number): void {
    const run = this.#recentRun(nowMs) ?? { firstMs: nowMs, lastMs: nowMs, failures: 0 };
    run.lastMs = nowMs;
    run.failures += 1;
    this.#run = run;
  }

  isFailing(nowMs: number): boolean {
    const run = this.#recentRun(nowMs);
    if (run === undefined) return false;
    return run.failures >= FAILURES_MIN && run.lastMs - run.firstMs >= FAILING_AFTER_MS;
  }

  #recentRun(nowMs: number): Run | undefined {
    return this.#run !== undefined && nowMs - this.#run.lastMs < FORGOTTEN_AFTER_MS ? this.#run : undefined;
  }
}
