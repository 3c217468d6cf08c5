/** Whether the leader has yet to look for evidence that the catalog is outdated: in the backups, and in the bucket's marker (P10). */
import { markOutdated } from '../../catalog/purges/commands.js';
import type { CatalogSummary } from '../../catalog/types.js';
import type { PurgeCluster } from '../../purge/purge-cluster.js';
import type { CatalogIdentity } from '../../purge/store/ownership-marker.js';
import { type Clock, delay } from '../../shared/clock.js';

/** A place for backups that does not answer must not stop the writers. */
const BACKUPS_MS_MAX = 5_000;
/** A new cluster normally has its uid and its feature level after a few ticks. */
const IDENTITY_MS_MAX = 10_000;
const POLL_MS = 10;

const EARLIER_CATALOG =
  'this catalog is new, and has found the marker of an earlier cluster on a bucket. If the data directories of that cluster were lost, ' +
  'restore a backup (docs/operating/backup.md). To start afresh instead, adopt the folders that `sexton adopt --all` shows, ' +
  'because a new stream would not own their objects. Then create the other streams, and run `sexton purge resume --all`';

export interface CatalogCheckDeps {
  readonly clock: Clock;
  readonly summary: () => Pick<CatalogSummary, 'bucketId' | 'streams'>;
  readonly hasBackups: boolean;
  readonly leadingTerm: () => number | undefined;
  /** True also for a marker that was written by hand, and has no id to bind. */
  readonly arePurgesRunning: () => boolean;
}

export class CatalogCheck {
  readonly #deps: CatalogCheckDeps;
  #backups: { readonly term: number; readonly untilMs: number } | undefined;
  #isEstablished = false;

  constructor(deps: CatalogCheckDeps) {
    this.#deps = deps;
  }

  get isPending(): boolean {
    const { clock, summary, hasBackups, leadingTerm, arePurgesRunning } = this.#deps;
    if (!this.#isEstablished) {
      const { bucketId, streams } = summary();
      this.#isEstablished = bucketId !== undefined || hasAny(streams) || arePurgesRunning();
      if (!this.#isEstablished) return true;
    }
    const term = leadingTerm();
    if (!hasBackups || term === undefined) return false;
    if (this.#backups?.term !== term) this.#backups = { term, untilMs: clock.monotonicMs() + BACKUPS_MS_MAX };
    return clock.monotonicMs() < this.#backups.untilMs;
  }

  backupsChecked(term: number): void {
    this.#backups = { term, untilMs: -Infinity };
  }
}

export function catalogIdentity(
  cluster: Pick<PurgeCluster, 'hasFeature' | 'propose' | 'summary'>,
  clusterUid: () => string | undefined,
  clock: Clock,
  leading: AbortSignal,
): CatalogIdentity {
  const untilMs = clock.monotonicMs() + IDENTITY_MS_MAX;
  const waitFor = async (isThere: () => boolean): Promise<void> => {
    while (!isThere() && clock.monotonicMs() < untilMs) await delay(clock, POLL_MS, leading);
  };
  return {
    uid: () => waitFor(() => clusterUid() !== undefined).then(clusterUid),
    hadStreams: hasAny(cluster.summary().streams),
    async foundEarlierCatalog() {
      await waitFor(() => cluster.hasFeature('outdatedCatalog'));
      await cluster.propose(markOutdated(EARLIER_CATALOG));
    },
  };
}

function hasAny(streams: CatalogSummary['streams']): boolean {
  return Object.values(streams).some((count) => count > 0);
}
