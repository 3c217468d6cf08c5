/** C5: the part of the last look that compares the store's clock with those of the members. */
import { reliesOnClock, tombstoneOf } from '../../catalog/streams/milestones.js';
import type { StreamRecord } from '../../catalog/types.js';
import { endGraceCommand } from '../../../shared/vocabulary/extended-grace.js';
import { MINUTE_MS } from '../../../shared/time-units.js';
import { undeleteCommand } from '../command-text.js';
import { storeOffsetMs, type PurgeEnvironment } from '../environment.js';
import { PurgeFailure } from '../failure.js';
import { TOLERANCE_MS } from './clock-jumps.js';

export function isStoreClockBehind(env: PurgeEnvironment): boolean {
  return storeOffsetMs(env) < -TOLERANCE_MS;
}

/** The grace period is over by the members' clocks, but not by the store's. */
export function isTooEarlyForStore(env: PurgeEnvironment, stream: StreamRecord): boolean {
  const { purgeAfterMs } = tombstoneOf(stream);
  const { membersMs, storeMs } = timesOf(env);
  return reliesOnClock(stream) && membersMs >= purgeAfterMs && storeMs + TOLERANCE_MS < purgeAfterMs;
}

/** Only the right time ends this, or an admin who ends the grace period. A discard of new writes does not. */
export class TooEarlyForStore extends PurgeFailure {
  constructor(env: PurgeEnvironment, stream: StreamRecord) {
    const { membersMs, storeMs } = timesOf(env);
    const override = env.cluster.hasFeature('lateGraceEnd')
      ? `. Only if the members' clocks are right, an admin who did not delete the stream can end the wait with \`${endGraceCommand(stream)}\``
      : '';
    super(
      'METADATA_UNCLEAR',
      `a clock is wrong: the grace period ends at ${iso(tombstoneOf(stream).purgeAfterMs)}, and at the last look the members' clocks showed ` +
        `${iso(membersMs)}, but the object store's clock showed only ${iso(storeMs)}. Correct the wrong clock, and the purge begins ` +
        `by itself when it is due. To keep the stream, run \`${undeleteCommand(stream)}\`${override}`,
    );
  }
}

/** For objects that are newer than the delete only if the clocks already differed at the delete. */
export function unclearAgeText(env: PurgeEnvironment): string {
  const minutes = Math.round(-storeOffsetMs(env) / MINUTE_MS);
  return (
    `a clock is wrong: the object store's clock is ${minutes} min behind those of the members, so it is unclear whether objects ` +
    'were written after the delete. Correct the wrong clock, and a later look decides that'
  );
}

/** A store that sends no time agrees with the members. */
function timesOf(env: PurgeEnvironment): { readonly membersMs: number; readonly storeMs: number } {
  const membersMs = env.clock.wallMs() - env.committedAheadMs();
  return { membersMs, storeMs: membersMs + storeOffsetMs(env) };
}

const iso = (timeMs: number): string => new Date(timeMs).toISOString();
