/**
 * What the purger needs from the node that runs it. In production `service/node/leader/leadership.ts` implements it, bound to one
 * term. When leadership ends, the AbortSignal fires and every later call rejects.
 */
import type { LostRevisions } from '../catalog/cluster/after-restore.js';
import type { Feature } from '../catalog/features.js';
import type { PurgeReceipt } from '../catalog/purges/receipts.js';
import type { CatalogSummary, Command, CommandResult, Incarnation, StreamRecord } from '../catalog/types.js';
import type { Knowledge } from '../gate/history-knowledge.js';
import type { Term } from '../../shared/ids.js';
import type { Span } from '../../shared/tracing.js';

/**
 * P15. `awaited`: a node has not answered for the latest `markEmptied`, or there is none yet. `occupied`: all have answered, but one
 * still has the stream, because it found metadata. `forgotten`: all have forgotten the stream, or no node has to.
 */
export type NodesVerdict = 'awaited' | 'occupied' | 'forgotten';

export interface BucketDoubt {
  /** A voter is shown to have another bucket. False: the comparison has not ended yet. */
  readonly isShown: boolean;
  readonly message: string;
}

export interface PurgeCluster {
  readonly clusterId: string;
  readonly term: Term;
  /** The stream as applied here, and paused if its delete is inherited (P10). Undefined: the stream is forgotten. */
  stream(incarnation: Incarnation): StreamRecord | undefined;
  /** While {@link inDoubt}, the summary reports purges as paused. */
  summary(): CatalogSummary;
  /** S7: members differ and no majority shows which state is right. This node's catalog may be the wrong one. */
  inDoubt(): boolean;
  /** P9: why this node's bucket may not be the majority's. Nothing is purged then. No event reports a change. */
  bucketDoubt(): BucketDoubt | undefined;
  /** For how long the cluster has had a leader, apart from ordinary elections. At most the time since this member's start. */
  msSinceOutage(): number;
  /**
   * True: this due purge has to wait for sessions, namely for their consent (P14), drain (P3) or confirmation (P15). The leader
   * notes the wait: it times it, and calls the listeners of {@link onStreamChanged} when a report ends it.
   */
  noteSessionWait(stream: StreamRecord): boolean;
  /** Whether an alarm already says why purges wait for sessions. */
  hasSessionAlarm(): boolean;
  nodesVerdict(stream: StreamRecord): NodesVerdict;
  /**
   * DELETED and PURGING streams in (purgeAfterMs, incarnation) order. Each record is read when its turn comes. Keys are read
   * in bounded pages: memory use stays constant, and no database iterator is open while a stream is worked on.
   */
  pendingPurges(): AsyncIterable<StreamRecord>;
  /** PURGED streams, ordered by the time of the next sweep (P8) or forget. Reads like {@link pendingPurges}. */
  pendingSweeps(): AsyncIterable<StreamRecord>;
  /** P8: whether the prefix still belongs to this PURGED stream, so that a sweep may delete below it. */
  maySweep(stream: StreamRecord): boolean;
  /** Whether another stream of this name is ACTIVE. */
  isNameInUse(stream: StreamRecord): boolean;
  /** The stream that owns exactly this prefix, or has owned it last. */
  ownerOf(prefix: string): StreamRecord | undefined;
  /** See `PrefixOwnership.isThrowaway`. */
  isThrowaway(prefix: string): boolean;
  /** Whether a helper or a gateway has an open session, or is expected. */
  servesParseable(): boolean;
  /** Only for features above the floor. */
  hasFeature(feature: Feature): boolean;
  /** Of a PURGED stream. Undefined: none is stored. */
  receiptOf(stream: StreamRecord): PurgeReceipt | undefined;
  /** Empty unless the catalog has been through a recovery. */
  lostRevisions(): readonly LostRevisions[];
  /** Called after each applied entry that changed a stream's lifecycle, its purge, or the pause switch. Returns unsubscribe. */
  onStreamChanged(listener: (stream: StreamRecord | undefined) => void): () => void;
  /**
   * Proposes as the leader of `term` only, and resolves when the command is applied here. Rejects with SextonError
   * NOT_LEADER if leadership ended before the proposal, and with OUTCOME_UNKNOWN if it ended after. `span`: what the command
   * is proposed for, if that is traced.
   */
  propose(command: Command, span?: Span): Promise<CommandResult>;
  /** One quorum round trip (ReadIndex) proving that this node led in `term` after the call began (P2). */
  confirmLeadership(): Promise<void>;
}

/** P10: the cluster with its leader's rollback check (`service/purge/rollback/history-check.ts`). The purger accepts no other. */
export interface CheckedCluster extends PurgeCluster {
  /** As of now. The listeners of {@link onStreamChanged} are called when a check stops or restarts the purges. */
  knowledge(): Knowledge;
  /** Waits for a recent rollback check, unless the checks keep failing. */
  confirmHistory(): Promise<Knowledge>;
  /** Why the leader cannot rule out a rollback. Undefined: it can. */
  historyObstacle(): string | undefined;
}
