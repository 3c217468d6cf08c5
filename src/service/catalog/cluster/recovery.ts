/**
 * P10: a catalog that has gone back in time may lack an undelete, a hold or a whole stream, and only a person can know. Every cause
 * leads to the same state: a restore, a newer backup, lost committed entries, a new catalog on a marked bucket, and a successor.
 *
 *   evidence ---> writersWait --- resume ---> unfinished --- finishRecovery ---> none
 *
 * The resume is urgent, because ingestion is down until then. It therefore destroys nothing: every delete from before it is
 * *inherited*, and stays paused until the finish. Below the level of `finishRecovery`, the resume ends the whole recovery.
 */
import { asIncarnation } from '../../../shared/ids.js';
import { type ExecutionContext, type Outcome, refused, unchanged } from '../outcome.js';
import { NEW_DATA_REASON, onlyPause, pauseCauseOf } from '../purges/pauses.js';
import { readMeta } from '../queries.js';
import { refuseStream } from '../refusals.js';
import { tombstoneOf } from '../streams/milestones.js';
import type {
  CatalogReader,
  CatalogSummary,
  FinishRecovery,
  Refusal,
  Revision,
  SetPurgePaused,
  StreamRecord,
} from '../types.js';
import { lostRevisionsWrite, readLostRevisions } from './after-restore.js';
import { hasFeature } from './feature-level.js';

export type RecoveryPhase = 'none' | 'writersWait' | 'unfinished';

export interface Recovery {
  readonly phase: RecoveryPhase;
  /** Tombstones up to this revision are inherited. 0 without a recovery, and Infinity before the resume. */
  readonly inheritedUpTo: Revision;
  /** For people, from the resume on. */
  readonly cause?: string;
}

type Evidence = Pick<CatalogSummary, 'pausedByRestore' | 'outdatedBecause'>;

export const INHERITED_REASON =
  "the catalog may have lost an undelete or a hold; see 'sexton purge finish-recovery'";

export const NOT_RESUMED: Refusal = {
  reason: 'PURGE_PENDING',
  message:
    "a recovery can be finished only after 'sexton purge resume --all' has admitted the writers. If you have run that, they were stopped again, and 'sexton status' says why",
  metadata: {},
};

const OUTDATED_AGAIN: Refusal = {
  reason: 'ETAG_MISMATCH',
  message: "the catalog was found outdated again during this call; see 'sexton status'",
  metadata: {},
};

export function recoveryPhaseOf({ pausedByRestore, outdatedBecause }: Evidence): RecoveryPhase {
  if (pausedByRestore) return 'writersWait';
  return outdatedBecause === undefined ? 'none' : 'unfinished';
}

/** During a recovery. `sexton restore` stores no reason, because every version must restore to the same bytes. */
export function whyOutdated({ outdatedBecause }: Evidence): string {
  return outdatedBecause ?? 'the catalog was restored from a backup';
}

export function readRecovery(reader: CatalogReader): Recovery {
  const meta = readMeta(reader);
  const phase = recoveryPhaseOf(meta);
  if (phase !== 'unfinished') return { phase, inheritedUpTo: phase === 'none' ? 0 : Infinity };
  return {
    phase,
    inheritedUpTo: readLostRevisions(reader).at(-1)?.upTo ?? Infinity,
    cause: whyOutdated(meta),
  };
}

export function isInherited(
  { tombstoneRevision }: Pick<StreamRecord, 'tombstoneRevision'>,
  { inheritedUpTo }: Recovery,
): boolean {
  return tombstoneRevision !== undefined && tombstoneRevision <= inheritedUpTo;
}

/**
 * The record for everybody outside apply. An inherited delete shows as an ordinary pause, which the gate obeys in members and in the
 * helper. That pause is never stored. Before the resume, the pause of the cluster does the same.
 */
export function withRecoveryPause(reader: CatalogReader, stream: StreamRecord): StreamRecord {
  if (stream.state === 'ACTIVE' || stream.purge.paused) return stream;
  const recovery = readRecovery(reader);
  if (recovery.phase !== 'unfinished' || !isInherited(stream, recovery)) return stream;
  const pause = { reason: INHERITED_REASON, timeMs: tombstoneOf(stream).deleteTimeMs };
  return { ...stream, purge: { ...stream.purge, ...onlyPause(pause, 'INHERITED') } };
}

// ---------------------------------------------------------------------------------------- commands

/** For a leader that has evidence. Below the level of `outdatedCatalog`, this is an ordinary pause of all purges. */
export function markOutdated(reason: string): SetPurgePaused {
  return {
    kind: 'setPurgePaused',
    tenant: '',
    name: undefined,
    incarnation: undefined,
    paused: true,
    reason,
    isOutdated: true,
  };
}

/** The first resume after the evidence. A person's pause of all purges stays. */
export function admitWriters({ reader, index }: ExecutionContext): Outcome {
  const kind = 'clusterPauseChanged';
  const meta = readMeta(reader);
  const change = { purgesPaused: meta.pause !== undefined, pausedByRestore: false };
  if (!hasFeature(reader, 'finishRecovery'))
    return { kind, change: { ...change, outdatedBecause: undefined } };
  return {
    kind,
    change: { ...change, outdatedBecause: whyOutdated(meta) },
    // The range is empty. It marks every earlier tombstone, whatever the cause was, and outlasts the finish for the last look.
    write: lostRevisionsWrite(reader, { after: index, upTo: index }),
  };
}

export function finishRecovery({ reader }: ExecutionContext, command: FinishRecovery): Outcome {
  const { phase, inheritedUpTo } = readRecovery(reader);
  if (phase === 'none') return unchanged(undefined);
  if (inheritedUpTo !== command.inheritedUpTo) return refused(OUTDATED_AGAIN);
  return { kind: 'clusterPauseChanged', change: { outdatedBecause: undefined } };
}

/**
 * A repeated delete can hit newer data. Writers may have filled an incarnation that the lost history had replaced, or its successor
 * had the same prefix. A stream that looks new may own such a folder too. Every purge therefore waits for a person.
 */
export function pausedInRecovery(
  { reader, index, nowMs }: ExecutionContext,
  { incarnation, purge }: StreamRecord,
): Partial<Pick<StreamRecord, 'purge'>> {
  const { phase, inheritedUpTo } = readRecovery(reader);
  if (phase === 'none') return {};
  // Level 43 pauses only the delete of an existing stream from before the resume.
  const isEarlier = incarnation !== asIncarnation(index) && incarnation <= inheritedUpTo;
  if (!hasFeature(reader, isEarlier ? 'pausedInRecovery' : 'allPausedInRecovery')) return {};
  const pause = { reason: NEW_DATA_REASON, timeMs: nowMs };
  const cause = hasFeature(reader, 'pauseCause') ? 'DELETED_IN_RECOVERY' : undefined;
  return { purge: { ...purge, ...onlyPause(pause, cause) } };
}

export function isPausedInRecovery(stream: StreamRecord): boolean {
  return pauseCauseOf(stream) === 'DELETED_IN_RECOVERY';
}

/** For each command that would bring a stream closer to its destruction. */
export function refusedUntilFinish(reader: CatalogReader, stream: StreamRecord): Outcome | undefined {
  if (!isInherited(stream, readRecovery(reader)) || !hasFeature(reader, 'finishRecovery')) return undefined;
  const refusal = refuseStream('PURGE_PENDING', stream, `stays paused, because ${INHERITED_REASON}`);
  return refused({ ...refusal, metadata: { ...refusal.metadata, paused: 'stream' } });
}
