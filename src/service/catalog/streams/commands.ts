/**
 * The commands about streams: create, adopt, delete, undelete, and the correction of a delete's time.
 *
 * Refusals have the order in which a caller can correct the errors: first the incarnation, then the revision, then the
 * state, and only then other incarnations and prefixes.
 */
import { asIncarnation } from '../../../shared/ids.js';
import { hasFeature } from '../cluster/feature-level.js';
import { pausedInRecovery } from '../cluster/recovery.js';
import { newTombstone, refusedWhileHeld } from '../guards/rules.js';
import { defaultPrefix, dotSegmentViolations, normalizeLabels } from '../names.js';
import {
  annotated,
  changed,
  moved,
  refused,
  settled,
  transitionOf,
  unchanged,
  type ExecutionContext,
  type Outcome,
} from '../outcome.js';
import { readCurrent, readMeta, readStream, readStreamByIncarnation } from '../queries.js';
import { NO_PROGRESS, NO_SWEEP } from '../record-codec.js';
import { etagMismatch, incarnationMismatch, invalidArgumentRefusal, streamExists } from '../refusals.js';
import type {
  AdoptStream,
  CorrectDeleteTime,
  CreateStream,
  MarkDeleted,
  Origin,
  Revision,
  StreamRecord,
  Undelete,
} from '../types.js';
import { postponedBy, reliesOnClock, tombstoneOf } from './milestones.js';
import { acquirePrefix } from './ownership.js';

export function createStream(context: ExecutionContext, command: CreateStream): Outcome {
  return beginIncarnation(context, command, {});
}

/**
 * Begins an incarnation that owns existing objects in the bucket. A stream that is adopted as DELETED gets its tombstone
 * with its first entry, so that it can never be written to.
 */
export function adoptStream(context: ExecutionContext, command: AdoptStream): Outcome {
  if (command.state === 'ACTIVE') return beginIncarnation(context, command, {});
  return beginIncarnation(context, command, { state: 'DELETED', ...newTombstone(context, command) });
}

function beginIncarnation(
  context: ExecutionContext,
  command: CreateStream | AdoptStream,
  fields: Partial<StreamRecord>,
): Outcome {
  const { reader, index, nowMs } = context;
  const { tenant, name } = command;
  const current = readCurrent(reader, tenant, name);
  const transition = transitionOf(current, command.kind);
  if (transition.kind !== 'create') return settled(transition, current);

  const incarnation = asIncarnation(index);
  const prefix = command.prefix === undefined ? defaultPrefix(tenant, name, incarnation) : command.prefix;
  // Members without the feature `guards` accept such a prefix.
  const hidden = dotSegmentViolations(prefix);
  if (hidden.length > 0 && readMeta(reader).hasGuards) return refused(invalidArgumentRefusal(hidden));
  const claim = acquirePrefix(reader, { tenant, name, incarnation, prefix }, nowMs);
  if (!claim.ok) return refused(claim.refusal);

  const begun: StreamRecord = {
    tenant,
    name,
    incarnation,
    state: 'ACTIVE',
    prefix,
    prefixReusable: command.prefix !== undefined,
    labels: normalizeLabels(command.labels),
    revision: index,
    createTimeMs: nowMs,
    deleteTimeMs: undefined,
    purgeAfterMs: undefined,
    tombstoneRevision: undefined,
    drainRevision: undefined,
    purgeTimeMs: undefined,
    reusableAfterMs: undefined,
    purge: NO_PROGRESS,
    sweep: NO_SWEEP,
    ...(command.by === undefined ? {} : { createdBy: command.by }),
    ...(recordsOrigin(context, command) && { origin: originOf(command) }),
    ...fields,
  };
  const after = begun.state === 'ACTIVE' ? begun : { ...begun, ...pausedInRecovery(context, begun) };
  const event = after.state === 'ACTIVE' ? 'CREATED' : 'DELETED';
  return changed({ before: undefined, after, event, current: incarnation, writes: claim.writes });
}

function recordsOrigin({ reader }: ExecutionContext, command: CreateStream | AdoptStream): boolean {
  if (command.prefix !== undefined) return hasFeature(reader, 'streamOrigin');
  return originOf(command) === 'CREATED_EMPTY' && hasFeature(reader, 'emptyDefaultPrefix');
}

function originOf(command: CreateStream | AdoptStream): Origin {
  if (command.kind === 'adoptStream') return 'ADOPTED';
  return command.isPrefixEmpty ? 'CREATED_EMPTY' : 'CREATED';
}

export function markDeleted(context: ExecutionContext, command: MarkDeleted): Outcome {
  const found = readStream(context.reader, command);
  if (!found.ok) {
    const isMissing = found.refusal.reason === 'STREAM_NOT_FOUND';
    return isMissing && command.allowMissing ? unchanged(undefined) : refused(found.refusal);
  }
  const before = found.stream;
  if (command.incarnation !== undefined) {
    // A program that deletes a stream that it read earlier must find out that another incarnation has begun since.
    const current = readCurrent(context.reader, command.tenant, command.name);
    if (current !== undefined && current.incarnation !== command.incarnation) {
      return refused(incarnationMismatch(command, command.incarnation, current.incarnation));
    }
  }
  if (isStale(before, command)) return refused(etagMismatch(before));
  const transition = transitionOf(before, 'markDeleted');
  if (transition.kind !== 'move') return settled(transition, before);
  const tombstone = newTombstone(context, command);
  const pause = pausedInRecovery(context, { ...before, ...tombstone });
  return refusedWhileHeld(before) ?? moved(context, before, transition, { ...tombstone, ...pause });
}

export function undelete(context: ExecutionContext, command: Undelete): Outcome {
  const found = readStream(context.reader, command);
  if (!found.ok) return refused(found.refusal);
  const before = found.stream;
  if (isStale(before, command)) return refused(etagMismatch(before));
  const transition = transitionOf(before, 'undelete');
  if (transition.kind !== 'move') return settled(transition, before);
  // An older incarnation may be restored while no other incarnation of the name is ACTIVE. Writers that create streams
  // automatically often create a new one before the operator notices the mistake. The older incarnation still owns its prefix.
  const current = readCurrent(context.reader, command.tenant, command.name);
  if (current?.state === 'ACTIVE') return refused(streamExists(current));
  return moved(
    context,
    before,
    transition,
    {
      deleteTimeMs: undefined,
      purgeAfterMs: undefined,
      tombstoneRevision: undefined,
      purge: NO_PROGRESS,
      deletedBy: undefined,
      deleteNote: undefined,
      lateEvents: undefined,
      awaitsApproval: undefined,
      approval: undefined,
      gracePeriodRaised: undefined,
      postponedMs: undefined,
      graceEnd: undefined,
      realDeleteTimeMs: undefined,
      deleteLagMs: undefined,
      extendedMs: undefined,
    },
    { current: before.incarnation },
  );
}

/** The real time only moves earlier, and the deadline only later. A repetition therefore changes nothing. */
export function correctDeleteTime({ reader }: ExecutionContext, command: CorrectDeleteTime): Outcome {
  const stream = readStreamByIncarnation(reader, command.incarnation);
  const transition = transitionOf(stream, command.kind);
  if (stream === undefined || transition.kind !== 'update')
    return settled(transition, stream, command.incarnation);
  if (command.tombstoneRevision !== stream.tombstoneRevision) return unchanged(stream);
  const { realDeleteTimeMs = Infinity, deleteLagMs = 0, extendedMs = 0 } = command;
  const isEarlier = realDeleteTimeMs < (stream.realDeleteTimeMs ?? tombstoneOf(stream).deleteTimeMs);
  const mayMove = stream.state === 'DELETED' && reliesOnClock(stream);
  const addedMs = (totalMs: number, knownMs = 0): number => (mayMove ? Math.max(0, totalMs - knownMs) : 0);
  const lagMs = addedMs(deleteLagMs, stream.deleteLagMs);
  const extensionMs = addedMs(extendedMs, stream.extendedMs);
  const delayMs = lagMs + extensionMs;
  if (!isEarlier && delayMs === 0) return unchanged(stream);
  return annotated(stream, {
    ...(isEarlier && { realDeleteTimeMs }),
    ...(lagMs > 0 && { deleteLagMs }),
    ...(extensionMs > 0 && { extendedMs }),
    ...(delayMs > 0 && postponedBy(stream, delayMs)),
  });
}

function isStale(
  stream: StreamRecord,
  { ifRevision }: { readonly ifRevision: Revision | undefined },
): boolean {
  return ifRevision !== undefined && ifRevision !== stream.revision;
}
