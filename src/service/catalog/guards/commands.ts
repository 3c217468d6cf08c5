/** The commands that set and lift guards: hold, release, approve, the end of a grace period, and the policy. The server checks their roles. */
import { assertNever } from '../../../shared/assert.js';
import { hasFeature } from '../cluster/feature-level.js';
import { featureNotEnabled, graceEndNotEnabled, guardsNotEnabled } from '../features.js';
import { refusedUntilFinish } from '../cluster/recovery.js';
import { HOLDS_MAX } from '../limits.js';
import {
  annotated,
  refused,
  settled,
  transitionOf,
  unchanged,
  type ExecutionContext,
  type Outcome,
} from '../outcome.js';
import { readMeta, readStream } from '../queries.js';
import {
  approvalOfOwnDelete,
  etagMismatch,
  graceEndOfOwnDelete,
  holdNotIdentified,
  policyChanged,
  tooManyHolds,
} from '../refusals.js';
import { firstDeadlineOf, postponedBy, reliesOnClock, tombstoneOf } from '../streams/milestones.js';
import type {
  ApprovePurge,
  EndGracePeriod,
  GuardCommand,
  HoldStream,
  Policy,
  ReleaseHold,
  SetPolicy,
  Signature,
  StreamRecord,
} from '../types.js';
import { holdFields, holdsOf, isHeldFor } from './holds.js';
import { refusedWhileHeld } from './rules.js';
import { guardsWrite, readGuards } from './state.js';
import { prefixesAfter } from './throwaway.js';

export function executeGuardCommand(context: ExecutionContext, command: GuardCommand): Outcome {
  if (!readMeta(context.reader).hasGuards) return refused(guardsNotEnabled());
  if (command.kind === 'setPolicy') return setPolicy(context, command);
  const found = readStream(context.reader, command);
  if (!found.ok) return refused(found.refusal);
  const { stream } = found;
  const transition = transitionOf(stream, command.kind);
  if (transition.kind !== 'update') return settled(transition, stream);
  switch (command.kind) {
    case 'holdStream':
      return holdStream(context, stream, command);
    case 'releaseHold':
      return releaseHold(context, stream, command);
    case 'approvePurge':
      return approvePurge(context, stream, command);
    default:
      return assertNever(command);
  }
}

/** An existing hold is never replaced. Otherwise a role that may not release it could erase who placed it, and when. */
function holdStream(context: ExecutionContext, stream: StreamRecord, command: HoldStream): Outcome {
  const holds = holdsOf(stream);
  if (isHeldFor(stream, command.reason)) return unchanged(stream);
  // Below that level, a second hold is stored as a success for its request id. The node refuses the call (`service/node/calls/command-calls.ts`).
  if (holds.length > 0 && !hasFeature(context.reader, 'severalHolds')) return unchanged(stream);
  if (holds.length >= HOLDS_MAX) return refused(tooManyHolds(stream, HOLDS_MAX));
  return annotated(
    stream,
    holdFields([...holds, { reason: command.reason, ...signatureOf(context, command) }]),
  );
}

function releaseHold(
  { nowMs, reader }: ExecutionContext,
  stream: StreamRecord,
  { reason }: ReleaseHold,
): Outcome {
  if (stream.hold === undefined) return unchanged(stream);
  const holds = holdsOf(stream);
  const kept = reason === undefined ? [] : holds.filter((hold) => hold.reason !== reason);
  if (kept.length !== holds.length - 1) return refused(holdNotIdentified(stream, holds));
  // The grace period stands still from the time of the oldest hold. When that time moves, the deadline moves with it.
  const heldMs = (kept[0]?.timeMs ?? nowMs) - stream.hold.timeMs;
  const hadGraceLeft = stream.state === 'DELETED' && tombstoneOf(stream).purgeAfterMs > stream.hold.timeMs;
  const fields = { ...holdFields(kept), ...(hasFeature(reader, 'wasHeld') && { wasHeld: true as const }) };
  if (!hadGraceLeft || heldMs === 0) return annotated(stream, fields);
  return annotated(stream, { ...fields, ...postponedBy(stream, heldMs) });
}

function approvePurge(context: ExecutionContext, stream: StreamRecord, command: ApprovePurge): Outcome {
  const { ifRevision, by } = command;
  if (ifRevision !== undefined && ifRevision !== stream.revision) return refused(etagMismatch(stream));
  if (stream.approval !== undefined) return unchanged(stream);
  if (by !== undefined && by === stream.deletedBy) return refused(approvalOfOwnDelete(stream, by));
  return annotated(stream, { awaitsApproval: undefined, approval: signatureOf(context, command) });
}

/** C5: the only way to an earlier deadline. The purge then meets the budget, pauses and sessions like any other that is due. */
export function endGracePeriod(context: ExecutionContext, command: EndGracePeriod): Outcome {
  const { reader, nowMs } = context;
  if (!hasFeature(reader, 'endGracePeriod')) return refused(graceEndNotEnabled());
  const found = readStream(reader, command);
  if (!found.ok) return refused(found.refusal);
  const { stream } = found;
  const transition = transitionOf(stream, command.kind);
  if (transition.kind !== 'update') return settled(transition, stream);
  if ((command.ifRevision ?? stream.revision) !== stream.revision) return refused(etagMismatch(stream));
  const underHold = refusedWhileHeld(stream);
  if (underHold !== undefined) return underHold;
  const inherited = refusedUntilFinish(reader, stream);
  if (inherited !== undefined) return inherited;
  const isOwnDelete = command.by !== undefined && stream.deletedBy === command.by;
  if (nowMs >= tombstoneOf(stream).purgeAfterMs) {
    // The leader may still doubt the deadline, because of another clock or an outage. The signature ends that doubt.
    const isRecorded = hasFeature(reader, 'lateGraceEnd') && reliesOnClock(stream) && !isOwnDelete;
    return isRecorded ? annotated(stream, { graceEnd: signatureOf(context, command) }) : unchanged(stream);
  }
  if (isOwnDelete) return refused(graceEndOfOwnDelete(stream, command.by));
  // The first deadline must not move later, nor to before the delete.
  const pastFirstMs = nowMs - firstDeadlineOf(stream);
  return annotated(stream, {
    purgeAfterMs: nowMs,
    postponedMs: pastFirstMs > 0 ? pastFirstMs : undefined,
    graceEnd: signatureOf(context, command),
  });
}

function setPolicy(context: ExecutionContext, command: SetPolicy): Outcome {
  if (command.throwawayPrefixes !== undefined && !hasFeature(context.reader, 'throwaway'))
    return refused(featureNotEnabled('a throwaway prefix', 'throwaway'));
  const guards = readGuards(context.reader);
  const revision = guards.policy?.revision;
  if (command.ifRevision !== undefined && command.ifRevision !== revision)
    return refused(policyChanged(revision));
  const prefixes = prefixesAfter(guards, command);
  const hasSamePrefixes = prefixes.throwawayPrefixes?.join() === guards.throwawayPrefixes?.join();
  if (hasSamePrefixes && isSamePolicy(guards.policy, command.policy)) return unchanged(undefined);
  const policy = command.policy && {
    ...command.policy,
    ...signatureOf(context, command),
    revision: context.index,
  };
  return { kind: 'clusterRecordChanged', write: guardsWrite({ ...guards, ...prefixes, policy }) };
}

function isSamePolicy(a: Policy | undefined, b: Policy | undefined): boolean {
  return (
    a?.defaultGracePeriodMs === b?.defaultGracePeriodMs &&
    a?.minGracePeriodMs === b?.minGracePeriodMs &&
    a?.purgesPerHourMax === b?.purgesPerHourMax &&
    a?.receiptRetentionMs === b?.receiptRetentionMs
  );
}

export function signatureOf({ nowMs }: ExecutionContext, { by }: { readonly by?: string }): Signature {
  return { ...(by === undefined ? {} : { by }), timeMs: nowMs };
}
