/** Computes the outcome of a command. It only reads: `apply.ts` converts outcomes into writes. */
import { assertNever } from '../../shared/assert.js';
import { raiseFeatureLevel } from './cluster/feature-level.js';
import { raiseGeneration } from './cluster/generation.js';
import { bindBucket, assignClusterUid } from './cluster/identity.js';
import { finishRecovery } from './cluster/recovery.js';
import { endGracePeriod, executeGuardCommand } from './guards/commands.js';
import { refusedWithoutAdmin } from './guards/rules.js';
import { type ExecutionContext, type Outcome, resultOf } from './outcome.js';
import {
  amendReceipt,
  beginDrain,
  beginPurge,
  beginPurgeUndrained,
  markEmptied,
  markPurged,
  pauseCluster,
  pauseStream,
  recordPurgeProgress,
  retryPurge,
} from './purges/commands.js';
import { beginSweep, forgetStream, recordSweep } from './purges/sweeps.js';
import { readMeta } from './queries.js';
import { invalidArgumentRefusal } from './refusals.js';
import { recordAbsences } from './sessions/absences.js';
import { closeSession, expireSession, openSession } from './sessions/commands.js';
import { adoptStream, correctDeleteTime, createStream, markDeleted, undelete } from './streams/commands.js';
import { recordLateEvents } from './streams/late-events.js';
import type { CatalogReader, Command, CommandResult } from './types.js';
import { validateCommand } from './validate-command.js';

/** `command` has passed `validateCommand`. */
export function execute(context: ExecutionContext, command: Command): Outcome {
  switch (command.kind) {
    case 'createStream':
      return createStream(context, command);
    case 'markDeleted':
      return markDeleted(context, command);
    case 'undelete':
      return undelete(context, command);
    case 'correctDeleteTime':
      return correctDeleteTime(context, command);
    case 'recordLateEvents':
      return recordLateEvents(context, command);
    case 'beginDrain':
      return beginDrain(context, command);
    case 'beginPurge':
      return beginPurge(context, command);
    case 'beginPurgeUndrained':
      return beginPurgeUndrained(context, command);
    case 'recordPurgeProgress':
      return recordPurgeProgress(context, command);
    case 'markEmptied':
      return markEmptied(context, command);
    case 'markPurged':
      return markPurged(context, command);
    case 'forgetStream':
      return forgetStream(context, command);
    case 'retryPurge':
      return refusedWithoutAdmin(context, command) ?? retryPurge(context, command);
    case 'setPurgePaused':
      return command.name === undefined
        ? (refusedWithoutAdmin(context, command) ?? pauseCluster(context, command))
        : pauseStream(context, command, command.name);
    case 'raiseGeneration':
      return raiseGeneration(context, command);
    case 'finishRecovery':
      return finishRecovery(context, command);
    case 'amendReceipt':
      return amendReceipt(context, command);
    case 'beginSweep':
      return beginSweep(context, command);
    case 'recordSweep':
      return recordSweep(context, command);
    case 'adoptStream':
      return adoptStream(context, command);
    case 'openSession':
      return openSession(context, command);
    case 'closeSession':
      return closeSession(context, command);
    case 'expireSession':
      return expireSession(context, command);
    case 'recordAbsences':
      return recordAbsences(command);
    case 'bindBucket':
      return bindBucket(context, command);
    case 'assignClusterUid':
      return assignClusterUid(context, command);
    case 'raiseFeatureLevel':
      return raiseFeatureLevel(context, command);
    case 'endGracePeriod':
      return endGracePeriod(context, command);
    case 'holdStream':
    case 'releaseHold':
    case 'approvePurge':
    case 'setPolicy':
      return executeGuardCommand(context, command);
    default:
      return assertNever(command);
  }
}

/**
 * AIP-163: the answer that apply would give, without any effect. For `validate_only` calls, and for a proposer that refuses early.
 * Only the answer at apply is final.
 *
 * `nowMs`: the wall clock; committed time is used if it is later. The incarnation of a new stream is 0, and so are the values that
 * derive from it. Applies the full rule for names, as before a proposal.
 */
export function validateAgainst(reader: CatalogReader, command: Command, nowMs: number): CommandResult {
  const violations = validateCommand(command);
  if (violations.length > 0) return { ok: false, refusal: invalidArgumentRefusal(violations) };
  const committedTimeMs = readMeta(reader).committedTimeMs;
  return resultOf(execute({ reader, index: 0, nowMs: Math.max(nowMs, committedTimeMs) }, command));
}
