/** The scheduled backups of one simulated process, and its checks for an outdated catalog, connected as in `server/serve.ts`. */
import type { BackupPlace } from '../../src/backup/backup-place.js';
import { scheduledBackups } from '../../src/backup/leader-backups.js';
import { readSummary } from '../../src/catalog/queries.js';
import type { SextonNode } from '../../src/node/node.js';
import type { PurgeCluster } from '../../src/purge/purge-cluster.js';
import type { Purger } from '../../src/purge/purger.js';
import type { CatalogIdentity } from '../../src/purge/store/ownership-marker.js';
import { CatalogCheck, catalogIdentity } from '../../src/server/process/catalog-check.js';
import type { WriterDeps } from '../../src/server/recovery/writers.js';
import type { Clock } from '../../src/shared/clock.js';
import type { Logger } from '../../src/shared/logger.js';
import type { Random } from '../../src/shared/random.js';
import type { NodeStorage } from '../../src/storage/node-storage.js';

interface CatalogWatchDeps {
  readonly place: BackupPlace;
  readonly storage: NodeStorage;
  readonly node: () => SextonNode;
  readonly arePurgesRunning: () => boolean;
  readonly machineClock: Clock;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
}

interface CatalogWatch {
  readonly forNode: Pick<
    ConstructorParameters<typeof SextonNode>[0],
    'serviceAlarms' | 'recoveryNote' | 'isCatalogChecked'
  >;
  readonly forHandlers: Pick<WriterDeps, 'isCatalogUnchecked' | 'backups'>;
  /** Starts the purger when the backups have been compared. Resolves at the end of the term. */
  lead(
    cluster: PurgeCluster,
    signal: AbortSignal,
    purge: (identity: CatalogIdentity) => Purger,
  ): Promise<void>;
}

const SCHEDULE = { everyMs: 20_000, keepCount: 4 };
const NO_METRICS = { saved: () => undefined, failed: () => undefined };

export function watchCatalog(deps: CatalogWatchDeps): CatalogWatch {
  const { place, storage, node, arePurgesRunning, machineClock, clock, random, logger } = deps;
  const backups = scheduledBackups(place, SCHEDULE, random);
  const check = new CatalogCheck({
    clock: machineClock,
    summary: () => readSummary(storage.catalog),
    hasBackups: true,
    leadingTerm: () => node().leadingTerm,
    arePurgesRunning,
  });
  return {
    forNode: {
      serviceAlarms: () => backups.alarms(),
      recoveryNote: () => backups.recoveryNote(),
      isCatalogChecked: () => check.isOver,
    },
    forHandlers: {
      isCatalogUnchecked: () => check.isPending,
      backups: {
        areCompared: () => check.isOver,
        compare: (signal) => backups.compare(storage.catalog, machineClock, signal),
      },
    },
    async lead(cluster, signal, purge) {
      const { checked, done } = backups.whileLeading(
        { cluster: node().cluster, clock, logger, backupMetrics: NO_METRICS },
        {
          ...cluster,
          reader: () => storage.catalog,
          revisionsCompared: () => check.revisionsCompared(cluster.term),
        },
        signal,
      );
      const purging = async (): Promise<void> => {
        await checked;
        if (signal.aborted) return;
        check.backupsChecked(cluster.term);
        await purge(catalogIdentity(cluster, () => node().cluster.clusterUid(), machineClock, signal)).done;
      };
      await Promise.all([purging(), done]);
    },
  };
}
