/**
 * Spreads a scheduled backup over time. The leader encodes it on the thread that also commits writes. A write needs many turns of
 * the event loop, and without pauses each turn would wait for one chunk.
 */
import { type Clock, delay } from '../../shared/clock.js';

/** Less than a full chunk, so that a pause follows each. A small catalog has no pause. */
const BYTES_PER_PAUSE = 128 * 1024;
/** Several times the work for one chunk. That leaves at most 8 MB a second. */
const PAUSE_MS = 25;

export async function* paced(
  content: AsyncIterable<Uint8Array>,
  clock: Clock,
  signal: AbortSignal,
): AsyncGenerator<Uint8Array, void, undefined> {
  let bytesSincePause = 0;
  for await (const bytes of content) {
    yield bytes;
    bytesSincePause += bytes.length;
    if (bytesSincePause < BYTES_PER_PAUSE) continue;
    bytesSincePause = 0;
    await delay(clock, PAUSE_MS, signal);
  }
}
