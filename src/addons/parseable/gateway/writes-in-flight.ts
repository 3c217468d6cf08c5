/**
 * The forwarded writes that are not answered yet, and the purges that wait for them: the gateway's part of the barrier
 * between writes and purges (P3). Pure; time is an argument, from one monotonic clock.
 *
 * - A write counts from the moment at which the state of its stream was read until the node's answer. A write that
 *   broke without an answer counts for `brokenWriteMs` longer, because the node may still be processing it.
 * - The drained revision lies below the drain of every name with such a write, and never above what the catalog
 *   has shown. No purge therefore begins before these writes have ended, on any node.
 * - A write counts for the period in which it began. A period ends at the point of no return. Until then a stream may get
 *   writes without a pause, and delays no purge.
 *
 * Writes are counted by name and not by incarnation, unlike in the ledger of an ingest session. Streams that the
 * catalog does not know yet also receive writes, and may be adopted and deleted while a write is in flight.
 *
 * Memory: one entry for each name with a write that counts, at most `namesMax`.
 */

export interface WritesInFlightOptions {
  readonly brokenWriteMs: number;
  readonly namesMax: number;
}

/** The period of one name from its first write to its delete or its point of no return. */
interface Spell {
  readonly key: string;
  count: number;
  brokenUntilMs: number;
  drainRevision: number;
}

/** The handle of one write. */
export interface Write {
  readonly spells: readonly Spell[];
  isOver: boolean;
}

export class WritesInFlight {
  readonly #options: WritesInFlightOptions;
  readonly #spells = new Map<string, Spell>();
  /** Periods that have ended and still have writes in flight. */
  readonly #ended = new Set<Spell>();
  #count = 0;

  constructor(options: WritesInFlightOptions) {
    this.#options = options;
  }

  get count(): number {
    return this.#count;
  }

  /** Whether a drain waits for writes, as of the last call of {@link drainedRevision}. */
  get holdsBack(): boolean {
    return this.#ended.size > 0;
  }

  /** Undefined: too many names. */
  begin(keys: readonly string[], nowMs: number): Write | undefined {
    if (this.#spells.size + keys.length > this.#options.namesMax) {
      this.#prune(nowMs);
      if (this.#spells.size + keys.length > this.#options.namesMax) return undefined;
    }
    this.#count += 1;
    return { spells: keys.map((key) => this.#spellOf(key)), isOver: false };
  }

  /** A delete that Parseable will execute. Until it has ended, the drained revision stays at `seenRevision` or below (P16). */
  beginDelete(key: string, seenRevision: number): Write {
    const spell = { key, count: 1, brokenUntilMs: -Infinity, drainRevision: seenRevision + 1 };
    this.#ended.add(spell);
    this.#count += 1;
    return { spells: [spell], isOver: false };
  }

  /** `answered`: the node has answered, or has certainly received nothing. Idempotent. */
  end(write: Write, outcome: 'answered' | 'broken', nowMs: number): void {
    if (write.isOver) return;
    write.isOver = true;
    this.#count -= 1;
    for (const spell of write.spells) {
      spell.count -= 1;
      if (outcome === 'broken') spell.brokenUntilMs = nowMs + this.#options.brokenWriteMs;
      if (this.#spells.get(spell.key) === spell && isSettled(spell, nowMs)) this.#spells.delete(spell.key);
    }
  }

  /** The name was deleted or has passed its point of no return at `revision`. Later writes belong to a new period. */
  closed(key: string, revision: number): void {
    const spell = this.#spells.get(key);
    if (spell === undefined) return;
    this.#spells.delete(key);
    spell.drainRevision = revision;
    this.#ended.add(spell);
  }

  drainedRevision(seenRevision: number, nowMs: number): number {
    let drained = seenRevision;
    for (const spell of this.#ended) {
      if (isSettled(spell, nowMs)) this.#ended.delete(spell);
      else drained = Math.min(drained, spell.drainRevision - 1);
    }
    return drained;
  }

  /** When the drained revision may grow next without an event. Undefined: only after an event. */
  nextSettlingMs(nowMs: number): number | undefined {
    let next: number | undefined;
    for (const { count, brokenUntilMs } of this.#ended) {
      if (count === 0 && brokenUntilMs > nowMs) next = Math.min(next ?? Infinity, brokenUntilMs);
    }
    return next;
  }

  /** Whether no forwarded write can reach a node any more. */
  isSettled(nowMs: number): boolean {
    this.#prune(nowMs);
    return this.#spells.size === 0 && [...this.#ended].every((spell) => isSettled(spell, nowMs));
  }

  /** The names with a broken write that still counts. Undefined: a write is in flight, or a drain waits for one. */
  brokenKeys(nowMs: number): readonly string[] | undefined {
    this.#prune(nowMs);
    const isOnlyBroken = this.#count === 0 && [...this.#ended].every((spell) => isSettled(spell, nowMs));
    return isOnlyBroken ? [...this.#spells.keys()] : undefined;
  }

  #spellOf(key: string): Spell {
    let spell = this.#spells.get(key);
    if (spell === undefined) {
      spell = { key, count: 0, brokenUntilMs: -Infinity, drainRevision: Infinity };
      this.#spells.set(key, spell);
    }
    spell.count += 1;
    return spell;
  }

  #prune(nowMs: number): void {
    for (const [key, spell] of this.#spells) if (isSettled(spell, nowMs)) this.#spells.delete(key);
  }
}

function isSettled({ count, brokenUntilMs }: Spell, nowMs: number): boolean {
  return count === 0 && brokenUntilMs <= nowMs;
}
