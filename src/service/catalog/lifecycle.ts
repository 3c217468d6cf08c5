/**
 * The transition table: the effect of each command on an incarnation in each state.
 *
 * The table is total by type: a new state or command does not compile until every cell is filled. It defines what is allowed in
 * principle. Conditions on time, prefixes, revisions, pauses, holds and the budget are in the command files, and can only
 * prevent a change.
 *
 * C2: an incarnation only moves forward. The one exception is DELETED x undelete. Once a drain has begun, nodes outside the
 * cluster are asked to forget the stream, which cannot be undone.
 *
 * Repeating a transition is a success that changes nothing. Therefore a purger that lost its answer in a failover, or a caller
 * without a request id, can simply ask again. Deleting a deleted stream again is a success too, whatever its purge has done since,
 * and does not restart its grace period. Only `markEmptied` changes the record each time: it begins a new round of confirmations.
 */
import type { Reason } from '../../shared/errors.js';
import type { EventKind, SessionState, StreamCommandKind, StreamRecord, StreamState } from './types.js';

/**
 * ABSENT: no incarnation with that name or number is known. DRAINING: callers see PURGING, but nothing may be deleted yet.
 */
export const LIFECYCLE_STATES = ['ABSENT', 'ACTIVE', 'DELETED', 'DRAINING', 'PURGING', 'PURGED'] as const;
export type LifecycleState = (typeof LIFECYCLE_STATES)[number];

export function lifecycleStateOf(stream: Pick<StreamRecord, 'state' | 'purge'> | undefined): LifecycleState {
  if (stream === undefined) return 'ABSENT';
  return stream.purge.phase === 'DRAINING' ? 'DRAINING' : stream.state;
}

export type Transition =
  /** A new incarnation begins beside this one if its prefix is free. */
  | { readonly kind: 'create' }
  | { readonly kind: 'move'; readonly to: StreamState; readonly event: EventKind }
  /** The state does not change, only fields of the purge or the guards. */
  | { readonly kind: 'update' }
  | { readonly kind: 'forget' }
  | { readonly kind: 'unchanged' }
  | { readonly kind: 'notFound' }
  /** `because` completes "stream 'x' …". */
  | { readonly kind: 'refuse'; readonly reason: Reason; readonly because: string };

const CREATE: Transition = { kind: 'create' };
const UPDATE: Transition = { kind: 'update' };
const UNCHANGED: Transition = { kind: 'unchanged' };
const NOT_FOUND: Transition = { kind: 'notFound' };

const EXISTS = refuse('STREAM_EXISTS', 'already exists and is ACTIVE');
const NOT_DELETED = refuse('STREAM_NOT_DELETED', 'is ACTIVE; delete it first');
const NOT_BEGUN = refuse('PURGE_PENDING', 'is DELETED; its purge has not begun');
const NOT_DRAINED = refuse('PURGE_PENDING', 'is draining; nothing of it may be deleted yet');
const NOT_PURGED = refuse('PURGE_PENDING', 'is not PURGED yet');
const DRAIN_STARTED = refuse(
  'PURGE_STARTED',
  'is past its grace period; nodes may have forgotten it already',
);
const PURGE_STARTED = refuse('PURGE_STARTED', 'is being purged; objects may be gone already');
const PURGE_OVER = refuse('PURGE_STARTED', 'is PURGED; its objects are gone');

function refuse(reason: Reason, because: string): Transition {
  return { kind: 'refuse', reason, because };
}

function move(to: StreamState, event: EventKind): Transition {
  return { kind: 'move', to, event };
}

/**
 * Rows: the state of the incarnation that the command concerns; for `createStream`, the current incarnation of the name.
 * An incarnation that is not ACTIVE does not prevent a new one. Only its prefix may (C1).
 */
export const LIFECYCLE: Readonly<Record<LifecycleState, Readonly<Record<StreamCommandKind, Transition>>>> = {
  ABSENT: {
    createStream: CREATE,
    markDeleted: NOT_FOUND,
    undelete: NOT_FOUND,
    beginDrain: NOT_FOUND,
    beginPurge: NOT_FOUND,
    beginPurgeUndrained: NOT_FOUND,
    recordPurgeProgress: NOT_FOUND,
    markEmptied: NOT_FOUND,
    markPurged: NOT_FOUND,
    // Probably forgotten already; an unknown incarnation cannot be distinguished from a forgotten one.
    forgetStream: UNCHANGED,
    retryPurge: NOT_FOUND,
    setPurgePaused: NOT_FOUND,
    beginSweep: NOT_FOUND,
    recordSweep: NOT_FOUND,
    adoptStream: CREATE,
    holdStream: NOT_FOUND,
    releaseHold: NOT_FOUND,
    approvePurge: NOT_FOUND,
    correctDeleteTime: NOT_FOUND,
    recordLateEvents: NOT_FOUND,
    endGracePeriod: NOT_FOUND,
    amendReceipt: NOT_FOUND,
  },
  ACTIVE: {
    createStream: EXISTS,
    markDeleted: move('DELETED', 'DELETED'),
    // AIP-164: undelete of a stream that is not deleted is an error (ALREADY_EXISTS), not a repetition.
    undelete: refuse('STREAM_NOT_DELETED', 'is ACTIVE; there is nothing to undelete'),
    beginDrain: NOT_DELETED,
    beginPurge: NOT_DELETED,
    beginPurgeUndrained: NOT_DELETED,
    recordPurgeProgress: NOT_DELETED,
    markEmptied: NOT_DELETED,
    markPurged: NOT_DELETED,
    forgetStream: NOT_DELETED,
    retryPurge: NOT_DELETED,
    setPurgePaused: NOT_DELETED,
    beginSweep: NOT_DELETED,
    recordSweep: NOT_DELETED,
    adoptStream: EXISTS,
    holdStream: UPDATE,
    releaseHold: UPDATE,
    approvePurge: NOT_DELETED,
    correctDeleteTime: NOT_DELETED,
    recordLateEvents: NOT_DELETED,
    endGracePeriod: NOT_DELETED,
    amendReceipt: NOT_DELETED,
  },
  DELETED: {
    createStream: CREATE,
    markDeleted: UNCHANGED,
    undelete: move('ACTIVE', 'UNDELETED'),
    beginDrain: move('PURGING', 'PURGE_STARTED'),
    beginPurge: NOT_BEGUN,
    beginPurgeUndrained: move('PURGING', 'PURGE_STARTED'),
    recordPurgeProgress: NOT_BEGUN,
    markEmptied: NOT_BEGUN,
    markPurged: NOT_BEGUN,
    forgetStream: NOT_PURGED,
    retryPurge: UNCHANGED,
    setPurgePaused: UPDATE,
    beginSweep: NOT_PURGED,
    recordSweep: NOT_PURGED,
    adoptStream: CREATE,
    holdStream: UPDATE,
    releaseHold: UPDATE,
    approvePurge: UPDATE,
    correctDeleteTime: UPDATE,
    recordLateEvents: UPDATE,
    endGracePeriod: UPDATE,
    amendReceipt: NOT_BEGUN,
  },
  DRAINING: {
    createStream: CREATE,
    markDeleted: UNCHANGED,
    undelete: DRAIN_STARTED,
    beginDrain: UNCHANGED,
    beginPurge: move('PURGING', 'DRAINED'),
    // P3: an entry of an older log does not know about the drain and must not end it early.
    beginPurgeUndrained: NOT_DRAINED,
    recordPurgeProgress: NOT_DRAINED,
    markEmptied: NOT_DRAINED,
    markPurged: NOT_DRAINED,
    forgetStream: NOT_PURGED,
    retryPurge: UPDATE,
    setPurgePaused: UPDATE,
    beginSweep: NOT_PURGED,
    recordSweep: NOT_PURGED,
    adoptStream: CREATE,
    holdStream: UPDATE,
    releaseHold: UPDATE,
    approvePurge: UNCHANGED,
    correctDeleteTime: UPDATE,
    recordLateEvents: DRAIN_STARTED,
    endGracePeriod: UNCHANGED,
    amendReceipt: UPDATE,
  },
  PURGING: {
    createStream: CREATE,
    markDeleted: UNCHANGED,
    undelete: PURGE_STARTED,
    beginDrain: UNCHANGED,
    beginPurge: UNCHANGED,
    beginPurgeUndrained: UNCHANGED,
    recordPurgeProgress: UPDATE,
    markEmptied: move('PURGING', 'EMPTIED'),
    markPurged: move('PURGED', 'PURGED'),
    forgetStream: NOT_PURGED,
    retryPurge: UPDATE,
    setPurgePaused: UPDATE,
    beginSweep: NOT_PURGED,
    recordSweep: NOT_PURGED,
    adoptStream: CREATE,
    holdStream: UPDATE,
    releaseHold: UPDATE,
    approvePurge: UNCHANGED,
    correctDeleteTime: UPDATE,
    recordLateEvents: PURGE_STARTED,
    endGracePeriod: UNCHANGED,
    amendReceipt: UPDATE,
  },
  PURGED: {
    createStream: CREATE,
    markDeleted: UNCHANGED,
    undelete: PURGE_OVER,
    beginDrain: PURGE_OVER,
    // Not a repetition: a success would tell a late purger that it may delete, but another incarnation may own the prefix by now.
    beginPurge: PURGE_OVER,
    beginPurgeUndrained: PURGE_OVER,
    recordPurgeProgress: PURGE_OVER,
    markEmptied: PURGE_OVER,
    markPurged: UNCHANGED,
    forgetStream: { kind: 'forget' },
    retryPurge: UNCHANGED,
    // A paused PURGED stream is not swept.
    setPurgePaused: UPDATE,
    beginSweep: UPDATE,
    recordSweep: UPDATE,
    adoptStream: CREATE,
    holdStream: refuse('PURGE_STARTED', 'is PURGED; its objects are gone, and a pause stops its sweeps'),
    releaseHold: UNCHANGED,
    approvePurge: UNCHANGED,
    correctDeleteTime: UPDATE,
    recordLateEvents: PURGE_OVER,
    endGracePeriod: UNCHANGED,
    amendReceipt: UPDATE,
  },
};

// ----------------------------------------------------------------------------------------- sessions

/** How a session may end. `closeSession` has two forms, depending on what the holder reports. */
export type SessionEnding = 'closeSettled' | 'closeUnsettled' | 'expireSession';

export type SessionTransition =
  | 'expire'
  /** Nothing of the session can reach the store any more: the record is deleted. */
  | 'settle'
  /** The same, once the deadline of its uploads has passed in committed time. Unchanged before that. */
  | 'settleWhenDue'
  | 'unchanged';

/**
 * Total by type, like the table above. A session only moves forward: an expired session never opens again, and its holder opens
 * a new one. (`openSession` concerns no existing session, because the new id is the index of the entry.)
 */
export const SESSION_LIFECYCLE: Readonly<
  Record<SessionState, Readonly<Record<SessionEnding, SessionTransition>>>
> = {
  OPEN: { closeSettled: 'settle', closeUnsettled: 'expire', expireSession: 'expire' },
  // `closeSettled`: the holder reports that nothing of it is in flight, and the holder knows best.
  EXPIRED: { closeSettled: 'settle', closeUnsettled: 'unchanged', expireSession: 'settleWhenDue' },
};
