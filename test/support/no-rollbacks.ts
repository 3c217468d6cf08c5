/** Stands in for the rollback check where no catalog goes back in time. */
import type { CheckedCluster, PurgeCluster } from '../../src/service/purge/purge-cluster.js';
import type { RollbackCheck } from '../../src/service/purge/rollback/history-check.js';

export const NO_ROLLBACKS: RollbackCheck = {
  knowledge: 'recent',
  isBlank: false,
  isBucketConfirmed: true,
  refresh: () => Promise.resolve('recent'),
  assertMarkerReadable: () => Promise.resolve(),
};

export function withoutRollbacks(cluster: PurgeCluster): CheckedCluster {
  return {
    ...cluster,
    knowledge: () => 'recent',
    confirmHistory: () => Promise.resolve('recent'),
    historyObstacle: () => undefined,
  };
}
