/**
 * P10: why the purge of one stream is paused. Each cause ends only its own pause:
 *
 *   DELETED_IN_RECOVERY   a delete during a recovery      the first resume of the stream
 *   PERSON                `setPurgePaused`                the next resume
 *   INHERITED             a delete before a recovery      `finishRecovery`; this pause is never stored
 *
 * As with holds, the record has the oldest pause in one field and a later one in another. Only a person's pause can be the later one.
 */
import type { Pause, PauseCause, PurgeProgress, StreamRecord } from '../types.js';

/** Records below the level of `pauseCause` have the cause only in these words, so they are permanent. */
export const NEW_DATA_REASON =
  'it was deleted during a recovery, and may have data that is newer than the lost delete';

export type PauseFields = Pick<
  PurgeProgress,
  'paused' | 'pauseTimeMs' | 'pause' | 'pauseCause' | 'laterPause'
>;

/** The cause of the oldest pause. Undefined: the purge is not paused. */
export function pauseCauseOf({ purge, deleteTimeMs }: StreamRecord): PauseCause | undefined {
  if (!purge.paused || purge.pauseCause !== undefined) return purge.pauseCause;
  const { reason, by, timeMs } = purge.pause ?? {};
  const isOldFormat = reason === NEW_DATA_REASON && by === undefined && timeMs === deleteTimeMs;
  return isOldFormat ? 'DELETED_IN_RECOVERY' : 'PERSON';
}

/** A pause from below the level of `pauseReason` has only its time. */
export function personsPauseOf(stream: StreamRecord): Pause | undefined {
  const { pauseTimeMs = 0, pause = { reason: '', timeMs: pauseTimeMs }, laterPause } = stream.purge;
  return pauseCauseOf(stream) === 'PERSON' ? pause : laterPause;
}

/** The fields of a purge that has only this pause, or none. `pauseCause` is undefined below its level. */
export function onlyPause(pause: Pause | undefined, pauseCause?: PauseCause): PauseFields {
  return {
    paused: pause !== undefined,
    pauseTimeMs: pause?.timeMs,
    pause,
    pauseCause,
    laterPause: undefined,
  };
}
