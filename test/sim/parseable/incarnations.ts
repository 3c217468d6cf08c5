/**
 * Determines to which incarnation of a name an event belongs, and whether that incarnation was deleted. The oracle uses
 * this as the truth. It is derived from the actions of the nodes and the log of the catalog. See "Parseable" in
 * docs/internals/simulator.md.
 *
 * An incarnation begins when a node finds no metadata of the name and writes new metadata. All copies of this metadata belong to the
 * same incarnation, and have the same created-at. When a purge passes the point of no return, it ends all incarnations that
 * began before its stream was PURGED. There is one exception: an incarnation that began after the tombstone and still
 * exists when the stream becomes PURGED. Nothing may delete such an incarnation, or one that begins later.
 */
import type { Incarnation, StreamRecord } from '../../../src/service/catalog/types.js';
import { prefixOf } from './layout.js';

export interface BucketIncarnation {
  readonly name: string;
  /** Unique, because the digits after the milliseconds contain a serial number. */
  readonly createdAt: string;
  /** The true time at which the node read its clock for created-at. */
  readonly beganMs: number;
}

export interface StagedEvent {
  readonly id: number;
  readonly stream: string;
  readonly node: string;
  readonly acknowledgedMs: number;
  /**
   * The incarnation of the stream in the node's memory that accepted the event. Undefined: that stream has no metadata of the node.
   */
  readonly incarnation: BucketIncarnation | undefined;
}

/**
 * Documented gaps in the protection of new incarnations. An incarnation may lose data if its first metadata was written
 * within one of these periods. `asked`: between the helper's last check of the bucket and the effect of its request at a
 * node. `deleted`: between a purger's last check and the arrival of an unconditional delete of keys that every incarnation has.
 */
export type Exposure = 'asked' | 'deleted';

/** An incarnation that owns or has owned a prefix. */
export interface Owner {
  readonly incarnation: Incarnation;
  /** The time at which the tombstone was committed. After an undelete this is the time of the next tombstone. */
  deletedMs: number | undefined;
  /** An operator has decided to discard everything that was written after the tombstone. */
  discards: boolean;
  /** Undelete is refused after this time. Like the other times, this is the true time of the commit. */
  noReturnMs: number | undefined;
  /** All nodes were reported as drained. Deletes may be sent after this time. */
  drainedMs: number | undefined;
  purgedMs: number | undefined;
  /** The time of the last sweep. Nothing checks the prefix afterwards. */
  lastSweptMs: number | undefined;
  state: StreamRecord['state'];
  /** Incarnations that began after the tombstone and that the purge must not delete. */
  readonly spared: Set<BucketIncarnation>;
}

export class Incarnations {
  readonly #byCreatedAt = new Map<string, BucketIncarnation>();
  readonly #owners = new Map<string, Map<Incarnation, Owner>>();
  readonly #events: StagedEvent[] = [];
  readonly #droppedMs = new Map<number, number>();
  readonly #notified = new Map<string, number[]>();
  readonly #landedMs = new Map<BucketIncarnation, number>();
  readonly #exposed = new Map<BucketIncarnation, Exposure>();
  readonly #deletes = new Map<string, number | undefined>();
  #serial = 0;

  /** Called when a node creates a stream. `wallMs`: the time of the node's clock. */
  begin(name: string, wallMs: number, nowMs: number): BucketIncarnation {
    const serial = String(++this.#serial % 1_000).padStart(3, '0');
    const createdAt = `${new Date(wallMs).toISOString().slice(0, -1)}${serial}+00:00`;
    const incarnation: BucketIncarnation = { name, createdAt, beganMs: nowMs };
    this.#byCreatedAt.set(`${name} ${createdAt}`, incarnation);
    return incarnation;
  }

  incarnationOf(name: string, createdAt: string): BucketIncarnation | undefined {
    return this.#byCreatedAt.get(`${name} ${createdAt}`);
  }

  /** All incarnations of the name that have ever begun. */
  of(name: string): readonly BucketIncarnation[] {
    return [...this.#byCreatedAt.values()].filter((each) => each.name === name);
  }

  /** Called when a node has answered 200 to an event. */
  acknowledge(event: Omit<StagedEvent, 'id'>): StagedEvent {
    const acknowledged = { ...event, id: this.#events.length };
    this.#events.push(acknowledged);
    return acknowledged;
  }

  /**
   * Called when a node forgets a stream on request. `held` is the incarnation in its memory, and `events` were staged. When the node
   * loads the stream again, its metadata does not list the earlier files. `lookedMs`: see NodeRequest.
   */
  dropped(
    held: BucketIncarnation | undefined,
    events: readonly StagedEvent[],
    nowMs: number,
    lookedMs: number | undefined,
  ): void {
    if (held !== undefined && this.beganSince(held, lookedMs)) this.expose(held, 'asked');
    for (const { id, incarnation } of events) {
      this.#droppedMs.set(id, nowMs);
      if (incarnation !== undefined && this.beganSince(incarnation, lookedMs))
        this.expose(incarnation, 'asked');
    }
  }

  /** Called when a node begins to empty the prefix of a stream. */
  deletes(name: string, node: string, lookedMs: number | undefined): void {
    this.#deletes.set(`${node} ${name}`, lookedMs);
    this.#deletes.set(name, lookedMs);
  }

  /** The time of the last check before the last such delete of the node, or of any node. Undefined: there was no check. */
  lookedBeforeDeleteMs(name: string, node?: string): number | undefined {
    return this.#deletes.get(node === undefined ? name : `${node} ${name}`);
  }

  /** Called when metadata of an incarnation is in the bucket. */
  landed(incarnation: BucketIncarnation, nowMs: number): void {
    const isFirst = !this.#landedMs.has(incarnation);
    if (isFirst) this.#landedMs.set(incarnation, nowMs);
    for (const owner of this.owners(incarnation.name)) {
      // Discarding ends with the purge. An incarnation that was not in the bucket by then is a new one for the sweeps.
      if (owner.purgedMs !== undefined)
        spare({ ...owner, discards: owner.discards && !isFirst }, incarnation);
    }
  }

  /**
   * True if the first metadata of the incarnation was not in the bucket yet at the check at `lookedMs`. False if there was no check.
   */
  beganSince(incarnation: BucketIncarnation, lookedMs: number | undefined): boolean {
    return lookedMs !== undefined && (this.#landedMs.get(incarnation) ?? Infinity) > lookedMs;
  }

  expose(incarnation: BucketIncarnation, exposure: Exposure): void {
    if (this.killer(incarnation) === undefined && !this.#exposed.has(incarnation))
      this.#exposed.set(incarnation, exposure);
  }

  isExposed(incarnation: BucketIncarnation): boolean {
    return this.#exposed.has(incarnation);
  }

  /** The number of exposed incarnations, by gap. */
  get exposures(): Readonly<Record<Exposure, number>> {
    const counts = { asked: 0, deleted: 0 };
    for (const exposure of this.#exposed.values()) counts[exposure] += 1;
    return counts;
  }

  /** The time at which a node discarded the staged event. Undefined: it was uploaded or is still staged. */
  droppedMs(id: number): number | undefined {
    return this.#droppedMs.get(id);
  }

  /** Called when a node has reported that it does not hold the stream, or no longer does. */
  notified(name: string, node: string, nowMs: number): void {
    const key = `${node} ${name}`;
    const times = this.#notified.get(key) ?? [];
    times.push(nowMs);
    this.#notified.set(key, times);
  }

  /** The time of the last such report up to `untilMs`. Undefined: there was none. */
  lastNotifiedMs(name: string, node: string, untilMs: number): number | undefined {
    return this.#notified.get(`${node} ${name}`)?.findLast((atMs) => atMs <= untilMs);
  }

  event(id: number): StagedEvent | undefined {
    return this.#events[id];
  }

  get events(): readonly StagedEvent[] {
    return this.#events;
  }

  /** Called when the catalog has changed a stream. `present`: incarnations with metadata in the bucket. */
  committed(
    { prefix, incarnation, state, purge, sweep }: StreamRecord,
    nowMs: number,
    present: () => readonly BucketIncarnation[],
  ): void {
    const owners = this.#owners.get(prefix) ?? new Map<Incarnation, Owner>();
    this.#owners.set(prefix, owners);
    const owner: Owner = owners.get(incarnation) ?? {
      incarnation,
      deletedMs: undefined,
      discards: false,
      noReturnMs: undefined,
      drainedMs: undefined,
      purgedMs: undefined,
      lastSweptMs: undefined,
      state: 'ACTIVE',
      spared: new Set(),
    };
    owners.set(incarnation, owner);
    if (state === 'DELETED' && owner.state === 'ACTIVE') owner.deletedMs = nowMs;
    owner.state = state;
    owner.discards = purge.discardNewWrites;
    if (state !== 'PURGING' && state !== 'PURGED') return;
    owner.noReturnMs ??= nowMs;
    const phase: string = purge.phase;
    if (phase !== 'DRAINING') owner.drainedMs ??= nowMs;
    if (state !== 'PURGED') return;
    if (sweep.nextTimeMs === undefined) owner.lastSweptMs ??= nowMs;
    if (owner.purgedMs !== undefined) return;
    owner.purgedMs = nowMs;
    // Their metadata arrived after the proof, so even a purge that discards new writes has not ended them.
    for (const stream of present()) spare({ ...owner, discards: false }, stream);
  }

  owners(name: string): readonly Owner[] {
    return [...(this.#owners.get(prefixOf(name))?.values() ?? [])];
  }

  /**
   * The incarnation whose purge has ended or will end this incarnation. Undefined: the incarnation continues, or its stream
   * can still be undeleted.
   */
  killer(incarnation: BucketIncarnation): Owner | undefined {
    return this.owners(incarnation.name).find(
      ({ noReturnMs, purgedMs = Infinity, spared }) =>
        noReturnMs !== undefined && incarnation.beganMs < purgedMs && !spared.has(incarnation),
    );
  }

  /** True if a query must find the event. Events of a spared incarnation that were acknowledged before PURGED may be deleted. */
  mustStay({ incarnation, acknowledgedMs }: StagedEvent): boolean {
    if (incarnation === undefined || this.killer(incarnation) !== undefined || this.isExposed(incarnation))
      return false;
    return this.owners(incarnation.name).every(
      ({ spared, purgedMs = Infinity }) => !spared.has(incarnation) || acknowledgedMs > purgedMs,
    );
  }
}

/** Spares an incarnation that began between the tombstone and PURGED, unless an operator has decided to discard it. */
function spare(
  { deletedMs = Infinity, purgedMs = 0, discards, spared }: Owner,
  incarnation: BucketIncarnation,
): void {
  if (!discards && incarnation.beganMs > deletedMs && incarnation.beganMs < purgedMs) spared.add(incarnation);
}
