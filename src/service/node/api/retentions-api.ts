/** What the leader knows about the helper's work on the retentions of held streams. */
import type { Incarnation, Revision, StreamRecord } from '../../catalog/types.js';

export interface RetentionWork {
  /** Its retention must be suspended if it is held, and otherwise restored. */
  readonly stream: StreamRecord;
  /** The helper has not confirmed that yet. */
  readonly isPending: boolean;
}

export interface RetentionWorkList {
  readonly streams: readonly RetentionWork[];
  /** False: streams may be missing. */
  readonly isComplete: boolean;
  readonly revision: Revision;
}

export interface PendingRetentions {
  readonly suspending: number;
  readonly restoring: number;
}

export interface LeaderRetentions {
  /** The leader knows a node that runs retentions, and therefore raises its own alarm for a hold that is not confirmed. */
  readonly isWatching: boolean;
  pending(): PendingRetentions;
  /** The streams whose first hold began, or whose last hold ended, after this revision. */
  changedAfter(revision: number): RetentionWorkList;
  of(incarnations: readonly Incarnation[]): RetentionWorkList;
}
