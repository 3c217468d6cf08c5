/**
 * C5: nobody can undelete while the cluster has no leader. A grace period that has ended by the end of an outage therefore continues
 * for a while. The leader commits the new deadline when the stream has passed its last look. A stream that the look stops thus keeps
 * its alarm, and a deadline that the store's clock contradicts stays where it is.
 *
 * Without a store's clock, a long outage looks the same as a boot with a clock that is ahead. The grace period may then hardly have begun,
 * so it is repeated in full.
 */
import { firstDeadlineOf, reliesOnClock, tombstoneOf } from '../../catalog/streams/milestones.js';
import type { StreamRecord } from '../../catalog/types.js';
import { HOUR_MS, MINUTE_MS } from '../../../shared/time-units.js';
import { propose, storeHasClock, type PurgeEnvironment } from '../environment.js';

/** Enough to repeat an undelete, or for NTP to correct the clock of a machine that has just started. */
const SHORT_EXTENSION_MS = 15 * MINUTE_MS;
/** Nobody can react to the end of an outage sooner, so a deadline within this time counts as missed too. */
const REACTION_MS = MINUTE_MS;
/** A restart or a reboot misses a deadline by less than this. */
const RESTART_MS_MAX = HOUR_MS;

/** For a DELETED stream that is due. True: it must not pass its point of no return now. Throws PurgeStopped. */
export async function extendAfterOutage(env: PurgeEnvironment, stream: StreamRecord): Promise<boolean> {
  const { cluster, clock, logger } = env;
  if (!reliesOnClock(stream)) return false;
  const { purgeAfterMs } = tombstoneOf(stream);
  const sinceOutageMs = cluster.msSinceOutage();
  const outageEndMs = clock.wallMs() - env.committedAheadMs() - sinceOutageMs;
  const extensionMs = extensionMsOf(env, stream, outageEndMs - purgeAfterMs);
  const delayMs = Math.floor(outageEndMs + extensionMs - purgeAfterMs);
  if (sinceOutageMs >= extensionMs || delayMs <= 0 || purgeAfterMs > outageEndMs + REACTION_MS) return false;
  const { incarnation, tombstoneRevision } = stream;
  const field = extensionField(env);
  const times = {
    realDeleteTimeMs: undefined,
    deleteLagMs: undefined,
    [field]: (stream[field] ?? 0) + delayMs,
  };
  const result = await propose(env, { kind: 'correctDeleteTime', incarnation, tombstoneRevision, ...times });
  // Otherwise somebody has undeleted the stream, or has ended its grace period.
  if (result.ok && result.changed)
    logger.warn({ incarnation, delayMs }, 'a grace period has ended during an outage, and is extended');
  return true;
}

/** Below its level, an extension is stored like a wrong clock. */
function extensionField({ cluster }: PurgeEnvironment): 'extendedMs' | 'deleteLagMs' {
  return cluster.hasFeature('extendedGrace') ? 'extendedMs' : 'deleteLagMs';
}

/** Counted from the end of the outage. `missedByMs`: how long the deadline had passed then. */
function extensionMsOf(env: PurgeEnvironment, stream: StreamRecord, missedByMs: number): number {
  const graceMs = firstDeadlineOf(stream) - tombstoneOf(stream).deleteTimeMs;
  const isDoubtful = missedByMs > RESTART_MS_MAX && !storeHasClock(env, env.capabilities());
  // One repetition is the limit. Otherwise a machine that is switched off every night might never purge.
  const wasRepeated = (stream[extensionField(env)] ?? 0) >= graceMs;
  // An outage has taken no more than the whole grace period.
  return isDoubtful && !wasRepeated ? graceMs : Math.min(SHORT_EXTENSION_MS, graceMs);
}
