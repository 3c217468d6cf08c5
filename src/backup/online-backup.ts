/** The frames of a backup of this running node. */
import type { BackupResponse } from '../generated/sexton/v1/BackupResponse.js';
import type { CallContext } from '../node/api/calls.js';
import type { ClusterApi } from '../node/api/cluster-api.js';
import type { Clock } from '../shared/clock.js';
import { backupFrames } from './backup-frames.js';

/**
 * LevelDB cannot compact old records while the backup is read. Therefore read it quickly, or stop early. Without `call`, the backup has
 * the present state of this node. With it, everything that was acknowledged before; rejects with NO_LEADER if the cluster has no leader.
 */
export async function* onlineBackup(
  cluster: ClusterApi,
  clock: Clock,
  call: CallContext | undefined,
): AsyncGenerator<BackupResponse, void, undefined> {
  if (call !== undefined) await cluster.linearizableRead(call);
  const snapshot = await cluster.openSnapshot();
  try {
    const about = { clusterId: cluster.clusterId, createTimeMs: clock.wallMs() };
    const { header, catalog, approximateSizeBytes } = snapshot;
    yield* backupFrames({ header, catalog, approximateSizeBytes, chunks: snapshot.chunks() }, about);
  } finally {
    await snapshot.close();
  }
}
