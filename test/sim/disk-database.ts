/**
 * The database on a simulated disk. `visible` is what its process reads. `durable` is the minimum that is left after a power
 * failure. The batches in between are kept in the order in which they took effect. A crash keeps a prefix of them, as the
 * interface promises (src/service/storage/key-value-store.ts).
 *
 * Each batch is atomic, because LevelDB's log replays a record completely or not at all.
 */
import type { Operation } from '../../src/service/storage/key-value-store.js';
import type { CrashKind } from './disk-queue.js';
import { copyOf, OrderedMap, toKey } from '../support/ordered-map.js';
import type { Prng } from './prng.js';

/** `value` is never changed in place. Undefined: the key is deleted. */
export interface Change {
  readonly key: string;
  readonly value: Uint8Array | undefined;
}

export type Records = OrderedMap<Uint8Array>;

/** The journal reaches back about two syncs, so it can continue only some of these states. */
const SYNCED_STATES_KEPT = 8;

export class DiskDatabase {
  #visible: Records = new OrderedMap();
  #durable: Records = new OrderedMap();
  /** Batches that took effect after the last sync. */
  #unsynced: (readonly Change[])[] = [];
  /** Reverts the last batch in LevelDB's log. Damage in that batch looks like a torn log. */
  #undo: readonly Change[] | undefined;
  #durableUndo: readonly Change[] | undefined;
  /** LevelDB's tables have at least this state. Its log has the rest. */
  #atOpen: Records = new OrderedMap();
  /** Later states, at which LevelDB may have moved its log to a table. */
  #syncedStates: Records[] = [];
  /** Damage that LevelDB's own checksums or our checks (S3) find at open. */
  damage: { readonly file: string; readonly offset: number; readonly what: string } | undefined;
  /** The end of the log was damaged and cut off. Every open reports this until the remaining data is confirmed. */
  tear: { readonly file: string; readonly offset: number; readonly what: string } | undefined;

  get visible(): Records {
    return this.#visible;
  }

  get durable(): Records {
    return this.#durable;
  }

  get sizeBytes(): number {
    let total = 0;
    for (const [key, value] of this.#visible.scan('')) total += key.length + value.length;
    return total;
  }

  /** Returns another database with everything that a process reads from this one. All of it is durable. */
  copy(): DiskDatabase {
    const copy = new DiskDatabase();
    copy.#visible = this.#visible.fork();
    copy.sync();
    return copy;
  }

  apply(changes: readonly Change[]): void {
    this.#undo = applyTo(this.#visible, changes);
    this.#unsynced.push(changes);
  }

  /** Makes everything visible durable. */
  sync(): void {
    this.#durable = this.#visible.fork();
    this.#syncedStates = [...this.#syncedStates, this.#durable].slice(-SYNCED_STATES_KEPT);
    this.#durableUndo = this.#undo;
    this.#unsynced = [];
  }

  /** LevelDB writes the batches that it replays from its log to a synced table before it starts a new log. */
  recover(): void {
    this.sync();
    this.#undo = undefined;
    this.#durableUndo = undefined;
    this.#atOpen = this.#durable;
    this.#syncedStates = [];
  }

  /** Returns the number of lost batches. */
  crash(kind: CrashKind, inFlight: readonly (readonly Change[])[], random: Prng): number {
    const atSea = random.shuffle(inFlight);
    if (kind === 'process') {
      const kept = prefixOf(atSea.length, random);
      for (const changes of atSea.slice(0, kept)) this.apply(changes);
      return atSea.length - kept;
    }
    const candidates = [...this.#unsynced, ...atSea];
    const kept = prefixOf(candidates.length, random);
    this.#visible = this.#durable.fork();
    this.#undo = this.#durableUndo;
    for (const changes of candidates.slice(0, kept)) this.#undo = applyTo(this.#visible, changes);
    this.sync();
    return candidates.length - kept;
  }

  /** Cuts off the last record of the log, as if it were torn. Returns false if there is none. */
  cutTail(): boolean {
    if (this.#undo === undefined) return false;
    applyTo(this.#visible, this.#undo);
    this.#undo = undefined;
    this.sync();
    return true;
  }

  /** Removes the whole log, with its synced batches. Only the tables are left. */
  loseLog(random: Prng): void {
    this.#visible = random.pick([this.#atOpen, ...this.#syncedStates]).fork();
    this.recover();
  }

  /** Replaces a value without a batch, both in `visible` and in `durable`. */
  corrupt(key: string, value: Uint8Array): void {
    this.#visible.set(key, value);
    this.sync();
  }
}

/** Returns a random length from 0 to `length`. */
function prefixOf(length: number, random: Prng): number {
  if (length === 0) return 0;
  const draw = random.next();
  if (draw < 0.3) return 0;
  return draw < 0.6 ? length : random.between(0, length);
}

/** Returns the changes that revert `changes`. */
function applyTo(records: Records, changes: readonly Change[]): Change[] {
  const undo: Change[] = [];
  for (const { key, value } of changes) {
    const before = value === undefined ? records.delete(key) : records.set(key, value);
    undo.push({ key, value: before });
  }
  return undo.reverse();
}

/** Copies the bytes, because the caller may reuse them after the batch has settled. */
export function changesOf(operations: readonly Operation[]): Change[] {
  return operations.map((operation) => ({
    key: toKey(operation.key),
    value: operation.kind === 'put' ? copyOf(operation.value) : undefined,
  }));
}
