/**
 * The encoding of the catalog's values: stream records, sessions, events, prefix nodes, meta. (`idempotency.ts` encodes request
 * outcomes.) Every value starts with its version byte. Decoding is total and throws DecodeError. For stored bytes this means
 * damage (S4).
 *
 * The records that every create writes are encoded by hand, because a table (`layout.ts`) takes longer for each field.
 */
import { unlessEmpty, unlessZero } from '../../shared/absent.js';
import { assertDefined } from '../../shared/assert.js';
import { BinaryReader, BinaryWriter, readVersion } from '../../shared/binary.js';
import { asIncarnation, asRevision, type LogIndex } from '../../shared/ids.js';
import type { CatalogDigest } from './digest.js';
import {
  AMENDMENT_FIELDS,
  BLOCKED_REASON,
  LABELS,
  NODE_KIND,
  principal,
  SCOPE,
  SIGNATURE_FIELDS,
  SWEEP,
} from './field-codec.js';
import {
  added,
  bool,
  choice,
  Layout,
  list,
  object,
  optional,
  text,
  trueOrNone,
  varint,
  varintOrNone,
} from './layout.js';
import { NO_TOTALS } from './purges/totals.js';
import {
  BLOCKED_REASONS,
  type CatalogSummary,
  type Emptied,
  EVENT_KINDS,
  type EventKind,
  type Hold,
  type Incarnation,
  type LateEvents,
  ORIGINS,
  type Pause,
  PAUSE_CAUSES,
  PURGE_PHASES,
  type PurgeProgress,
  type Revision,
  SESSION_STATES,
  type SessionRecord,
  STREAM_STATES,
  type StreamEvent,
  type StreamRecord,
  type StreamSweep,
} from './types.js';

/**
 * 2: sweeps. 3: why a purge is blocked, and since when things are as they are. 4: drains. 5: who created and deleted it. 6: guards.
 * 7: the amendment of its receipt. 8: who ended its grace period. 9: who paused its purge, and why. 10: `purge.emptied`.
 * 11: later holds, corrections of the time of its delete, and `discardsDotFolders`. 12: `purge.wasEmptied` is true. 13: `origin`.
 * 14: `deleteNote` and `lateEvents`. 15: `wasHeld`. 16: `purge.pauseCause`, `purge.laterPause` and `extendedMs`.
 * A record gets the lowest version from 4 on that holds its fields: members of all versions must write the same bytes (S7).
 */
const RECORD_VERSION = 16;
const EVENT_VERSION = 1;
/**
 * 2: sessions, totals of sweeps. 3: streams paused by name. 4: paused by a restore. 5: drains. 6: bucket. 7: `hasGuards`.
 * 8: `pause`, whose feature level implies `hasGuards`. 9: `outdatedBecause`.
 */
const META_VERSION = 9;
const NODE_VERSION = 1;
const POINTER_VERSION = 1;

/** For keys that contain all the information. */
export const NO_VALUE: Uint8Array = new Uint8Array(0);

// ------------------------------------------------------------------------------------------ streams

const STREAM_STATE = choice(STREAM_STATES, 'stream state');
const PURGE_PHASE = choice(PURGE_PHASES, 'purge phase');
const ORIGIN = optional(choice(ORIGINS, 'origin'));
const AMENDMENT = object(AMENDMENT_FIELDS);

const ONE_HOLD = object<Hold>({ reason: text, ...SIGNATURE_FIELDS });
const HOLD = optional(ONE_HOLD);
const LATER_HOLDS = optional(list(ONE_HOLD));
const OPTIONAL_TIME = optional(varint);
const PAUSE = object<Pause>({ reason: text, ...SIGNATURE_FIELDS });
const PAUSE_CAUSE = optional(choice(PAUSE_CAUSES, 'pause cause'));
const LATER_PAUSE = optional(PAUSE);
const SIGNATURE = object(SIGNATURE_FIELDS);
const APPROVAL = optional(SIGNATURE);
const EMPTIED = optional(object<Emptied>({ revision: varint, countsExact: bool }));
const LATE_EVENTS = optional(object<LateEvents>({ firstTimeMs: varint, latestTimeMs: varint, sender: text }));

function streamVersionOf(stream: StreamRecord): number {
  if ((stream.purge.pauseCause ?? stream.purge.laterPause ?? stream.extendedMs) !== undefined) return 16;
  if (stream.wasHeld) return 15;
  if ((stream.deleteNote ?? stream.lateEvents) !== undefined) return 14;
  if (stream.origin !== undefined) return 13;
  if (stream.purge.wasEmptied) return 12;
  const { laterHolds, realDeleteTimeMs, deleteLagMs } = stream;
  if ((laterHolds ?? realDeleteTimeMs ?? deleteLagMs ?? stream.purge.discardsDotFolders) !== undefined)
    return 11;
  if (stream.purge.emptied !== undefined) return 10;
  if (stream.purge.pause !== undefined) return 9;
  if (stream.graceEnd !== undefined) return 8;
  if (stream.amendment !== undefined) return 7;
  const { hold, approval, awaitsApproval, gracePeriodRaised, postponedMs, receiptNumber, purge } = stream;
  const guardField = hold ?? approval ?? awaitsApproval ?? gracePeriodRaised ?? postponedMs;
  if ((guardField ?? receiptNumber ?? purge.versionsDeleted) !== undefined) return 6;
  return (stream.createdBy ?? stream.deletedBy) === undefined ? 4 : 5;
}

export function encodeStream(stream: StreamRecord): Uint8Array {
  const version = streamVersionOf(stream);
  const writer = new BinaryWriter(160)
    .u8(version)
    .string(stream.tenant)
    .string(stream.name)
    .varint(stream.incarnation)
    .u8(STREAM_STATES.indexOf(stream.state))
    .string(stream.prefix)
    .bool(stream.prefixReusable);
  LABELS.write(writer, stream.labels);
  writer
    .varint(stream.revision)
    .varint(stream.createTimeMs)
    .varint(stream.deleteTimeMs ?? 0)
    .varint(stream.purgeAfterMs ?? 0)
    .varint(stream.tombstoneRevision ?? 0)
    .varint(stream.purgeTimeMs ?? 0)
    .varint(stream.reusableAfterMs ?? 0)
    .u8(PURGE_PHASES.indexOf(stream.purge.phase))
    .varint(stream.purge.objectsDeleted)
    .varint(stream.purge.bytesDeleted)
    .varint(stream.purge.attempts)
    .string(stream.purge.lastError ?? '')
    .varint(stream.purge.nextAttemptTimeMs ?? 0)
    .bool(stream.purge.paused)
    .u8(BLOCKED_REASONS.indexOf(stream.purge.blockedReason))
    .varint(stream.purge.uploadsAborted)
    .varint(stream.purge.lastErrorTimeMs ?? 0)
    .varint(stream.purge.beginTimeMs ?? 0)
    .varint(stream.purge.pauseTimeMs ?? 0);
  SWEEP.write(writer, stream.sweep);
  writer
    .varint(stream.drainRevision ?? 0)
    .varint(stream.purge.drainTimeMs ?? 0)
    .bool(stream.purge.discardNewWrites);
  if (version >= 5) writer.string(stream.createdBy ?? '').string(stream.deletedBy ?? '');
  if (version >= 6) {
    HOLD.write(writer, stream.hold);
    APPROVAL.write(writer, stream.approval);
    writer
      .bool(stream.awaitsApproval ?? false)
      .bool(stream.gracePeriodRaised ?? false)
      .varint(stream.postponedMs ?? 0)
      .varint(stream.receiptNumber ?? 0)
      .varint(stream.purge.versionsDeleted ?? 0);
  }
  if (version >= 8) writer.bool(stream.amendment !== undefined);
  if (stream.amendment !== undefined) AMENDMENT.write(writer, stream.amendment);
  if (version >= 9) writer.bool(stream.graceEnd !== undefined);
  if (stream.graceEnd !== undefined) SIGNATURE.write(writer, stream.graceEnd);
  if (version >= 10) writer.bool(stream.purge.pause !== undefined);
  if (stream.purge.pause !== undefined) PAUSE.write(writer, stream.purge.pause);
  if (version >= 10) EMPTIED.write(writer, stream.purge.emptied);
  if (version >= 11) {
    LATER_HOLDS.write(writer, stream.laterHolds);
    OPTIONAL_TIME.write(writer, stream.realDeleteTimeMs);
    writer.varint(stream.deleteLagMs ?? 0).bool(stream.purge.discardsDotFolders ?? false);
  }
  // Version 12 implies the flag. Every later version needs a byte for it.
  if (version > 12) writer.bool(stream.purge.wasEmptied ?? false);
  if (version >= 13) ORIGIN.write(writer, stream.origin);
  if (version >= 14) {
    writer.string(stream.deleteNote ?? '');
    LATE_EVENTS.write(writer, stream.lateEvents);
  }
  if (version >= 15) writer.bool(stream.wasHeld ?? false);
  if (version >= 16) {
    PAUSE_CAUSE.write(writer, stream.purge.pauseCause);
    LATER_PAUSE.write(writer, stream.purge.laterPause);
    writer.varint(stream.extendedMs ?? 0);
  }
  return writer.finish();
}

/** Throws DecodeError. */
export function decodeStream(bytes: Uint8Array): StreamRecord {
  const reader = new BinaryReader(bytes);
  const version = readVersion(reader, RECORD_VERSION, 'stream record');
  const tenant = reader.string();
  const name = reader.string();
  const incarnation = asIncarnation(reader.varint());
  const state = STREAM_STATE.read(reader);
  // Object literals evaluate their properties in order, so the fields are read in the order in which they were written.
  const stream: Mutable<StreamRecord> & { purge: Mutable<PurgeProgress> } = {
    tenant,
    name,
    incarnation,
    state,
    prefix: reader.string(),
    prefixReusable: reader.bool(),
    labels: LABELS.read(reader),
    revision: reader.varint(),
    createTimeMs: reader.varint(),
    deleteTimeMs: readTime(reader, state !== 'ACTIVE'),
    purgeAfterMs: readTime(reader, state !== 'ACTIVE'),
    tombstoneRevision: unlessZero(asRevision(reader.varint())),
    purgeTimeMs: readTime(reader, state === 'PURGED'),
    reusableAfterMs: readTime(reader, state === 'PURGED'),
    purge: {
      phase: PURGE_PHASE.read(reader),
      objectsDeleted: reader.varint(),
      bytesDeleted: reader.varint(),
      attempts: reader.varint(),
      lastError: unlessEmpty(reader.string()),
      nextAttemptTimeMs: unlessZero(reader.varint()),
      paused: reader.bool(),
      blockedReason: version >= 3 ? BLOCKED_REASON.read(reader) : 'NONE',
      uploadsAborted: version >= 3 ? reader.varint() : 0,
      lastErrorTimeMs: version >= 3 ? unlessZero(reader.varint()) : undefined,
      beginTimeMs: version >= 3 ? unlessZero(reader.varint()) : undefined,
      pauseTimeMs: version >= 3 ? unlessZero(reader.varint()) : undefined,
      drainTimeMs: undefined,
      discardNewWrites: false,
    },
    // Purged by a version without sweeps: none will follow.
    sweep: version >= 2 ? SWEEP.read(reader) : NO_SWEEP,
    drainRevision: version >= 4 ? unlessZero(asRevision(reader.varint())) : undefined,
  };
  if (version >= 4) {
    stream.purge.drainTimeMs = unlessZero(reader.varint());
    stream.purge.discardNewWrites = reader.bool();
  }
  const createdBy = version >= 5 ? unlessEmpty(reader.string()) : undefined;
  const deletedBy = version >= 5 ? unlessEmpty(reader.string()) : undefined;
  if (version >= 6) {
    setIfPresent(stream, 'hold', HOLD.read(reader));
    setIfPresent(stream, 'approval', APPROVAL.read(reader));
    setIfPresent(stream, 'awaitsApproval', trueOrNone.read(reader));
    setIfPresent(stream, 'gracePeriodRaised', trueOrNone.read(reader));
    setIfPresent(stream, 'postponedMs', unlessZero(reader.varint()));
    setIfPresent(stream, 'receiptNumber', unlessZero(reader.varint()));
    setIfPresent(stream.purge, 'versionsDeleted', unlessZero(reader.varint()));
  }
  if (version >= 8 ? reader.bool() : version === 7) stream.amendment = AMENDMENT.read(reader);
  if (version >= 9 ? reader.bool() : version === 8) stream.graceEnd = SIGNATURE.read(reader);
  if (version >= 10 ? reader.bool() : version === 9) stream.purge.pause = PAUSE.read(reader);
  if (version >= 10) setIfPresent(stream.purge, 'emptied', EMPTIED.read(reader));
  if (version >= 11) {
    setIfPresent(stream, 'laterHolds', LATER_HOLDS.read(reader));
    setIfPresent(stream, 'realDeleteTimeMs', OPTIONAL_TIME.read(reader));
    setIfPresent(stream, 'deleteLagMs', unlessZero(reader.varint()));
    setIfPresent(stream.purge, 'discardsDotFolders', trueOrNone.read(reader));
  }
  if (version > 12 ? reader.bool() : version === 12) stream.purge.wasEmptied = true;
  if (version >= 13) setIfPresent(stream, 'origin', ORIGIN.read(reader));
  if (version >= 14) {
    setIfPresent(stream, 'deleteNote', unlessEmpty(reader.string()));
    setIfPresent(stream, 'lateEvents', LATE_EVENTS.read(reader));
  }
  if (version >= 15 && reader.bool()) stream.wasHeld = true;
  if (version >= 16) {
    setIfPresent(stream.purge, 'pauseCause', PAUSE_CAUSE.read(reader));
    setIfPresent(stream.purge, 'laterPause', LATER_PAUSE.read(reader));
    setIfPresent(stream, 'extendedMs', unlessZero(reader.varint()));
  }
  setIfPresent(stream, 'createdBy', createdBy);
  setIfPresent(stream, 'deletedBy', deletedBy);
  reader.end();
  return stream;
}

type Mutable<T> = { -readonly [Key in keyof T]: T[Key] };

function setIfPresent<T, Key extends keyof T>(record: T, key: Key, value: T[Key] | undefined): void {
  if (value !== undefined) record[key] = value;
}

/** In a state that requires the time, 0 is the start of the epoch: a command may contain it. */
function readTime(reader: BinaryReader, isRequired: boolean): number | undefined {
  const timeMs = reader.varint();
  return isRequired ? timeMs : unlessZero(timeMs);
}

/** The value while the stream is ACTIVE. */
export const NO_PROGRESS: PurgeProgress = {
  phase: 'NONE',
  blockedReason: 'NONE',
  ...NO_TOTALS,
  attempts: 0,
  lastError: undefined,
  lastErrorTimeMs: undefined,
  nextAttemptTimeMs: undefined,
  drainTimeMs: undefined,
  beginTimeMs: undefined,
  discardNewWrites: false,
  paused: false,
  pauseTimeMs: undefined,
};

/** The value while the stream is not PURGED. */
export const NO_SWEEP: StreamSweep = {
  done: 0,
  nextTimeMs: undefined,
  objectsFound: 0,
  bytesFound: 0,
  newestWriteMs: undefined,
};

/** Value of the `current` key. */
export function encodeIncarnation(incarnation: Incarnation): Uint8Array {
  return new BinaryWriter(9).u8(POINTER_VERSION).varint(incarnation).finish();
}

/** Throws DecodeError. */
export function decodeIncarnation(bytes: Uint8Array): Incarnation {
  const reader = new BinaryReader(bytes);
  readVersion(reader, POINTER_VERSION, 'incarnation');
  const incarnation = reader.varint();
  reader.end();
  return incarnation;
}

// ----------------------------------------------------------------------------------------- sessions

const OPTIONAL_SCOPE = optional(SCOPE);

const SESSION = new Layout<SessionRecord>('session record', 1, {
  id: varint,
  nodeId: text,
  state: choice(SESSION_STATES, 'session state'),
  ttlMs: varint,
  uploadDeadlineMs: varint,
  openedRevision: varint,
  openTimeMs: varint,
  settledAfterMs: varintOrNone,
  by: principal(2),
  scope: added(3, {
    write: (writer, scope, version) =>
      version === 3
        ? SCOPE.write(writer, assertDefined(scope, 'version 3 has no mark for an absent scope'))
        : OPTIONAL_SCOPE.write(writer, scope),
    read: (reader, version) => (version === 3 ? SCOPE : OPTIONAL_SCOPE).read(reader),
  }),
  nodeKind: added(4, NODE_KIND),
});

export function encodeSession(session: SessionRecord): Uint8Array {
  return SESSION.encode(session);
}

/** Throws DecodeError. */
export function decodeSession(bytes: Uint8Array): SessionRecord {
  return SESSION.decode(bytes);
}

// ------------------------------------------------------------------------------------------- events

const EVENT_KIND = choice(EVENT_KINDS, 'event kind');

/** `streamBytes`: the record after the change, as encoded by `encodeStream`. */
export function encodeEventAround(
  event: { readonly kind: EventKind; readonly revision: Revision; readonly timeMs: number },
  streamBytes: Uint8Array,
): Uint8Array {
  return new BinaryWriter(streamBytes.length + 24)
    .u8(EVENT_VERSION)
    .u8(EVENT_KINDS.indexOf(event.kind))
    .varint(event.revision)
    .varint(event.timeMs)
    .raw(streamBytes)
    .finish();
}

/** Throws DecodeError. */
export function decodeEvent(bytes: Uint8Array): StreamEvent {
  const reader = new BinaryReader(bytes);
  readVersion(reader, EVENT_VERSION, 'event');
  return {
    kind: EVENT_KIND.read(reader),
    revision: reader.varint(),
    timeMs: reader.varint(),
    stream: decodeStream(reader.rest()),
  };
}

// ------------------------------------------------------------------------------------- prefix nodes

/** One `/`-terminated prefix that is owned, or that contains an owned prefix. See `streams/ownership.ts`. */
export interface PrefixNode {
  /** Undefined: none. */
  readonly owner: Incarnation | undefined;
  /** The owner is not PURGED. */
  readonly ownerLive: boolean;
  /** The reusable_after of the PURGED owner, if any. No stream may own this prefix before that time. */
  readonly fencedUntilMs: number | undefined;
  /** Number of streams that are not PURGED and own a prefix strictly below. */
  readonly ownedBelow: number;
  /** The latest reusable_after of PURGED streams strictly below, if any. */
  readonly belowFencedUntilMs: number | undefined;
}

export function encodePrefixNode(node: PrefixNode): Uint8Array {
  return new BinaryWriter(32)
    .u8(NODE_VERSION)
    .varint(node.owner ?? 0)
    .bool(node.ownerLive)
    .varint(node.fencedUntilMs ?? 0)
    .varint(node.ownedBelow)
    .varint(node.belowFencedUntilMs ?? 0)
    .finish();
}

/** Throws DecodeError. */
export function decodePrefixNode(bytes: Uint8Array): PrefixNode {
  const reader = new BinaryReader(bytes);
  readVersion(reader, NODE_VERSION, 'prefix node');
  const node = {
    owner: unlessZero(asIncarnation(reader.varint())),
    ownerLive: reader.bool(),
    fencedUntilMs: unlessZero(reader.varint()),
    ownedBelow: reader.varint(),
    belowFencedUntilMs: unlessZero(reader.varint()),
  };
  reader.end();
  return node;
}

// --------------------------------------------------------------------------------------------- meta

/** The record that every entry rewrites. `CatalogSummary` is the public part of it. */
export interface CatalogMeta extends Omit<CatalogSummary, 'digest'> {
  /** The index of the last applied entry. It only grows. */
  readonly lastIndex: LogIndex;
  /** The ordinals of the remembered requests: first inclusive, end exclusive. */
  readonly requestsFirst: number;
  readonly requestsEnd: number;
  /** When the oldest remembered request was applied. Undefined: no request is remembered. */
  readonly oldestRequestMs: number | undefined;
  /** The agreed feature level includes `guards`. It is repeated here to save apply a read for each entry. */
  readonly hasGuards: boolean;
  readonly digest: CatalogDigest;
}

export const EMPTY_META: CatalogMeta = {
  lastIndex: 0,
  committedTimeMs: 0,
  revision: 0,
  streams: { ACTIVE: 0, DELETED: 0, PURGING: 0, PURGED: 0 },
  purges: { DRAINING: 0, RUNNING: 0, RETRYING: 0, BLOCKED: 0 },
  purgesPaused: false,
  pausedByRestore: false,
  outdatedBecause: undefined,
  pause: undefined,
  bucketId: undefined,
  pausedStreams: 0,
  objectsDeletedTotal: 0,
  bytesDeletedTotal: 0,
  objectsSweptTotal: 0,
  bytesSweptTotal: 0,
  sessions: { OPEN: 0, EXPIRED: 0 },
  eventFloor: 0,
  requestsFirst: 0,
  requestsEnd: 0,
  oldestRequestMs: undefined,
  hasGuards: false,
  digest: { high: 0, low: 0 },
};

/** All fields except the digest, which is computed over these bytes (S7) and comes last. */
export function encodeMetaBody(meta: Omit<CatalogMeta, 'digest'>): Uint8Array {
  const writer = new BinaryWriter(96)
    .u8(meta.outdatedBecause !== undefined ? 9 : meta.pause !== undefined ? 8 : meta.hasGuards ? 7 : 6)
    .varint(meta.lastIndex)
    .varint(meta.committedTimeMs)
    .varint(meta.revision)
    .varint(meta.streams.ACTIVE)
    .varint(meta.streams.DELETED)
    .varint(meta.streams.PURGING)
    .varint(meta.streams.PURGED)
    .varint(meta.purges.RUNNING)
    .varint(meta.purges.RETRYING)
    .varint(meta.purges.BLOCKED)
    .bool(meta.purgesPaused)
    .varint(meta.objectsDeletedTotal)
    .varint(meta.bytesDeletedTotal)
    .varint(meta.eventFloor)
    .varint(meta.requestsFirst)
    .varint(meta.requestsEnd)
    .varint(meta.oldestRequestMs ?? 0)
    .varint(meta.sessions.OPEN)
    .varint(meta.sessions.EXPIRED)
    .varint(meta.objectsSweptTotal)
    .varint(meta.bytesSweptTotal)
    .varint(meta.pausedStreams)
    .bool(meta.pausedByRestore)
    .varint(meta.purges.DRAINING)
    .string(meta.bucketId ?? '');
  if (meta.outdatedBecause !== undefined) {
    text.write(writer, meta.outdatedBecause);
    writer.bool(meta.pause !== undefined);
  }
  if (meta.pause !== undefined) PAUSE.write(writer, meta.pause);
  return writer.finish();
}

export function encodeMeta(body: Uint8Array, digest: CatalogDigest): Uint8Array {
  return new BinaryWriter(body.length + 8).raw(body).u32(digest.high).u32(digest.low).finish();
}

/** Reads only the digest of an encoded meta record, which is its last field. */
export function decodeMetaDigest(bytes: Uint8Array): CatalogDigest {
  const reader = new BinaryReader(bytes.subarray(-8));
  return { high: reader.u32(), low: reader.u32() };
}

/** Throws DecodeError. */
export function decodeMeta(bytes: Uint8Array): CatalogMeta {
  const reader = new BinaryReader(bytes);
  const version = readVersion(reader, META_VERSION, 'catalog meta');
  // Every field is named here, and those at the end of the record are set below. Apply decodes this record for each batch, and
  // V8 is slow at each field that a literal adds to a spread object.
  const meta = {
    lastIndex: reader.varint(),
    committedTimeMs: reader.varint(),
    revision: reader.varint(),
    streams: {
      ACTIVE: reader.varint(),
      DELETED: reader.varint(),
      PURGING: reader.varint(),
      PURGED: reader.varint(),
    },
    purges: {
      DRAINING: 0,
      RUNNING: reader.varint(),
      RETRYING: reader.varint(),
      BLOCKED: reader.varint(),
    },
    purgesPaused: reader.bool(),
    objectsDeletedTotal: reader.varint(),
    bytesDeletedTotal: reader.varint(),
    eventFloor: reader.varint(),
    requestsFirst: reader.varint(),
    requestsEnd: reader.varint(),
    oldestRequestMs: unlessZero(reader.varint()),
    sessions: version >= 2 ? { OPEN: reader.varint(), EXPIRED: reader.varint() } : EMPTY_META.sessions,
    objectsSweptTotal: version >= 2 ? reader.varint() : 0,
    bytesSweptTotal: version >= 2 ? reader.varint() : 0,
    pausedStreams: version >= 3 ? reader.varint() : 0,
    pausedByRestore: version >= 4 && reader.bool(),
    outdatedBecause: EMPTY_META.outdatedBecause,
    pause: EMPTY_META.pause,
    bucketId: EMPTY_META.bucketId,
    hasGuards: version >= 7,
    digest: EMPTY_META.digest,
  };
  // If a request is remembered, 0 is its real time.
  if (meta.requestsFirst < meta.requestsEnd) meta.oldestRequestMs ??= 0;
  if (version >= 5) meta.purges.DRAINING = reader.varint();
  if (version >= 6) meta.bucketId = unlessEmpty(reader.string());
  if (version >= 9) meta.outdatedBecause = text.read(reader);
  if (version >= 9 ? reader.bool() : version === 8) meta.pause = PAUSE.read(reader);
  meta.digest = { high: reader.u32(), low: reader.u32() };
  reader.end();
  return meta;
}
