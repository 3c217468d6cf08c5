/**
 * What `doctor` finds out about a bucket: the result of the probe that the nodes run, who owns the bucket, whether it would remove the
 * ownership marker by itself, and where deletes do not reach. It uses only the port, and works for every store.
 */
import {
  isStoreError,
  ObjectStoreError,
  type BucketSetting,
  type CallOptions,
  type Capabilities,
  type ExpiryRule,
  type ObjectStore,
  type VendorCommand,
  type RetainedCopies,
} from './object-store.js';
import { parseOwnerMarker } from './owner-marker.js';
import { OWNERSHIP_MARKER_KEY } from './reserved-keys.js';

export interface BucketInspection {
  readonly description: string;
  readonly probe: Capabilities | ObjectStoreError;
  /** The errors of reading the marker and the keys that the caller named. */
  readonly readErrors: readonly ObjectStoreError[];
  /** Undefined: no marker was found. `clusterId` undefined: the marker is not valid. */
  readonly marker: { readonly clusterId: string | undefined } | undefined;
  /** The lifecycle rules that will remove the marker. */
  readonly markerExpiresBy: readonly ExpiryRule[] | ObjectStoreError;
  /** Undefined: the store keeps no copies, or did not answer. */
  readonly copies: RetainedCopies | undefined;
  readonly commandToShow: (setting: BucketSetting) => VendorCommand | undefined;
}

/** `keys`: objects that the nodes must be allowed to read. They need not exist. */
export async function inspectBucket(
  store: ObjectStore,
  keys: readonly string[],
  call: CallOptions,
  onStepsLeft: (count: number) => void,
): Promise<BucketInspection> {
  // The probe, the marker, the lifecycle rules and the copies.
  let stepsLeft = keys.length + 4;
  const step = async <T>(request: () => Promise<T>): Promise<T | ObjectStoreError> => {
    onStepsLeft(stepsLeft--);
    try {
      return await request();
    } catch (error) {
      if (error instanceof ObjectStoreError) return error;
      throw error;
    }
  };
  const probe = await step(() => store.probe(call));
  const known = {
    description: store.description,
    probe,
    commandToShow: (setting: BucketSetting) => store.commandToShow?.(setting),
  };
  // Every other request would fail in the same way.
  if (isStoreError(probe, 'TRANSIENT', 'BAD_CREDENTIALS', 'NO_SUCH_BUCKET', 'INVALID'))
    return { ...known, readErrors: [], marker: undefined, markerExpiresBy: [], copies: undefined };
  const reads = [];
  for (const key of [OWNERSHIP_MARKER_KEY, ...keys]) reads.push(await step(() => store.getObject(key, call)));
  const [marker] = reads;
  const markerExpiresBy = await step(async () =>
    ((await store.expiryRules?.(call)) ?? []).filter(({ prefix }) => OWNERSHIP_MARKER_KEY.startsWith(prefix)),
  );
  const copies = await step(async () => store.retainedCopies?.(call));
  return {
    ...known,
    readErrors: reads.filter((read) => read instanceof ObjectStoreError),
    marker: marker instanceof Uint8Array ? { clusterId: parseOwnerMarker(marker)?.clusterId } : undefined,
    markerExpiresBy,
    copies: copies instanceof ObjectStoreError ? undefined : copies,
  };
}
