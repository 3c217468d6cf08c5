/**
 * What a person has decided with an entry. The history stores these facts (`stored.ts`), and the record of protections takes its
 * entries from them (`service/backup/change-record.ts`).
 *
 * A call that changes nothing has a decision only if what it asks for is in force, because its first try may not be recorded. That
 * decision is read from the state: a repeated request succeeds even if its effect has been taken back since.
 */
import { recoveryPhaseOf } from '../cluster/recovery.js';
import { signatureOf } from '../guards/commands.js';
import { holdsOf, isHeldFor } from '../guards/holds.js';
import { readGuards } from '../guards/state.js';
import { prefixesAfter } from '../guards/throwaway.js';
import { pauseCauseOf, personsPauseOf } from '../purges/pauses.js';
import type { ExecutionContext, Outcome } from '../outcome.js';
import type { CatalogMeta } from '../record-codec.js';
import { tombstoneOf } from '../streams/milestones.js';
import type {
  AppliedDecision,
  Command,
  Decision,
  Pause,
  SetPurgePaused,
  Signature,
  StreamRecord,
} from '../types.js';

/** An entry and its outcome. */
export interface Step {
  readonly context: ExecutionContext;
  /** Before the entry. */
  readonly meta: CatalogMeta;
  readonly command: Command;
  readonly outcome: Outcome;
}

type Found = Omit<AppliedDecision, 'isInRecovery'> | undefined;

/** Undefined: the entry was refused, or is no decision of a person. */
export function decisionOf(step: Step): AppliedDecision | undefined {
  const { outcome, meta } = step;
  if (outcome.kind === 'refused') return undefined;
  const found = outcome.kind === 'unchanged' ? inForce(step, outcome.stream) : made(step);
  // Assigned, because V8 is slow at a field that follows a spread, and every delete comes here.
  return found && Object.assign(found, { isInRecovery: recoveryPhaseOf(meta) !== 'none' });
}

/** The delete of a stream that is not ACTIVE. */
export function deleteOf(stream: StreamRecord): Decision {
  const { deletedBy: by, deleteNote: note } = stream;
  return { kind: 'DELETE', timeMs: tombstoneOf(stream).deleteTimeMs, note, ...(by !== undefined && { by }) };
}

function made(step: Step): Found {
  const { command, outcome } = step;
  if (outcome.kind !== 'changed') return madeForCluster(step);
  const { before, after } = outcome.change;
  if (after === undefined) return undefined;
  if (command.kind === 'markDeleted' || command.kind === 'adoptStream')
    return after.state === 'DELETED' ? deleteOf(after) : undefined;
  return before && madeForStream(step, before, after);
}

function madeForStream(step: Step, before: StreamRecord, after: StreamRecord): Found {
  const { command } = step;
  if (command.kind === 'undelete')
    return { kind: 'UNDELETE', ...signed(step), ended: personsPauseOf(before) };
  if (command.kind === 'holdStream') return { kind: 'HOLD', ...signed(step), reason: command.reason };
  if (command.kind === 'releaseHold') {
    const ended = holdsOf(before).find(({ reason }) => !isHeldFor(after, reason));
    return { kind: 'RELEASE', ...signed(step), reason: ended?.reason, ended };
  }
  if (command.kind === 'setPurgePaused')
    // Without the reason, this resume would read as the end of a person's pause, which stays.
    return !command.paused && pauseCauseOf(before) === 'DELETED_IN_RECOVERY'
      ? { kind: 'RESUME', ...signed(step), reason: before.purge.pause?.reason }
      : pauseOrResume(step, command, personsPauseOf(before));
  if (command.kind === 'approvePurge') return { kind: 'APPROVE', ...signed(step) };
  if (command.kind === 'endGracePeriod') return { kind: 'END_GRACE_PERIOD', ...signed(step) };
  if (command.kind === 'retryPurge' && command.discardNewWrites)
    return { kind: 'DISCARD_NEW_WRITES', ...signed(step) };
  return undefined;
}

function madeForCluster(step: Step): Found {
  const { command, meta } = step;
  if (command.kind === 'setPolicy') {
    const { policy } = command;
    const { throwawayPrefixes } = prefixesAfter(readGuards(step.context.reader), command);
    const kind = policy === undefined ? 'REMOVE_POLICY' : 'SET_POLICY';
    return { kind, ...signed(step), policy, ...(throwawayPrefixes && { throwawayPrefixes }) };
  }
  if (command.kind === 'finishRecovery') return { kind: 'FINISH_RECOVERY', ...signed(step) };
  if (command.kind !== 'setPurgePaused' || command.isOutdated) return undefined;
  // This resume leaves a person's pause.
  if (!command.paused && recoveryPhaseOf(meta) === 'writersWait')
    return { kind: 'ADMIT_WRITERS', ...signed(step) };
  return pauseOrResume(step, command, meta.pause);
}

function pauseOrResume(step: Step, { paused, reason }: SetPurgePaused, ended: Pause | undefined): Found {
  return paused
    ? { kind: 'PAUSE', ...signed(step), reason }
    : { kind: 'RESUME', ...signed(step), reason: ended?.reason, ended };
}

function inForce(step: Step, stream: StreamRecord | undefined): Found {
  const { context, meta, command } = step;
  if (command.kind === 'setPolicy') {
    const { policy, throwawayPrefixes } = readGuards(context.reader);
    if (policy === undefined) return undefined;
    const signature = signatureOf({ ...context, nowMs: policy.timeMs }, policy);
    return { kind: 'SET_POLICY', ...signature, policy, ...(throwawayPrefixes && { throwawayPrefixes }) };
  }
  if (command.kind === 'setPurgePaused' && command.paused) {
    const pause = command.name === undefined ? meta.pause : stream && personsPauseOf(stream);
    return pause && { kind: 'PAUSE', ...pause };
  }
  if (stream === undefined) return undefined;
  if (command.kind === 'holdStream') {
    const hold = holdsOf(stream).find(({ reason }) => reason === command.reason);
    return hold && { kind: 'HOLD', ...hold };
  }
  if (command.kind === 'markDeleted' && stream.state !== 'ACTIVE') return deleteOf(stream);
  // The record does not keep the time of an undelete.
  if (command.kind === 'undelete' && stream.state === 'ACTIVE') return { kind: 'UNDELETE', ...signed(step) };
  return undefined;
}

function signed({ context, command }: Step): Signature {
  return signatureOf(context, 'by' in command ? command : {});
}
