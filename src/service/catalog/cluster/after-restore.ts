/**
 * The state of a cluster that was restored from a backup. The restore changes the backup's catalog on every member alike, before
 * the first start. Therefore no leader ever leads without these changes. A command proposed after the start could not guarantee
 * that.
 *
 * - P10: the catalog is outdated, so purges are paused and writers wait (`recovery.ts`).
 * - Revisions continue far above those of the backup, because the old cluster has assigned more of them after it. Otherwise a new
 *   stream could get the incarnation, and with it the prefix, of a stream that the backup does not contain.
 * - An operator's decision to discard new writes is taken back. It was about the objects of that time, and a later stream may have
 *   written below the prefix since.
 * - To clients that knew the old cluster, the restored one is a different cluster. The old uid is removed here, and the members
 *   agree on a new one in their first start.
 */
import { BinaryReader, BinaryWriter, readVersion } from '../../../shared/binary.js';
import { asRevision, type LogIndex } from '../../../shared/ids.js';
import { CLUSTER_UID_KEY, KEY_SPACE, LOST_REVISIONS_KEY, META_KEY } from '../keys.js';
import { readMeta } from '../queries.js';
import { decodeStream, encodeMeta, encodeMetaBody, encodeStream } from '../record-codec.js';
import type { CatalogReader, CatalogWrite, Revision, StreamRecord } from '../types.js';

/** More entries than any cluster writes in its life. A safe integer has room for 9,000 restores. */
const REVISIONS_PER_RESTORE = 1e12;
/** Of more ranges, the oldest ones are merged. */
const RANGES_MAX = 64;
const VERSION = 1;

/** Revisions of the old cluster that the catalog does not know: after the backup, up to the restore. Empty for a resume. */
export interface LostRevisions {
  readonly after: Revision;
  readonly upTo: Revision;
}

/** The log of a restored cluster begins after this index. `highest`: the highest revision that was ever assigned, if known. */
export function firstIndexAfterRestore(highest: LogIndex): LogIndex {
  return (Math.floor(highest / REVISIONS_PER_RESTORE) + 1) * REVISIONS_PER_RESTORE;
}

/** The records that replace those of the backup. `index`: where the log of the restored cluster begins. */
export function writesAfterRestore(restored: CatalogReader, index: LogIndex): readonly CatalogWrite[] {
  const meta = readMeta(restored);
  const body = encodeMetaBody({
    ...meta,
    lastIndex: index,
    revision: asRevision(index),
    // See isKeptByRestore.
    eventFloor: asRevision(index),
    purgesPaused: true,
    pausedByRestore: true,
    outdatedBecause: undefined,
  });
  return [
    // The digest of the applied entries is kept: all members start from here, and compare their digests (S7).
    { key: META_KEY, value: encodeMeta(body, meta.digest) },
    { key: CLUSTER_UID_KEY, value: undefined },
    lostRevisionsWrite(restored, { after: asRevision(meta.lastIndex), upTo: asRevision(index) }),
  ];
}

/** Nobody can watch the old cluster's events, and the history would not be trimmed across the gap of revisions. */
export function isKeptByRestore(key: Uint8Array): boolean {
  return key[0] !== KEY_SPACE.EVENT;
}

/** The value that a kept record has in the restored cluster. `backup`: needs only the meta record. */
export function valueAfterRestore(backup: CatalogReader, key: Uint8Array, value: Uint8Array): Uint8Array {
  if (key[0] !== KEY_SPACE.STREAM) return value;
  const stream = decodeStream(value);
  // Programs without the feature `guards` can restore an older backup too, and all members must begin with the same bytes.
  if (stream.state === 'PURGED' || !stream.purge.discardNewWrites || !readMeta(backup).hasGuards)
    return value;
  const purge = { ...stream.purge, discardNewWrites: false, discardsDotFolders: undefined };
  return encodeStream({ ...stream, purge });
}

/** Ascending. Empty: the catalog has never been through a recovery. */
export function readLostRevisions(reader: CatalogReader): readonly LostRevisions[] {
  const bytes = reader.get(LOST_REVISIONS_KEY);
  return bytes === undefined ? [] : decodeLostRevisions(bytes);
}

/** Throws DecodeError. */
export function decodeLostRevisions(bytes: Uint8Array): readonly LostRevisions[] {
  const input = new BinaryReader(bytes);
  readVersion(input, VERSION, 'lost revisions');
  const ranges: LostRevisions[] = [];
  while (input.remaining > 0) ranges.push({ after: input.varint(), upTo: input.varint() });
  return ranges;
}

export function lostRevisionsWrite(reader: CatalogReader, added: LostRevisions): CatalogWrite {
  return { key: LOST_REVISIONS_KEY, value: encodeLostRevisions([...readLostRevisions(reader), added]) };
}

function encodeLostRevisions(ranges: readonly LostRevisions[]): Uint8Array {
  const [first, ...rest] = ranges;
  // A merged range also contains known revisions. That only makes an audit more careful.
  const kept =
    first === undefined || ranges.length <= RANGES_MAX
      ? ranges
      : [{ after: first.after, upTo: rest[0]?.upTo ?? first.upTo }, ...rest.slice(1)];
  const writer = new BinaryWriter(1 + 16 * kept.length).u8(VERSION);
  for (const { after, upTo } of kept) writer.varint(after).varint(upTo);
  return writer.finish();
}

// ---------------------------------------------------------------------------- inherited tombstones

// The catalog does not contain what happened to these streams next. That stays true after the recovery is finished.

/** The old cluster may have finished the purge and assigned the prefix again. A default prefix is never assigned again. */
export function mayHaveLostSuccessor(stream: StreamRecord, lost: readonly LostRevisions[]): boolean {
  return stream.prefixReusable && stream.state !== 'ACTIVE' && isFromBackup(stream, lost);
}

/** The old cluster may have undeleted the stream, whatever its prefix. Past the point of no return it could not. */
export function mayHaveLostUndelete(stream: StreamRecord, lost: readonly LostRevisions[]): boolean {
  return stream.state === 'DELETED' && isFromBackup(stream, lost);
}

function isFromBackup(stream: StreamRecord, lost: readonly LostRevisions[]): boolean {
  const deletedAt = stream.tombstoneRevision ?? stream.incarnation;
  return lost.some(({ upTo }) => deletedAt <= upTo);
}
