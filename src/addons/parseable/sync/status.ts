/** The status of the helper: one record for the catalog and one for each node. Times are wall-clock milliseconds. */
import type { ComparisonStatus } from '../compare/catalog-comparison.js';
import type { SessionState } from '../session-keeper.js';
import type { NodeKind, NodeState } from '../parseable-node.js';

export interface NodeStatus {
  /** Also the node id of its session. */
  readonly node: string;
  readonly kind: NodeKind;
  readonly state: NodeState;
  readonly session: SessionState;
  readonly sessionId: string;
  /**
   * All streams that began to drain at or before this revision have drained, except those taken up again. The cluster
   * has confirmed it. 0 = none yet.
   */
  readonly drainedRevision: number;
  /** Streams that the node has not acknowledged to have forgotten. */
  readonly pending: number;
  /** Acknowledged, but not quiet for one upload deadline yet. */
  readonly settling: number;
  /** The part of both that the node has taken up again: clients still send to these streams, and their purges wait. */
  readonly takenUp: number;
  readonly acknowledgedTotal: number;
  /** How often the node held a stream again after it had forgotten it, because a client sends to a deleted stream. */
  readonly heldAgainTotal: number;
  /** Streams that the node still had after their purge. */
  readonly missedTotal: number;
  readonly lastAcknowledgedTimeMs: number | undefined;
  /** The latest error of the node or of one stream; '' = none since the last success. */
  readonly lastError: string;
  readonly nextTryTimeMs: number | undefined;
  /** As the node reports it; '' = not known yet. */
  readonly version: string;
  /** Says that Sexton was not tested with this version; '' = it was, or the version is not known yet. */
  readonly versionWarning: string;
  readonly deploymentId: string;
}

export interface SyncStatus {
  /** The catalog has been seen up to here. Undefined until the first listing is complete. */
  readonly revision: number | undefined;
  /** Why the catalog cannot be followed; '' = it is. */
  readonly catalogError: string;
  /** Why the deployment's nodes cannot be listed; '' = they can, or discovery is off. */
  readonly discoveryError: string;
  readonly nodes: readonly NodeStatus[];
  /** Absent: the streams of the nodes are not compared with the catalog. */
  readonly comparison?: ComparisonStatus | undefined;
}
