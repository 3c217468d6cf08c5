/** The sizes of a node's storage in one life of its process. Most are so small that a simulated workload crosses them. */
import { DEFAULT_SIZES, type StorageSizes } from '../../src/service/storage/sizes.js';
import type { Prng } from './prng.js';

export function drawSizes(random: Prng): StorageSizes {
  const defaultOr = (name: keyof StorageSizes, ...small: number[]): number =>
    random.pick([DEFAULT_SIZES[name], ...small]);
  return {
    // The same in every life. Segments are overwritten within a run, and must wait for the database.
    journalSegmentBytes: 128 * 1024,
    batchBytes: random.pick([0, 4_000, DEFAULT_SIZES.batchBytes]),
    journalRecordBytes: defaultOr('journalRecordBytes', 1, 300),
    batchEntries: defaultOr('batchEntries', 8),
    pendingBytesMax: defaultOr('pendingBytesMax', 500),
    tailCacheBytes: defaultOr('tailCacheBytes', 1_000),
    logBlockBytes: defaultOr('logBlockBytes', 300),
    chunkBytes: defaultOr('chunkBytes', 1_000),
    sweepKeys: defaultOr('sweepKeys', 4),
  };
}
