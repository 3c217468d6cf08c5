/**
 * The names that a distributed Parseable accepts, but cannot serve. Pure.
 *
 * Its store client encodes each character outside ASCII in a key. A query node lists the metadata of a stream, and encodes the listed keys
 * again when it fetches them, so it finds neither schemas nor snapshots. An ingest node of Parseable 3 uploads nothing until the query
 * node has agreed to the schema. All other characters that the client encodes are not valid in a name.
 */
import { nameOf, type StreamKey } from './stream-key.js';

export const UNUSABLE_NAME_CAUSE =
  'a distributed Parseable cannot read the metadata of a name outside ASCII, so such events never become available to queries';

/** The tenant is a part of the keys too. */
export function isUnusableWhenDistributed(stream: StreamKey): boolean {
  return /\P{ASCII}/u.test(nameOf(stream));
}
