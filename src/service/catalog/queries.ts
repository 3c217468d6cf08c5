/**
 * Reads of the catalog. They are pure, use point reads, and work on any reader (the store, a view, an overlay).
 * Scans are ranges from `keys.ts`, which the node walks. `decodeStream` and `decodeEvent` decode the values.
 */
import { assertDefined } from '../../shared/assert.js';
import { formatDigest } from './digest.js';
import { currentKey, META_KEY, sessionKey, streamKey } from './keys.js';
import {
  decodeIncarnation,
  decodeMeta,
  decodeMetaDigest,
  decodeSession,
  decodeStream,
  EMPTY_META,
  type CatalogMeta,
} from './record-codec.js';
import { incarnationMismatch, streamNotFound } from './refusals.js';
import type {
  CatalogReader,
  CatalogSummary,
  Incarnation,
  Refusal,
  SessionId,
  SessionRecord,
  StreamRecord,
} from './types.js';

export { decodeEvent, decodeSession, decodeStream } from './record-codec.js';

export interface StreamSelector {
  readonly tenant: string;
  readonly name: string;
  /** Undefined: the current one. */
  readonly incarnation: Incarnation | undefined;
}

export type StreamAnswer =
  | { readonly ok: true; readonly stream: StreamRecord }
  | { readonly ok: false; readonly refusal: Refusal };

export function readMeta(reader: CatalogReader): CatalogMeta {
  const bytes = reader.get(META_KEY);
  return bytes === undefined ? EMPTY_META : decodeMeta(bytes);
}

/** The digest of `readSummary` alone, for callers that need nothing else after each batch. */
export function readDigest(reader: CatalogReader): string {
  const bytes = reader.get(META_KEY);
  return formatDigest(bytes === undefined ? EMPTY_META.digest : decodeMetaDigest(bytes));
}

export function readSummary(reader: CatalogReader): CatalogSummary {
  const meta = readMeta(reader);
  return {
    streams: meta.streams,
    purges: meta.purges,
    purgesPaused: meta.purgesPaused,
    pausedByRestore: meta.pausedByRestore,
    outdatedBecause: meta.outdatedBecause,
    pause: meta.pause,
    bucketId: meta.bucketId,
    pausedStreams: meta.pausedStreams,
    sessions: meta.sessions,
    committedTimeMs: meta.committedTimeMs,
    revision: meta.revision,
    eventFloor: meta.eventFloor,
    objectsDeletedTotal: meta.objectsDeletedTotal,
    bytesDeletedTotal: meta.bytesDeletedTotal,
    objectsSweptTotal: meta.objectsSweptTotal,
    bytesSweptTotal: meta.bytesSweptTotal,
    digest: formatDigest(meta.digest),
  };
}

/** Undefined: the session never existed, or it is gone because nothing of it can reach the store any more. */
export function readSession(reader: CatalogReader, id: SessionId): SessionRecord | undefined {
  const bytes = reader.get(sessionKey(id));
  return bytes === undefined ? undefined : decodeSession(bytes);
}

/** Undefined: the stream never existed, or is forgotten. */
export function readStreamByIncarnation(
  reader: CatalogReader,
  incarnation: Incarnation,
): StreamRecord | undefined {
  const bytes = reader.get(streamKey(incarnation));
  return bytes === undefined ? undefined : decodeStream(bytes);
}

/**
 * The current incarnation of a name: the ACTIVE one if there is one, otherwise the one that was created, adopted or undeleted last.
 * Undefined: the name is unknown, or that incarnation is forgotten.
 */
export function readCurrent(reader: CatalogReader, tenant: string, name: string): StreamRecord | undefined {
  const bytes = reader.get(currentKey(tenant, name));
  if (bytes === undefined) return undefined;
  const incarnation = decodeIncarnation(bytes);
  return assertDefined(
    readStreamByIncarnation(reader, incarnation),
    `current incarnation ${incarnation} has no record`,
  );
}

export function isNameActive(reader: CatalogReader, { tenant, name }: StreamSelector): boolean {
  return readCurrent(reader, tenant, name)?.state === 'ACTIVE';
}

/**
 * Finds an incarnation by name. With a number, it can be any incarnation of that name that is not forgotten.
 * Otherwise STREAM_NOT_FOUND, or INCARNATION_MISMATCH if the name has a current incarnation but not the requested one.
 */
export function readStream(reader: CatalogReader, selector: StreamSelector): StreamAnswer {
  const { tenant, name, incarnation } = selector;
  if (incarnation !== undefined) {
    const stream = readStreamByIncarnation(reader, incarnation);
    if (stream?.tenant === tenant && stream.name === name) return { ok: true, stream };
  }
  const current = readCurrent(reader, tenant, name);
  if (current === undefined) return { ok: false, refusal: streamNotFound(selector) };
  if (incarnation === undefined) return { ok: true, stream: current };
  return { ok: false, refusal: incarnationMismatch(selector, incarnation, current.incarnation) };
}
