/** Reads the content of `.sexton/owner.json`, which names the cluster that may delete in the bucket (P9). Pure. */

export interface OwnerMarker {
  readonly clusterId: string;
  /** Of the catalog that wrote the marker. Older versions wrote none. */
  readonly clusterUid: string | undefined;
  /** Undefined in markers from versions without ids. */
  readonly bucketId: string | undefined;
  /** When the marker was set, as its writer formatted it. */
  readonly claimedTime: string | undefined;
}

/** Undefined: the bytes are not a marker. */
export function parseOwnerMarker(bytes: Uint8Array): OwnerMarker | undefined {
  let json: unknown;
  try {
    json = JSON.parse(Buffer.from(bytes).toString('utf8'));
  } catch {
    return undefined;
  }
  if (typeof json !== 'object' || json === null) return undefined;
  const fields = json as Record<string, unknown>;
  const textOf = (name: string): string | undefined => {
    const value = fields[name];
    return typeof value === 'string' && value !== '' ? value : undefined;
  };
  const clusterId = textOf('cluster_id');
  if (clusterId === undefined) return undefined;
  return {
    clusterId,
    clusterUid: textOf('cluster_uid'),
    bucketId: textOf('bucket_id'),
    claimedTime: textOf('claimed_time'),
  };
}
