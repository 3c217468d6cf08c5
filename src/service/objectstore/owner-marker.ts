/** The content of `.sexton/owner.json`, which names the cluster that may delete in the bucket (P9). */
import { tryDecode } from '../../shared/try-decode.js';
import type { ObjectStore } from './object-store.js';
import { OWNERSHIP_MARKER_KEY } from './reserved-keys.js';

const EARLIER_OWNERS_MAX = 8;

export interface Owner {
  readonly clusterId: string;
  /** Of the catalog that wrote the marker. Absent in the first form of the marker. */
  readonly clusterUid: string | undefined;
  /** When the marker was set, as its writer formatted it. */
  readonly claimedTime: string | undefined;
}

export interface OwnerMarker extends Owner {
  /** Absent in the first form of the marker. */
  readonly bucketId: string | undefined;
  /** Oldest first, and without a gap. */
  readonly earlierOwners: readonly Owner[];
  readonly json: object;
}

/** Undefined: the bucket has no marker that this version can read. */
export async function readOwnerMarker(
  store: Pick<ObjectStore, 'getObject'>,
  signal: AbortSignal,
): Promise<OwnerMarker | undefined> {
  const bytes = await store.getObject(OWNERSHIP_MARKER_KEY, { signal });
  return bytes && parseOwnerMarker(bytes);
}

/** Undefined: the bytes are not a marker. */
export function parseOwnerMarker(bytes: Uint8Array): OwnerMarker | undefined {
  const json = tryDecode<unknown>(() => JSON.parse(Buffer.from(bytes).toString('utf8')));
  const owner = ownerOf(json);
  if (owner === undefined) return undefined;
  const earlier = fieldOf(json, 'earlier_owners');
  const earlierOwners = Array.isArray(earlier) ? earlier.flatMap((each) => ownerOf(each) ?? []) : [];
  return { ...owner, bucketId: textOf(json, 'bucket_id'), earlierOwners, json: json as object };
}

/** `replaced`: the marker that this one succeeds. */
export function encodeOwnerMarker(json: object, replaced: OwnerMarker | undefined): Uint8Array {
  const owners = replaced && [...replaced.earlierOwners, replaced].slice(-EARLIER_OWNERS_MAX);
  const earlier = owners?.map((owner) => ({
    cluster_id: owner.clusterId,
    cluster_uid: owner.clusterUid,
    claimed_time: owner.claimedTime,
  }));
  return Buffer.from(`${JSON.stringify({ ...json, earlier_owners: earlier }, undefined, 2)}\n`);
}

/** The time stays, because it identifies the bucket in a marker without an id. */
export function withClusterUid(marker: OwnerMarker, clusterUid: string): Uint8Array {
  return encodeOwnerMarker({ ...marker.json, cluster_uid: clusterUid }, marker);
}

function ownerOf(json: unknown): Owner | undefined {
  const clusterId = textOf(json, 'cluster_id');
  if (clusterId === undefined) return undefined;
  return { clusterId, clusterUid: textOf(json, 'cluster_uid'), claimedTime: textOf(json, 'claimed_time') };
}

function textOf(json: unknown, name: string): string | undefined {
  const value = fieldOf(json, name);
  return typeof value === 'string' && value !== '' ? value : undefined;
}

function fieldOf(json: unknown, name: string): unknown {
  return typeof json === 'object' && json !== null ? Reflect.get(json, name) : undefined;
}
