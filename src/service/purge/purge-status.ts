/** The purger's status: the leader's live view, more detailed and more recent than the committed progress. */
import type { PurgeTotals } from '../catalog/purges/totals.js';
import type { BlockedReason, StreamRecord } from '../catalog/types.js';
import type { Capabilities } from '../objectstore/object-store.js';
import type { Incarnation } from '../../shared/ids.js';

/** What is left of one stream, and the basis of the number: see `service/purge/pass/estimate.ts`. */
export interface PurgeEstimate {
  readonly basis: 'atLeast' | 'folders' | 'listed';
  readonly objectsLeft: number;
}

/** Its totals are over all attempts and leaders: they continue from the committed ones. */
export interface ActivePurge extends PurgeTotals {
  readonly incarnation: Incarnation;
  /** The current step: data objects first, metadata last (P7), then proof by listing (P4). */
  readonly step: 'data' | 'metadata' | 'uploads' | 'verifying' | 'committing';
  /** Average over about the last ten seconds. */
  readonly objectsPerSecond: number;
  readonly bytesPerSecond: number;
  /** Undefined before the first listing. */
  readonly estimate: PurgeEstimate | undefined;
}

/** A purged stream whose sweep failed (P8). Only this leader knows it, until a sweep succeeds. */
export interface RetryingSweep {
  readonly incarnation: Incarnation;
  readonly lastError: string;
  /** Nothing failed: the sweep has kept what it found, and an operator decides. */
  readonly isKept?: boolean;
  /** Wall clock, like the next field. */
  readonly failedTimeMs: number;
  readonly nextTryTimeMs: number;
}

/** P14: why a DELETED stream does not pass its point of no return. Only this leader knows it. */
export interface HeldBackStream extends Omit<RetryingSweep, 'incarnation'> {
  readonly tenant: string;
  readonly name: string;
  /** NONE: the reason is temporary. */
  readonly blockedReason: BlockedReason;
}

/** A due purge, or the due sweep of a PURGED stream, that has made no progress for too long. */
export interface StalledWork {
  readonly stream: StreamRecord;
  readonly idleMs: number;
  readonly waitsForNodes: boolean;
  /** Undefined: no attempt has ended with a known failure. */
  readonly lastError: string | undefined;
}

/** A stream that its writer has created again below a purged prefix, without the catalog. Only this leader knows it. */
export interface RecreatedStream {
  /** The purged incarnation that owned the prefix. */
  readonly incarnation: Incarnation;
  readonly tenant: string;
  readonly name: string;
  readonly prefix: string;
  /** The time in its metadata, by the writer's clock. Undefined: the metadata has no time. */
  readonly createdTimeMs: number | undefined;
  /** Undefined: it is not in the catalog, for the reason in `obstacle`. */
  readonly adoptedAs: number | undefined;
  readonly obstacle: string | undefined;
}

/** A stream that should be kept, and the marker that makes Parseable erase it. Only this leader knows it. */
export interface MarkedStream {
  readonly tenant: string;
  readonly name: string;
  readonly key: string;
  /** Undefined: the stream is not adopted. */
  readonly stream: StreamRecord | undefined;
}

/**
 * Why no stream is purged: an operator's pause, a restore (P10), differing members (S7), the store, the marker of another
 * cluster (P9), or a leader that has just started or cannot rule out a rollback.
 */
export type PurgeStopKind = 'paused' | 'restored' | 'stateInDoubt' | 'storage' | 'foreignMarker' | 'starting';

export interface PurgeStatus {
  readonly running: boolean;
  /** Undefined while running. */
  readonly stopKind: PurgeStopKind | undefined;
  /** The reason as text: 'paused', 'storage: ...'. Undefined while running. */
  readonly notReadyReason: string | undefined;
  /** P10: the leader may yet find that its catalog is outdated. Clients see this as a pause of all purges. */
  readonly lacksRecentLook?: true;
  readonly active: readonly ActivePurge[];
  /** At most 1,024, the most recent failures. */
  readonly retryingSweeps: readonly RetryingSweep[];
  readonly stalled: readonly StalledWork[];
  readonly heldBack: ReadonlyMap<Incarnation, HeldBackStream>;
  /** The number of those that need an operator. The catalog counts them as waiting. */
  readonly blockedChecks: number;
  /** A grace period lasts this much longer than committed time shows. 0 unless a member's clock was wrong. */
  readonly committedAheadMs: number;
  /** At most 1,024, the most recently found. Adopted ones are shown for an hour. */
  readonly rebornStreams: readonly RecreatedStream[];
  readonly markedStreams: readonly MarkedStream[];
  /** Why {@link markedStreams} may be incomplete. */
  readonly markersProblem?: string | undefined;
  readonly waiting: number;
  /** The present limit on parallel store requests (P6). */
  readonly concurrencyLimit: number;
  /** The configured maximum of that limit. */
  readonly concurrencyMax: number;
  readonly requestsInFlight: number;
  readonly requestsWaiting: number;
  /** Requests started, averaged over about the last ten seconds. */
  readonly requestsPerSecond: number;
  /** As configured. 0 = no cap. */
  readonly requestsPerSecondMax: number;
  readonly throttledTotal: number;
  /** Time until requests are sent again after the store asked us to slow down. */
  readonly quietMs: number;
  /** Age of the oldest tombstone whose grace period is over. Undefined: none. */
  readonly oldestPendingAgeMs: number | undefined;
  /** The result of the last successful probe and its wall-clock time. Undefined before the first. */
  readonly store: { readonly capabilities: Capabilities; readonly probedMs: number } | undefined;
}

/** The status of a node that does not lead, or whose purger has not started. */
export const IDLE_PURGES: PurgeStatus = {
  running: false,
  stopKind: 'starting',
  notReadyReason: 'the new leader is starting',
  active: [],
  retryingSweeps: [],
  stalled: [],
  heldBack: new Map(),
  blockedChecks: 0,
  committedAheadMs: 0,
  rebornStreams: [],
  markedStreams: [],
  waiting: 0,
  concurrencyLimit: 0,
  concurrencyMax: 0,
  requestsInFlight: 0,
  requestsWaiting: 0,
  requestsPerSecond: 0,
  requestsPerSecondMax: 0,
  throttledTotal: 0,
  quietMs: 0,
  oldestPendingAgeMs: undefined,
  store: undefined,
};
