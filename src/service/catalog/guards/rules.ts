/**
 * C7: the rules of the guards. Every way to DELETED takes its tombstone from {@link newTombstone}, and every way from DELETED to
 * PURGING asks {@link stoppedByBudget}.
 *
 * The budget is checked twice. The check at the delete raises the alarm at once, while the whole grace period is still ahead. The
 * check at the point of no return is the guarantee: deletes of different hours can become due together, because of their grace
 * periods or a pause.
 */
import { hasFeature } from '../cluster/feature-level.js';
import { annotated, refused, type ExecutionContext, type Outcome } from '../outcome.js';
import { readMeta } from '../queries.js';
import { NO_PROGRESS } from '../record-codec.js';
import { needsAdmin, refuseStream, streamHeld } from '../refusals.js';
import type { Policy, MarkDeleted, RetryPurge, SetPurgePaused, StreamRecord } from '../types.js';
import { countInWindow, type HourWindow } from './hour-window.js';
import { readGuards } from './state.js';

export type PurgeObstacle = 'held' | 'paused' | 'awaitsApproval';

/** What an operator must remove before this stream's purge or sweep may advance. A pause of the cluster is not in the record. */
export function purgeObstacleOf({ hold, purge, awaitsApproval }: StreamRecord): PurgeObstacle | undefined {
  if (hold !== undefined) return 'held';
  if (purge.paused) return 'paused';
  return awaitsApproval ? 'awaitsApproval' : undefined;
}

/** The fields of a stream that this entry deletes. */
export function newTombstone(
  { reader, index, nowMs }: ExecutionContext,
  {
    gracePeriodMs,
    usesDefaultGrace,
    by,
    note,
  }: Pick<MarkDeleted, 'gracePeriodMs' | 'usesDefaultGrace' | 'by' | 'note'>,
): Partial<StreamRecord> {
  const { policy, ordered } = readGuards(reader);
  const wantedMs = usesDefaultGrace ? (policy?.defaultGracePeriodMs ?? gracePeriodMs) : gracePeriodMs;
  const minMs = policy?.minGracePeriodMs ?? 0;
  return {
    deleteTimeMs: nowMs,
    // C5: the deadline itself is committed, so no failover restarts or shortens it.
    purgeAfterMs: nowMs + Math.max(wantedMs, minMs),
    tombstoneRevision: index,
    purge: { ...NO_PROGRESS, phase: 'WAITING' },
    ...(by === undefined ? {} : { deletedBy: by }),
    ...(note === undefined ? {} : { deleteNote: note }),
    ...(wantedMs < minMs && !usesDefaultGrace ? { gracePeriodRaised: true } : {}),
    ...(isSpent(policy, ordered, nowMs) ? { awaitsApproval: true } : {}),
  };
}

export function refusedWhileHeld(stream: StreamRecord): Outcome | undefined {
  return stream.hold === undefined ? undefined : refused(streamHeld(stream, stream.hold));
}

/**
 * The outcome for a DELETED stream that is due but over the budget. Undefined: it may pass the point of no return. The stream is
 * marked and not only refused, so that it raises the alarm and the purger does not ask again.
 */
export function stoppedByBudget(
  { reader, nowMs }: ExecutionContext,
  stream: StreamRecord,
): Outcome | undefined {
  if (stream.approval !== undefined) return undefined;
  if (stream.awaitsApproval)
    return refused(refuseStream('PURGE_PENDING', stream, 'is over the budget, and waits for approval'));
  const { policy, passed } = readGuards(reader);
  return isSpent(policy, passed, nowMs) ? annotated(stream, { awaitsApproval: true }) : undefined;
}

/**
 * Two acts of an operator destroy data without a grace period of their own, and would be a way around the policy: discarding new
 * writes, and resuming purges after a restore.
 */
export function refusedWithoutAdmin(
  { reader }: ExecutionContext,
  command: RetryPurge | SetPurgePaused,
): Outcome | undefined {
  if (command.isNotAdmin !== true || readGuards(reader).policy === undefined) return undefined;
  const hasRole = hasFeature(reader, 'neededRole');
  if (command.kind === 'retryPurge')
    return command.discardNewWrites ? refused(needsAdmin('discard_new_writes', hasRole)) : undefined;
  const endsRestore = !command.paused && command.name === undefined && readMeta(reader).pausedByRestore;
  // The text is stored with the request, and must be the same in every version that applies the entry.
  const what = hasFeature(reader, 'finishRecovery')
    ? 'resuming an outdated catalog'
    : 'ending the pause after a restore';
  return endsRestore ? refused(needsAdmin(what, hasRole)) : undefined;
}

function isSpent(policy: Policy | undefined, window: HourWindow, nowMs: number): boolean {
  return policy?.purgesPerHourMax !== undefined && countInWindow(window, nowMs) >= policy.purgesPerHourMax;
}
