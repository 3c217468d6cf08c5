/**
 * One sweep of one purged prefix (P8), from its first listing to `recordSweep`:
 *
 *   listed empty --------------------------------------> recordSweep
 *   something is there -> fence (P11) -> deleteAll (P4) --^
 *   prefix reassigned: nothing there is ours to delete ---^
 *   deleted, but new data appeared: recorded too, so that the writer is notified; another sweep follows soon
 *   a new incarnation, unknown to the catalog: nothing is deleted (P12), and the lane decides what to do with it
 *   anything that is not plainly a late upload (`late-objects.ts`): nothing is deleted, and an alarm is raised
 *
 * A node that no barrier covered wrote whatever a sweep finds. The sweep deletes it, counts it, and reports it with the time
 * of the most recent write.
 */
import { purgeEndOf } from '../../catalog/streams/milestones.js';
import { addCounts } from '../../objectstore/store-numbers.js';
import { laterOf } from '../../../shared/absent.js';
import { errorText } from '../../../shared/error-text.js';
import { isUnrecoverable } from '../../../shared/fatal.js';
import { failureName } from '../../../shared/tracing.js';
import { adoptCommand } from '../command-text.js';
import { propose } from '../environment.js';
import { PossibleSuccessor, PurgeFailure, PurgeStopped, StreamRecreated } from '../failure.js';
import { deleteAll, findLeft } from '../pass/delete-all.js';
import { internalStreamNote } from '../pass/internal-stream.js';
import { listUploads } from '../pass/listing.js';
import type { PrefixDeletion } from '../pass/prefix-deletion.js';
import { removeCheckpoint } from './checkpoint.js';
import { doubtAboutObjects } from './late-objects.js';
import { nextSweepTimeMs, sweepAgainTimeMs } from './schedule.js';
import type { SweepAttempt } from './sweep-attempt.js';

/** What a sweep found and deleted. */
export interface SweepFindings {
  readonly objects: number;
  readonly bytes: number;
  readonly newestWriteMs: number | undefined;
}

export const NOTHING_FOUND: SweepFindings = { objects: 0, bytes: 0, newestWriteMs: undefined };

export type SweepOutcome =
  | { readonly kind: 'recorded' }
  /** The sweep is retried. `findings`: what this and earlier attempts found and did not record yet. */
  | {
      readonly kind: 'failed';
      readonly message: string;
      readonly storeWide: boolean;
      /** The objects below the prefix may not be late uploads, and an operator must decide. */
      readonly isKept: boolean;
      readonly findings: SweepFindings;
    }
  /** The writer has begun a new incarnation below the prefix. */
  | {
      readonly kind: 'recreated';
      readonly createdMs: number;
      readonly key: string;
      readonly findings: SweepFindings;
    }
  /** Paused, or leadership is over. */
  | { readonly kind: 'stopped'; readonly findings: SweepFindings };

/** `before`: what earlier, failed attempts have deleted. Throws only bugs and fatal errors. */
export async function runSweep(attempt: SweepAttempt, before: SweepFindings): Promise<SweepOutcome> {
  const { env, stream } = attempt.deletion;
  const findings = (): SweepFindings => ({
    objects: addCounts(before.objects, attempt.objectsFound),
    bytes: addCounts(before.bytes, attempt.bytesFound),
    newestWriteMs: laterOf(before.newestWriteMs, attempt.newestWriteMs),
  });
  try {
    const owned = await sweep(attempt.deletion);
    const nextTimeMs = nextSweepTimeMs(
      env.sweepAfterMs,
      purgeEndOf(stream).purgeTimeMs,
      env.clock.wallMs(),
      findings().objects > 0,
    );
    await record(attempt, findings(), owned, nextTimeMs);
    return { kind: 'recorded' };
  } catch (error) {
    const outcome = outcomeOf(error, attempt, findings());
    if (outcome.kind !== 'failed' || !isOutrun(attempt, error)) return outcome;
    try {
      await record(attempt, findings(), true, sweepAgainTimeMs(env.clock.wallMs()));
      return { ...outcome, findings: NOTHING_FOUND };
    } catch (refused) {
      return outcomeOf(refused, attempt, findings());
    }
  }
}

function outcomeOf(error: unknown, attempt: SweepAttempt, findings: SweepFindings): SweepOutcome {
  if (isUnrecoverable(error)) throw error;
  if (attempt.deletion.env.leading.aborted || error instanceof PurgeStopped)
    return { kind: 'stopped', findings };
  const isUnclear = error instanceof PurgeFailure && error.blockedReason === 'METADATA_UNCLEAR';
  if (isUnclear || error instanceof PossibleSuccessor) {
    const { env, stream } = attempt.deletion;
    const message =
      `${error.message}. Either the stream was copied back, or a writer has missed the delete. Run ` +
      `\`${adoptCommand(stream, env.cluster.isNameInUse(stream))}\` to keep the objects. ` +
      'If you do not want them, stop the writer and then delete the adopted stream';
    return { kind: 'failed', message, storeWide: false, isKept: true, findings };
  }
  if (error instanceof StreamRecreated)
    return { kind: 'recreated', createdMs: error.createdMs, key: error.key, findings };
  const storeWide = error instanceof PurgeFailure && error.storeWide;
  attempt.deletion.span?.failed(failureName(error));
  return { kind: 'failed', message: errorText(error), storeWide, isKept: false, findings };
}

/**
 * Whether a node that still holds the stream uploads faster than a sweep can empty the prefix. The node stops only when it is
 * notified, and the recorded sweep triggers that (RESIDUE_SWEPT). Waiting for an empty listing first would wait forever.
 * If metadata lies there, the answer is false: no node may be asked to forget the stream then, and the next attempt checks again.
 */
function isOutrun(attempt: SweepAttempt, error: unknown): boolean {
  return (
    error instanceof PurgeFailure &&
    error.noProgress &&
    attempt.objectsFound > 0 &&
    isDataOnly(attempt.deletion)
  );
}

function isDataOnly({ stream, verifier }: PrefixDeletion): boolean {
  return stream.prefixReusable && !verifier.sawMetadata;
}

/** Returns false if the prefix no longer belongs to this stream. */
async function sweep(deletion: PrefixDeletion): Promise<boolean> {
  if (!isOwn(deletion)) return false;
  try {
    if (!(await isEmpty(deletion))) await deleteLateObjects(deletion);
    await removeCheckpoint(deletion);
    return true;
  } catch (error) {
    if (error instanceof PurgeStopped && error.because === 'gone' && !isOwn(deletion)) return false;
    // The writer has taken the prefix back, and its stream must not be adopted.
    if (error instanceof StreamRecreated && (await internalStreamNote(deletion)) !== undefined) return false;
    throw error;
  }
}

async function deleteLateObjects(deletion: PrefixDeletion): Promise<void> {
  await deletion.verifier.assertNoNewIncarnation(); // P12: before a fence is raised unnecessarily.
  const doubt = await doubtAboutObjects(deletion);
  if (doubt !== undefined) throw new PurgeFailure('METADATA_UNCLEAR', doubt);
  await deleteAll(deletion);
}

function isOwn({ env, stream }: PrefixDeletion): boolean {
  return env.cluster.maySweep(stream);
}

/** Three listings if nothing is there, which is the usual case. Uploads first: one that completes meanwhile is an object by then. */
async function isEmpty(deletion: PrefixDeletion): Promise<boolean> {
  if (deletion.env.capabilities().multipartUploads) {
    for await (const uploads of listUploads(deletion)) if (uploads.length > 0) return false;
  }
  return (await findLeft(deletion)) === undefined;
}

async function record(
  attempt: SweepAttempt,
  findings: SweepFindings,
  owned: boolean,
  nextTimeMs: number | undefined,
): Promise<void> {
  const { env, stream } = attempt.deletion;
  const { objects, bytes, newestWriteMs } = findings;
  const { incarnation, tenant, name, prefix } = stream;
  const result = await propose(env, {
    kind: 'recordSweep',
    incarnation,
    objectsFound: objects,
    bytesFound: bytes,
    newestWriteMs,
    countsExact: attempt.countsExact,
    nextSweepTimeMs: nextTimeMs,
    foundDataOnly: owned && objects > 0 && isDataOnly(attempt.deletion),
  });
  const facts = { incarnation, tenant, stream: name, prefix };
  if (!result.ok) {
    throw new PurgeFailure('retrying', `recordSweep was refused: ${result.refusal.message}`);
  }
  if (!owned) {
    env.logger.info(facts, 'not swept: the purged prefix has been reassigned');
  } else if (objects > 0) {
    const found = {
      objectsFound: objects,
      bytesFound: bytes,
      newestWriteTime: newestWriteMs === undefined ? undefined : new Date(newestWriteMs).toISOString(),
    };
    env.logger.warn(
      { event: 'sweep.found', ...facts, ...found },
      'a sweep found and deleted objects below a purged prefix: they came from a writer that the purge did not wait for, or the store listed them late',
    );
  } else {
    env.logger.debug(facts, 'swept, the purged prefix is still empty');
  }
}
