/** Describes backups without a cluster, and says which to restore. It reads the beginning of each, and the chosen one completely. */
import { recoveryPhaseOf } from '../catalog/cluster/recovery.js';
import type { CatalogMeta } from '../catalog/record-codec.js';
import type { OwnerMarker } from '../objectstore/owner-marker.js';
import { DecodeError, NewerVersionError } from '../../shared/binary.js';
import { errorText } from '../../shared/error-text.js';
import { chooseBackup } from './backup-choice.js';
import {
  type BackupFailure,
  type BackupHead,
  BackupReader,
  type FoundBackup,
  isOfCopy,
} from './backup-reading.js';

export type BackupMark = 'KEPT' | 'OUTDATED' | 'OTHER_BUCKET' | 'DAMAGED' | 'UNREADABLE';

export interface DescribedBackup {
  /** As `sexton restore` takes it. */
  readonly name: string;
  readonly clusterId: string;
  readonly lastChangeTimeMs: number;
  readonly revision: number;
  readonly streamCounts: CatalogMeta['streams'];
  readonly marks: readonly BackupMark[];
}

export interface FailedBackup {
  readonly name: string;
  readonly marks: readonly [Extract<BackupMark, 'DAMAGED' | 'UNREADABLE'>];
  readonly problem: string;
  /** It may have changes that a chosen backup lacks. */
  readonly mayBeNewer: boolean;
}

export interface BackupList {
  /** The one with the latest change last. */
  readonly backups: readonly DescribedBackup[];
  readonly failed: readonly FailedBackup[];
  /** The backup to restore. If the marker does not say which bucket is meant, there is one for each bucket. */
  readonly restore: readonly DescribedBackup[];
}

/** `marker`: of the bucket of the logs. Undefined: that bucket is unknown or lost. */
export async function listForRestore(
  found: readonly FoundBackup[],
  marker: OwnerMarker | undefined,
  signal: AbortSignal,
): Promise<BackupList> {
  const reader = new BackupReader(signal);
  const heads = await reader.heads(found);
  const own = heads.filter(
    (head) =>
      marker?.bucketId !== undefined && head.meta.bucketId === marker.bucketId && !isOfCopy(head, marker),
  );
  const chosen: BackupHead[] = [];
  for (const ofBucket of own.length > 0 ? [own] : byBucket(heads)) {
    const choice = await chooseIntact(ofBucket, reader);
    if (choice !== undefined) chosen.push(choice);
  }
  // The first backup of a cluster may be saved before the cluster has marked its bucket.
  const describe = (head: BackupHead): DescribedBackup =>
    described(head, own.length > 0 && head.meta.bucketId !== undefined && !own.includes(head));
  const failures = reader.failures();
  const doubts = new Set(chosen.flatMap(({ location }) => reader.failures(location)));
  return {
    backups: heads
      .filter((head) => !failures.some(({ location }) => location === head.location))
      .map(describe)
      .toReversed(),
    failed: failures.map((failure) => failed(failure, doubts.has(failure))),
    restore: chosen.map(describe),
  };
}

/** A cluster that has never owned a bucket, such as one that was started by mistake, counts only if there is no other. */
function byBucket(heads: readonly BackupHead[]): readonly (readonly BackupHead[])[] {
  const buckets = Map.groupBy(heads, ({ meta }) => meta.bucketId);
  if (buckets.size > 1) buckets.delete(undefined);
  return [...buckets.values()];
}

async function chooseIntact(
  heads: readonly BackupHead[],
  reader: BackupReader,
): Promise<BackupHead | undefined> {
  let left = heads.map((head) => ({
    head,
    isForeign: false,
    recovery: { phase: recoveryPhaseOf(head.meta) },
  }));
  for (;;) {
    const choice = chooseBackup(left);
    if (choice === undefined || (await reader.whole(choice.head)) !== undefined) return choice?.head;
    left = left.filter((each) => each !== choice);
  }
}

function described(
  { location, clusterId, meta, isMarked }: BackupHead,
  isOfOtherBucket: boolean,
): DescribedBackup {
  const marks: BackupMark[] = [];
  if (isMarked) marks.push('KEPT');
  if (recoveryPhaseOf(meta) !== 'none') marks.push('OUTDATED');
  if (isOfOtherBucket) marks.push('OTHER_BUCKET');
  const { committedTimeMs: lastChangeTimeMs, revision, streams: streamCounts } = meta;
  return { name: location, clusterId, lastChangeTimeMs, revision, streamCounts, marks };
}

function failed({ location, error }: BackupFailure, mayBeNewer: boolean): FailedBackup {
  const isDamaged = error instanceof DecodeError && !(error instanceof NewerVersionError);
  return {
    name: location,
    marks: [isDamaged ? 'DAMAGED' : 'UNREADABLE'],
    problem: errorText(error),
    mayBeNewer,
  };
}
