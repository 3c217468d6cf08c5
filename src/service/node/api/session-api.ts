/**
 * Sessions of ingest nodes. Their leases and drained revisions exist only on the leader (`service/node/leader/session-service.ts`).
 */
import type { Recovery } from '../../catalog/cluster/recovery.js';
import type { StreamScope } from '../../catalog/sessions/scope.js';
import type {
  CloseSession,
  Command,
  ExpireSession,
  Incarnation,
  Revision,
  SessionId,
  SessionRecord,
  StreamRecord,
} from '../../catalog/types.js';
import type { ReportedEvent } from '../../../shared/vocabulary/late-events.js';
import type { NodeFault } from '../../../shared/vocabulary/session-holders.js';
import type { ProposeOptions, ProposeResult } from './calls.js';
import type { LeaderRetentions } from './retentions-api.js';

/** A stream that a node holds again after it had released it, or that has not drained although later ones have. */
export interface TakenUpStream {
  readonly incarnation: Incarnation;
  /** When the node last held it, by the clock of the session's holder. */
  readonly lastSeenTimeMs: number;
  /** The stream has not drained yet, and no client is known to send to it. An operator cannot discard this wait. */
  readonly isUndrained?: boolean | undefined;
  /** Why the stream does not drain, if the holder knows. */
  readonly problem?: string | undefined;
}

/** An upload with an unknown outcome, which keeps a session from reporting this tombstone and all later ones. */
export interface UnsettledUpload {
  readonly tombstoneRevision: Revision;
  /** Until its deadline, from when the report was sent. */
  readonly remainingMs: number;
}

export interface SessionReport {
  readonly sessionId: SessionId;
  /** Everything that began to drain up to this revision has drained on the node, except {@link takenUp}. */
  readonly drainedRevision: Revision;
  /**
   * {@link drainedRevision} also covers the streams that were deleted by then and had not begun to drain. A purge then needs only
   * its tombstone's revision. Ignored for a session that covers earlier drains.
   */
  readonly countsDeletes?: boolean | undefined;
  /** All such streams at the moment, at most `TAKEN_UP_MAX` (`service/catalog/limits.ts`). */
  readonly takenUp: readonly TakenUpStream[];
  /** Only explains a wait. No purge depends on it. */
  readonly unsettled?: readonly UnsettledUpload[] | undefined;
  /** The holder does not know yet what has drained: only the lease is renewed. */
  readonly renewOnly: boolean;
  /** The holder cannot reach the node that it reports for. */
  readonly nodeDown?: boolean | undefined;
  readonly nodeFault?: NodeFault | undefined;
  readonly keepsNoData?: boolean | undefined;
  /** P15: the emptied revisions of the streams that the node has forgotten. */
  readonly forgotten?: readonly Revision[] | undefined;
  /** The same for streams that the node still has, because their prefix has metadata again. */
  readonly occupied?: readonly Revision[] | undefined;
  /** Why the holder cannot use its node, or cannot do its work at all. */
  readonly nodeProblem?: string | undefined;
  /** Why no stream in the session's scope may begin to drain. */
  readonly objection?: string | undefined;
  readonly refusedEvents?: readonly ReportedEvent[] | undefined;
  /** The held streams that the node's retention spares. */
  readonly safeHolds?: readonly Incarnation[] | undefined;
  readonly retentionProblem?: string | undefined;
  /** The holder knows every hold and release up to here. Undefined: it does not say. */
  readonly holdsRevision?: number | undefined;
  /** The streams that are not held, and whose retention may still be suspended. */
  readonly unrestored?: readonly Incarnation[] | undefined;
  readonly restoreProblem?: string | undefined;
  readonly libraryLevel?: number | undefined;
  readonly nodeVersion?: string | undefined;
  /** The principal may report only for sessions that it opened itself. Undefined: for all. */
  readonly by?: string | undefined;
  /** The caller's present limits. SESSION_EXPIRED if they are wider than the session's scope. Undefined: no limits. */
  readonly scope?: StreamScope | undefined;
}

export interface SessionLease {
  /** The lease holds for this long, counted from when the holder sent the request. */
  readonly leaseMs: number;
  readonly drainedRevision: Revision;
  /** A purge waits for the session to drain up to this revision. Undefined: no purge waits. */
  readonly awaitedRevision: Revision | undefined;
  /** The leader's. */
  readonly revision: Revision;
}

export interface SessionView {
  readonly record: SessionRecord;
  /** Undefined: not reported to this leader. */
  readonly drainedRevision: Revision | undefined;
  /** OPEN: the rest of its lease. EXPIRED: the time until its last upload is past its deadline. */
  readonly leaseRemainingMs: number;
  /** Purges that wait for its drain or its confirmation. */
  readonly waitingPurges: number;
  /** Streams that it reports as loaded again. */
  readonly takenUpStreams: number;
  /** Undefined: no keep-alive has reached this leader. */
  readonly libraryLevel?: number | undefined;
  readonly nodeVersion?: string | undefined;
}

/** A crash loop leaves tens of thousands of sessions, so a page must not cost a view of each. */
export interface SessionFilter {
  readonly isWanted?: (record: SessionRecord) => boolean;
  /** Only sessions that a purge waits for. */
  readonly waitingOnly?: boolean;
  readonly countMax?: number;
}

export interface SessionTotals {
  /** The catalog's revision minus the drained revision, for the OPEN session that is furthest behind. 0 without sessions. */
  readonly lagMax: number;
  /** Sessions that at least one purge waits for. */
  readonly awaited: number;
  /** Purges that are draining and wait for sessions. */
  readonly waitingPurges: number;
  /** The streams of those that wait only because clients still send. */
  readonly stillSentTo: readonly Incarnation[];
}

export interface WaitingSessions {
  /** Sessions that have not drained the stream, or not confirmed it once it is emptied. */
  readonly count: number;
  /** Their nodes, each once: first those that are down, then those furthest behind; at most 20. */
  readonly nodeIds: readonly string[];
  /** The {@link nodeIds} that are down, cut off, or without their helper. */
  readonly silentNodeIds: readonly string[];
  /** The {@link nodeIds} that work, but wait for the deadline of an upload with an unknown outcome. Absent: none. */
  readonly unsettledNodeIds?: readonly string[] | undefined;
  /** Nodes that have released the stream and taken it up again, the latest first; at most 20. */
  readonly takenUp: readonly { readonly nodeId: string; readonly lastSeenTimeMs: number }[];
  /** When a drain should end if nothing fails, by the leader's clock. Absent: nobody can tell. */
  readonly endTimeMs?: number | undefined;
}

export interface LeaderSessions {
  /**
   * Takes a report, and grants another TTL once a majority has confirmed that this node leads. SESSION_EXPIRED,
   * PERMISSION_DENIED, INVALID_ARGUMENT for the revision; NOT_LEADER or NO_LEADER when it is not confirmed.
   *
   * `heldMs`: how long ago a member received the report. UNREACHABLE if a newer one has overtaken it. A report from before this
   * leader's election only renews the lease, or gets UNREACHABLE if it has a veto.
   */
  keepAlive(report: SessionReport, heldMs?: number): Promise<SessionLease>;
  /** Grants a TTL without a report, and returns the session's record. Rejects as {@link keepAlive} does. */
  renew(sessionId: SessionId): Promise<SessionRecord>;
  /** The catalog has had no room for a session of this node. `why`: the message of that refusal. */
  noteRefusal(nodeId: string, why: string): void;
  /** Ordered by node id, then session id. */
  list(filter?: SessionFilter): readonly SessionView[];
  totals(): SessionTotals;
  /** The sessions that the purge of a draining or emptied stream waits for. */
  waitingFor(stream: StreamRecord): WaitingSessions;
  /** Why a DELETED stream may not begin to drain. */
  objectionTo(stream: StreamRecord): string | undefined;
  readonly releases: NodeReleases;
  readonly retentions: LeaderRetentions;
}

/** How a caller ends the wait for a node. */
export interface NodeReleases {
  /**
   * The command that carries out this close. Throws INVALID_ARGUMENT for a node that uses another store, and PERMISSION_DENIED.
   */
  endingOf(close: CloseSession): CloseSession | ExpireSession;
  releasedNodeIds(): readonly string[];
  /** Ends the alarm about the last gateway. */
  releaseGateways(): Promise<void>;
}

export interface SessionsApi {
  /** See `CommandsApi`. Any node takes it. */
  propose(command: Command, options: ProposeOptions): Promise<ProposeResult>;
  /** Undefined when this node does not lead, or has only begun to. */
  asLeader(): LeaderSessions | undefined;
  /** As far as this node has applied. Undefined: it does not run as a member. */
  recovery(): Recovery | undefined;
  /** As far as this node has applied. */
  releasedNodeIds(): readonly string[];
}

/** The order of lists. */
export function compareSessions(
  a: Pick<SessionRecord, 'nodeId' | 'id'>,
  b: Pick<SessionRecord, 'nodeId' | 'id'>,
): number {
  return a.nodeId < b.nodeId ? -1 : a.nodeId > b.nodeId ? 1 : a.id - b.id;
}
