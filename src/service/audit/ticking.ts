/** Lets a long run report its progress while it waits for its next result. */
import type { Clock } from '../../shared/clock.js';
import { waitAtMost } from '../../shared/time-limit.js';

/** Yields the steps, and a tick whenever there was none for `intervalMs`. */
export async function* ticking<T extends object>(
  steps: AsyncGenerator<T, void, undefined>,
  clock: Clock,
  intervalMs: number,
): AsyncGenerator<T | 'tick', void, undefined> {
  let next: Promise<IteratorResult<T, void>> | undefined;
  try {
    for (;;) {
      next ??= steps.next();
      const step = await waitAtMost(clock, intervalMs, next);
      if (step === undefined) {
        yield 'tick';
        continue;
      }
      next = undefined;
      if (step.done === true) return;
      yield step.value;
    }
  } finally {
    // A rejection of a step that is no longer awaited must not count as unhandled.
    next?.catch(() => undefined);
    void steps.return(undefined).catch(() => undefined);
  }
}
