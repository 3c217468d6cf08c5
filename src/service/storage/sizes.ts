/**
 * The sizes at which storage splits, gathers or forgets. A node always uses the defaults. Tests and the simulator choose small
 * ones, so that a few writes cross every threshold.
 */
import { CHUNK_TARGET_BYTES } from './snapshot/chunk.js';

const KIB = 1024;
const MIB = 1024 * KIB;

export interface StorageSizes {
  /** The length of each journal file, a multiple of 8 KiB. It is part of the format: a file of another length is damaged. */
  readonly journalSegmentBytes: number;
  /** A larger batch of entries becomes several journal records. A larger entry gets a record to itself. */
  readonly journalRecordBytes: number;
  /** What gathers in memory before the database gets it. 0: the database gets everything at once. */
  readonly batchBytes: number;
  /** The same in applied entries. Entries without effects count too, because a start reads them again. */
  readonly batchEntries: number;
  /** An append waits while the database lacks more than this of the log. */
  readonly pendingBytesMax: number;
  /** Memory for recent log entries. */
  readonly tailCacheBytes: number;
  /** A block of log entries is closed before it would exceed this. A follower that lags reads and decodes whole blocks. */
  readonly logBlockBytes: number;
  /** The same for a chunk of a snapshot. At most the default. */
  readonly chunkBytes: number;
  /** Unused keys that one batch deletes. */
  readonly sweepKeys: number;
}

export const DEFAULT_SIZES: StorageSizes = {
  // Some seconds of bulk writes.
  journalSegmentBytes: 8 * MIB,
  journalRecordBytes: MIB,
  batchBytes: 256 * KIB,
  batchEntries: 4_096,
  pendingBytesMax: 4 * MIB,
  // About 12,000 entries: three times what a bulk writer has in flight.
  tailCacheBytes: 4 * MIB,
  logBlockBytes: 64 * KIB,
  chunkBytes: CHUNK_TARGET_BYTES,
  sweepKeys: 512,
};
