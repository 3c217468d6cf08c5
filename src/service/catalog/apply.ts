/**
 * Applies one committed entry, which is one step of the state machine.
 *
 *   entry ---> committed time ---> repeated request? ---> well-formed? ---> execute ---> writes
 *
 * C3: the result depends only on the reader and the arguments. Committed time is the leader's stamp, or the last committed
 *     time if that is later. It never runs backwards, whatever the clocks do.
 * C4: `writes` contains every effect of the entry, each key once, to be written in one batch.
 * S7: the last write is the meta record, with a digest over all writes.
 *
 * Every entry changes the meta record, even a refused or repeated one, because committed time advances.
 */
import { assert, assertDefined } from '../../shared/assert.js';
import { asRevision, type LogIndex } from '../../shared/ids.js';
import { restartsDigest } from './cluster/feature-level.js';
import { rollDigest } from './digest.js';
import { execute } from './execute.js';
import { guardWrites } from './guards/state.js';
import { decisionOf } from './history/decisions.js';
import { historyWrites } from './history/stored.js';
import {
  digestCommand,
  evictRequests,
  findRequest,
  isRepetition,
  rememberRequest,
  requesterOf,
  type RequestOutcome,
} from './idempotency.js';
import {
  currentKey,
  eventKey,
  listingKey,
  META_KEY,
  purgeQueueKey,
  sessionKey,
  streamKey,
  sweepQueueKey,
} from './keys.js';
import { add, EVENT_HISTORY_ENTRIES, EVENTS_TRIMMED_PER_ENTRY_MAX, TIME_MS_MAX } from './limits.js';
import { requestIdViolations } from './names.js';
import { resultOf, type ExecutionContext, type Outcome, type StreamChange } from './outcome.js';
import { BEFORE_ALL_STREAMS, representedNodeWrites } from './purges/given-up-nodes.js';
import { sweepTimeOf } from './purges/sweeps.js';
import { readMeta, readSession, readStreamByIncarnation } from './queries.js';
import {
  EMPTY_META,
  encodeEventAround,
  encodeIncarnation,
  encodeMeta,
  encodeMetaBody,
  encodeSession,
  encodeStream,
  NO_VALUE,
  type CatalogMeta,
} from './record-codec.js';
import { DEFAULT_PREFIX_OCCUPIED, forgottenSince, invalidArgumentRefusal } from './refusals.js';
import { sessionCountWrites } from './sessions/commands.js';
import { tombstoneOf } from './streams/milestones.js';
import {
  type AppliedEntry,
  type CatalogReader,
  type CatalogWrite,
  type Command,
  type CommandEnvelope,
  type CommandResult,
  PURGING_PHASES,
  type PurgingPhase,
  type Revision,
  type SessionRecord,
  type StreamEvent,
  type StreamRecord,
} from './types.js';
import { validateCommand } from './validate-command.js';

/**
 * Applies the entry at `index`, which must be beyond every index applied before. The writes become
 * visible to the reader before the next call: by a batch, or through an `Overlay`.
 *
 * `before`: the reader's meta record. A caller that applies many entries passes the `meta` of the one before, and saves decoding it.
 */
export function applyEntry(
  reader: CatalogReader,
  envelope: CommandEnvelope,
  index: LogIndex,
  before = readMeta(reader),
): AppliedEntry & { readonly meta: CatalogMeta } {
  assert(index > before.lastIndex, () => `C4: entry ${index} after ${before.lastIndex} had been applied`);
  // A stamp beyond the calendar must not become an integer that no encoding accepts: every member would stop.
  const nowMs = Math.max(Math.min(envelope.stampMs, TIME_MS_MAX), before.committedTimeMs);
  const context: ExecutionContext = { reader, index: asRevision(index), nowMs };

  const by = before.hasGuards ? requesterOf(envelope.command) : undefined;
  const { outcome, rememberAs } = evaluate(context, envelope, by);
  const effects = effectsOf(context, before, outcome);
  const step = { context, meta: before, command: envelope.command, outcome };
  const decision = decisionOf(step);
  const writes = effects.writes.concat(historyWrites(step, decision));

  const evicted = evictRequests(reader, before, nowMs, rememberAs !== undefined);
  writes.push(...evicted.writes);
  let requests = evicted.queue;
  if (rememberAs !== undefined) {
    const request = {
      command: digestCommand(envelope.command),
      outcome: rememberedOutcome(effects.result),
      by,
    };
    const remembered = rememberRequest(requests, rememberAs, request, nowMs);
    requests = remembered.queue;
    writes.push(...remembered.writes);
  }

  const trimmed = trimEvents(before.eventFloor, index);
  writes.push(...trimmed.writes);

  // Assigned, because V8 copies only the first spread of a literal quickly.
  const meta = { ...effects.meta };
  meta.requestsFirst = requests.requestsFirst;
  meta.requestsEnd = requests.requestsEnd;
  meta.oldestRequestMs = requests.oldestRequestMs;
  meta.lastIndex = index;
  meta.committedTimeMs = nowMs;
  meta.eventFloor = trimmed.eventFloor;
  const body = encodeMetaBody(meta);
  const { digest } = restartsDigest(reader, envelope.command) ? EMPTY_META : before;
  meta.digest = rollDigest(digest, index, [...writes, { key: META_KEY, value: body }]);
  writes.push({ key: META_KEY, value: encodeMeta(body, meta.digest) });
  return { result: effects.result, writes, event: effects.event, decision, meta };
}

// --------------------------------------------------------------------------------------- evaluation

interface Evaluation {
  readonly outcome: Outcome;
  /** The id to store, if the command was executed as a new request. */
  readonly rememberAs: string | undefined;
}

/** `by`: the principal that the request id belongs to. */
function evaluate(
  context: ExecutionContext,
  { requestId, command }: CommandEnvelope,
  by: string | undefined,
): Evaluation {
  const forgettable = (outcome: Outcome): Evaluation => ({ outcome, rememberAs: undefined });

  // Only the part of the rules that never changes: see the header of names.ts (C3).
  const violations = [...requestIdViolations(requestId), ...validateCommand(command, 'anyNonAscii')];
  if (violations.length > 0)
    return forgettable({ kind: 'refused', refusal: invalidArgumentRefusal(violations) });
  // This refusal is not remembered, because the member proposes the same request again at a later index.
  if (command.kind === 'createStream' && command.occupiedIncarnations?.includes(context.index) === true)
    return forgettable({ kind: 'refused', refusal: DEFAULT_PREFIX_OCCUPIED });
  if (requestId === undefined) return forgettable(execute(context, command));

  const { id, known } = findRequest(context.reader, requestId, by);
  if (known === undefined) return { outcome: execute(context, command), rememberAs: id };

  const isForeign = by !== undefined && known.by !== undefined && known.by !== by;
  if (isForeign || !isRepetition(known, command)) {
    const description = 'was used before, with another request; use a new UUID for each request';
    const refusal = invalidArgumentRefusal([{ field: 'request_id', description }]);
    return forgettable({ kind: 'refused', refusal });
  }
  if (!known.outcome.ok) return forgettable({ kind: 'refused', refusal: known.outcome.refusal });
  return forgettable(repeated(context.reader, command, known.outcome.subject));
}

/**
 * The result of a repeated request: the present state. The requested change was made earlier, and others may have followed. A
 * forgotten stream has no state to return; for a delete that is still a success. Only writes are replicated, not results, and a
 * repetition makes no writes. Therefore this result may differ between versions (C3).
 */
function repeated(reader: CatalogReader, { kind }: Command, subject: number | undefined): Outcome {
  if (kind === 'openSession' || kind === 'closeSession' || kind === 'expireSession') {
    return {
      kind: 'sessionUnchanged',
      session: subject === undefined ? undefined : readSession(reader, subject),
    };
  }
  const stream = subject === undefined ? undefined : readStreamByIncarnation(reader, subject);
  if (subject === undefined || stream !== undefined || kind === 'markDeleted')
    return { kind: 'unchanged', stream };
  return { kind: 'refused', refusal: forgottenSince(subject) };
}

function rememberedOutcome(result: CommandResult): RequestOutcome {
  return result.ok
    ? { ok: true, subject: result.stream?.incarnation ?? result.session?.id }
    : { ok: false, refusal: result.refusal };
}

// ------------------------------------------------------------------------------------------ effects

interface Effects {
  readonly result: CommandResult;
  readonly meta: CatalogMeta;
  readonly event: StreamEvent | undefined;
  readonly writes: readonly CatalogWrite[];
}

function effectsOf(context: ExecutionContext, meta: CatalogMeta, outcome: Outcome): Effects {
  const { index } = context;
  const result = resultOf(outcome);
  switch (outcome.kind) {
    case 'refused':
    case 'unchanged':
    case 'sessionUnchanged':
      return { result, meta, event: undefined, writes: [] };
    case 'clusterPauseChanged':
      return {
        result,
        meta: { ...meta, ...outcome.change, revision: index },
        event: undefined,
        writes: outcome.write === undefined ? [] : [outcome.write],
      };
    case 'bucketBound':
      return {
        result,
        meta: { ...meta, revision: index, bucketId: outcome.bucketId },
        event: undefined,
        writes: [],
      };
    case 'clusterRecordChanged':
      return {
        result,
        meta: {
          ...meta,
          revision: outcome.keepsRevision ? meta.revision : index,
          hasGuards: meta.hasGuards || outcome.enablesGuards === true,
        },
        event: undefined,
        writes: [outcome.write],
      };
    case 'sessionChanged':
      return {
        result,
        meta: countSession({ ...meta, revision: index }, outcome.before, outcome.after),
        event: undefined,
        writes: writeSession(context, outcome),
      };
    case 'changed':
      return {
        result,
        meta: count({ ...meta, revision: index }, outcome.change),
        ...write(context, outcome.change),
      };
  }
}

/** The record, every index that mentions it, and its event. */
function write(
  { reader, index, nowMs }: ExecutionContext,
  change: StreamChange,
): Pick<Effects, 'event' | 'writes'> {
  const { before, after, event: kind, current } = change;
  const stream = after ?? before;
  assert(stream !== undefined, 'a change is about a stream');
  const { tenant, name, incarnation } = stream;
  const streamBytes = encodeStream(stream);
  const writes = [...change.writes, ...guardWrites(reader, before, after, nowMs)];

  writes.push({ key: streamKey(incarnation), value: after === undefined ? undefined : streamBytes });
  if (before === undefined) writes.push({ key: listingKey(tenant, name, incarnation), value: NO_VALUE });
  if (after === undefined) writes.push({ key: listingKey(tenant, name, incarnation), value: undefined });
  if (current !== undefined) {
    writes.push({
      key: currentKey(tenant, name),
      value: current === 'deleted' ? undefined : encodeIncarnation(current),
    });
  }

  for (const { keyOf, timeOf } of QUEUES) {
    const oldMs = before && timeOf(before);
    const newMs = after && timeOf(after);
    if (oldMs === newMs) continue;
    if (oldMs !== undefined) writes.push({ key: keyOf(oldMs, incarnation), value: undefined });
    if (newMs !== undefined) writes.push({ key: keyOf(newMs, incarnation), value: NO_VALUE });
  }

  if (kind === undefined) return { event: undefined, writes };
  const event: StreamEvent = { kind, revision: index, timeMs: nowMs, stream };
  writes.push({ key: eventKey(index), value: encodeEventAround(event, streamBytes) });
  return { event, writes };
}

function writeSession(
  { reader, index }: ExecutionContext,
  { before, after, keepsNoData }: Extract<Outcome, { kind: 'sessionChanged' }>,
): readonly CatalogWrite[] {
  const session = after ?? before;
  assert(session !== undefined, 'a change is about a session');
  return [
    { key: sessionKey(session.id), value: after === undefined ? undefined : encodeSession(after) },
    ...sessionCountWrites(reader, session, Number(after !== undefined) - Number(before !== undefined)),
    ...representedNodeWrites(reader, before, after, keepsNoData ? BEFORE_ALL_STREAMS : index),
  ];
}

/** The indexes that order streams by time. `timeOf` returns undefined for a stream that is not in the queue. */
const QUEUES = [
  { keyOf: purgeQueueKey, timeOf: purgeTimeOf },
  { keyOf: sweepQueueKey, timeOf: sweepTimeOf },
] as const;

function purgeTimeOf(stream: StreamRecord): number | undefined {
  return stream.state === 'DELETED' || stream.state === 'PURGING'
    ? tombstoneOf(stream).purgeAfterMs
    : undefined;
}

function count(meta: CatalogMeta, { before, after }: StreamChange): CatalogMeta {
  const streams = { ...meta.streams };
  const purges = { ...meta.purges };
  if (before !== undefined) streams[before.state]--;
  if (after !== undefined) streams[after.state]++;
  // A meta record from a version that did not count paused streams has a count of 0. The count must not become negative.
  const pausedStreams = Math.max(0, meta.pausedStreams + pausedCount(after) - pausedCount(before));
  const phaseBefore = purgePhaseOf(before);
  const phaseAfter = purgePhaseOf(after);
  if (phaseBefore !== undefined) purges[phaseBefore]--;
  if (phaseAfter !== undefined) purges[phaseAfter]++;
  if (before === undefined || after === undefined) return { ...meta, streams, purges, pausedStreams };
  return {
    ...meta,
    streams,
    purges,
    pausedStreams,
    objectsDeletedTotal: add(
      meta.objectsDeletedTotal,
      after.purge.objectsDeleted - before.purge.objectsDeleted,
    ),
    bytesDeletedTotal: add(meta.bytesDeletedTotal, after.purge.bytesDeleted - before.purge.bytesDeleted),
    objectsSweptTotal: add(meta.objectsSweptTotal, after.sweep.objectsFound - before.sweep.objectsFound),
    bytesSweptTotal: add(meta.bytesSweptTotal, after.sweep.bytesFound - before.sweep.bytesFound),
  };
}

function countSession(
  meta: CatalogMeta,
  before: SessionRecord | undefined,
  after: SessionRecord | undefined,
): CatalogMeta {
  const sessions = { ...meta.sessions };
  if (before !== undefined) sessions[before.state]--;
  if (after !== undefined) sessions[after.state]++;
  return { ...meta, sessions };
}

function pausedCount(stream: StreamRecord | undefined): number {
  return stream?.purge.paused === true ? 1 : 0;
}

function purgePhaseOf(stream: StreamRecord | undefined): PurgingPhase | undefined {
  if (stream?.state !== 'PURGING') return undefined;
  const { phase } = stream.purge;
  const known = PURGING_PHASES.find((one) => one === phase);
  return assertDefined(known, `PURGING with phase ${phase}`);
}

// ----------------------------------------------------------------------------------- event history

/**
 * The history is bounded by distance in the log, not by the number of events. Therefore the index alone determines which key is
 * too old, without a read or a separate queue. One entry creates at most one event.
 */
export function trimEvents(
  eventFloor: Revision,
  index: LogIndex,
  keepEntries = EVENT_HISTORY_ENTRIES,
): { readonly eventFloor: Revision; readonly writes: readonly CatalogWrite[] } {
  const target = Math.min(index - keepEntries, eventFloor + EVENTS_TRIMMED_PER_ENTRY_MAX);
  const writes: CatalogWrite[] = [];
  for (let revision = eventFloor + 1; revision <= target; revision++) {
    writes.push({ key: eventKey(revision), value: undefined });
  }
  return { eventFloor: Math.max(eventFloor, target), writes };
}
