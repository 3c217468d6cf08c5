/**
 * A whole key space, or a part of one, decoded. Used by tests, the simulator and the check of a backup, never on a hot path.
 * Throws DecodeError on anything that apply did not write.
 */
import { DecodeError } from '../../shared/binary.js';
import { decodeLostRevisions, type LostRevisions } from './cluster/after-restore.js';
import { decodeFeatureLevel, type FeatureLevel } from './cluster/feature-level.js';
import { GENERATION } from './cluster/generation.js';
import { decodeClusterUid } from './cluster/identity.js';
import { type Guards, GUARDS, NO_GUARDS } from './guards/state.js';
import {
  DECISION,
  HISTORY,
  HISTORY_BEGIN,
  type HistoryRecord,
  type StoredDecision,
} from './history/stored.js';
import { decodeQueued, decodeRequest, type QueuedRequest } from './idempotency.js';
import {
  decodeCurrentKey,
  decodePrefixKey,
  decodePurgeQueueKey,
  decodeSessionCountKey,
  decodeStreamListKey,
  decodeSweepQueueKey,
  incarnationOfListKey,
  KEY_SPACE,
} from './keys.js';
import { REPRESENTED_NODES } from './purges/given-up-nodes.js';
import {
  decodeReceipt,
  NO_RECEIPTS,
  type PurgeReceipt,
  RECEIPT_NUMBERS,
  type ReceiptNumbers,
} from './purges/receipts.js';
import {
  type CatalogMeta,
  decodeEvent,
  decodeIncarnation,
  decodeMeta,
  decodePrefixNode,
  decodeSession,
  decodeStream,
  EMPTY_META,
  type PrefixNode,
} from './record-codec.js';
import { ABSENCES } from './sessions/absences.js';
import { SESSION_COUNT } from './sessions/commands.js';
import type { Incarnation, SessionId, SessionRecord, StreamEvent, StreamRecord } from './types.js';

/** A key space, decoded. */
export interface CatalogImage {
  meta: CatalogMeta;
  /** Ordered by incarnation. All maps here have the order of their keys. */
  readonly streams: Map<Incarnation, StreamRecord>;
  /** By `tenant 00 name`. */
  readonly current: Map<string, Incarnation>;
  readonly listed: Map<Incarnation, string>;
  readonly nodes: Map<string, PrefixNode>;
  /** Incarnation to purgeAfterMs. */
  readonly queued: Map<Incarnation, number>;
  /** Incarnation to the times at which the leader must handle it. All times are kept, so that a stale entry is found. */
  readonly sweeps: Map<Incarnation, number[]>;
  readonly sessions: Map<SessionId, SessionRecord>;
  /** By principal: its sessions that have a scope. */
  readonly sessionCounts: Map<string, number>;
  /** By the bytes of the id, as text. */
  readonly requests: Set<string>;
  readonly requestQueue: Map<number, QueuedRequest>;
  readonly events: Map<number, StreamEvent>;
  clusterUid: string;
  lostRevisions: readonly LostRevisions[];
  featureLevel: FeatureLevel | undefined;
  guards: Guards;
  receiptNumbers: ReceiptNumbers;
  readonly receipts: Map<number, PurgeReceipt>;
  /** By incarnation. 0: the cluster. */
  readonly histories: Map<number, HistoryRecord>;
  /** By revision. */
  readonly decisions: Map<number, StoredDecision>;
}

export type Entries = Iterable<readonly [key: Uint8Array, value: Uint8Array]>;

/** Decodes a key space given in key order. Throws DecodeError. */
export function readImage(entries: Entries): CatalogImage {
  const image: CatalogImage = {
    meta: EMPTY_META,
    streams: new Map(),
    current: new Map(),
    listed: new Map(),
    nodes: new Map(),
    queued: new Map(),
    sweeps: new Map(),
    sessions: new Map(),
    sessionCounts: new Map(),
    requests: new Set(),
    requestQueue: new Map(),
    events: new Map(),
    clusterUid: '',
    lostRevisions: [],
    featureLevel: undefined,
    guards: NO_GUARDS,
    receiptNumbers: NO_RECEIPTS,
    receipts: new Map(),
    histories: new Map(),
    decisions: new Map(),
  };
  for (const [key, value] of entries) readEntry(image, key, value);
  return image;
}

function readEntry(image: CatalogImage, key: Uint8Array, value: Uint8Array): void {
  switch (key[0] ?? 0) {
    case KEY_SPACE.META:
      image.meta = decodeMeta(value);
      return;
    case KEY_SPACE.STREAM:
      image.streams.set(numberIn(key), decodeStream(value));
      return;
    case KEY_SPACE.CURRENT:
      image.current.set(nameKey(decodeCurrentKey(key)), decodeIncarnation(value));
      return;
    case KEY_SPACE.LISTING: {
      const listed = decodeStreamListKey(key);
      image.listed.set(listed.incarnation, nameKey(listed));
      return;
    }
    case KEY_SPACE.PREFIX:
      image.nodes.set(decodePrefixKey(key), decodePrefixNode(value));
      return;
    case KEY_SPACE.PURGE_QUEUE: {
      const queued = decodePurgeQueueKey(key);
      image.queued.set(queued.incarnation, queued.purgeAfterMs);
      return;
    }
    case KEY_SPACE.REQUEST:
      decodeRequest(value);
      image.requests.add(String(key.subarray(1)));
      return;
    case KEY_SPACE.REQUEST_QUEUE:
      image.requestQueue.set(numberIn(key), decodeQueued(value));
      return;
    case KEY_SPACE.EVENT:
      image.events.set(numberIn(key), decodeEvent(value));
      return;
    case KEY_SPACE.SESSION:
      image.sessions.set(numberIn(key), decodeSession(value));
      return;
    case KEY_SPACE.SWEEP_QUEUE: {
      const { incarnation, timeMs } = decodeSweepQueueKey(key);
      image.sweeps.set(incarnation, [...(image.sweeps.get(incarnation) ?? []), timeMs]);
      return;
    }
    case KEY_SPACE.CLUSTER_UID:
      image.clusterUid = decodeClusterUid(value);
      return;
    case KEY_SPACE.LOST_REVISIONS:
      image.lostRevisions = decodeLostRevisions(value);
      return;
    case KEY_SPACE.FEATURE_LEVEL:
      image.featureLevel = decodeFeatureLevel(value);
      return;
    case KEY_SPACE.SESSION_COUNT:
      image.sessionCounts.set(decodeSessionCountKey(key), SESSION_COUNT.decode(value).count);
      return;
    case KEY_SPACE.REPRESENTED_NODES:
      REPRESENTED_NODES.decode(value);
      return;
    case KEY_SPACE.ABSENCES:
      ABSENCES.decode(value);
      return;
    case KEY_SPACE.GENERATION:
      GENERATION.decode(value);
      return;
    case KEY_SPACE.GUARDS:
      image.guards = GUARDS.decode(value);
      return;
    case KEY_SPACE.RECEIPT_NUMBERS:
      image.receiptNumbers = RECEIPT_NUMBERS.decode(value);
      return;
    case KEY_SPACE.RECEIPT:
      image.receipts.set(numberIn(key), decodeReceipt(value));
      return;
    case KEY_SPACE.HISTORY_BEGIN:
      HISTORY_BEGIN.decode(value);
      return;
    case KEY_SPACE.HISTORY:
      image.histories.set(key.length === 1 ? 0 : incarnationOfListKey(key), HISTORY.decode(value));
      return;
    case KEY_SPACE.DECISION:
      image.decisions.set(numberIn(key), DECISION.decode(value));
      return;
    default:
      throw new DecodeError(`no key space ${key[0] ?? 'at all'}`);
  }
}

function numberIn(key: Uint8Array): number {
  return Number(new DataView(key.buffer, key.byteOffset, key.byteLength).getBigUint64(1));
}

/** The key of a name in `current` and `listed`. */
export function nameKey({ tenant, name }: { readonly tenant: string; readonly name: string }): string {
  return `${tenant}\0${name}`;
}
