/**
 * What identifies a cluster and its bucket.
 *
 * The cluster's uid is a random value that is created once. The cluster id is only a name from the settings. The
 * next cluster on the same machines has the same name, and its revisions, incarnations and sessions start again. By the uid, a
 * client that returns with state from the old cluster notices that this state is not valid here.
 *
 * The uid has a separate key and is not a field of the meta record. The meta record changes with each entry, and members of two
 * versions must write the same bytes (S7). The uid is assigned only when every member can apply it
 * (`service/node/leader/cluster-uid-assigner.ts`).
 */
import { DecodeError } from '../../../shared/binary.js';
import { CLUSTER_UID_KEY } from '../keys.js';
import { type ExecutionContext, type Outcome, unchanged } from '../outcome.js';
import { readMeta } from '../queries.js';
import type { AssignClusterUid, BindBucket, CatalogReader, CatalogWrite } from '../types.js';

const VERSION = 1;

/** Undefined: not assigned yet: the cluster has just started, or a version without uids created it. */
export function readClusterUid(reader: CatalogReader): string | undefined {
  const bytes = reader.get(CLUSTER_UID_KEY);
  return bytes === undefined ? undefined : decodeClusterUid(bytes);
}

/** Throws DecodeError. */
export function decodeClusterUid(bytes: Uint8Array): string {
  if (bytes[0] !== VERSION) throw new DecodeError(`cluster uid has version ${bytes[0]}, not ${VERSION}`);
  return new TextDecoder().decode(bytes.subarray(1));
}

/** Also used when a backup is restored: the restored cluster is a different one from then on. */
export function clusterUidWrite(clusterUid: string): CatalogWrite {
  return {
    key: CLUSTER_UID_KEY,
    value: Uint8Array.of(VERSION, ...new TextEncoder().encode(clusterUid)),
  };
}

/** The first uid is kept, because two leaders may each propose one. */
export function assignClusterUid({ reader }: ExecutionContext, { clusterUid }: AssignClusterUid): Outcome {
  if (readClusterUid(reader) !== undefined) return unchanged(undefined);
  return { kind: 'clusterRecordChanged', write: clusterUidWrite(clusterUid) };
}

// ------------------------------------------------------------------------------------------ bucket

/**
 * P9: the bucket is identified by the id in its marker, not by its address, which may be mistyped.
 * Never refused. The proposer reads `CatalogSummary.bucketId` afterwards; two racing proposers read the same id there.
 */
export function bindBucket({ reader }: ExecutionContext, { bucketId, replaces }: BindBucket): Outcome {
  const { bucketId: bound } = readMeta(reader);
  if (bound !== replaces || bound === bucketId) return unchanged(undefined);
  return { kind: 'bucketBound', bucketId };
}
