/**
 * The events that a node counts. `service/server/metrics.ts` exports them to Prometheus; tests and the simulator ignore
 * them.
 */
import type { CatalogSummary } from '../../catalog/types.js';
import type { PurgeStatus } from '../../purge/purge-status.js';
import type { CoreStatus } from '../../raft/types.js';
import type { LinkView } from './cluster-api.js';
import type { SessionTotals } from './session-api.js';
import type { PeerRefusalCause } from '../../transport/peer-refusals.js';

export interface NodeMetrics {
  proposal(outcome: 'committed' | 'refused' | 'unknown'): void;
  diskSync(durationMs: number): void;
  entriesApplied(count: number): void;
  eventLoopLag(lagMs: number): void;
  leaderChanged(): void;
  messageDropped(peer: number): void;
  /** Leader: a member's state was compared with this node's at one index (S7). */
  digestCompared(peer: number, equal: boolean): void;
  /** This node refused something from a peer. `peer`: undefined if it is not a known member. */
  peerRefused(peer: number | undefined, cause: PeerRefusalCause): void;
}

export const noMetrics: NodeMetrics = {
  proposal: () => undefined,
  diskSync: () => undefined,
  entriesApplied: () => undefined,
  eventLoopLag: () => undefined,
  leaderChanged: () => undefined,
  messageDropped: () => undefined,
  digestCompared: () => undefined,
  peerRefused: () => undefined,
};

/** The values that metrics show at the time of a scrape. */
export interface NodeGauges {
  /** Undefined before the node belongs to a cluster. */
  readonly core: CoreStatus | undefined;
  /** Undefined before the node belongs to a cluster. */
  readonly summary: CatalogSummary | undefined;
  /** The feature level in use. Undefined before the node belongs to a cluster. */
  readonly featureLevel: number | undefined;
  readonly pendingProposals: number;
  readonly openWatches: number;
  /** Number of members with a different state, as far as this node knows (S7). */
  readonly digestMismatches: number;
  /** Number of members that hold committed entries which others have lost, as far as this node knows. */
  readonly lostEntriesMembers: number;
  /** From which members this node hears, and its measurements of their clocks. */
  readonly links: readonly LinkView[];
  /** Undefined on a node that does not lead. */
  readonly sessions: SessionTotals | undefined;
  /** Undefined on a node that does not purge. */
  readonly purge: PurgeStatus | undefined;
}
