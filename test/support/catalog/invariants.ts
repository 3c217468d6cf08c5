/**
 * Checks the catalog's invariants over a whole key space. Used by tests and the simulator, never on a hot path. Everything is
 * computed again from the records alone and compared with what apply has stored.
 *
 * Each violation is a sentence that starts with the id of the invariant. The list is empty if all invariants hold.
 */
import { postponedByLeaderMs } from '../../../src/service/catalog/streams/milestones.js';
import { REQUEST_LIMITS } from '../../../src/service/catalog/idempotency.js';
import { nameKey, readImage, type CatalogImage, type Entries } from '../../../src/service/catalog/image.js';
import { lifecycleStateOf, type LifecycleState } from '../../../src/service/catalog/lifecycle.js';
import { EXPIRED_SESSIONS_MAX, SESSIONS_MAX } from '../../../src/service/catalog/limits.js';
import { nodeIdViolations, prefixViolations } from '../../../src/service/catalog/names.js';
import { sweepTimeOf } from '../../../src/service/catalog/purges/sweeps.js';
import { ancestorsOf } from '../../../src/service/catalog/streams/ownership.js';
import {
  PURGING_PHASES,
  SESSION_STATES,
  STREAM_STATES,
  type StreamRecord,
} from '../../../src/service/catalog/types.js';
import { asRevision } from '../../../src/shared/ids.js';
import { checkGuards, checkGuardStep, checkReceipts } from './guard-invariants.js';
import { checkHistories } from './history-invariants.js';

/** Checks the invariants of one state. `entries` in key order. Throws DecodeError. */
export function checkInvariants(entries: Entries): readonly string[] {
  return checkImage(readImage(entries));
}

/** The same, for a key space that is already decoded. */
export function checkImage(image: CatalogImage): readonly string[] {
  return [
    ...checkPrefixesDisjoint(image),
    ...checkPrefixNodes(image),
    ...checkRecords(image),
    ...checkIndexes(image),
    ...checkSweeps(image),
    ...checkSessions(image),
    ...checkCounters(image),
    ...checkEvents(image),
    ...checkRequests(image),
    ...checkGuards(image),
    ...checkReceipts(image),
    ...checkHistories(image),
  ];
}

/** C1, from the records alone. */
function checkPrefixesDisjoint(image: CatalogImage): string[] {
  const live = liveStreams(image).sort((a, b) => (a.prefix < b.prefix ? -1 : 1));
  // Every prefix that sorts between a prefix and one inside it starts with it too. Therefore comparing neighbours is enough.
  return live.flatMap((stream, at) => {
    const above = live[at - 1];
    if (above === undefined || !stream.prefix.startsWith(above.prefix)) return [];
    return [
      `C1: '${above.prefix}' of ${above.incarnation} overlaps '${stream.prefix}' of ${stream.incarnation}`,
    ];
  });
}

/** C1 and P11: the prefix nodes agree with the records. */
function checkPrefixNodes({ meta, streams, nodes }: CatalogImage): string[] {
  const violations: string[] = [];
  const liveBelow = new Map<string, number>();
  const purgedBelow = new Map<string, number>();
  for (const { incarnation, prefix, state, reusableAfterMs } of streams.values()) {
    const node = nodes.get(prefix);
    const isFenced =
      state === 'PURGED' && reusableAfterMs !== undefined && reusableAfterMs > meta.committedTimeMs;
    if ((state !== 'PURGED' || isFenced) && node?.owner !== incarnation) {
      violations.push(`C1: ${incarnation} is ${state} and does not own '${prefix}'`);
    }
    if (isFenced && node?.fencedUntilMs !== reusableAfterMs) {
      violations.push(`P11: '${prefix}' is not fenced until ${reusableAfterMs}`);
    }
    for (const above of ancestorsOf(prefix)) {
      const counts = state === 'PURGED' ? purgedBelow : liveBelow;
      counts.set(above, (counts.get(above) ?? 0) + 1);
      if (isFenced && (nodes.get(above)?.belowFencedUntilMs ?? 0) < reusableAfterMs) {
        violations.push(`P11: '${above}' is not fenced until ${reusableAfterMs}, for '${prefix}'`);
      }
      if (state !== 'PURGED' && !nodes.has(above)) violations.push(`C1: '${above}' has no node`);
    }
  }
  for (const [prefix, node] of nodes) {
    const owner = node.owner === undefined ? undefined : streams.get(node.owner);
    if (node.owner !== undefined && owner?.prefix !== prefix) {
      violations.push(`C1: '${prefix}' is owned by ${node.owner}, which has another prefix or no record`);
    }
    if (node.ownerLive !== (owner !== undefined && owner.state !== 'PURGED')) {
      violations.push(`C1: '${prefix}' has a wrong ownerLive`);
    }
    if (node.ownedBelow !== (liveBelow.get(prefix) ?? 0)) {
      violations.push(`C1: '${prefix}' counts ${node.ownedBelow} below, not ${liveBelow.get(prefix) ?? 0}`);
    }
    if (node.owner === undefined && node.ownedBelow === 0 && !purgedBelow.has(prefix)) {
      violations.push(`C1: the node of '${prefix}' is about nothing any more`);
    }
  }
  return violations;
}

function checkRecords({ meta, streams }: CatalogImage): string[] {
  const violations: string[] = [];
  for (const [key, stream] of streams) {
    const { incarnation, state, purge } = stream;
    const expect = (holds: boolean, what: string): void => {
      if (!holds) violations.push(`record ${incarnation} (${state}): ${what}`);
    };
    expect(key === incarnation, `lies under key ${key}`);
    expect(stream.revision <= meta.revision, `revision ${stream.revision} beyond ${meta.revision}`);
    expect(incarnation <= stream.revision, 'changed before it was created');
    expect(prefixViolations(stream.prefix).length === 0, `C6: prefix '${stream.prefix}'`);
    expect(stream.createTimeMs <= meta.committedTimeMs, 'C3: created in the future');
    const isDeleted = state !== 'ACTIVE';
    expect(
      isDeleted === (stream.tombstoneRevision !== undefined),
      'tombstone revision does not fit the state',
    );
    expect(isDeleted || stream.purgeAfterMs === undefined, 'C5: ACTIVE with a deadline');
    expect(isInOrder(stream.deleteTimeMs, stream.purgeAfterMs), 'C5: deadline before the deletion');
    expect((state === 'PURGED') === (purge.phase === 'DONE'), `phase ${purge.phase}`);
    expect((state === 'ACTIVE') === (purge.phase === 'NONE'), `phase ${purge.phase}`);
    expect((state === 'DELETED') === (purge.phase === 'WAITING'), `phase ${purge.phase}`);
    expect(purge.phase !== 'DRAINING' || stream.drainRevision !== undefined, 'P3: drains since no revision');
    expect(
      purge.phase !== 'DRAINING' || purge.beginTimeMs === undefined,
      'P1: drains, and its purge has begun',
    );
    const mayDrain = state === 'PURGING' || state === 'PURGED';
    expect(
      mayDrain || stream.drainRevision === undefined,
      `P3: drains since revision ${stream.drainRevision}`,
    );
    expect(
      stream.drainRevision === undefined ||
        (stream.tombstoneRevision !== undefined && stream.drainRevision > stream.tombstoneRevision),
      'P3: drained before its tombstone',
    );
    const waits = purge.phase === 'RETRYING' || purge.phase === 'BLOCKED';
    expect(waits || purge.nextAttemptTimeMs === undefined, `next attempt while ${purge.phase}`);
    expect(
      purge.blockedReason === 'NONE' || purge.phase === 'BLOCKED',
      `${purge.blockedReason} while ${purge.phase}`,
    );
    expect(isInOrder(purge.lastErrorTimeMs, meta.committedTimeMs), 'C3: failed in the future');
    expect(state === 'PURGED' || stream.reusableAfterMs === undefined, 'fence before PURGED');
  }
  return violations;
}

function checkIndexes({ streams, current, listed, queued }: CatalogImage): string[] {
  const violations: string[] = [];
  for (const [incarnation, stream] of streams) {
    if (listed.get(incarnation) !== nameKey(stream)) violations.push(`listing: ${incarnation} is missing`);
    if (stream.state === 'ACTIVE' && current.get(nameKey(stream)) !== incarnation) {
      violations.push(`current: ${incarnation} is ACTIVE and not current`);
    }
    const shouldWait = stream.state === 'DELETED' || stream.state === 'PURGING';
    if (queued.get(incarnation) !== (shouldWait ? stream.purgeAfterMs : undefined)) {
      violations.push(`purge queue: ${incarnation} (${stream.state}) at ${queued.get(incarnation)}`);
    }
  }
  for (const incarnation of [...listed.keys(), ...queued.keys()]) {
    if (!streams.has(incarnation)) violations.push(`listing or purge queue: ${incarnation} has no record`);
  }
  for (const [name, incarnation] of current) {
    const stream = streams.get(incarnation);
    if (stream === undefined || nameKey(stream) !== name) {
      violations.push(`current: '${name}' points at ${incarnation}, which is not its own`);
    }
  }
  return violations;
}

/** P8: every PURGED stream is in the queue at the time when its sweep, or its end, is due. */
function checkSweeps({ streams, sweeps }: CatalogImage): string[] {
  const violations: string[] = [];
  for (const [incarnation, stream] of streams) {
    const { state, sweep } = stream;
    const dueMs = sweepTimeOf(stream);
    const queued = sweeps.get(incarnation) ?? [];
    if (queued.length !== (dueMs === undefined ? 0 : 1) || queued[0] !== dueMs) {
      violations.push(
        `P8: ${incarnation} (${state}) is in the sweep queue at ${queued.join(', ') || 'nothing'}`,
      );
    }
    const isUnswept =
      sweep.done + sweep.objectsFound === 0 &&
      sweep.nextTimeMs === undefined &&
      sweep.newestWriteMs === undefined;
    if (state !== 'PURGED' && !isUnswept) violations.push(`P8: ${incarnation} is ${state} and has sweeps`);
  }
  for (const incarnation of sweeps.keys()) {
    if (!streams.has(incarnation))
      violations.push(`P8: ${incarnation} is in the sweep queue without a record`);
  }
  return violations;
}

/** P3: purges wait for sessions. With a wrong session record they would wait too long or not at all. */
function checkSessions({ meta, sessions, sessionCounts }: CatalogImage): string[] {
  const violations: string[] = [];
  for (const [key, session] of sessions) {
    const expect = (holds: boolean, what: string): void => {
      if (!holds) violations.push(`P3: session ${session.id} (${session.state}): ${what}`);
    };
    expect(key === session.id, `lies under key ${key}`);
    const opensAt = session.openedRevision === asRevision(session.id) || session.openedRevision === 0;
    expect(opensAt, `opened at ${session.openedRevision}`);
    expect(session.id <= meta.revision, `opened beyond ${meta.revision}`);
    expect(session.openTimeMs <= meta.committedTimeMs, 'C3: opened in the future');
    expect(nodeIdViolations(session.nodeId).length === 0, `node id '${session.nodeId}'`);
    expect(
      (session.state === 'OPEN') === (session.settledAfterMs === undefined),
      `settles ${session.settledAfterMs}`,
    );
    const latestMs = meta.committedTimeMs + session.ttlMs + session.uploadDeadlineMs;
    expect(
      isInOrder(session.settledAfterMs, latestMs),
      `settles ${session.settledAfterMs}, after ${latestMs}`,
    );
    const isSettling = session.state === 'EXPIRED';
    const soonestMs = session.openTimeMs + session.uploadDeadlineMs;
    expect(!isSettling || isInOrder(soonestMs, session.settledAfterMs), `settles before ${soonestMs}`);
  }
  const owners = [...sessions.values()].flatMap(({ by, scope }) => (scope && by) ?? []);
  for (const principal of new Set([...owners, ...sessionCounts.keys()])) {
    const counted = owners.filter((by) => by === principal).length;
    if (sessionCounts.get(principal) !== counted)
      violations.push(`counter: ${sessionCounts.get(principal)} sessions of ${principal}, not ${counted}`);
  }
  if (meta.sessions.OPEN > SESSIONS_MAX || sessions.size >= SESSIONS_MAX + EXPIRED_SESSIONS_MAX)
    violations.push(`P3: ${sessions.size} sessions`);
  return violations;
}

function checkCounters({ meta, streams, sessions }: CatalogImage): string[] {
  const violations: string[] = [];
  const all = [...streams.values()];
  for (const state of STREAM_STATES) {
    const counted = all.filter((stream) => stream.state === state).length;
    if (meta.streams[state] !== counted)
      violations.push(`counter: ${meta.streams[state]} ${state}, not ${counted}`);
  }
  for (const phase of PURGING_PHASES) {
    const counted = all.filter((stream) => stream.purge.phase === phase).length;
    if (meta.purges[phase] !== counted)
      violations.push(`counter: ${meta.purges[phase]} ${phase}, not ${counted}`);
  }
  const paused = all.filter((stream) => stream.purge.paused).length;
  if (meta.pausedStreams !== paused)
    violations.push(`counter: ${meta.pausedStreams} paused by name, not ${paused}`);
  const objects = all.reduce((sum, stream) => sum + stream.purge.objectsDeleted, 0);
  if (meta.objectsDeletedTotal < objects)
    violations.push(`counter: ${meta.objectsDeletedTotal} objects < ${objects}`);
  const swept = all.reduce((sum, stream) => sum + stream.sweep.objectsFound, 0);
  if (meta.objectsSweptTotal < swept) violations.push(`counter: ${meta.objectsSweptTotal} swept < ${swept}`);
  for (const state of SESSION_STATES) {
    const counted = [...sessions.values()].filter((session) => session.state === state).length;
    if (meta.sessions[state] !== counted)
      violations.push(`counter: ${meta.sessions[state]} sessions ${state}, not ${counted}`);
  }
  return violations;
}

function checkEvents({ meta, events }: CatalogImage): string[] {
  const violations: string[] = [];
  let lastTimeMs = 0;
  for (const [revision, event] of events) {
    if (event.revision !== revision) violations.push(`event ${revision} says revision ${event.revision}`);
    if (revision <= meta.eventFloor || revision > meta.revision)
      violations.push(`event ${revision} is out of range`);
    if (event.timeMs < lastTimeMs) violations.push(`C3: time runs backwards at event ${revision}`);
    lastTimeMs = event.timeMs;
  }
  return violations;
}

function checkRequests({ meta, requests, requestQueue }: CatalogImage): string[] {
  const violations: string[] = [];
  const count = meta.requestsEnd - meta.requestsFirst;
  if (count > REQUEST_LIMITS.countMax) violations.push(`requests: ${count} are remembered`);
  if (requestQueue.size !== count || requests.size !== count) {
    violations.push(`requests: ${requests.size} outcomes, ${requestQueue.size} queued, ${count} counted`);
  }
  const oldest = requestQueue.get(meta.requestsFirst)?.timeMs;
  if (oldest !== meta.oldestRequestMs)
    violations.push(
      `requests: the oldest is of ${oldest ?? 'no time'}, not ${meta.oldestRequestMs ?? 'no time'}`,
    );
  let lastTimeMs = 0;
  for (const [ordinal, { id, timeMs }] of requestQueue) {
    if (ordinal < meta.requestsFirst || ordinal >= meta.requestsEnd)
      violations.push(`requests: stray ordinal ${ordinal}`);
    if (!requests.has(String(id))) violations.push(`requests: ordinal ${ordinal} has no outcome`);
    if (timeMs < lastTimeMs) violations.push(`C3: time runs backwards at request ${ordinal}`);
    lastTimeMs = timeMs;
  }
  return violations;
}

/** The states that an incarnation may reach by one entry (C2). */
const NEXT_STATES: Readonly<Record<Exclude<LifecycleState, 'ABSENT'>, readonly LifecycleState[]>> = {
  ACTIVE: ['ACTIVE', 'DELETED'],
  // Directly to PURGING: by an entry of an old log, from a version without drains.
  DELETED: ['DELETED', 'ACTIVE', 'DRAINING', 'PURGING'],
  DRAINING: ['DRAINING', 'PURGING'],
  PURGING: ['PURGING', 'PURGED'],
  PURGED: ['PURGED', 'ABSENT'],
};

/** Checks the invariants between a state and its successor after a single entry. */
export function checkStep(before: CatalogImage, after: CatalogImage): readonly string[] {
  const violations: string[] = [];
  if (after.meta.committedTimeMs < before.meta.committedTimeMs)
    violations.push('C3: committed time ran backwards');
  if (after.meta.revision < before.meta.revision) violations.push('revision ran backwards');
  for (const [incarnation, old] of before.streams) {
    const now = after.streams.get(incarnation);
    const was = lifecycleStateOf(old);
    const is = lifecycleStateOf(now);
    if (was === 'ABSENT' || !NEXT_STATES[was].includes(is)) {
      violations.push(`C2: ${incarnation} went from ${was} to ${is}`);
    }
    if (now === undefined) continue;
    if (now.prefix !== old.prefix) violations.push(`C2: ${incarnation} changed its prefix`);
    const isReleased = old.state === 'DELETED' && old.hold !== undefined && now.hold === undefined;
    // The release of the oldest of several holds, and a corrected start, move the deadline by exactly their own change.
    const heldMs = old.hold && now.hold ? now.hold.timeMs - old.hold.timeMs : 0;
    const lagMs = postponedByLeaderMs(now) - postponedByLeaderMs(old);
    const isExplained = old.state === 'DELETED' && now.purgeAfterMs === old.purgeAfterMs! + heldMs + lagMs;
    const isPostponed = (isReleased || isExplained) && isInOrder(old.purgeAfterMs, now.purgeAfterMs);
    const isEnded =
      old.state === 'DELETED' &&
      (old.hold ?? old.graceEnd) === undefined &&
      now.graceEnd?.timeMs === after.meta.committedTimeMs &&
      now.purgeAfterMs === now.graceEnd.timeMs &&
      isInOrder(now.purgeAfterMs, old.purgeAfterMs);
    if (
      old.state !== 'ACTIVE' &&
      now.state !== 'ACTIVE' &&
      now.purgeAfterMs !== old.purgeAfterMs &&
      !isPostponed &&
      !isEnded
    ) {
      violations.push(`C5: the deadline of ${incarnation} moved`);
    }
    if (now.purge.objectsDeleted < old.purge.objectsDeleted)
      violations.push(`${incarnation} deleted less than before`);
    if (now.sweep.done < old.sweep.done || now.sweep.objectsFound < old.sweep.objectsFound)
      violations.push(`P8: sweeps of ${incarnation} were undone`);
  }
  violations.push(...checkSessionStep(before, after), ...checkGuardStep(before, after));
  for (const incarnation of after.streams.keys()) {
    if (!before.streams.has(incarnation) && incarnation <= before.meta.lastIndex) {
      violations.push(`C2: incarnation ${incarnation} appeared a second time`);
    }
  }
  return violations;
}

/** P3: a session goes from OPEN to EXPIRED to gone, and an end that has been set does not move. */
function checkSessionStep(before: CatalogImage, after: CatalogImage): string[] {
  const violations: string[] = [];
  for (const [id, old] of before.sessions) {
    const now = after.sessions.get(id);
    if (now === undefined || old.state === 'OPEN') continue;
    if (now.state === 'OPEN') violations.push(`P3: session ${id} opened again`);
    else if (now.settledAfterMs !== old.settledAfterMs) violations.push(`P3: the end of session ${id} moved`);
  }
  for (const id of after.sessions.keys()) {
    if (!before.sessions.has(id) && id <= before.meta.lastIndex)
      violations.push(`P3: session ${id} appeared a second time`);
  }
  return violations;
}

function liveStreams({ streams }: CatalogImage): StreamRecord[] {
  return [...streams.values()].filter(({ state }) => state !== 'PURGED');
}

/** If the first time exists, the second one exists too and is not earlier. */
function isInOrder(firstMs: number | undefined, secondMs: number | undefined): boolean {
  return firstMs === undefined || (secondMs !== undefined && firstMs <= secondMs);
}
