/** P10: the bucket's marker shows that a catalog is outdated, if a successor has written it, or if the catalog is new and finds one. */
import { markOutdated, recoveryPhaseOf } from '../../catalog/cluster/recovery.js';
import type { ObjectStore } from '../../objectstore/object-store.js';
import { type OwnerMarker, readOwnerMarker, withClusterUid } from '../../objectstore/owner-marker.js';
import { OWNERSHIP_MARKER_KEY } from '../../objectstore/reserved-keys.js';
import type { PurgeCluster } from '../purge-cluster.js';
import type { CatalogIdentity } from '../store/ownership-marker.js';
import { type Clock, delay } from '../../../shared/clock.js';
import { errorText } from '../../../shared/error-text.js';
import { isUnrecoverable } from '../../../shared/fatal.js';
import type { Logger } from '../../../shared/logger.js';

/** A new cluster normally has its uid after a few ticks. */
const IDENTITY_MS_MAX = 10_000;
const POLL_MS = 10;

const EARLIER_CATALOG = 'this catalog is new, and has found the marker of an earlier cluster on its bucket';

export interface MarkerDeps {
  readonly cluster: Pick<PurgeCluster, 'clusterId' | 'propose' | 'summary'>;
  readonly clusterUid: () => string | undefined;
  readonly store: Pick<ObjectStore, 'getObject' | 'putObject' | 'expectMarker'>;
  /** The machine's clock. */
  readonly clock: Clock;
  readonly logger: Logger;
}

/** The marker's part of a rollback check. During a recovery, the marker may still be the predecessor's. */
export async function lookAtMarker(deps: MarkerDeps, signal: AbortSignal): Promise<void> {
  const { cluster, clusterUid, store } = deps;
  const summary = cluster.summary();
  const phase = recoveryPhaseOf(summary);
  if (summary.bucketId === undefined || phase === 'writersWait') return;
  const marker = await readOwnerMarker(store, signal);
  if (marker === undefined || (marker.bucketId ?? marker.claimedTime) !== summary.bucketId) return;
  const uid = clusterUid();
  const hasOurName = marker.clusterId === cluster.clusterId;
  if (hasOurName && (uid === undefined || marker.clusterUid === uid)) return;
  if (phase === 'unfinished') {
    if (hasOurName && uid !== undefined) await claim(deps, marker, uid, signal);
  } else if (!hasOurName || marker.earlierOwners.some((owner) => owner.clusterUid === uid))
    await reportSuccessor(cluster, marker.clusterId);
}

/**
 * A successor with the same name puts its uid into the marker, so that the old disks find evidence if they return. It does that only
 * after its resume, because until then the operator may prefer those disks. A full store must not stop the purges.
 */
async function claim(
  { store, logger }: MarkerDeps,
  marker: OwnerMarker,
  uid: string,
  signal: AbortSignal,
): Promise<void> {
  const bytes = withClusterUid(marker, uid);
  try {
    await store.putObject(OWNERSHIP_MARKER_KEY, bytes, {}, { signal });
    store.expectMarker?.(bytes);
  } catch (error) {
    if (signal.aborted || isUnrecoverable(error)) throw error;
    logger.warn({ cause: errorText(error) }, "the bucket's marker still names the earlier catalog");
  }
}

async function reportSuccessor(cluster: MarkerDeps['cluster'], clusterId: string): Promise<void> {
  if (recoveryPhaseOf(cluster.summary()) !== 'none') return;
  const name = clusterId === cluster.clusterId ? 'with the same name' : JSON.stringify(clusterId);
  await cluster.propose(
    markOutdated(`a cluster ${name} has taken the bucket over. If that one still runs, stop this one`),
  );
}

export function catalogIdentity(
  { cluster, clusterUid, clock }: MarkerDeps,
  leading: AbortSignal,
): Omit<CatalogIdentity, 'ownsBucket'> {
  const untilMs = clock.monotonicMs() + IDENTITY_MS_MAX;
  const waitFor = async (isThere: () => boolean): Promise<void> => {
    while (!isThere() && clock.monotonicMs() < untilMs) await delay(clock, POLL_MS, leading);
  };
  return {
    uid: () => waitFor(() => clusterUid() !== undefined).then(clusterUid),
    hadStreams: Object.values(cluster.summary().streams).some((count) => count > 0),
    async foundEarlierCatalog() {
      await cluster.propose(markOutdated(EARLIER_CATALOG));
    },
    foundSuccessor: (clusterId) => reportSuccessor(cluster, clusterId),
  };
}
