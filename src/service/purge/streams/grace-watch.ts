/**
 * Reports already during the grace period that a deleted stream of Parseable still gets events. In key order the newest events come
 * last, so one page of keys for each stream is enough. If it has some, the whole look is taken early, and shows every doubt. Events that a
 * gateway has recorded begin that look at once.
 */
import { layoutOf } from '../../bucket-layout/layouts.js';
import { undecidedEventsOf } from '../../catalog/streams/late-events.js';
import { tombstoneOf } from '../../catalog/streams/milestones.js';
import type { Incarnation, StreamRecord } from '../../catalog/types.js';
import { firstItems, listPages } from '../../objectstore/lister.js';
import { delay, sleep } from '../../../shared/clock.js';
import { WakeUp } from '../../../shared/condition.js';
import { isUnrecoverable } from '../../../shared/fatal.js';
import { MINUTE_MS } from '../../../shared/time-units.js';
import { realDeleteTimeMs, rulesOf, storeOffsetMs, type PurgeEnvironment } from '../environment.js';
import { counts, EVENT_MARGIN_MS } from '../evidence/rules.js';
import { PurgeFailure } from '../failure.js';
import type { StoreReadiness } from '../store/store-readiness.js';
import type { HeldBackStreams } from './held-back-streams.js';
import { lastLook } from './last-look.js';
import { PurgeAttempt } from './purge-attempt.js';

/** The pause after each stream bounds the cost of many deleted streams. */
const USUAL_ROUND = { beforeMs: 5 * MINUTE_MS, afterStreamMs: 1_000 };
/** The findings of the previous leader are lost, so this round hurries. It begins as soon as the store is ready. */
const FIRST_ROUND = { beforeMs: 3_000, afterStreamMs: 50 };
/** Limit on the streams that wait for a look between two rounds. */
const CHANGED_MAX = 10_000;

/** Runs until `env.leading` aborts. Throws only bugs and fatal errors. */
export async function watchGracePeriods(
  env: PurgeEnvironment,
  readiness: StoreReadiness,
  heldBack: HeldBackStreams,
): Promise<void> {
  await Promise.all([watchInRounds(env, readiness, heldBack), watchRecords(env, readiness, heldBack)]);
}

/** The next round finds the streams that this loop leaves out. */
async function watchRecords(
  env: PurgeEnvironment,
  readiness: StoreReadiness,
  heldBack: HeldBackStreams,
): Promise<void> {
  const { clock, cluster, leading } = env;
  const changed = new Set<Incarnation>();
  const wakeUp = new WakeUp(clock);
  const unsubscribe = cluster.onStreamChanged((stream) => {
    if (stream === undefined || undecidedEventsOf(stream) === undefined || changed.size >= CHANGED_MAX)
      return;
    changed.add(stream.incarnation);
    wakeUp.notify();
  });
  try {
    while (!leading.aborted) {
      for (const incarnation of changed) {
        changed.delete(incarnation);
        const stream = cluster.stream(incarnation);
        if (stream !== undefined && readiness.notReadyReason === undefined && isWatched(env, stream))
          await watchOne(env, stream, heldBack);
      }
      await wakeUp.wait(Infinity, leading);
    }
  } catch (error) {
    if (isUnrecoverable(error) || !leading.aborted) throw error;
  } finally {
    unsubscribe();
  }
}

async function watchInRounds(
  env: PurgeEnvironment,
  readiness: StoreReadiness,
  heldBack: HeldBackStreams,
): Promise<void> {
  const { clock, cluster, leading, logger } = env;
  for (let round = FIRST_ROUND; ;) {
    await sleep(clock, round.beforeMs, leading);
    if (leading.aborted) return;
    if (readiness.notReadyReason !== undefined) continue;
    const { afterStreamMs } = round;
    round = USUAL_ROUND;
    try {
      for await (const stream of cluster.pendingPurges()) {
        if (readiness.notReadyReason !== undefined || !isWatched(env, stream)) continue;
        await watchOne(env, stream, heldBack);
        await delay(clock, afterStreamMs, leading);
      }
    } catch (error) {
      if (isUnrecoverable(error)) throw error;
      if (!env.leading.aborted) logger.warn({ err: error }, 'could not check deleted streams for new events');
    }
  }
}

/** A failure does not end the round. The last look repeats this check, and raises an alarm if it fails too. */
async function watchOne(
  env: PurgeEnvironment,
  stream: StreamRecord,
  heldBack: HeldBackStreams,
): Promise<void> {
  try {
    const isInUse = undecidedEventsOf(stream) !== undefined || (await hasEventsAfterDelete(env, stream));
    // A gateway may have recorded events while the listing ran.
    if (!isInUse && env.cluster.stream(stream.incarnation)?.lateEvents === undefined)
      heldBack.forget(stream.incarnation);
    else if (isInUse && !heldBack.all.has(stream.incarnation)) await lookEarly(env, stream, heldBack);
  } catch (error) {
    if (isUnrecoverable(error) || env.leading.aborted) throw error;
    env.logger.warn(
      { incarnation: stream.incarnation, err: error },
      'could not check a deleted stream for new events',
    );
  }
}

function isWatched(env: PurgeEnvironment, stream: StreamRecord): boolean {
  if (stream.state !== 'DELETED' || !counts('newEvents', stream)) return false;
  const nowMs = env.clock.wallMs();
  const bucketMayShowEvents =
    nowMs > realDeleteTimeMs(env, stream) + EVENT_MARGIN_MS && layoutOf(stream).writer !== undefined;
  return nowMs < tombstoneOf(stream).purgeAfterMs && (stream.lateEvents !== undefined || bucketMayShowEvents);
}

async function lookEarly(
  env: PurgeEnvironment,
  stream: StreamRecord,
  heldBack: HeldBackStreams,
): Promise<void> {
  const attempt = new PurgeAttempt(env, stream, false, () => 1);
  try {
    await lastLook(attempt.deletion);
  } catch (error) {
    if (!(error instanceof PurgeFailure) || error.outcome !== 'blocked') throw error;
    heldBack.note(stream, error);
  } finally {
    attempt.dispose();
  }
}

async function hasEventsAfterDelete(env: PurgeEnvironment, stream: StreamRecord): Promise<boolean> {
  const { prefix } = stream;
  const rules = rulesOf(env, stream);
  const options = { prefix, startAfter: rules.newEventsStartAfter };
  const pages = listPages(options, (page) =>
    env.requests.run('list', env.leading, () => env.store.listObjects(page, { signal: env.leading })),
  );
  return (await firstItems(pages)).some(({ key, lastModifiedMs }) =>
    rules.hasNewEvents(key.slice(prefix.length), lastModifiedMs - storeOffsetMs(env)),
  );
}
