/** Recognises the streams whose prefix the cluster before a restore may have given to a later incarnation. */
import type { LostRevisions } from './after-restore.js';
import type { StreamRecord } from './types.js';

/**
 * The backup contains the tombstone, but not what followed it: the old cluster may have finished the purge and assigned the
 * prefix again. A default prefix is never assigned again.
 */
export function mayHaveLostSuccessor(stream: StreamRecord, lost: readonly LostRevisions[]): boolean {
  if (!stream.prefixReusable || stream.state === 'ACTIVE') return false;
  const deletedAt = stream.tombstoneRevision ?? stream.incarnation;
  return lost.some(({ upTo }) => deletedAt <= upTo);
}
