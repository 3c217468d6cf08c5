/**
 * Tells late uploads, which need no operator, from signs that somebody still wants a deleted stream. The last look before a purge and
 * the sweeps after it both decide by these rules. Pure.
 *
 * A node that was away uploads the events that it accepted before the delete, however late. Parseable puts each data file into the
 * folder of the minute of its events, so the key shows whether a file is such an upload. Of other objects only the time of the upload
 * is known, and therefore only a few of them are taken for late uploads.
 */
import { HOUR_MS, MINUTE_MS } from '../shared/time-units.js';
import { eventTimeMs, folderOfMinute } from './parseable/keys.js';
import { METADATA_FOLDER } from './parseable/stream-metadata.js';

/** Events still arrive for a moment after a delete, and the clocks of nodes differ. */
export const EVENT_MARGIN_MS = MINUTE_MS;
/** An object gets its time when its upload begins, or before its file is moved. The events in it may be this much older or newer. */
export const UPLOAD_MARGIN_MS = HOUR_MS;
/** One writer without a session can have so many uploads in flight. */
export const LATE_OBJECTS_MAX = 9;

/** Follows each sign of use that rests on a time which a node has put into a key or into metadata. */
export const OR_CLOCK = "(or a node's clock was ahead)";

/** Whether the key, `relative` to its prefix, shows the time of its events. */
export function hasEventTime(relative: string): boolean {
  return eventTimeMs(relative) !== undefined;
}

/** Whether nodes that have missed the delete write such keys: an ingest node uploads its staged files, and a query rewrites the schema. */
export function isFromLateNode(relative: string): boolean {
  return hasEventTime(relative) || (relative.startsWith(METADATA_FOLDER) && relative.endsWith('.schema'));
}

/** A node cannot write a manifest once the stream's metadata is gone. A copy has manifests, even if `cp web/*` has left out `.stream/`. */
export function isManifest(relative: string): boolean {
  return relative.endsWith('manifest.json');
}

/** Whether a node accepted the events of this file well after the delete. Events that are dated ahead count from their upload. */
export function hasNewEvents(relative: string, writtenMs: number, deletedMs: number): boolean {
  return Math.min(eventTimeMs(relative) ?? -Infinity, writtenMs) > deletedMs + EVENT_MARGIN_MS;
}

/** In key order, every file with new events comes after this key, which is relative to the prefix. */
export function newEventsStartAfter(deletedMs: number): string {
  return folderOfMinute(deletedMs + EVENT_MARGIN_MS);
}
