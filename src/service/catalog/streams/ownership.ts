/**
 * C1: the prefixes of two streams that are not PURGED never overlap: they are not equal, and neither contains the other. The check
 * needs only point reads of *nodes*. There is one node for each `/`-terminated prefix that is owned, or that contains an owned
 * prefix.
 *
 *   a/          ownedBelow 2
 *   a/b/        owner 17           ab/ does not overlap a/: only whole segments count
 *   a/c/        ownedBelow 1
 *   a/c/d/      owner 23
 *
 * A new prefix is free under three conditions: its own node has no live owner (not equal), no ancestor's node has one (not inside
 * another), and nothing is owned below it (contains no other). This needs one read for each segment.
 *
 * P11: a purged prefix stays fenced until its reusable_after, because a delete request that a paused leader signed may arrive until
 * then. The fence applies to the prefix, to prefixes above it (belowFencedUntilMs) and to prefixes below it, for default and for
 * caller-chosen prefixes. Forgetting a stream removes its fence, and is allowed only after the fence has passed.
 */
import { laterOf } from '../../../shared/absent.js';
import { assert, assertDefined } from '../../../shared/assert.js';
import { asRevision } from '../../../shared/ids.js';
import { isThrowawayFolder } from '../../../shared/vocabulary/throwaway.js';
import { type LostRevisions, readLostRevisions } from '../cluster/after-restore.js';
import { recoveryPhaseOf } from '../cluster/recovery.js';
import { readGuards } from '../guards/state.js';
import { type CatalogRange, prefixKey } from '../keys.js';
import { TIME_MS_MAX } from '../limits.js';
import { readMeta, readStreamByIncarnation } from '../queries.js';
import { decodePrefixNode, encodePrefixNode, type PrefixNode } from '../record-codec.js';
import { describeName, timeText } from '../refusals.js';
import type { CatalogReader, CatalogWrite, Incarnation, Refusal, StreamRecord } from '../types.js';
import { purgeEndOf } from './milestones.js';

const FREE_NODE: PrefixNode = {
  owner: undefined,
  ownerLive: false,
  fencedUntilMs: undefined,
  ownedBelow: 0,
  belowFencedUntilMs: undefined,
};

/** `a/b/c/` gives `a/`, `a/b/`. */
export function ancestorsOf(prefix: string): string[] {
  const ancestors: string[] = [];
  for (let at = prefix.indexOf('/'); at >= 0 && at < prefix.length - 1; at = prefix.indexOf('/', at + 1)) {
    ancestors.push(prefix.slice(0, at + 1));
  }
  return ancestors;
}

export interface PrefixClaim {
  readonly tenant: string;
  readonly name: string;
  readonly incarnation: Incarnation;
  readonly prefix: string;
}

export type PrefixAnswer =
  | { readonly ok: true; readonly writes: readonly CatalogWrite[] }
  | { readonly ok: false; readonly refusal: Refusal };

/**
 * Makes `claim.incarnation` the owner, or refuses. PURGE_PENDING means that the prefix will become free with time: the owner of an
 * equal prefix, or a stream of the same name above it, is DELETED or PURGING, or a fence has not passed. Otherwise PREFIX_OVERLAP.
 */
export function acquirePrefix(reader: CatalogReader, claim: PrefixClaim, nowMs: number): PrefixAnswer {
  const own = readNode(reader, claim.prefix);
  if (own.ownerLive) return overlapWith(reader, claim, liveOwnerOf(own), 'equal');
  if (isFenced(own.fencedUntilMs, nowMs)) return fenced(claim, claim.prefix, own.fencedUntilMs);

  const ancestors = ancestorsOf(claim.prefix).map((prefix) => ({ prefix, node: readNode(reader, prefix) }));
  for (const { prefix, node } of ancestors) {
    if (node.ownerLive) return overlapWith(reader, claim, liveOwnerOf(node), 'above');
    if (isFenced(node.fencedUntilMs, nowMs)) return fenced(claim, prefix, node.fencedUntilMs);
  }

  if (own.ownedBelow > 0) {
    const message = `prefix '${claim.prefix}' contains ${own.ownedBelow} prefix(es) that other streams own`;
    return { ok: false, refusal: { reason: 'PREFIX_OVERLAP', message, metadata: { prefix: claim.prefix } } };
  }
  if (isFenced(own.belowFencedUntilMs, nowMs)) return fenced(claim, claim.prefix, own.belowFencedUntilMs);

  const writes = ancestors.map(({ prefix, node }) =>
    writeNode(prefix, { ...node, ownedBelow: node.ownedBelow + 1 }, nowMs),
  );
  writes.push(
    writeNode(
      claim.prefix,
      { ...own, owner: claim.incarnation, ownerLive: true, fencedUntilMs: undefined },
      nowMs,
    ),
  );
  return { ok: true, writes };
}

/** At markPurged: the stream no longer lives here, but no other stream may own the prefix until `reusableAfterMs`. */
export function releasePrefix(
  reader: CatalogReader,
  stream: StreamRecord,
  reusableAfterMs: number,
  nowMs: number,
): CatalogWrite[] {
  const own = readNode(reader, stream.prefix);
  assert(
    own.ownerLive && own.owner === stream.incarnation,
    () => `C1: ${stream.incarnation} does not own its prefix`,
  );
  const writes = ancestorsOf(stream.prefix).map((prefix) => {
    const node = readNode(reader, prefix);
    assert(node.ownedBelow > 0, () => `C1: nothing is owned below '${prefix}'`);
    const belowFencedUntilMs = laterOf(node.belowFencedUntilMs, reusableAfterMs);
    return writeNode(prefix, { ...node, ownedBelow: node.ownedBelow - 1, belowFencedUntilMs }, nowMs);
  });
  writes.push(writeNode(stream.prefix, { ...own, ownerLive: false, fencedUntilMs: reusableAfterMs }, nowMs));
  return writes;
}

/** P11, for a sweep: no stream may own the prefix until `untilMs`. The stream is PURGED and {@link maySweepPrefix} holds. */
export function fencePrefix(
  reader: CatalogReader,
  stream: StreamRecord,
  untilMs: number,
  nowMs: number,
): CatalogWrite[] {
  const writes = ancestorsOf(stream.prefix).map((prefix) => {
    const node = readNode(reader, prefix);
    const belowFencedUntilMs = laterOf(node.belowFencedUntilMs, untilMs);
    return writeNode(prefix, { ...node, belowFencedUntilMs }, nowMs);
  });
  const own = readNode(reader, stream.prefix);
  writes.push(writeNode(stream.prefix, { ...own, fencedUntilMs: untilMs }, nowMs));
  return writes;
}

/** At forgetStream: removes the last traces, unless another incarnation has taken over the prefix since. */
export function forgetPrefix(reader: CatalogReader, stream: StreamRecord, nowMs: number): CatalogWrite[] {
  assert(
    purgeEndOf(stream).reusableAfterMs <= nowMs,
    () => `P11: ${stream.incarnation} is forgotten before its fence`,
  );
  const writes: CatalogWrite[] = [];
  for (const prefix of [...ancestorsOf(stream.prefix), stream.prefix]) {
    const node = readNode(reader, prefix);
    const isOwner = node.owner === stream.incarnation;
    // Every rewrite drops fences that have passed. When the last of the streams with a fence is forgotten, the fence has passed,
    // so no node outlives its streams.
    if (isOwner || (node.belowFencedUntilMs !== undefined && node.belowFencedUntilMs <= nowMs)) {
      writes.push(
        writeNode(prefix, isOwner ? { ...node, owner: undefined, fencedUntilMs: undefined } : node, nowMs),
      );
    }
  }
  return writes;
}

/**
 * P8: whether a stream that is not PURGED owns a prefix equal to `prefix`, above it or below it. While one does, `prefix` must
 * not be swept.
 */
export function isPrefixInUse(reader: CatalogReader, prefix: string): boolean {
  const own = readNode(reader, prefix);
  return (
    own.ownerLive ||
    own.ownedBelow > 0 ||
    ancestorsOf(prefix).some((above) => readNode(reader, above).ownerLive)
  );
}

/**
 * P8: whether objects below the prefix of this PURGED stream may be deleted as its own. They may not while the prefix is in use,
 * nor after a later incarnation of the prefix has been purged: then that incarnation's sweeps are responsible for them.
 * Nor may they in a throwaway folder, which a new stream can use at any moment.
 */
export function maySweepPrefix(reader: CatalogReader, { prefix, incarnation }: StreamRecord): boolean {
  if (isThrowawayFolder(readGuards(reader).throwawayPrefixes, prefix)) return false;
  return readNode(reader, prefix).owner === incarnation && !isPrefixInUse(reader, prefix);
}

function isFenced(untilMs: number | undefined, nowMs: number): untilMs is number {
  return untilMs !== undefined && untilMs > nowMs;
}

function readNode(reader: CatalogReader, prefix: string): PrefixNode {
  const bytes = reader.get(prefixKey(prefix));
  return bytes === undefined ? FREE_NODE : decodePrefixNode(bytes);
}

function writeNode(prefix: string, node: PrefixNode, nowMs: number): CatalogWrite {
  const current: PrefixNode = {
    ...node,
    fencedUntilMs: isFenced(node.fencedUntilMs, nowMs) ? node.fencedUntilMs : undefined,
    belowFencedUntilMs: isFenced(node.belowFencedUntilMs, nowMs) ? node.belowFencedUntilMs : undefined,
  };
  const isFree =
    current.owner === undefined && current.ownedBelow === 0 && current.belowFencedUntilMs === undefined;
  return { key: prefixKey(prefix), value: isFree ? undefined : encodePrefixNode(current) };
}

function overlapWith(
  reader: CatalogReader,
  claim: PrefixClaim,
  owner: Incarnation,
  where: 'equal' | 'above',
): PrefixAnswer {
  const stream = assertDefined(ownerOf(reader, owner), `C1: prefix owner ${owner} has no record`);
  const isSameName = stream.tenant === claim.tenant && stream.name === claim.name;
  const willPass = stream.state !== 'ACTIVE' && (where === 'equal' || isSameName);
  const message =
    `prefix '${claim.prefix}' ${where === 'equal' ? 'is owned by' : `lies inside '${stream.prefix}' of`} ` +
    `stream ${describeName(stream)}, incarnation ${stream.incarnation}, which is ${stream.state}`;
  const metadata = {
    prefix: claim.prefix,
    owner_tenant: stream.tenant,
    owner_name: stream.name,
    owner_incarnation: String(stream.incarnation),
    owner_state: stream.state,
    owner_prefix: stream.prefix,
  };
  return { ok: false, refusal: { reason: willPass ? 'PURGE_PENDING' : 'PREFIX_OVERLAP', message, metadata } };
}

function fenced(claim: PrefixClaim, where: string, untilMs: number): PrefixAnswer {
  if (untilMs >= TIME_MS_MAX) {
    const message =
      `prefix '${claim.prefix}' is never used again: '${where}' or a prefix below it was purged in an object store that ` +
      `neither refuses a delete request for its age nor honours conditions, so that a late one could hit new objects; ` +
      `choose a prefix that does not overlap it`;
    const metadata = { prefix: claim.prefix, reusable: 'never' };
    return { ok: false, refusal: { reason: 'PREFIX_OVERLAP', message, metadata } };
  }
  const message =
    `prefix '${claim.prefix}' cannot be owned yet: '${where}' or a prefix below it was purged a short while ago, ` +
    `and delete requests for it may still arrive at the store until ${timeText(untilMs)}`;
  const metadata = { prefix: claim.prefix, reusable_after_ms: String(untilMs) };
  return { ok: false, refusal: { reason: 'PURGE_PENDING', message, metadata } };
}

function liveOwnerOf({ owner }: PrefixNode): Incarnation {
  return assertDefined(owner, 'C1: a live prefix has no owner');
}

// ----------------------------------------------------------------------------------------- queries

// For code that reads a bucket and needs to know to which stream a prefix belongs. Point reads only; for the prefixes below, the
// caller scans a range.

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
  /** The catalog is outdated, and no writer has used it yet. */
  readonly areWritersWaiting?: boolean;
  /** P16: the policy leaves this folder to Parseable, and no stream owns a part of it. In a recovery, the catalog may have lost such a stream. */
  readonly isThrowaway?: true;
}

/** Until a recovery is finished, every numbered folder without a record may be a stream. */
const ANY_REVISION: LostRevisions = { after: asRevision(0), upTo: asRevision(Number.MAX_SAFE_INTEGER) };

export function readPrefix(reader: CatalogReader, prefix: string): PrefixOwnership {
  const own = readNode(reader, prefix);
  let fencedUntilMs = laterOf(own.fencedUntilMs, own.belowFencedUntilMs);
  let above: StreamRecord | undefined;
  for (const ancestor of ancestorsOf(prefix)) {
    const node = readNode(reader, ancestor);
    fencedUntilMs = laterOf(fencedUntilMs, node.fencedUntilMs);
    const owner = ownerOf(reader, node.owner);
    if (owner !== undefined && (above === undefined || above.state === 'PURGED')) above = owner;
  }
  const phase = recoveryPhaseOf(readMeta(reader));
  // From the resume on, the stored ranges show whether an owner's delete is inherited.
  const mayLackAny = phase === 'writersWait' || (phase === 'unfinished' && own.owner === undefined);
  const isThrowaway =
    phase === 'none' &&
    isThrowawayFolder(readGuards(reader).throwawayPrefixes, prefix) &&
    !isPrefixInUse(reader, prefix);
  return {
    owner: ownerOf(reader, own.owner),
    above,
    ownedBelow: own.ownedBelow,
    fencedUntilMs,
    lostRevisions: mayLackAny ? [ANY_REVISION] : readLostRevisions(reader),
    areWritersWaiting: phase === 'writersWait',
    ...(isThrowaway && { isThrowaway }),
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

function ownerOf(reader: CatalogReader, incarnation: Incarnation | undefined): StreamRecord | undefined {
  return incarnation === undefined ? undefined : readStreamByIncarnation(reader, incarnation);
}
