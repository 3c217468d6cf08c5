/**
 * Commands of the purger about streams, and commands of operators about purges. The purger names an incarnation. Operators name a
 * stream, and address an older incarnation of it by its number.
 */
import { mayHaveLostUndelete, readLostRevisions } from '../cluster/after-restore.js';
import { admitWriters, refusedUntilFinish } from '../cluster/recovery.js';
import { amendmentsNotEnabled } from '../features.js';
import { signatureOf } from '../guards/commands.js';
import { hasFeature } from '../cluster/feature-level.js';
import { refusedWhileHeld, stoppedByBudget } from '../guards/rules.js';
import {
  annotated,
  changed,
  type ExecutionContext,
  moved,
  type Outcome,
  refused,
  settled,
  transitionOf,
  unchanged,
  updated,
} from '../outcome.js';
import { readMeta, readStream, readStreamByIncarnation } from '../queries.js';
import { NO_SWEEP } from '../record-codec.js';
import { refuseStream } from '../refusals.js';
import { refusedWhileInUse } from '../streams/late-events.js';
import { tombstoneOf } from '../streams/milestones.js';
import { releasePrefix } from '../streams/ownership.js';
import type {
  AmendReceipt,
  BeginDrain,
  BeginPurge,
  BeginPurgeUndrained,
  MarkEmptied,
  MarkPurged,
  PurgeProgress,
  RecordPurgeProgress,
  RetryPurge,
  SetPurgePaused,
  Pause,
  StreamRecord,
} from '../types.js';
import { mayBeInHotTier, mayBeStaged } from './given-up-nodes.js';
import { onlyPause, pauseCauseOf, type PauseFields, personsPauseOf } from './pauses.js';
import { addReceipt, amendStoredReceipt, mergeAmendments } from './receipts.js';
import { largerTotals } from './totals.js';

const NO_FAILURE = {
  blockedReason: 'NONE',
  lastError: undefined,
  lastErrorTimeMs: undefined,
  nextAttemptTimeMs: undefined,
} as const;

// ------------------------------------------------------------------------------------------- purger

/** C2: from here on the stream cannot be restored, so nodes outside the cluster may be asked to forget it. */
export function beginDrain(context: ExecutionContext, command: BeginDrain): Outcome {
  const before = readStreamByIncarnation(context.reader, command.incarnation);
  const transition = transitionOf(before, 'beginDrain');
  if (before === undefined || transition.kind !== 'move')
    return settled(transition, before, command.incarnation);
  return (
    refusedInGrace(context, before) ??
    refusedWhileHeld(before) ??
    refusedWhilePaused(context, before) ??
    refusedWhileInUse(before) ??
    stoppedByBudget(context, before) ??
    moved(context, before, transition, {
      drainRevision: context.index,
      purge: { ...before.purge, phase: 'DRAINING', drainTimeMs: context.nowMs },
    })
  );
}

export function beginPurge(context: ExecutionContext, command: BeginPurge): Outcome {
  const before = readStreamByIncarnation(context.reader, command.incarnation);
  const transition = transitionOf(before, 'beginPurge');
  if (before === undefined || transition.kind !== 'move')
    return settled(transition, before, command.incarnation);
  // P3: a drain begins only once for an incarnation, so a different revision is an error of the proposer.
  if (command.drainRevision !== before.drainRevision) {
    const refusal = refuseStream('PURGE_PENDING', before, `drains since revision ${before.drainRevision}`);
    const metadata = { ...refusal.metadata, drain_revision: String(before.drainRevision) };
    return refused({ ...refusal, metadata });
  }
  return (
    refusedWhileHeld(before) ??
    refusedWhilePaused(context, before) ??
    moved(context, before, transition, {
      purge: { ...before.purge, phase: 'RUNNING', beginTimeMs: context.nowMs },
      // A node that returns from now on finds no metadata, and does not remove what it has staged.
      ...(mayBeStaged(context.reader, before) && {
        amendment: mergeAmendments(before.amendment, {
          deletedByNode: undefined,
          mayRemain: ['STAGED_EVENTS'],
        }),
      }),
    })
  );
}

export function beginPurgeUndrained(context: ExecutionContext, command: BeginPurgeUndrained): Outcome {
  const before = readStreamByIncarnation(context.reader, command.incarnation);
  const transition = transitionOf(before, 'beginPurgeUndrained');
  if (before === undefined || transition.kind !== 'move')
    return settled(transition, before, command.incarnation);
  const inGrace = refusedInGrace(context, before);
  if (inGrace !== undefined) return inGrace;
  // P3: sessions drained another tombstone. The stream was undeleted and deleted again while this proposal was in flight.
  if (command.tombstoneRevision !== undefined && command.tombstoneRevision !== before.tombstoneRevision) {
    const refusal = refuseStream('PURGE_PENDING', before, 'was undeleted and deleted again');
    const metadata = { ...refusal.metadata, tombstone_revision: String(before.tombstoneRevision) };
    return refused({ ...refusal, metadata });
  }
  return (
    refusedWhileHeld(before) ??
    refusedWhilePaused(context, before) ??
    stoppedByBudget(context, before) ??
    moved(context, before, transition, {
      purge: { ...before.purge, phase: 'RUNNING', beginTimeMs: context.nowMs },
    })
  );
}

/** C5: the proposer has checked this by its own clock, but committed time decides. */
function refusedInGrace({ nowMs }: ExecutionContext, before: StreamRecord): Outcome | undefined {
  const { purgeAfterMs } = tombstoneOf(before);
  if (nowMs >= purgeAfterMs) return undefined;
  const refusal = refuseStream('PURGE_PENDING', before, 'is still in its grace period');
  const metadata = { ...refusal.metadata, purge_after_ms: String(purgeAfterMs) };
  return refused({ ...refusal, metadata });
}

/** P10: an acknowledged pause also applies to a step that was proposed before the pause and committed after it. */
function refusedWhilePaused({ reader }: ExecutionContext, before: StreamRecord): Outcome | undefined {
  if (!before.purge.paused && !readMeta(reader).purgesPaused) return refusedUntilFinish(reader, before);
  const refusal = refuseStream('PURGE_PENDING', before, 'is not purged: purges are paused');
  const metadata = { ...refusal.metadata, paused: before.purge.paused ? 'stream' : 'cluster' };
  return refused({ ...refusal, metadata });
}

export function recordPurgeProgress(context: ExecutionContext, command: RecordPurgeProgress): Outcome {
  const before = readStreamByIncarnation(context.reader, command.incarnation);
  const transition = transitionOf(before, 'recordPurgeProgress');
  if (before === undefined || transition.kind !== 'update')
    return settled(transition, before, command.incarnation);
  return updated(before, {
    // P15: the purge deletes again, and a node may have loaded what it finds.
    ...withoutEmptied(before.purge),
    ...(before.purge.emptied && hasFeature(context.reader, 'wasEmptied') && { wasEmptied: true }),
    phase: command.phase,
    blockedReason: command.blockedReason,
    ...largerTotals(before.purge, command),
    attempts: Math.max(before.purge.attempts, command.attempts),
    lastError: command.lastError,
    lastErrorTimeMs: command.lastError === undefined ? undefined : context.nowMs,
    nextAttemptTimeMs: command.phase === 'RUNNING' ? undefined : command.nextAttemptTimeMs,
  });
}

export function markEmptied(context: ExecutionContext, command: MarkEmptied): Outcome {
  const before = readStreamByIncarnation(context.reader, command.incarnation);
  const transition = transitionOf(before, 'markEmptied');
  if (before === undefined || transition.kind !== 'move')
    return settled(transition, before, command.incarnation);
  return moved(context, before, transition, {
    purge: {
      ...afterEmptying(context.reader, before.purge),
      ...NO_FAILURE,
      ...largerTotals(before.purge, command),
      phase: 'RUNNING',
      emptied: { revision: context.index, countsExact: command.countsExact },
    },
  });
}

/**
 * P8: a discard answers for what the prefix held, and not for a copy that is put into the emptied folder. A discard after the first
 * emptying stays, because clients that never stop would otherwise raise the same question in every round.
 */
function afterEmptying(reader: ExecutionContext['reader'], purge: PurgeProgress): PurgeProgress {
  const isFirst = purge.wasEmptied === undefined && purge.emptied === undefined;
  return isFirst && hasFeature(reader, 'discardEnds') ? { ...purge, discardNewWrites: false } : purge;
}

function withoutEmptied({ emptied: _emptied, ...purge }: PurgeProgress): PurgeProgress {
  return purge;
}

export function markPurged(context: ExecutionContext, command: MarkPurged): Outcome {
  const { reader, nowMs } = context;
  const before = readStreamByIncarnation(reader, command.incarnation);
  const transition = transitionOf(before, 'markPurged');
  if (before === undefined || transition.kind !== 'move')
    return settled(transition, before, command.incarnation);
  // A held stream keeps its prefix. Otherwise another stream could adopt what arrives there, and have it purged.
  const held = refusedWhileHeld(before);
  if (held !== undefined) return held;
  const totals = largerTotals(before.purge, command);
  const { objects = 0, bytes = 0 } = before.amendment?.deletedByNode ?? {};
  // Allowed while paused: the listing is empty, and recording that deletes nothing.
  const purge: PurgeProgress = {
    ...withoutEmptied(before.purge),
    ...NO_FAILURE,
    phase: 'DONE',
    ...totals,
    // Not the sum: the purge counts again what a node has failed to delete, or has left as an old version.
    objectsDeleted: Math.max(totals.objectsDeleted, objects),
    bytesDeleted: Math.max(totals.bytesDeleted, bytes),
  };
  const outcome = moved(
    context,
    before,
    transition,
    {
      purgeTimeMs: nowMs,
      reusableAfterMs: command.reusableAfterMs,
      purge,
      sweep: { ...NO_SWEEP, nextTimeMs: command.nextSweepTimeMs },
    },
    { writes: releasePrefix(reader, before, command.reusableAfterMs, nowMs) },
  );
  if (!readMeta(reader).hasGuards) return outcome;
  const { change } = outcome;
  const amendment = mayBeInHotTier(reader, before)
    ? mergeAmendments(before.amendment, { deletedByNode: undefined, mayRemain: ['HOT_TIER'] })
    : before.amendment;
  const { receiptNumber, writes } = addReceipt(reader, { ...change.after, amendment }, command);
  return changed({
    ...change,
    after: { ...change.after, receiptNumber, ...(before.amendment && { amendment: undefined }) },
    writes: [...change.writes, ...writes],
  });
}

// ---------------------------------------------------------------------------------------- operators

/** A hold or a pause does not refuse it, because it destroys nothing. */
export function amendReceipt({ reader }: ExecutionContext, command: AmendReceipt): Outcome {
  if (!hasFeature(reader, 'amendReceipt')) return refused(amendmentsNotEnabled());
  const found = readStream(reader, command);
  if (!found.ok) return refused(found.refusal);
  const before = found.stream;
  const transition = transitionOf(before, 'amendReceipt');
  if (transition.kind !== 'update') return settled(transition, before);
  if (before.state !== 'PURGED') {
    const amendment = mergeAmendments(before.amendment, command);
    const wasEmptied = command.nodeFinished && amendment.deletedByNode !== undefined;
    return annotated(before, {
      amendment,
      ...(wasEmptied && { purge: { ...afterEmptying(reader, before.purge), wasEmptied } }),
    });
  }
  if (command.deletedByNode !== undefined)
    return refused(refuseStream('PURGE_STARTED', before, 'is PURGED; its counts are final'));
  const writes = amendStoredReceipt(reader, before, command);
  return changed({ before, after: before, event: undefined, current: undefined, writes });
}

export function retryPurge(context: ExecutionContext, command: RetryPurge): Outcome {
  const found = readStream(context.reader, command);
  if (!found.ok) return refused(found.refusal);
  const before = found.stream;
  const purge: PurgeProgress = {
    ...before.purge,
    discardNewWrites: before.purge.discardNewWrites || command.discardNewWrites,
    ...(command.discardNewWrites &&
      hasFeature(context.reader, 'keptObjects') && { discardsDotFolders: true }),
  };
  if (command.discardNewWrites && mayDiscardBeforeDrain(context, before))
    return refusedWhileHeld(before) ?? updated(before, purge);
  const transition = transitionOf(before, 'retryPurge');
  if (transition.kind !== 'update') {
    // Discarding new writes applies only to a running purge. A success would hide that the request had no effect.
    if (!command.discardNewWrites || transition.kind !== 'unchanged') return settled(transition, before);
    return refused(
      refuseStream('PURGE_PENDING', before, 'is not being purged; there are no new writes to discard'),
    );
  }
  const held = command.discardNewWrites ? refusedWhileHeld(before) : undefined;
  if (held !== undefined) return held;
  // P3: a retry does not skip the drain.
  if (before.purge.phase === 'DRAINING') return updated(before, purge);
  // The last error stays until the new attempt has a result.
  return updated(before, {
    ...purge,
    phase: 'RUNNING',
    blockedReason: 'NONE',
    nextAttemptTimeMs: undefined,
  });
}

/** P14: new writes keep a DELETED stream from its point of no return. See `service/purge/streams/last-look.ts`. */
function mayDiscardBeforeDrain({ reader, nowMs }: ExecutionContext, stream: StreamRecord): boolean {
  if (hasFeature(reader, 'lastLook')) return stream.state === 'DELETED';
  return (
    hasFeature(reader, 'recovery') &&
    mayHaveLostUndelete(stream, readLostRevisions(reader)) &&
    nowMs >= tombstoneOf(stream).purgeAfterMs
  );
}

export function pauseStream(context: ExecutionContext, command: SetPurgePaused, name: string): Outcome {
  const found = readStream(context.reader, { ...command, name });
  if (!found.ok) return refused(found.refusal);
  const transition = transitionOf(found.stream, 'setPurgePaused');
  if (transition.kind !== 'update') return settled(transition, found.stream);
  // A person's own pause may end. The stream then still waits for the finish.
  const inherited =
    command.paused || found.stream.purge.paused
      ? undefined
      : refusedUntilFinish(context.reader, found.stream);
  if (inherited !== undefined) return inherited;
  return updated(found.stream, { ...found.stream.purge, ...pausesAfter(context, found.stream, command) });
}

/** A resume ends the oldest pause. A person's pause therefore outlasts the resume that a recovery asks for. */
function pausesAfter(context: ExecutionContext, stream: StreamRecord, command: SetPurgePaused): PauseFields {
  const { purge } = stream;
  const pause = pauseOf(context, command);
  if (!command.paused) return onlyPause(purge.laterPause, purge.laterPause && 'PERSON');
  if (!hasFeature(context.reader, 'pauseCause')) return { paused: true, pauseTimeMs: context.nowMs, pause };
  if (!purge.paused) return onlyPause(pause, 'PERSON');
  return personsPauseOf(stream) === undefined
    ? { ...purge, pauseCause: pauseCauseOf(stream), laterPause: pause }
    : purge;
}

/** P10: an outdated catalog and a person's pause are separate causes. The first resume admits the writers, and the second ends that pause. */
export function pauseCluster(context: ExecutionContext, command: SetPurgePaused): Outcome {
  const kind = 'clusterPauseChanged';
  const { paused, isOutdated, reason } = command;
  const meta = readMeta(context.reader);
  const pause = pauseOf(context, command);
  if (hasFeature(context.reader, 'outdatedCatalog')) {
    if (paused && isOutdated)
      return { kind, change: { purgesPaused: true, pausedByRestore: true, outdatedBecause: reason } };
    if (meta.pausedByRestore && !paused) return admitWriters(context);
    if (meta.pausedByRestore && meta.pause === undefined) return { kind, change: { pause } };
  }
  return meta.purgesPaused === paused
    ? unchanged(undefined)
    : { kind, change: { purgesPaused: paused, pause, pausedByRestore: false } };
}

/** A second pause changes nothing. The first caller and reason therefore stay. */
function pauseOf(context: ExecutionContext, command: SetPurgePaused): Pause | undefined {
  if (!command.paused || !hasFeature(context.reader, 'pauseReason')) return undefined;
  return { reason: command.reason ?? '', ...signatureOf(context, command) };
}
