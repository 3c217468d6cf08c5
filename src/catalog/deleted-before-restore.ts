/** Recognises the streams whose tombstone comes from a backup. The backup does not contain what the old cluster did next. */
import type { LostRevisions } from './after-restore.js';
import type { StreamRecord } from './types.js';

/** The old cluster may have finished the purge and assigned the prefix again. A default prefix is never assigned again. */
export function mayHaveLostSuccessor(stream: StreamRecord, lost: readonly LostRevisions[]): boolean {
  return stream.prefixReusable && stream.state !== 'ACTIVE' && isFromBackup(stream, lost);
}

/** The old cluster may have undeleted the stream, whatever its prefix. Past the point of no return it could not. */
export function mayHaveLostUndelete(stream: StreamRecord, lost: readonly LostRevisions[]): boolean {
  return stream.state === 'DELETED' && isFromBackup(stream, lost);
}

export function isFromBackup(stream: StreamRecord, lost: readonly LostRevisions[]): boolean {
  const deletedAt = stream.tombstoneRevision ?? stream.incarnation;
  return lost.some(({ upTo }) => deletedAt <= upTo);
}
