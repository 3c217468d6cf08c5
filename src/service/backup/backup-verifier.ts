/**
 * Verifies the frames of a backup while they pass: their order, every checksum, the order of the records, their number, and the
 * digest of the catalog. Save, verify and restore all use it. A backup is complete only after its trailer.
 *
 * The checksums need no knowledge of the records. An older program can therefore save the backup of a newer cluster.
 */
import { createHash } from 'node:crypto';
import { crc32c } from 'node:zlib';
import { recoveryPhaseOf } from '../catalog/cluster/recovery.js';
import { CLUSTER_UID_KEY, GENERATION_KEY, LOST_REVISIONS_KEY, META_KEY } from '../catalog/keys.js';
import { readDigest, readMeta, readSummary } from '../catalog/queries.js';
import type { BackupChunk__Output } from '../../generated/sexton/v1/BackupChunk.js';
import type { BackupHeader__Output } from '../../generated/sexton/v1/BackupHeader.js';
import type { BackupResponse__Output } from '../../generated/sexton/v1/BackupResponse.js';
import type { BackupTrailer__Output } from '../../generated/sexton/v1/BackupTrailer.js';
import { unlessZero } from '../../shared/absent.js';
import { BACKUP_FORMAT } from './backup-frames.js';
import { assertDefined } from '../../shared/assert.js';
import { checkVersion, DecodeError, NewerVersionError } from '../../shared/binary.js';
import type { LogIndex, Term } from '../../shared/ids.js';
import { isPageKey, PAGE_SLOTS } from '../storage/history/page.js';
import { type CatalogRecord, decodeChunk, type SnapshotChunk } from '../storage/snapshot/chunk.js';

export interface BackupSummary {
  readonly clusterId: string;
  readonly index: LogIndex;
  readonly term: Term;
  readonly revision: number;
  readonly createTimeMs: number;
  /** The committed time. A copy of a member that was away is much older than its `createTimeMs`. Undefined: unknown. */
  readonly lastChangeTimeMs: number | undefined;
  /** The catalog was itself outdated, and its recovery was not finished. */
  readonly isOutdated: boolean;
  readonly memberAddresses: readonly string[];
  readonly recordCount: number;
  readonly byteCount: number;
  /** Of the data in all chunks, as hexadecimal digits. Two backups with the same value have the same content. */
  readonly sha256: string;
  /** Empty if this program cannot decode the records. */
  readonly streamCounts: Readonly<Record<string, number>>;
}

/** Records that exist once, and that the verification or a restore needs. */
const SINGLE_KEYS: ReadonlySet<number> = new Set(
  [META_KEY, CLUSTER_UID_KEY, GENERATION_KEY, LOST_REVISIONS_KEY].map(([first = 0]) => first),
);

/** The stream, its name, its place in listings, and the two nodes of a default prefix. */
const RECORDS_PER_STREAM = 5;

export class BackupVerifier {
  readonly #sha256 = createHash('sha256');
  readonly #single = new Map<number, Uint8Array>();
  #header: BackupHeader__Output | undefined;
  #summary: BackupSummary | undefined;
  #chunkCount = 0;
  #byteCount = 0;
  #recordCount = 0;
  /** A page counts as full. */
  #unpackedCount = 0;
  #lastKey: Uint8Array = new Uint8Array(0);
  #hasEnd = false;
  readonly #mayBeNewer: boolean;
  #undecodable: string | undefined;

  /** `mayBeNewer`: accept content that this program cannot decode, as long as every checksum matches. */
  constructor({ mayBeNewer = false }: { readonly mayBeNewer?: boolean } = {}) {
    this.#mayBeNewer = mayBeNewer;
  }

  /** Why only the checksums were verified. Undefined: the content was verified too. */
  get undecodable(): string | undefined {
    return this.#undecodable;
  }

  /** Returns the records of a chunk, and none for other frames. Throws DecodeError. */
  accept({ header, chunk, trailer }: BackupResponse__Output): readonly CatalogRecord[] {
    if (this.#summary !== undefined) throw new DecodeError('there is data after the end of the backup');
    if (header) this.#begin(header);
    else if (this.#header === undefined) throw new DecodeError('the backup does not begin with its header');
    else if (chunk) return this.#records(chunk, this.#header);
    else if (trailer) this.#end(trailer, this.#header);
    else throw new DecodeError('the backup contains an unknown frame');
    return [];
  }

  /** Only after the header. */
  get clusterId(): string {
    return assertDefined(this.#header, 'the backup has not begun').clusterId;
  }

  /** The records of the catalog that exist only once. Complete after the trailer. */
  get catalog(): { get(key: Uint8Array): Uint8Array | undefined } {
    return { get: ([first = 0]) => this.#single.get(first) };
  }

  /**
   * An estimate for progress displays, from the counters in the first record (`service/catalog/keys.ts` lists the records). The size in the
   * header is not suitable: it is that of the database's files, which are compressed and contain the log.
   */
  get recordsLeft(): number {
    const meta = this.#decode(() => readMeta(this.catalog), DecodeError);
    if (meta === undefined) return 0;
    const { streams, requestsFirst, requestsEnd, revision, eventFloor } = meta;
    const queued = streams.DELETED + streams.PURGING + streams.PURGED;
    const ofStreams = RECORDS_PER_STREAM * (streams.ACTIVE + queued) + queued;
    const total = ofStreams + 2 * (requestsEnd - requestsFirst) + Math.max(0, revision - eventFloor);
    return Math.max(0, total - this.#unpackedCount);
  }

  /** Throws DecodeError if the trailer is missing. */
  assertComplete(): void {
    if (this.#summary === undefined)
      throw new DecodeError('the backup is incomplete: it ends before its trailer');
  }

  /** Only after the trailer. */
  get summary(): BackupSummary {
    return assertDefined(this.#summary, 'the backup is not complete');
  }

  /** Undefined: this or an earlier part threw a `tolerated` error, and the backup may be of a newer version. */
  #decode<T>(read: () => T, tolerated: typeof DecodeError): T | undefined {
    if (this.#undecodable !== undefined) return undefined;
    try {
      return read();
    } catch (error) {
      if (!this.#mayBeNewer || !(error instanceof tolerated)) throw error;
      this.#undecodable = error.message;
      return undefined;
    }
  }

  #begin(header: BackupHeader__Output): void {
    if (this.#header !== undefined) throw new DecodeError('the backup has two headers');
    checkVersion(header.formatVersion, BACKUP_FORMAT, 'the backup');
    this.#header = header;
  }

  #records({ sequence, data, checksum }: BackupChunk__Output, { index }: BackupHeader__Output) {
    this.#chunkCount++;
    const place = `chunk ${this.#chunkCount} of the backup`;
    if (sequence !== this.#chunkCount)
      throw new DecodeError(`${place} is missing: chunk ${sequence} follows`);
    if (crc32c(data) !== checksum) throw new DecodeError(`${place}: its checksum does not match`);
    this.#sha256.update(data);
    this.#byteCount += data.length;
    const chunk: SnapshotChunk | undefined = this.#decode(() => decodeChunk(data), NewerVersionError);
    if (chunk === undefined) return [];
    if (chunk.snapshotIndex !== index || chunk.sequence !== sequence - 1 || this.#hasEnd)
      throw new DecodeError(`${place} belongs to another backup`);
    const { content } = chunk;
    if (content.kind === 'end') {
      this.#hasEnd = true;
      return [];
    }
    for (const [key, value] of content.records) {
      if (Buffer.compare(this.#lastKey, key) >= 0)
        throw new DecodeError(`${place}: its records are not in order`);
      this.#lastKey = key;
      this.#unpackedCount += isPageKey(key) ? PAGE_SLOTS : 1;
      const [first = 0] = key;
      if (key.length === 1 && SINGLE_KEYS.has(first)) this.#single.set(first, Uint8Array.from(value));
    }
    this.#recordCount += content.records.length;
    return content.records;
  }

  #end(trailer: BackupTrailer__Output, header: BackupHeader__Output): void {
    const sha256 = this.#sha256.digest();
    const hasAllRecords = this.#hasEnd && trailer.recordCount === this.#recordCount;
    if (
      (!hasAllRecords && this.#undecodable === undefined) ||
      trailer.byteCount !== this.#byteCount ||
      !sha256.equals(trailer.sha256)
    )
      throw new DecodeError('the content of the backup does not match its trailer');
    // A newer version may append fields to a record without a new format version.
    const content = this.#decode(() => readSummary(this.catalog), DecodeError);
    const { clusterId, index, term, revision, createTime, members, digest } = header;
    if (content && (readDigest(this.catalog) !== digest.toString('hex') || content.revision !== revision))
      throw new DecodeError('the content of the backup does not match its header');
    this.#summary = {
      clusterId,
      index,
      term,
      revision,
      createTimeMs: createTime === null ? 0 : createTime.seconds * 1000 + Math.floor(createTime.nanos / 1e6),
      lastChangeTimeMs: unlessZero(content?.committedTimeMs),
      isOutdated: content !== undefined && recoveryPhaseOf(content) !== 'none',
      memberAddresses: members.map(({ address }) => address),
      recordCount: trailer.recordCount,
      byteCount: this.#byteCount,
      sha256: sha256.toString('hex'),
      streamCounts: content?.streams ?? {},
    };
  }
}
