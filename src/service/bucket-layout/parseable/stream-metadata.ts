/**
 * The metadata that Parseable writes beside a stream's data, and the part of it that shows which incarnation of the stream it
 * belongs to. Pure.
 *
 *   <prefix>.stream/.stream.json                     the query node's copy
 *   <prefix>.stream/.ingestor.<node>.stream.json     one for each ingest node
 *   <prefix>.stream.json                             in versions without that folder
 *
 * For Parseable a stream exists exactly if one of these objects exists. Each node writes its object before it uploads its
 * first event. A node that loads a stream again copies an existing object, including `created-at`. It creates a new one,
 * with a new `created-at`, only if it finds no object to copy.
 */
import type { StreamMetadata } from '../bucket-layout.js';

/** The folder of a stream's metadata, below its prefix. */
export const METADATA_FOLDER = '.stream/';
/** The metadata key in versions without that folder. */
export const OLD_STREAM_JSON = '.stream.json';
/** The common beginning of a stream's metadata keys, below the prefix of the stream. */
export const METADATA_KEYS_PREFIX = '.stream';

/** Whether the key, `relative` to the prefix, makes a stream exist. */
export function isStreamJson(relative: string): boolean {
  if (relative === OLD_STREAM_JSON) return true;
  if (!relative.startsWith(METADATA_FOLDER)) return false;
  const file = relative.slice(METADATA_FOLDER.length);
  return !file.includes('/') && file.endsWith('stream.json');
}

export function isManifest(relative: string): boolean {
  return relative.endsWith('manifest.json');
}

/**
 * Whether Parseable writes the same key, `relative` to the prefix, again in a later incarnation of the stream. Metadata, schemas and
 * the manifests of a day have the same names in every incarnation. The names of parquet files contain a ULID.
 */
export function isRecurringKey(relative: string): boolean {
  return relative.startsWith(METADATA_KEYS_PREFIX) || relative === '.schema' || isManifest(relative);
}

/** Undefined: not JSON, not an object, or without a readable time of creation. */
export function parseStreamMetadata(bytes: Uint8Array): StreamMetadata | undefined {
  let json: unknown;
  try {
    json = JSON.parse(new TextDecoder('utf-8', { fatal: true }).decode(bytes));
  } catch {
    return undefined;
  }
  if (typeof json !== 'object' || json === null) return undefined;
  const { 'created-at': created, 'first-event-at': first } = json as Record<string, unknown>;
  const createdMs = timeOf(created);
  if (createdMs === undefined) return undefined;
  if (first === undefined || first === null) return { createdMs, firstEventMs: undefined };
  const firstEventMs = timeOf(first);
  return firstEventMs === undefined ? undefined : { createdMs, firstEventMs };
}

/** RFC 3339, with any number of decimals. Other formats that `Date` would guess are rejected. */
export function timeOf(value: unknown): number | undefined {
  if (typeof value !== 'string') return undefined;
  const match = /^(\d{4}-\d{2}-\d{2}[T ]\d{2}:\d{2}:\d{2})(\.\d+)?(Z|[+-]\d{2}:\d{2})$/i.exec(value);
  if (match === null) return undefined;
  const millis = (match[2] ?? '').slice(0, 4);
  const timeMs = Date.parse(
    `${(match[1] ?? '').replace(' ', 'T')}${millis}${(match[3] ?? '').toUpperCase()}`,
  );
  return Number.isNaN(timeMs) ? undefined : timeMs;
}
