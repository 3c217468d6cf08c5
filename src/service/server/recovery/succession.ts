/**
 * Whether a writer of another cluster may continue in this one. An unrelated cluster would tell it to discard its data, and would not
 * protect its uploads. The bucket's marker lists its owners in order, so it also rules out a trial restore, and a replaced cluster that returns.
 */
import { firstIndexAfterRestore } from '../../catalog/cluster/after-restore.js';
import type { ClusterApi } from '../../node/api/cluster-api.js';
import { type ObjectStore, ObjectStoreError } from '../../objectstore/object-store.js';
import { readOwnerMarker } from '../../objectstore/owner-marker.js';
import { isClusterUid, sessionStaysBehind } from '../../../rpc/cluster-uid.js';
import type { RequestOf } from '../../../rpc/methods.js';
import { invalidArgument } from '../../../shared/errors.js';
import { tryAgain } from './writers.js';

export interface SuccessionDeps {
  readonly cluster: Pick<ClusterApi, 'clusterId' | 'clusterUid' | 'appliedIndex'>;
  /** Undefined: this server has no bucket. */
  readonly store: Pick<ObjectStore, 'getObject'> | undefined;
}

/** Rejects with CLUSTER_REPLACED, which says why not, or with SESSION_NOT_READY. */
export async function assertSuccessor(
  { cluster, store }: SuccessionDeps,
  request: Pick<RequestOf<'OpenSession'>, 'previousClusterUid' | 'previousRevision'>,
  signal: AbortSignal,
): Promise<void> {
  const { previousClusterUid: previous, previousRevision } = request;
  if (!isClusterUid(previous))
    throw invalidArgument('previous_cluster_uid', 'must be 32 lower-case hexadecimal digits');
  const own = cluster.clusterUid();
  if (own === undefined) throw tryAgain('this cluster has no uid yet');
  if (own === previous) return;
  const marker = await (store &&
    readOwnerMarker(store, signal).catch((error: unknown) => {
      if (!(error instanceof ObjectStoreError)) throw error;
      throw tryAgain(`the bucket's marker cannot be read: ${error.message}`);
    }));
  const name = JSON.stringify(cluster.clusterId);
  const check = 'Check the endpoints, and restart the program only if this is the right cluster';
  if (marker?.clusterUid !== own) {
    const why = `${name} does not own its bucket. It may have been replaced itself, or has not taken the bucket over yet`;
    throw sessionStaysBehind(previous, own, `${why}. ${check}`);
  }
  if (!marker.earlierOwners.some(({ clusterUid }) => clusterUid === previous)) {
    const why = `${name} has not taken its bucket over from that cluster, and may not know the writer's streams`;
    throw sessionStaysBehind(previous, own, `${why}. ${check}`);
  }
  // A restore continues above the revisions of its predecessor, so that a number from there never means anything else here.
  if (previousRevision > 0 && cluster.appliedIndex() < firstIndexAfterRestore(previousRevision)) {
    const why = `${name} has taken the bucket over, but uses the same revisions and incarnations for other things`;
    const advice = 'Forget them, and create a new client or restart the program';
    throw sessionStaysBehind(previous, own, `${why}. ${advice}`, { successor_uid: own });
  }
}
