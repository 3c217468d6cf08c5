/**
 * Verifies the frames of a backup while they pass: their order, every checksum, the order of the records, their number, and the
 * digest of the catalog. Save, verify and restore all use it. A backup is complete only after its trailer.
 */
import { createHash } from 'node:crypto';
import { crc32c } from '@node-rs/crc32';
import { CLUSTER_UID_KEY, LOST_REVISIONS_KEY, META_KEY } from '../catalog/keys.js';
import { readDigest, readMeta, readSummary } from '../catalog/queries.js';
import type { BackupChunk__Output } from '../generated/sexton/v1/BackupChunk.js';
import type { BackupHeader__Output } from '../generated/sexton/v1/BackupHeader.js';
import type { BackupResponse__Output } from '../generated/sexton/v1/BackupResponse.js';
import type { BackupTrailer__Output } from '../generated/sexton/v1/BackupTrailer.js';
import { BACKUP_FORMAT } from './backup-frames.js';
import { assertDefined } from '../shared/assert.js';
import { checkVersion, DecodeError } from '../shared/binary.js';
import type { LogIndex, Term } from '../shared/ids.js';
import { isPageKey, PAGE_SLOTS } from '../storage/history/page.js';
import { type CatalogRecord, decodeChunk } from '../storage/snapshot/chunk.js';

export interface BackupSummary {
  readonly clusterId: string;
  readonly index: LogIndex;
  readonly term: Term;
  readonly revision: number;
  readonly createTimeMs: number;
  readonly memberAddresses: readonly string[];
  readonly recordCount: number;
  readonly byteCount: number;
  /** Of the data in all chunks, as hexadecimal digits. Two backups with the same value have the same content. */
  readonly sha256: string;
  readonly streamCounts: Readonly<Record<string, number>>;
}

/** Records that exist once, and that the verification or a restore needs. */
const SINGLE_KEYS: ReadonlySet<number> = new Set(
  [META_KEY, CLUSTER_UID_KEY, LOST_REVISIONS_KEY].map(([first = 0]) => first),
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

  /** The records of the catalog that exist only once. Complete after the trailer. */
  get catalog(): { get(key: Uint8Array): Uint8Array | undefined } {
    return { get: ([first = 0]) => this.#single.get(first) };
  }

  /**
   * An estimate for progress displays, from the counters in the first record (`catalog/keys.ts` lists the records). The size in the
   * header is not suitable: it is that of the database's files, which are compressed and contain the log.
   */
  get recordsLeft(): number {
    const { streams, requestsFirst, requestsEnd, revision, eventFloor } = readMeta(this.catalog);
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
    const chunk = decodeChunk(data);
    if (chunk.snapshotIndex !== index || chunk.sequence !== sequence - 1 || this.#hasEnd)
      throw new DecodeError(`${place} belongs to another backup`);
    this.#sha256.update(data);
    this.#byteCount += data.length;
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
    if (
      !this.#hasEnd ||
      trailer.recordCount !== this.#recordCount ||
      trailer.byteCount !== this.#byteCount ||
      !sha256.equals(trailer.sha256)
    )
      throw new DecodeError('the content of the backup does not match its trailer');
    const { revision, streams } = readSummary(this.catalog);
    if (readDigest(this.catalog) !== header.digest.toString('hex') || revision !== header.revision)
      throw new DecodeError('the content of the backup does not match its header');
    const { clusterId, index, term, createTime, members } = header;
    this.#summary = {
      clusterId,
      index,
      term,
      revision,
      createTimeMs: createTime === null ? 0 : createTime.seconds * 1000 + Math.floor(createTime.nanos / 1e6),
      memberAddresses: members.map(({ address }) => address),
      recordCount: this.#recordCount,
      byteCount: this.#byteCount,
      sha256: sha256.toString('hex'),
      streamCounts: streams,
    };
  }
}
