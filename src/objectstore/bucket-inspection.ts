/** What the credentials of this process may do in a bucket, who owns it, and whether it would remove the ownership marker by itself. */
import { randomUUID } from 'node:crypto';
import { errorText } from '../shared/error-text.js';
import type { CallOptions, ExpiryRule, ObjectStore } from './object-store.js';
import { parseOwnerMarker } from './owner-marker.js';
import { OWNERSHIP_MARKER_KEY, SCRATCH_PREFIX } from './reserved-keys.js';

export interface PermissionCheck {
  readonly permission: 'list' | 'put' | 'get' | 'delete';
  /** Undefined: allowed. */
  readonly problem: string | undefined;
}

export interface BucketInspection {
  readonly description: string;
  readonly permissions: readonly PermissionCheck[];
  /** The cluster that the marker names. Undefined: there is no marker, or it cannot be read. */
  readonly ownerClusterId: string | undefined;
  /** Lifecycle rules that will remove the marker. */
  readonly markerExpiresBy: readonly ExpiryRule[];
  /** Why the lifecycle rules are not known; undefined: they are. */
  readonly lifecycleProblem: string | undefined;
}

/** Four permissions, the marker and the lifecycle rules. */
const REQUESTS = 6;

export async function inspectBucket(
  store: ObjectStore,
  call: CallOptions,
  onRequestsLeft: (count: number) => void,
): Promise<BucketInspection> {
  const key = `${SCRATCH_PREFIX}${randomUUID()}/doctor`;
  const body = Buffer.from('doctor\n');
  const permissions: PermissionCheck[] = [];
  const check = async (
    permission: PermissionCheck['permission'],
    act: () => Promise<unknown>,
  ): Promise<void> => {
    onRequestsLeft(REQUESTS - permissions.length);
    let problem: string | undefined;
    try {
      await act();
    } catch (error) {
      call.signal.throwIfAborted();
      problem = errorText(error);
    }
    permissions.push({ permission, problem });
  };
  await check('list', () => store.listObjects({ prefix: SCRATCH_PREFIX, maxKeys: 1 }, call));
  await check('put', () => store.putObject(key, body, {}, call));
  await check('get', async () => {
    const found = await store.getObject(key, call);
    // Without the permission to write there is nothing to read: an answer is enough.
    const wasWritten = permissions.some(
      ({ permission, problem }) => permission === 'put' && problem === undefined,
    );
    if (wasWritten && !body.equals(found ?? Buffer.of()))
      throw new Error('an object that was just written does not come back as it was');
  });
  await check('delete', () => store.deleteObject(key, call));
  onRequestsLeft(2);
  const ownerClusterId = await ownerOf(store, call);
  onRequestsLeft(1);
  return {
    description: store.description,
    permissions,
    ownerClusterId,
    ...(await expiryOfMarker(store, call)),
  };
}

async function ownerOf(store: ObjectStore, call: CallOptions): Promise<string | undefined> {
  try {
    const bytes = await store.getObject(OWNERSHIP_MARKER_KEY, call);
    return bytes === undefined ? undefined : parseOwnerMarker(bytes)?.clusterId;
  } catch {
    // A refusal is already in `permissions`. The purger reports a marker that it cannot read.
    return undefined;
  }
}

async function expiryOfMarker(
  store: ObjectStore,
  call: CallOptions,
): Promise<Pick<BucketInspection, 'markerExpiresBy' | 'lifecycleProblem'>> {
  if (store.expiryRules === undefined) return { markerExpiresBy: [], lifecycleProblem: undefined };
  try {
    const rules = await store.expiryRules(call);
    const markerExpiresBy = rules.filter(({ prefix }) => OWNERSHIP_MARKER_KEY.startsWith(prefix));
    return { markerExpiresBy, lifecycleProblem: undefined };
  } catch (error) {
    call.signal.throwIfAborted();
    return { markerExpiresBy: [], lifecycleProblem: errorText(error) };
  }
}
