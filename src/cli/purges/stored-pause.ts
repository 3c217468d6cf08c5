/** Distinguishes a pause of all purges from a leader that only waits. */
import type { PurgeSummary } from '../../client/index.js';

/**
 * Whether there is a pause that a resume would end. A leader that cannot rule out a rollback also reports `clusterPaused`, so
 * that the helpers of every release wait, but it gives no `pauseReason`.
 */
export function hasStoredPause({ clusterPaused, pauseReason }: PurgeSummary): boolean {
  return clusterPaused && pauseReason !== undefined;
}
