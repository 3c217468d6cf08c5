/** The leader's answer to one frame of a keep-alive, whichever member has received it. */
import { type Principal, sessionOwner } from '../../access/roles.js';
import type { ClusterApi } from '../../node/api/cluster-api.js';
import type { SessionReport, SessionsApi } from '../../node/api/session-api.js';
import { noLeader } from '../../node/driver/refusals.js';
import type { RequestOf, ResponseOf } from '../../../rpc/methods.js';
import type { Clock } from '../../../shared/clock.js';
import { SextonError } from '../../../shared/errors.js';
import { ALLOWED } from '../../gate/history-knowledge.js';
import { sessionScopeOf } from '../security/principal-limits.js';
import type { HistoryCheck } from '../../purge/rollback/history-check.js';
import { fromKeepAlive, sessionIdOf, toKeepAliveResponse } from './messages.js';

export interface ReceivedFrame {
  readonly frame: RequestOf<'KeepAlive'>;
  readonly principal: Principal;
  /** Monotonic. */
  readonly receivedMs: number;
  /** Its call has ended, so the holder may have sent a newer frame in another call. */
  readonly isGone: () => boolean;
}

export interface Renewal extends Pick<SessionReport, 'by' | 'scope'> {
  readonly frame: RequestOf<'KeepAlive'>;
  /** How long ago a member received the frame. */
  readonly heldMs: number;
}

/** A refusal is a value, because it must not fail the other frames of its batch. */
export type RenewalOutcome = ResponseOf<'KeepAlive'> | SextonError;

export interface RenewalDeps {
  readonly sessions: SessionsApi;
  readonly cluster: ClusterApi;
  readonly history: Pick<HistoryCheck, 'knowledge' | 'isBucketConfirmed'>;
  /** Undefined: the store is not S3. */
  readonly s3Bucket?: string | undefined;
}

/** Made once: thousands of frames can reach a member that has only begun to lead. */
const NOT_LEADING = noLeader('the leader is changing');

export function renewalOf({ frame, principal, receivedMs }: ReceivedFrame, clock: Clock): Renewal {
  const heldMs = clock.monotonicMs() - receivedMs;
  return { frame, heldMs, by: sessionOwner(principal), scope: sessionScopeOf(principal) };
}

/** Rejects only for bugs. */
export async function renewAsLeader(
  deps: RenewalDeps,
  { frame, heldMs, by, scope }: Renewal,
): Promise<RenewalOutcome> {
  const sessions = deps.sessions.asLeader();
  if (sessions === undefined) return NOT_LEADING;
  try {
    const sessionId = sessionIdOf(frame.sessionId, deps.cluster.clusterUid());
    if (sessionId === undefined) return neverExisted(frame.sessionId);
    const lease = await sessions.keepAlive({ sessionId, ...fromKeepAlive(frame, 0), by, scope }, heldMs);
    const inheritedRevision = Math.min(doubtedUpTo(deps), lease.revision);
    return toKeepAliveResponse(frame.sequence, lease, inheritedRevision, announcedBucket(deps));
  } catch (error) {
    if (error instanceof SextonError) return error;
    throw error;
  }
}

export function neverExisted(sessionId: string): SextonError {
  return new SextonError('SESSION_EXPIRED', `session ${sessionId} never existed; open one first`, {
    metadata: { session_id: sessionId },
  });
}

/** A gateway's refusal of events is a discard too. A leader without a rollback check cannot vouch for any tombstone. */
function doubtedUpTo({ history, sessions }: RenewalDeps): number {
  return ALLOWED[history.knowledge].discard ? (sessions.recovery()?.inheritedUpTo ?? 0) : Infinity;
}

/** Writers refuse every other bucket, so a wrong setting of this member must not reach them. Empty: they keep the name that they know. */
export function announcedBucket({ history, s3Bucket = '' }: RenewalDeps): string {
  return history.isBucketConfirmed ? s3Bucket : '';
}
