/**
 * Notices a node that is alive but fails every event, for example because it cannot write to its staging directory. Parseable answers
 * some bad events in the same way, so the failures must last, and must come from more than one sender. Pure.
 */
import { MINUTE_MS } from '../../shared/time-units.js';

const FAILING_AFTER_MS = MINUTE_MS;
const FAILURES_MIN = 5;
/** Without events, nothing shows whether the node has been repaired. */
const FORGOTTEN_AFTER_MS = 15 * MINUTE_MS;

interface Run {
  readonly firstSender: string;
  readonly firstMs: number;
  lastMs: number;
  failures: number;
  hasOtherSender: boolean;
}

export class FailedEvents {
  /** The failures since the last accepted event. */
  #run: Run | undefined;

  accepted(): void {
    this.#run = undefined;
  }

  /** `sender`: the client's address together with the stream. Behind a proxy, only the streams tell clients apart. */
  failed(sender: string, nowMs: number): void {
    const run = this.#recentRun(nowMs) ?? {
      firstSender: sender,
      firstMs: nowMs,
      lastMs: nowMs,
      failures: 0,
      hasOtherSender: false,
    };
    run.lastMs = nowMs;
    run.failures += 1;
    run.hasOtherSender ||= sender !== run.firstSender;
    this.#run = run;
  }

  isFailing(nowMs: number): boolean {
    const run = this.#recentRun(nowMs);
    if (run === undefined) return false;
    return run.hasOtherSender && run.failures >= FAILURES_MIN && run.lastMs - run.firstMs >= FAILING_AFTER_MS;
  }

  #recentRun(nowMs: number): Run | undefined {
    return this.#run !== undefined && nowMs - this.#run.lastMs < FORGOTTEN_AFTER_MS ? this.#run : undefined;
  }
}
