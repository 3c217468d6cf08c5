/** The commands that set and lift guards: hold, release, approve, and the policy. The server checks the roles that they need. */
import { assertNever } from '../../shared/assert.js';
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
import { approvalOfOwnDelete, etagMismatch, guardsNotEnabled, policyChanged } from '../refusals.js';
import { tombstoneOf } from '../streams/milestones.js';
import type {
  ApprovePurge,
  GuardCommand,
  HoldStream,
  Policy,
  SetPolicy,
  Signature,
  StreamRecord,
} from '../types.js';
import { guardsWrite, readGuards } from './state.js';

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
      return releaseHold(context, stream);
    case 'approvePurge':
      return approvePurge(context, stream, command);
    default:
      return assertNever(command);
  }
}

/** The first hold stays. Otherwise a role that may not release a hold could erase its reason. */
function holdStream(context: ExecutionContext, stream: StreamRecord, command: HoldStream): Outcome {
  if (stream.hold !== undefined) return unchanged(stream);
  return annotated(stream, { hold: { reason: command.reason, ...signatureOf(context, command) } });
}

function releaseHold({ nowMs }: ExecutionContext, stream: StreamRecord): Outcome {
  if (stream.hold === undefined) return unchanged(stream);
  const heldMs = nowMs - stream.hold.timeMs;
  const hadGraceLeft = stream.state === 'DELETED' && tombstoneOf(stream).purgeAfterMs > stream.hold.timeMs;
  if (!hadGraceLeft || heldMs === 0) return annotated(stream, { hold: undefined });
  return annotated(stream, {
    hold: undefined,
    purgeAfterMs: tombstoneOf(stream).purgeAfterMs + heldMs,
    postponedMs: (stream.postponedMs ?? 0) + heldMs,
  });
}

function approvePurge(context: ExecutionContext, stream: StreamRecord, command: ApprovePurge): Outcome {
  const { ifRevision, by } = command;
  if (ifRevision !== undefined && ifRevision !== stream.revision) return refused(etagMismatch(stream));
  if (stream.approval !== undefined) return unchanged(stream);
  if (by !== undefined && by === stream.deletedBy) return refused(approvalOfOwnDelete(stream, by));
  return annotated(stream, { awaitsApproval: undefined, approval: signatureOf(context, command) });
}

function setPolicy(context: ExecutionContext, command: SetPolicy): Outcome {
  const guards = readGuards(context.reader);
  const revision = guards.policy?.revision;
  if (command.ifRevision !== undefined && command.ifRevision !== revision)
    return refused(policyChanged(revision));
  if (isSamePolicy(guards.policy, command.policy)) return unchanged(undefined);
  const policy = command.policy && {
    ...command.policy,
    ...signatureOf(context, command),
    revision: context.index,
  };
  return { kind: 'clusterRecordChanged', write: guardsWrite({ ...guards, policy }) };
}

function isSamePolicy(a: Policy | undefined, b: Policy | undefined): boolean {
  return (
    a?.defaultGracePeriodMs === b?.defaultGracePeriodMs &&
    a?.minGracePeriodMs === b?.minGracePeriodMs &&
    a?.purgesPerHourMax === b?.purgesPerHourMax &&
    a?.receiptRetentionMs === b?.receiptRetentionMs
  );
}

function signatureOf({ nowMs }: ExecutionContext, { by }: GuardCommand): Signature {
  return { ...(by === undefined ? {} : { by }), timeMs: nowMs };
}
