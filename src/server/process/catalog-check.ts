/** Whether the leader has yet to look for evidence that the catalog is outdated: in the backups, and in the bucket's marker (P10). */
import { markOutdated } from '../../catalog/cluster/recovery.js';
import type { CatalogSummary } from '../../catalog/types.js';
import type { PurgeCluster } from '../../purge/purge-cluster.js';
import type { CatalogIdentity } from '../../purge/store/ownership-marker.js';
import { type Clock, delay } from '../../shared/clock.js';

/** A place for backups that does not answer must not stop the writers. */
const BACKUPS_MS_MAX = 5_000;
/** A new cluster normally has its uid and its feature level after a few ticks. */
const IDENTITY_MS_MAX = 10_000;
const POLL_MS = 10;

const EARLIER_CATALOG = 'this catalog is new, and has found the marker of an earlier cluster on its bucket';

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
  #checkedTerm: number | undefined;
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

  /** Whether the check is over, without the short time limit of {@link isPending}. With backups, only the leader knows that. */
  get isOver(): boolean {
    const { hasBackups, leadingTerm } = this.#deps;
    if (this.isPending) return false;
    return !hasBackups || (this.#checkedTerm !== undefined && this.#checkedTerm === leadingTerm());
  }

  backupsChecked(term: number): void {
    this.revisionsCompared(term);
    this.#checkedTerm = term;
  }

  /** Ends {@link isPending}. Uploads do not wait while the leader reads a whole backup, because that would slow every failover. */
  revisionsCompared(term: number): void {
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
