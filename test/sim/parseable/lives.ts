/**
 * Determines to which life of a name an event belongs, and whether that life was deleted. The oracle uses this as the truth. It
 * is derived from the actions of the nodes and the log of the catalog. See "Parseable" in docs/internals/simulator.md.
 *
 * A life begins when a node finds no metadata of the name and writes new metadata. All copies of this metadata belong to the
 * same life, and have the same created-at. When a purge passes the point of no return, it ends all lives that began before its
 * stream was PURGED. There is one exception: a life that began after the tombstone and still exists when the stream becomes
 * PURGED. Nothing may delete such a life, or one that begins later.
 */
import type { Incarnation, StreamRecord } from '../../../src/catalog/types.js';
import { prefixOf } from './layout.js';

export interface Life {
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
   * The life of the stream in the node's memory that accepted the event. Undefined: that stream has no metadata of the node.
   */
  readonly life: Life | undefined;
}

/**
 * Documented gaps in the protection of new lives. A life may lose data if its first metadata was written within one of these
 * periods. `asked`: between the helper's last check of the bucket and the effect of its request at a node. `deleted`: between a
 * purger's last check and the arrival of an unconditional delete of keys that every life has.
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
  /** Lives that began after the tombstone and that the purge must not delete. */
  readonly spared: Set<Life>;
}

export class Lives {
  readonly #byCreatedAt = new Map<string, Life>();
  readonly #owners = new Map<string, Map<Incarnation, Owner>>();
  readonly #events: StagedEvent[] = [];
  readonly #droppedMs = new Map<number, number>();
  readonly #notified = new Map<string, number[]>();
  readonly #landedMs = new Map<Life, number>();
  readonly #exposed = new Map<Life, Exposure>();
  readonly #deletes = new Map<string, number | undefined>();
  #serial = 0;

  /** Called when a node creates a stream. `wallMs`: the time of the node's clock. */
  begin(name: string, wallMs: number, nowMs: number): Life {
    const serial = String(++this.#serial % 1_000).padStart(3, '0');
    const createdAt = `${new Date(wallMs).toISOString().slice(0, -1)}${serial}+00:00`;
    const life: Life = { name, createdAt, beganMs: nowMs };
    this.#byCreatedAt.set(`${name} ${createdAt}`, life);
    return life;
  }

  lifeOf(name: string, createdAt: string): Life | undefined {
    return this.#byCreatedAt.get(`${name} ${createdAt}`);
  }

  /** Called when a node has answered 200 to an event. */
  acknowledge(event: Omit<StagedEvent, 'id'>): StagedEvent {
    const acknowledged = { ...event, id: this.#events.length };
    this.#events.push(acknowledged);
    return acknowledged;
  }

  /**
   * Called when a node forgets a stream on request. `held` is the life in its memory, and `events` were staged. When the node
   * loads the stream again, its metadata does not list the earlier files. `lookedMs`: see NodeRequest.
   */
  dropped(
    held: Life | undefined,
    events: readonly StagedEvent[],
    nowMs: number,
    lookedMs: number | undefined,
  ): void {
    if (held !== undefined && this.beganSince(held, lookedMs)) this.expose(held, 'asked');
    for (const { id, life } of events) {
      this.#droppedMs.set(id, nowMs);
      if (life !== undefined && this.beganSince(life, lookedMs)) this.expose(life, 'asked');
    }
  }

  /** Called when a node begins to empty the prefix of a stream. */
  deletes(name: string, node: string, lookedMs: number | undefined): void {
    this.#deletes.set(`${node} ${name}`, lookedMs);
  }

  /** The time of the last check before the node's last such delete. Undefined: there was no check. */
  lookedBeforeDeleteMs(name: string, node: string): number | undefined {
    return this.#deletes.get(`${node} ${name}`);
  }

  /** Called when metadata of a life is in the bucket. */
  landed(life: Life, nowMs: number): void {
    const isFirst = !this.#landedMs.has(life);
    if (isFirst) this.#landedMs.set(life, nowMs);
    for (const owner of this.owners(life.name)) {
      // Discarding ends with the purge. A life that was not in the bucket by then is a new one for the sweeps.
      if (owner.purgedMs !== undefined) spare({ ...owner, discards: owner.discards && !isFirst }, life);
    }
  }

  /**
   * True if the first metadata of the life was not in the bucket yet at the check at `lookedMs`. False if there was no check.
   */
  beganSince(life: Life, lookedMs: number | undefined): boolean {
    return lookedMs !== undefined && (this.#landedMs.get(life) ?? Infinity) > lookedMs;
  }

  expose(life: Life, exposure: Exposure): void {
    if (this.killer(life) === undefined && !this.#exposed.has(life)) this.#exposed.set(life, exposure);
  }

  isExposed(life: Life): boolean {
    return this.#exposed.has(life);
  }

  /** The number of exposed lives, by gap. */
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

  /** Called when the catalog has changed a stream. `present`: lives with metadata in the bucket. */
  committed(
    { prefix, incarnation, state, purge, sweep }: StreamRecord,
    nowMs: number,
    present: () => readonly Life[],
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
    for (const life of present()) spare({ ...owner, discards: false }, life);
  }

  owners(name: string): readonly Owner[] {
    return [...(this.#owners.get(prefixOf(name))?.values() ?? [])];
  }

  /**
   * The incarnation whose purge has ended or will end this life. Undefined: the life continues, or its stream can still be
   * undeleted.
   */
  killer(life: Life): Owner | undefined {
    return this.owners(life.name).find(
      ({ noReturnMs, purgedMs = Infinity, spared }) =>
        noReturnMs !== undefined && life.beganMs < purgedMs && !spared.has(life),
    );
  }

  /** True if a query must find the event. Events of a spared life that were acknowledged before PURGED may be deleted. */
  mustStay({ life, acknowledgedMs }: StagedEvent): boolean {
    if (life === undefined || this.killer(life) !== undefined || this.isExposed(life)) return false;
    return this.owners(life.name).every(
      ({ spared, purgedMs = Infinity }) => !spared.has(life) || acknowledgedMs > purgedMs,
    );
  }
}

/** Spares a life that began between the tombstone and PURGED, unless an operator has decided to discard it. */
function spare({ deletedMs = Infinity, purgedMs = 0, discards, spared }: Owner, life: Life): void {
  if (!discards && life.beganMs > deletedMs && life.beganMs < purgedMs) spared.add(life);
}
