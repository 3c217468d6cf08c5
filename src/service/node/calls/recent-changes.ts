/** Reads from the catalog what people have decided lately, and which purges come near. */
import { DECISION, type StoredDecision } from '../../catalog/history/stored.js';
import {
  decisionKey,
  decodePurgeQueueKey,
  eventKey,
  KEY_SPACE,
  purgeQueueKey,
  streamKey,
} from '../../catalog/keys.js';
import { deleteOf } from '../../catalog/history/decisions.js';
import {
  decodeEvent,
  decodeStream,
  isNameActive,
  readStreamByIncarnation,
  readSummary,
} from '../../catalog/queries.js';
import { firstDeadlineOf, tombstoneOf } from '../../catalog/streams/milestones.js';
import type { Incarnation, Revision, StreamRecord } from '../../catalog/types.js';
import type { CatalogView, NodeStorage } from '../../storage/node-storage.js';
import { assertDefined } from '../../../shared/assert.js';
import { asRevision } from '../../../shared/ids.js';
import { DAY_MS } from '../../../shared/time-units.js';

const PAGE_KEYS = 500;
const LAST = Number.MAX_SAFE_INTEGER;

export interface Change extends StoredDecision {
  /** Of a delete. A stream that was undeleted and deleted again has another one. */
  readonly tombstoneRevision?: Revision | undefined;
}

/** Everything belongs to one revision. */
export interface RecentChanges {
  readonly revision: Revision;
  readonly areAllPurgesPaused: boolean;
  /** The decisions after a revision that were made at `sinceMs` or later. */
  after(revision: Revision, sinceMs: number): AsyncIterable<Change>;
  /** The deletes whose reminder falls after `afterMs`, and not after `untilMs`. */
  reminders(afterMs: number, untilMs: number): AsyncIterable<Change>;
  /** Undefined: the stream is forgotten. */
  recordOf(incarnation: Incarnation): StreamRecord | undefined;
  isNameActive(stream: StreamRecord): boolean;
}

interface Source {
  readonly view: CatalogView;
  readonly storage: Pick<NodeStorage, 'iterateCatalog'>;
}

export function recentChangesIn(source: Source): RecentChanges {
  const { view } = source;
  return {
    revision: asRevision(view.appliedIndex),
    areAllPurgesPaused: readSummary(view).purgesPaused,
    after: (revision, sinceMs) => changesAfter(source, revision, sinceMs),
    reminders: (afterMs, untilMs) => remindersBetween(view, afterMs, untilMs),
    recordOf: (incarnation) => readStreamByIncarnation(view, incarnation),
    isNameActive: (stream) => isNameActive(view, stream),
  };
}

/** Records that are stored by revision, and therefore in the order of their times. */
interface Series<T extends { readonly timeMs: number }> {
  readonly keyOf: (revision: Revision) => Uint8Array;
  /** Of their key space. */
  readonly end: Uint8Array;
  readonly decode: (bytes: Uint8Array) => T;
}

async function* changesAfter(source: Source, after: Revision, sinceMs: number): AsyncGenerator<Change> {
  const { view } = source;
  const { eventFloor } = readSummary(view);
  // A busy cluster has dropped some events already. The queue still has the deletes among them that can be undone.
  if (after < eventFloor)
    for await (const stream of queued(view, 0, LAST)) {
      const { tombstoneRevision = 0, deleteTimeMs = 0 } = stream;
      if (tombstoneRevision > after && tombstoneRevision <= eventFloor && deleteTimeMs >= sinceMs)
        yield deleteIn(stream);
    }
  // The history stores a delete only later, but its event exists at once.
  const events = { keyOf: eventKey, end: Uint8Array.of(KEY_SPACE.EVENT + 1), decode: decodeEvent };
  for await (const { stream, revision } of recent(source, events, Math.max(after, eventFloor), sinceMs))
    if (stream.tombstoneRevision === revision) yield deleteIn(stream);
  const decisions = {
    keyOf: decisionKey,
    end: Uint8Array.of(KEY_SPACE.DECISION + 1),
    decode: (bytes: Uint8Array) => DECISION.decode(bytes),
  };
  for await (const decision of recent(source, decisions, after, sinceMs))
    if (decision.kind !== 'DELETE') yield decision;
}

async function* remindersBetween(
  view: CatalogView,
  afterMs: number,
  untilMs: number,
): AsyncGenerator<Change> {
  for await (const stream of queued(view, afterMs + DAY_MS / 2, untilMs + DAY_MS + 1)) {
    const { deleteTimeMs, purgeAfterMs } = tombstoneOf(stream);
    const graceMs = firstDeadlineOf(stream) - deleteTimeMs;
    // A release moves the deadline, and with it the reminder.
    if (stream.state !== 'DELETED' || stream.hold !== undefined || graceMs < DAY_MS) continue;
    const remindMs = purgeAfterMs - Math.min(DAY_MS, graceMs / 2);
    if (remindMs > afterMs && remindMs <= untilMs) yield deleteIn(stream);
  }
}

function deleteIn(record: StreamRecord): Change {
  const { tenant, name, incarnation, tombstoneRevision } = record;
  return { ...deleteOf(record), stream: { tenant, name, incarnation }, tombstoneRevision };
}

async function* recent<T extends { readonly timeMs: number }>(
  { view, storage }: Source,
  { keyOf, end, decode }: Series<T>,
  after: Revision,
  sinceMs: number,
): AsyncGenerator<T> {
  // A binary search, because the catalog may have years of decisions.
  let [low, high] = [after + 1, sinceMs > 0 ? view.appliedIndex + 1 : after + 1];
  while (low < high) {
    const middle = low + Math.floor((high - low) / 2);
    const [first] = await Array.fromAsync(
      storage.iterateCatalog({ gte: keyOf(middle), lt: end, limit: 1 }, view),
    );
    if (first === undefined || decode(first[1]).timeMs >= sinceMs) high = middle;
    else low = middle + 1;
  }
  for await (const [, bytes] of storage.iterateCatalog({ gte: keyOf(low), lt: end }, view))
    yield decode(bytes);
}

/** The DELETED and PURGING streams whose deadline is `fromMs` or later, and before `beforeMs`. */
async function* queued(view: CatalogView, fromMs: number, beforeMs: number): AsyncGenerator<StreamRecord> {
  for await (const keys of pages(view, purgeQueueKey(fromMs, 0), purgeQueueKey(beforeMs, 0)))
    for (const bytes of await view.getMany(
      keys.map((key) => streamKey(decodePurgeQueueKey(key).incarnation)),
    ))
      yield decodeStream(assertDefined(bytes, 'a queued stream has no record'));
}

async function* pages(
  view: CatalogView,
  from: Uint8Array,
  lt: Uint8Array,
): AsyncGenerator<readonly Uint8Array[]> {
  for (let gte = from; ;) {
    const keys = await view.keys({ gte, lt, limit: PAGE_KEYS });
    yield keys;
    const last = keys[PAGE_KEYS - 1];
    if (last === undefined) return;
    gte = Uint8Array.of(...last, 0);
  }
}
