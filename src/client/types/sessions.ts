/** The sessions of ingest nodes. */
import type { SESSION_STATES } from '../../shared/enum-names.js';

/**
 * EXPIRED: the lease ran out; the session counts as drained one upload deadline later. CLOSED: no purge waits for it.
 */
export type SessionState = (typeof SESSION_STATES)[number] | 'UNKNOWN';

/** The lease of one node. Purges wait until the node's uploads have settled. */
export interface Session {
  readonly sessionId: string;
  /** The name that the node has given itself; two sessions may have the same one. */
  readonly nodeId: string;
  readonly state: SessionState;
  readonly ttlMs: number;
  readonly uploadDeadlineMs: number;
  /** Purges of streams with a tombstone at or before this revision do not wait for the session. */
  readonly openedRevision: number;
  /**
   * All uploads to streams with a tombstone at or before this revision have settled; undefined: not reported to the
   * current leader yet.
   */
  readonly drainedRevision: number | undefined;
  /** By the leader's clock. EXPIRED: the time until the deadline of its last upload. Undefined when CLOSED. */
  readonly leaseRemainingMs: number | undefined;
  readonly openTimeMs: number | undefined;
  /** The number of draining purges that wait for this session. */
  readonly waitingPurges: number;
  /** The number of deleted streams that the node holds again, as last reported. */
  readonly takenUpStreams: number;
  /** 0: the holder uses the library of version 0.3.0 or older, or another one. Undefined: not reported to the current leader yet. */
  readonly libraryLevel?: number | undefined;
}

/** One page of sessions, ordered by node and session. */
export interface SessionPage {
  readonly sessions: readonly Session[];
  /** '' = the last page. */
  readonly nextPageToken: string;
  readonly revision: number;
}
