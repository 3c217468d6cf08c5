/**
 * P9: a cluster purges only the bucket that it has marked, and two clusters never purge the same bucket. The object
 * `.sexton/owner.json` names the cluster that owns the bucket and contains an id of the bucket. A cluster that finds another
 * name there purges nothing. Without this rule, two catalogs over one bucket would each treat the other's streams as
 * residue, and each would have its own view of which streams are ACTIVE.
 *
 *   marker         no id in the catalog     an id is bound in the catalog
 *   absent         created, then bound      nothing is purged: not mounted, mistyped, or the marker was deleted
 *   ours           its id is bound          purged if the ids are equal
 *   another's      nothing is purged        nothing is purged
 *
 * The catalog remembers the id by a committed entry (`bindBucket`). Without it, the cluster would mark an empty directory on
 * which no volume is mounted, or a bucket with a mistyped name, and would "prove" every stream gone. A crash can leave a
 * marker without its entry. The next leader then binds the marker that it finds. Markers from versions without ids are
 * identified by the time at which they were set.
 *
 * No purge deletes the marker, because no prefix begins with a dot (C6). Parseable ignores the marker: it lists only streams
 * that have a `.stream/` folder.
 *
 * The marker is created with If-None-Match. If two clusters find the bucket unmarked, the store refuses one of them. Where
 * the probe shows that the store ignores If-None-Match, the marker is read back after a pause, and the later writer wins.
 * One window remains there: a writer that looked before our marker existed and writes only after our second look. Both
 * clusters then find one name at their next look, at most a minute later, and one of them stops.
 *
 * The marker is read once a minute, and after the listing that ends a purge. A local directory can change at any moment, so that store
 * compares the marker itself before each request (`ObjectStore.expectMarker`).
 *
 * A catalog that has no bucket yet, and finds the marker of another catalog, has probably replaced a lost one. It is marked as outdated
 * before it binds or replaces the marker (P10), and so is one that takes its bucket back. The ids of two running clusters must differ.
 */
import { bucketIdViolations } from '../../catalog/names.js';
import { ObjectStoreError, type Capabilities, type ObjectStore } from '../../objectstore/object-store.js';
import { encodeOwnerMarker, parseOwnerMarker } from '../../objectstore/owner-marker.js';
import { OWNERSHIP_MARKER_KEY } from '../../objectstore/reserved-keys.js';
import { delay, type Clock } from '../../../shared/clock.js';
import type { Logger } from '../../../shared/logger.js';
import { randomHexId, type Random } from '../../../shared/random.js';
import { abortable } from '../../../shared/abort.js';

/** Longer than a write in flight usually takes. Used only where the store does not honour If-None-Match. */
const SETTLE_MS = 5_000;

export interface CatalogIdentity {
  /** May wait a moment in a new cluster. Undefined: none is assigned yet. */
  readonly uid: () => Promise<string | undefined>;
  /** Whether the catalog had streams when this leadership began. */
  readonly hadStreams: boolean;
  /** Commits that the catalog is outdated. */
  readonly foundEarlierCatalog: () => Promise<unknown>;
  /** Commits the same, unless a recovery is open. */
  readonly foundSuccessor: (clusterId: string) => Promise<void>;
  /** The marker is ours. One that was written by hand has no id, so the catalog does not show that. */
  readonly ownsBucket: () => void;
}

interface OwnershipDeps {
  /** Absent: every marker with our name counts as this catalog's. */
  readonly identity?: CatalogIdentity | undefined;
  readonly store: ObjectStore;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly clusterId: string;
  /** Replace the marker of this cluster by ours. Undefined: none. An operator sets it: see `--take-over-bucket-from`. */
  readonly takeOverFrom: string | undefined;
  /** Replace the bucket with this id by the configured one. Undefined: none. An operator sets it: see `--bucket-replaces`. */
  readonly bucketReplaces: string | undefined;
  readonly random: Random;
  /** As applied here. Undefined: the cluster has not marked a bucket yet. */
  readonly boundId: () => string | undefined;
  /** Proposes the command and waits until it is applied here. Throws PurgeStopped. */
  readonly bind: (bucketId: string, replaces: string | undefined) => Promise<void>;
}

type Marker =
  | { readonly kind: 'absent' }
  | {
      readonly kind: 'owned';
      readonly clusterId: string;
      readonly clusterUid: string | undefined;
      /** The id of the bucket. Undefined: the marker contains none. */
      readonly bucketId: string | undefined;
      readonly sinceText: string;
      readonly bytes: Uint8Array;
    }
  | { readonly kind: 'unreadable' };

export class BucketOwnership {
  readonly #deps: OwnershipDeps;
  #obstacle: string | undefined = 'the ownership marker of the bucket has not been read yet';
  #hasReportedEarlierCatalog = false;

  constructor(deps: OwnershipDeps) {
    this.#deps = deps;
  }

  /** Why nothing may be purged, and what an operator can do. Undefined: the bucket was ours at the last look. */
  get obstacle(): string | undefined {
    return this.#obstacle;
  }

  /**
   * Reads the marker. Creates it if there is none and the cluster has marked no other bucket. Afterwards {@link obstacle}
   * holds the result. Throws ObjectStoreError when the store fails, and PurgeStopped when leadership is over; the earlier
   * result then stays.
   */
  async verify(capabilities: Capabilities, signal: AbortSignal): Promise<void> {
    let marker = await this.#read(signal);
    await this.#reportEarlierCatalog(marker);
    if (marker.kind === 'absent' && this.#mayBindAnew()) {
      await this.#create(capabilities, signal);
      marker = await this.#read(signal);
    } else if (this.#mayTakeOver(marker)) {
      if (this.#deps.boundId() !== undefined) await this.#deps.identity?.foundSuccessor(marker.clusterId);
      await this.#takeOver(marker, signal);
      marker = await this.#read(signal);
    }
    await this.#bindTo(marker);
    this.#obstacle = this.#obstacleOf(marker);
    if (this.#obstacle !== undefined || marker.kind !== 'owned') return;
    this.#deps.store.expectMarker?.(marker.bytes);
    this.#deps.identity?.ownsBucket();
  }

  /** What {@link obstacle} would be by a new look at the marker. Throws ObjectStoreError. */
  async obstacleNow(signal: AbortSignal): Promise<string | undefined> {
    return this.#obstacleOf(await this.#read(signal));
  }

  async #reportEarlierCatalog(marker: Marker): Promise<void> {
    const { identity, clusterId, boundId } = this.#deps;
    if (identity === undefined || boundId() !== undefined || this.#hasReportedEarlierCatalog) return;
    if (marker.kind !== 'owned') return;
    const hasOurName = marker.clusterId === clusterId;
    if (hasOurName && marker.bucketId === undefined) return;
    // Earlier releases let a catalog serve without a bucket: beside another cluster's marker, or beside its own without a uid.
    if (identity.hadStreams && (!hasOurName || marker.clusterUid === undefined)) return;
    if (hasOurName && marker.clusterUid === (await identity.uid())) return;
    await identity.foundEarlierCatalog();
    this.#hasReportedEarlierCatalog = true;
  }

  #mayBindAnew(): boolean {
    const boundId = this.#deps.boundId();
    return boundId === undefined || boundId === this.#deps.bucketReplaces;
  }

  async #bindTo(marker: Marker): Promise<void> {
    const { clusterId, boundId, bind, logger, store } = this.#deps;
    if (marker.kind !== 'owned' || marker.clusterId !== clusterId || marker.bucketId === undefined) return;
    const replaces = boundId();
    if (replaces === marker.bucketId || !this.#mayBindAnew()) return;
    await bind(marker.bucketId, replaces);
    const facts = { store: store.description, bucketId: marker.bucketId, replaces };
    if (replaces !== undefined)
      logger.warn(
        { event: 'store.taken_over', ...facts },
        'the cluster replaced its bucket by another one, as --bucket-replaces requests',
      );
  }

  #mayTakeOver(marker: Marker): marker is Extract<Marker, { kind: 'owned' }> {
    const { takeOverFrom, clusterId } = this.#deps;
    return marker.kind === 'owned' && marker.clusterId !== clusterId && marker.clusterId === takeOverFrom;
  }

  async #read(signal: AbortSignal): Promise<Marker> {
    const bytes = await abortable(this.#deps.store.getObject(OWNERSHIP_MARKER_KEY, { signal }), signal);
    return bytes === undefined ? { kind: 'absent' } : markerOf(bytes);
  }

  async #create(capabilities: Capabilities, signal: AbortSignal): Promise<void> {
    const { store, clock, logger, clusterId } = this.#deps;
    try {
      await this.#write({ ifNoneMatch: capabilities.conditionalCreate }, signal);
      logger.info(
        { store: store.description, clusterId },
        'created the marker of this cluster on the bucket',
      );
    } catch (error) {
      // Another writer was first. The next read shows which one.
      if (!(error instanceof ObjectStoreError) || error.kind !== 'PRECONDITION_FAILED') throw error;
    }
    if (!capabilities.conditionalCreate) await delay(clock, SETTLE_MS, signal);
  }

  /** The bucket keeps its id. */
  async #takeOver(marker: Extract<Marker, { kind: 'owned' }>, signal: AbortSignal): Promise<void> {
    const { store, logger, clusterId } = this.#deps;
    await this.#write({}, signal, marker);
    const facts = { store: store.description, clusterId, from: marker.clusterId };
    logger.warn(
      { event: 'store.taken_over', ...facts },
      'took the bucket over from another cluster, as --take-over-bucket-from requests',
    );
  }

  async #write(
    options: { readonly ifNoneMatch?: boolean },
    signal: AbortSignal,
    replaced?: Extract<Marker, { kind: 'owned' }>,
  ): Promise<void> {
    const { store, clock, clusterId, random, identity } = this.#deps;
    const bytes = encodeOwnerMarker(
      {
        format: 1,
        cluster_id: clusterId,
        cluster_uid: identity && (await identity.uid()),
        bucket_id: replaced?.bucketId ?? randomHexId(random),
        claimed_time: new Date(clock.wallMs()).toISOString(),
        about:
          'Only the Sexton cluster named here purges this bucket. ' +
          'Without this object that cluster purges nothing here, and the next new cluster that looks claims the bucket.',
      },
      replaced && parseOwnerMarker(replaced.bytes),
    );
    return abortable(store.putObject(OWNERSHIP_MARKER_KEY, bytes, options, { signal }), signal);
  }

  #obstacleOf(marker: Marker): string | undefined {
    const { clusterId } = this.#deps;
    switch (marker.kind) {
      case 'owned':
        if (marker.clusterId === clusterId) return this.#obstacleOfOurs(marker.bucketId);
        return (
          `the bucket belongs to the Sexton cluster ${JSON.stringify(marker.clusterId)}${marker.sinceText}, ` +
          `and this is ${JSON.stringify(clusterId)}. First check --object-store, --cluster-id, and that the data directory is mounted. ` +
          `If that cluster has replaced this one, stop this one. ` +
          'If both are in use, give this cluster its own bucket. If the other one no longer exists, ' +
          `restore its backup if you have one, and start every node with --take-over-bucket-from ${marker.clusterId} ` +
          `(for 'parseable run': SEXTON_TAKE_OVER_BUCKET_FROM=${marker.clusterId})`
        );
      case 'unreadable':
        return (
          `${OWNERSHIP_MARKER_KEY} in the bucket is not an ownership marker that this version can read: nothing is purged. ` +
          'Find out who wrote it. If no Sexton cluster uses the bucket, delete that object'
        );
      case 'absent':
        if (this.#deps.boundId() !== undefined) return this.#obstacleOfOurs(undefined);
        return `${OWNERSHIP_MARKER_KEY} was written but cannot be found: nothing is purged until it can be read back`;
    }
  }

  /** For a bucket that bears our name and this id. Undefined: the marker has no id. */
  #obstacleOfOurs(bucketId: string | undefined): string | undefined {
    const { boundId: bound, store } = this.#deps;
    const boundId = bound();
    // A marker without any id was written by hand. It names the owner, but does not identify the bucket.
    if (bucketId === boundId) return undefined;
    const expected = boundId ?? '';
    const found =
      bucketId === undefined
        ? 'has no marker with an id'
        : `has a marker with the id ${JSON.stringify(bucketId)}`;
    return (
      `${store.description} ${found}, but the bucket that this cluster has marked has the id ${JSON.stringify(expected)}: ` +
      'nothing is purged. Check that its volume is mounted, and that --object-store names the right bucket and endpoint. ' +
      `If that bucket no longer exists, or its marker was deleted, start every node with --bucket-replaces ${expected} (for 'parseable run': SEXTON_BUCKET_REPLACES=${expected})`
    );
  }
}

/** For a member that only reads. Undefined: these are the bytes of the marker that the cluster has bound. */
export function markerMismatch(
  bytes: Uint8Array,
  owners: readonly (string | undefined)[],
  boundId: string | undefined,
): string | undefined {
  const marker = markerOf(bytes);
  if (marker.kind !== 'owned') return 'is not a marker that this version can read';
  if (!owners.includes(marker.clusterId)) return `names the cluster ${JSON.stringify(marker.clusterId)}`;
  return marker.bucketId === boundId ? undefined : 'has the id of another bucket';
}

function markerOf(bytes: Uint8Array): Marker {
  const marker = parseOwnerMarker(bytes);
  if (marker === undefined) return { kind: 'unreadable' };
  const { clusterId, clusterUid, claimedTime = '' } = marker;
  // A stored marker may have no id. The time then identifies it: no other marker was set at that time.
  const bucketId = [marker.bucketId ?? '', claimedTime].find(
    (text) => bucketIdViolations('', text).length === 0,
  );
  const sinceText = /^\d{4}-[\d:.TZ-]{6,24}$/.test(claimedTime) ? ` since ${claimedTime}` : '';
  return { kind: 'owned', clusterId, clusterUid, bucketId, sinceText, bytes };
}
