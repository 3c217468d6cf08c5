/**
 * P12: decides whether the metadata below the prefix of a deleted stream belongs to the deleted incarnation, or to a new one that
 * its writer has begun without the catalog. Purges, sweeps, audits and adoptions all use this decision. Pure.
 *
 * Parseable creates a stream again, under the same prefix, for any event with an unknown stream name. The two incarnations differ in
 * their time of creation. The metadata has that time by the clock of the writer, and the tombstone has its time by the clock
 * of a leader. Within {@link SKEW_MS} of each other the two times prove nothing, and nothing is deleted by a guess.
 *
 * One such case can still be decided. A new incarnation below the prefix can begin only when the metadata of the deleted
 * incarnation is gone, and nobody deletes that before the purge begins. If the purge began long after the tombstone,
 * metadata with a time no later than the tombstone belongs to the deleted incarnation, however short that incarnation was.
 */
import type { StreamMetadata } from './bucket-layout.js';

/** The largest expected difference between the clocks of a writer and of the cluster's leader. */
export const SKEW_MS = 5_000;

/** One `stream.json` below the prefix. */
export interface MetadataFile {
  readonly key: string;
  /** Undefined: the file cannot be read, or has no time. */
  readonly metadata: StreamMetadata | undefined;
}

export interface Tombstone {
  /** When the incarnation was marked deleted, by the cluster's clock. */
  readonly deletedMs: number;
  /** When its purge was allowed to begin, by the same clock. Undefined: it has not begun, or the time was not recorded. */
  readonly purgeBeganMs: number | undefined;
  /** When its prefix was proved empty. Undefined: it has not been yet. */
  readonly purgedMs: number | undefined;
}

export type IncarnationVerdict =
  /** There is no metadata: the writer does not regard the objects there as a stream. */
  | { readonly kind: 'none' }
  /** All metadata belongs to the deleted incarnation. */
  | { readonly kind: 'dead' }
  /**
   * Some metadata belongs to an incarnation that began after the tombstone. `createdMs`: of the oldest such file, by its
   * writer's clock.
   */
  | { readonly kind: 'recreated'; readonly createdMs: number; readonly key: string }
  | { readonly kind: 'unclear'; readonly why: string };

/** A new incarnation takes precedence: one file of it is enough. */
export function incarnationOfMetadata(
  files: readonly MetadataFile[],
  tombstone: Tombstone,
): IncarnationVerdict {
  if (files.length === 0) return { kind: 'none' };
  let recreated: Extract<IncarnationVerdict, { kind: 'recreated' }> | undefined;
  let why: string | undefined;
  for (const file of files) {
    const verdict = judge(file, tombstone);
    if (verdict.kind === 'recreated' && (recreated === undefined || verdict.createdMs < recreated.createdMs))
      recreated = verdict;
    if (verdict.kind === 'unclear' && why === undefined) why = verdict.why;
  }
  if (recreated !== undefined) return recreated;
  return why === undefined ? { kind: 'dead' } : { kind: 'unclear', why };
}

function judge({ key, metadata }: MetadataFile, tombstone: Tombstone): IncarnationVerdict {
  const { deletedMs, purgeBeganMs, purgedMs } = tombstone;
  const named = JSON.stringify(key);
  if (metadata === undefined) return { kind: 'unclear', why: `${named} has no readable time of creation` };
  const { createdMs, firstEventMs } = metadata;
  if (createdMs > deletedMs + SKEW_MS) return { kind: 'recreated', createdMs, key };
  // The first event came when nothing of the deleted incarnation was left: the stream is in use again, with metadata from a
  // stale node.
  if (purgedMs !== undefined && firstEventMs !== undefined && firstEventMs > purgedMs + SKEW_MS)
    return { kind: 'recreated', createdMs: firstEventMs, key };
  if (createdMs < deletedMs - SKEW_MS) return { kind: 'dead' };
  if (createdMs <= deletedMs && purgeBeganMs !== undefined && purgeBeganMs >= deletedMs + 2 * SKEW_MS)
    return { kind: 'dead' };
  const created = new Date(createdMs).toISOString();
  const deleted = new Date(deletedMs).toISOString();
  const why = `${named} was created at ${created}, and the stream was deleted at ${deleted}: the order is uncertain, because the clocks may differ by up to ${SKEW_MS / 1_000} s`;
  return { kind: 'unclear', why };
}
