/**
 * Checks what Sexton guarantees to a Parseable that knows nothing about it. A query finds every acknowledged event, unless a
 * purge of its stream has passed the point of no return. Nothing is left of a deleted incarnation.
 * docs/internals/simulator.md lists the events that Parseable loses by itself.
 */
import { SKEW_MS } from '../../../src/service/bucket-layout/incarnation-of-metadata.js';
import type { StreamRecord } from '../../../src/service/catalog/types.js';
import type { DeleteTarget } from '../../../src/service/objectstore/object-store.js';
import type { DeleteRecord, Removed, SimulatedBucket } from '../object-store.js';
import { Violation } from '../violation.js';
import type { BucketIncarnation, Incarnations, StagedEvent } from './incarnations.js';
import {
  decodeManifest,
  decodeParquet,
  decodeStreamJson,
  isManifest,
  isParquet,
  isStreamJson,
  nameOf,
  prefixOf,
} from './layout.js';
import { findEvents } from './visible-events.js';

export interface ParseableOracleDeps {
  readonly bucket: SimulatedBucket;
  readonly incarnations: Incarnations;
  readonly names: readonly string[];
  /** The bucket supports If-Match on deletes. */
  readonly isConditional: boolean;
  /** True for a Parseable node. It deletes objects when the helper requests it. */
  readonly isNode: (label: string) => boolean;
  /** The longest time until uploads land that a node had sent when it forgot the stream. */
  readonly uploadDeadlineMs: number;
  readonly nowMs: () => number;
  readonly violated: (violation: Violation) => void;
}

/** Between a node and the bucket, in a world without a wrong clock. */
const CLOCKS_DIFFER_MS_MAX = 1_500;

const BY_SEXTON = 'no purge or sweep deletes what lives';
const BY_PARSEABLE = 'no node is made to delete what lives';
const STAYS = 'what a node acknowledged stays';

export class ParseableOracle {
  readonly #deps: ParseableOracleDeps;
  /** The incarnations to which each version of an object belongs. */
  readonly #contents = new Map<string, readonly BucketIncarnation[]>();
  /** The time of the last upload of each event. */
  readonly #uploadedMs = new Map<number, number>();
  /** The time of the purger's last check before each delete, by the targets of the delete. */
  readonly #lookedMs = new WeakMap<readonly DeleteTarget[], number | undefined>();

  constructor(deps: ParseableOracleDeps) {
    this.#deps = deps;
  }

  committed(stream: StreamRecord): void {
    const present = (): readonly BucketIncarnation[] => this.#incarnationsIn(stream.prefix);
    this.#deps.incarnations.committed(stream, this.#deps.nowMs(), present);
  }

  uploadApplied(key: string): void {
    const { bucket, incarnations, nowMs } = this.#deps;
    const version = bucket.contents.current(key);
    if (version === undefined) return;
    if (isParquet(key)) {
      const events = decodeParquet(version.body);
      this.#contents.set(versionName(version), this.#incarnationsOf(events));
      for (const id of events) this.#uploadedMs.set(id, nowMs());
    }
    if (isManifest(key))
      this.#contents.set(versionName(version), this.#incarnationsOf(this.#eventsListed(version.body)));
    if (isStreamJson(key)) {
      const incarnation = incarnations.incarnationOf(nameOf(key), decodeStreamJson(version.body).createdAt);
      this.#contents.set(versionName(version), incarnation === undefined ? [] : [incarnation]);
      if (incarnation !== undefined) incarnations.landed(incarnation, nowMs());
    }
  }

  /**
   * Called when a purger sends a delete. `lookedMs`: the true time at which its last listing of the metadata below a prefix
   * began.
   */
  deleteSent(targets: readonly DeleteTarget[], lookedMs: (prefix: string) => number | undefined): void {
    const [first] = targets;
    if (first !== undefined) this.#lookedMs.set(targets, lookedMs(prefixOf(nameOf(first.key))));
  }

  /** Called for a delete by a purge, by a sweep, or by a Parseable node on request. */
  deleteApplied(request: DeleteRecord, removed: readonly Removed[]): void {
    const { incarnations, isNode, violated } = this.#deps;
    const { label } = request;
    for (const version of removed) {
      if (version.isDeleteMarker) continue;
      const living = this.#contents
        .get(versionName(version))
        ?.find(
          (incarnation) =>
            incarnations.killer(incarnation) === undefined &&
            !this.#isExposedNow(incarnation, request, version),
        );
      if (living === undefined) continue;
      const facts = `${label} deletes ${version.key} of ${this.#describe(living)}`;
      violated(new Violation(isNode(label) ? BY_PARSEABLE : BY_SEXTON, facts));
      return;
    }
  }

  /** Called when all nodes are healthy and have uploaded all events that they can. */
  checkAcknowledged(): void {
    const { bucket, incarnations, names, violated } = this.#deps;
    for (const name of names) {
      const { visible, stored } = findEvents(bucket, name);
      const lost = incarnations.events.filter(
        (event) => event.stream === name && incarnations.mustStay(event) && !visible.has(event.id),
      );
      const [first] = lost;
      if (first?.incarnation === undefined) continue;
      const fate = this.#fateOf(first, stored);
      const facts =
        `${lost.length} events of ${this.#describe(first.incarnation)} are not found; the first, ${first.id}, ` +
        `was acknowledged by ${first.node} at ${seconds(first.acknowledgedMs)}, and ${fate}`;
      violated(new Violation(STAYS, facts));
      return;
    }
  }

  /**
   * Called after the last sweep of every purged prefix. If a name has a later incarnation, some events of its deleted
   * incarnations are not checked, because Parseable restores them itself: those that a node accepted after its last request
   * to forget the stream, and those that landed too late. `sexton audit` finds events that nodes accepted after the last
   * sweep. Events that landed shortly before the later incarnation began are not checked either: the purge cannot tell
   * whether the later incarnation uploaded them.
   */
  checkNothingLeft(): void {
    const { bucket, incarnations, names, violated } = this.#deps;
    for (const name of names) {
      const back = [...findEvents(bucket, name).stored].find((id) =>
        this.#mustBeGone(incarnations.event(id)),
      );
      if (back !== undefined) {
        const { node, acknowledgedMs = 0, incarnation } = incarnations.event(back) ?? {};
        const facts = `event ${back} of ${incarnation === undefined ? name : this.#describe(incarnation)}, acknowledged by ${node ?? ''} at ${seconds(acknowledgedMs)}, is in the bucket`;
        violated(new Violation('nothing of a deleted life comes back', facts));
        return;
      }
      const owners = incarnations.owners(name);
      if (owners.length === 0 || owners.some(({ state }) => state !== 'PURGED')) continue;
      const found = findEvents(bucket, name);
      const isRecreated = [...found.incarnations].some((createdAt) => {
        const incarnation = incarnations.incarnationOf(name, createdAt);
        return incarnation !== undefined && incarnations.killer(incarnation) === undefined;
      });
      if (isRecreated) continue;
      const prefix = prefixOf(name);
      const lastSweptMs = Math.max(...owners.map((owner) => owner.lastSweptMs ?? Infinity));
      const left = [...bucket.versions(prefix), ...bucket.uploads(prefix)].find(
        ({ key }) => !this.#cameAfter(key, lastSweptMs),
      );
      if (left === undefined) continue;
      violated(new Violation('nothing is left behind', `${left.key} is left, and ${name} was purged`));
      return;
    }
  }

  /** The metadata below a prefix, divided by whether its incarnation must not be deleted or may be. */
  metadataBelow(prefix: string): { readonly living: readonly string[]; readonly dead: readonly string[] } {
    const { bucket, incarnations } = this.#deps;
    const keys = bucket.keys(prefix).filter(isStreamJson);
    const isDead = (key: string): boolean =>
      this.#incarnationsAt(key).every((incarnation) => incarnations.killer(incarnation) !== undefined);
    return { living: keys.filter((key) => !isDead(key)), dead: keys.filter(isDead) };
  }

  /** True if the incarnation began in a documented gap of the protection (`Exposure`). */
  #isExposedNow(
    incarnation: BucketIncarnation,
    { label, targets, sentMs }: DeleteRecord,
    { key, versionId, upload }: Removed,
  ): boolean {
    const { incarnations, isNode, isConditional } = this.#deps;
    if (incarnations.isExposed(incarnation)) return true;
    if (isNode(label)) {
      if (!incarnations.beganSince(incarnation, incarnations.lookedBeforeDeleteMs(incarnation.name, label)))
        return false;
      incarnations.expose(incarnation, 'asked');
      return true;
    }
    const target = targets.find((each) => each.key === key);
    const isNamed = target?.versionId !== undefined && versionId !== 'null';
    if (isParquet(key) || isNamed || (target?.ifMatch !== undefined && isConditional)) return false;
    // A purge whose operator has chosen to discard new writes does not look. It is blind only while the request is in flight.
    const lookedMs = this.#lookedMs.get(targets) ?? sentMs;
    if ((upload?.appliedMs ?? 0) <= lookedMs) return false;
    incarnations.expose(incarnation, 'deleted');
    return true;
  }

  /** True if all events in the object were acknowledged after `timeMs`. */
  #cameAfter(key: string, timeMs: number): boolean {
    const version = isParquet(key) ? this.#deps.bucket.contents.current(key) : undefined;
    if (version === undefined) return false;
    const events = decodeParquet(version.body).map((id) => this.#deps.incarnations.event(id));
    return events.every((event) => (event?.acknowledgedMs ?? 0) > timeMs);
  }

  #mustBeGone(event: StagedEvent | undefined): boolean {
    const { incarnations, uploadDeadlineMs } = this.#deps;
    if (event?.incarnation === undefined) return false;
    const { stream, node, acknowledgedMs } = event;
    const killer = incarnations.killer(event.incarnation);
    if (killer?.drainedMs === undefined) return false;
    const { drainedMs, spared } = killer;
    const notifiedMs = incarnations.lastNotifiedMs(stream, node, drainedMs);
    if (notifiedMs === undefined || acknowledgedMs > notifiedMs) return false;
    const uploadedMs = this.#uploadedMs.get(event.id) ?? Infinity;
    if (uploadedMs > notifiedMs + uploadDeadlineMs) return false;
    return [...spared].every(({ beganMs }) => uploadedMs < beganMs - SKEW_MS - CLOCKS_DIFFER_MS_MAX);
  }

  /** The incarnations with metadata below a prefix. */
  #incarnationsIn(prefix: string): readonly BucketIncarnation[] {
    return this.#deps.bucket
      .keys(prefix)
      .filter(isStreamJson)
      .flatMap((key) => this.#incarnationsAt(key));
  }

  #incarnationsAt(streamJson: string): readonly BucketIncarnation[] {
    const version = this.#deps.bucket.contents.current(streamJson);
    return version === undefined ? [] : (this.#contents.get(versionName(version)) ?? []);
  }

  #eventsListed(manifest: Uint8Array): readonly number[] {
    return decodeManifest(manifest).files.flatMap(({ file_path: path }) => {
      const parquet = this.#deps.bucket.contents.current(path);
      return parquet === undefined ? [] : decodeParquet(parquet.body);
    });
  }

  #incarnationsOf(ids: readonly number[]): readonly BucketIncarnation[] {
    const { incarnations } = this.#deps;
    const found = new Set(ids.map((id) => incarnations.event(id)?.incarnation));
    return [...found].filter((incarnation) => incarnation !== undefined);
  }

  #fateOf({ id, node }: StagedEvent, stored: ReadonlySet<number>): string {
    const droppedMs = this.#deps.incarnations.droppedMs(id);
    if (droppedMs !== undefined)
      return `was staged when ${node} was asked to forget the stream, at ${seconds(droppedMs)}`;
    return stored.has(id) ? 'is in the bucket, in no manifest' : 'is not in the bucket';
  }

  #describe({ name, createdAt, beganMs }: BucketIncarnation): string {
    const { incarnations } = this.#deps;
    const owners = incarnations
      .owners(name)
      .map(({ incarnation, state, noReturnMs, purgedMs }) => {
        const begun = noReturnMs === undefined ? '' : ` purge begun at ${seconds(noReturnMs)}`;
        const purged = purgedMs === undefined ? '' : ` purged at ${seconds(purgedMs)}`;
        return `${incarnation} ${state}${begun}${purged}`;
      })
      .join('; ');
    return `${name}, a life of ${createdAt} that began at ${seconds(beganMs)} (catalog: ${owners || 'not known'})`;
  }
}

function versionName({ key, versionId }: Pick<Removed, 'key' | 'versionId'>): string {
  return `${key}\0${versionId}`;
}

function seconds(ms: number): string {
  return `${(ms / 1_000).toFixed(3)} s`;
}
