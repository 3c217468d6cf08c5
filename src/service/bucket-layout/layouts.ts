/** Chooses the layout of a stream, a prefix or a key. Pure. */
import type { BucketLayout, KeyOwner } from './bucket-layout.js';
import { CAUTIOUS_KEYS, DEFAULT_LAYOUT, incarnationAt } from './default-layout.js';
import { PARSEABLE_LAYOUT } from './parseable/layout.js';
import { isHidden } from './segments.js';

export { endsInIncarnation } from './default-layout.js';

/** The layout of a system that chooses its own prefixes. A bucket has it if `deployment.key` exists. */
export const WRITER_LAYOUT = PARSEABLE_LAYOUT;

/** A prefix that fits no layout is treated like a default prefix: nothing is known about its writer. */
export function layoutOf({ tenant, name, prefix }: KeyOwner): BucketLayout {
  const isWriters =
    prefix === WRITER_LAYOUT.defaultPrefix(tenant, name) ||
    (incarnationAt(prefix) === undefined && WRITER_LAYOUT.streamAt(prefix) !== undefined);
  return isWriters ? WRITER_LAYOUT : DEFAULT_LAYOUT;
}

/** The stream that a prefix denotes by either layout, with or without a tenant. Undefined: none. */
export function nameOfPrefix(prefix: string): KeyOwner | undefined {
  return (incarnationAt(prefix) === undefined ? WRITER_LAYOUT : DEFAULT_LAYOUT).streamAt(prefix);
}

/** The owner of a key, judged only by its form: a prefix of either layout, followed by log data. Undefined: none. */
export function ownerByLooks(key: string): KeyOwner | undefined {
  const prefix = isHidden(key) ? undefined : CAUTIOUS_KEYS.prefixByLooks(key);
  return prefix === undefined ? undefined : nameOfPrefix(prefix);
}

/** Why the catalog must not own this prefix in a bucket that the writer uses. Undefined: it may. */
export function internalPrefixNote(prefix: string): string | undefined {
  const name = WRITER_LAYOUT.streamAt(prefix)?.name;
  return name !== undefined && WRITER_LAYOUT.deployment.isInternalStream(name)
    ? `'${prefix}' is an internal stream of Parseable, which Sexton never adopts or purges`
    : undefined;
}

/** Below it, a writer marks the prefixes that it is deleting itself. */
export const MARKERS_FOLDER = WRITER_LAYOUT.deployment.deletionsFolder;

/**
 * The streams whose marker has this key, without the writer's internal ones. There can be two, because a marker's folder may lack the
 * encoding of its prefix.
 */
export function streamsMarkedBy(key: string): readonly KeyOwner[] {
  const { deployment } = WRITER_LAYOUT;
  const named = WRITER_LAYOUT.streamAt(key.slice(MARKERS_FOLDER.length, key.lastIndexOf('/') + 1));
  if (named === undefined || deployment.isInternalStream(named.name)) return [];
  return [...new Set([named.prefix, WRITER_LAYOUT.defaultPrefix(named.tenant, named.name)])]
    .filter((prefix) => deployment.deletionMarkerKeys(prefix).includes(key))
    .map((prefix) => ({ ...named, prefix }));
}
