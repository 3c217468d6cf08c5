/**
 * A cluster that a successor has replaced accepts no decisions. Its members may boot again long after a restore, and a hold or an
 * undelete there would say OK while the successor purges the stream.
 */
import type { ClusterApi } from '../../node/api/cluster-api.js';
import type { SessionsApi } from '../../node/api/session-api.js';
import { type ObjectStore, ObjectStoreError } from '../../objectstore/object-store.js';
import { type OwnerMarker, readOwnerMarker } from '../../objectstore/owner-marker.js';
import type { Method } from '../../../rpc/methods.js';
import type { Clock } from '../../../shared/clock.js';
import { SextonError } from '../../../shared/errors.js';
import { withTimeLimit } from '../../../shared/time-limit.js';
import { type CallScope, storeWaitMs } from '../grpc/call-scope.js';
import type { HandlersOf, UnaryHandler } from '../grpc/handlers.js';

const READ_MS_MAX = 1_000;

const DECISIONS = [
  'CreateStream',
  'DeleteStream',
  'UndeleteStream',
  'HoldStream',
  'ReleaseHold',
  'ApprovePurge',
  'EndGracePeriod',
  'SetPolicy',
  'PausePurges',
  'ResumePurges',
  'FinishRecovery',
  'AdoptStream',
  'SuspendRetention',
] as const satisfies readonly Method[];

export interface ReplacedDeps {
  readonly cluster: Pick<ClusterApi, 'clusterId' | 'clusterUid'>;
  readonly sessions: Pick<SessionsApi, 'recovery'>;
  readonly clock: Clock;
  /** Where the bucket's marker is read. Absent: nothing is refused. */
  readonly markerStore?: Pick<ObjectStore, 'getObject'> | undefined;
}

export function refusingIfReplaced<Handlers extends HandlersOf<'MutateStreams'>>(
  deps: ReplacedDeps,
  handlers: Handlers,
): Handlers {
  const { sessions, markerStore } = deps;
  if (markerStore === undefined) return handlers;
  // A leader that finds its successor begins a recovery, so a healthy cluster never waits for the store here.
  const guarded = <T>(call: CallScope, handle: () => Promise<T>): Promise<T> =>
    (sessions.recovery()?.phase ?? 'none') === 'none'
      ? handle()
      : assertNotReplaced(deps, markerStore, call).then(handle);
  const unary = handlers as Partial<Record<(typeof DECISIONS)[number], UnaryHandler<unknown, unknown>>>;
  const decisions = DECISIONS.flatMap((method): [Method, UnaryHandler<unknown, unknown>][] => {
    const handle = unary[method];
    return handle ? [[method, (request, call) => guarded(call, () => handle(request, call))]] : [];
  });
  const pipeline: HandlersOf<'MutateStreams'> = {
    MutateStreams: (call, scope) => guarded(scope.call, () => handlers.MutateStreams(call, scope)),
  };
  return { ...handlers, ...Object.fromEntries(decisions), ...pipeline };
}

/** A successor with the same name does not count: a resume is how its predecessor takes the bucket back. */
async function assertNotReplaced(
  { cluster, clock }: ReplacedDeps,
  store: Pick<ObjectStore, 'getObject'>,
  call: CallScope,
): Promise<void> {
  const uid = cluster.clusterUid();
  const marker = await markerIfReadable(store, clock, call);
  if (uid === undefined || marker === undefined || marker.clusterId === cluster.clusterId) return;
  if (!marker.earlierOwners.some(({ clusterUid }) => clusterUid === uid)) return;
  const successor = JSON.stringify(marker.clusterId);
  throw new SextonError(
    'CLUSTER_REPLACED',
    `the cluster ${successor} has replaced ${JSON.stringify(cluster.clusterId)} and owns its bucket, so a change here would have no effect. ` +
      `Send it to ${successor}, and stop the members of this cluster. If ${successor} no longer exists, 'sexton status' says how to take the bucket back`,
  );
}

/** A store that is down has its own alarm. It must not keep a person from placing a hold during a real recovery. */
async function markerIfReadable(
  store: Pick<ObjectStore, 'getObject'>,
  clock: Clock,
  call: CallScope,
): Promise<OwnerMarker | undefined> {
  const late = new Error('the bucket has not answered in time');
  const limitMs = Math.min(READ_MS_MAX, storeWaitMs(call) / 2);
  try {
    const limit = { clock, limitMs, error: (): Error => late, signal: call.signal };
    return await withTimeLimit(limit, (signal) => readOwnerMarker(store, signal));
  } catch (error) {
    if (error === late || error instanceof ObjectStoreError) return undefined;
    throw error;
  }
}
