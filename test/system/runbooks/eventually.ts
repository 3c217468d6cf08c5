/** Waiting for a state of the cluster. */
import { setTimeout as sleep } from 'node:timers/promises';

const PATIENCE_MS = 150_000;
const PAUSE_MS_MIN = 100;
const PAUSE_MS_MAX = 5_000;

/** Repeats `attempt` until it does not throw. Throws its last error when the time is over. */
export async function eventually<T>(attempt: () => T | Promise<T>, patienceMs = PATIENCE_MS): Promise<T> {
  const startMs = performance.now();
  for (;;) {
    try {
      return await attempt();
    } catch (error) {
      const waitedMs = performance.now() - startMs;
      if (waitedMs > patienceMs) throw error;
      await sleep(Math.min(PAUSE_MS_MIN + waitedMs / 3, PAUSE_MS_MAX));
    }
  }
}
