/**
 * Finds the owner of a prefix, the owner above it, and whether anything is owned below it. For code that reads a bucket and needs
 * to know to which stream a prefix belongs. Point reads only; for `below`, the caller scans a range.
 */
import { laterOf } from '../shared/absent.js';
import { readLostRevisions, type LostRevisions } from './after-restore.js';
import { prefixKey, streamKey, type CatalogRange } from './keys.js';
import { ancestorsOf } from './ownership.js';
import { decodePrefixNode, decodeStream } from './record-codec.js';
import type { CatalogReader, Incarnation, StreamRecord } from './types.js';

export interface PrefixOwnership {
  /** The owner of exactly this prefix, or its last owner if that is PURGED. Undefined: none is remembered. */
  readonly owner: StreamRecord | undefined;
  /** The owner of the nearest prefix above. An owner that is not PURGED is preferred. */
  readonly above: StreamRecord | undefined;
  /** Number of streams that are not PURGED and own a prefix below this one. */
  readonly ownedBelow: number;
  /** P11: no stream may own the prefix before this time. Undefined: no fence is remembered. */
  readonly fencedUntilMs: number | undefined;
  /** Streams with these incarnations are unknown to the catalog, and may be alive. */
  readonly lostRevisions: readonly LostRevisions[];
}

export function readPrefix(reader: CatalogReader, prefix: string): PrefixOwnership {
  const own = nodeOf(reader, prefix);
  let fencedUntilMs = laterOf(own?.fencedUntilMs, own?.belowFencedUntilMs);
  let above: StreamRecord | undefined;
  for (const ancestor of ancestorsOf(prefix)) {
    const node = nodeOf(reader, ancestor);
    if (node === undefined) continue;
    fencedUntilMs = laterOf(fencedUntilMs, node.fencedUntilMs);
    const owner = ownerOf(reader, node.owner);
    if (owner !== undefined && (above === undefined || above.state === 'PURGED')) above = owner;
  }
  return {
    owner: ownerOf(reader, own?.owner),
    above,
    ownedBelow: own?.ownedBelow ?? 0,
    fencedUntilMs,
    lostRevisions: readLostRevisions(reader),
  };
}

/** All prefixes in the catalog strictly below this one, which ends in `/`. */
export function prefixesBelow(prefix: string): CatalogRange {
  const key = prefixKey(prefix);
  const lt = key.slice();
  // The byte after `/`: every key that starts with the prefix sorts before it.
  lt[lt.length - 1] = (lt[lt.length - 1] ?? 0) + 1;
  const gte = new Uint8Array(key.length + 1);
  gte.set(key);
  return { gte, lt };
}

function nodeOf(reader: CatalogReader, prefix: string): ReturnType<typeof decodePrefixNode> | undefined {
  const bytes = reader.get(prefixKey(prefix));
  return bytes === undefined ? undefined : decodePrefixNode(bytes);
}

function ownerOf(reader: CatalogReader, incarnation: Incarnation | undefined): StreamRecord | undefined {
  if (incarnation === undefined) return undefined;
  const bytes = reader.get(streamKey(incarnation));
  return bytes === undefined ? undefined : decodeStream(bytes);
}
