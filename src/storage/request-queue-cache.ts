/**
 * A copy of the records of the request queue (`catalog/idempotency.ts`) that this process has stored.
 *
 * Once the queue is full, every write reads its oldest records. They lie in LevelDB's deeper levels, and each read counts against a
 * table above them (see `key-filter.ts`). With 400,000 creates, these reads doubled the bytes that LevelDB compacted.
 *
 * The keys end with consecutive numbers, so the low bits choose a slot. A slot has the whole key: a record that another one has
 * displaced is read from LevelDB.
 *
 *   slot  =  key | length of the value u8 | value
 */
import { KEY_SPACE } from '../catalog/keys.js';
import type { Operation } from './key-value-store.js';
import { catalogSpaceOf } from './keys.js';

/** More than `REQUESTS_MAX`. */
const SLOTS = 1 << 18;
const KEY_BYTES = 10;
const VALUE_BYTES_MAX = 25;
const SLOT_BYTES = KEY_BYTES + 1 + VALUE_BYTES_MAX;

export class RequestQueueCache {
  /** 9 MiB from the first record on. The system provides the memory when it is first written. */
  #slots = new Uint8Array(0);

  /** Call it for every operation that the database has carried out. */
  stored(operation: Operation): void {
    const { key } = operation;
    const at = slotOf(key);
    if (at === undefined) return;
    if (operation.kind === 'put' && operation.value.length <= VALUE_BYTES_MAX) {
      if (this.#slots.length === 0) this.#slots = new Uint8Array(SLOTS * SLOT_BYTES);
      this.#slots.set(key, at);
      this.#slots[at + KEY_BYTES] = operation.value.length;
      this.#slots.set(operation.value, at + KEY_BYTES + 1);
    } else if (this.#holds(at, key)) {
      // No key begins with a zero.
      this.#slots[at] = 0;
    }
  }

  /** Undefined: only the database knows. */
  get(key: Uint8Array): Uint8Array | undefined {
    const at = slotOf(key);
    if (at === undefined || !this.#holds(at, key)) return undefined;
    const from = at + KEY_BYTES + 1;
    return this.#slots.slice(from, from + (this.#slots[at + KEY_BYTES] as number));
  }

  #holds(at: number, key: Uint8Array): boolean {
    for (let offset = 0; offset < KEY_BYTES; offset++)
      if (this.#slots[at + offset] !== key[offset]) return false;
    return true;
  }
}

/** The position of the key's slot. Undefined: the key is of another kind. */
function slotOf(key: Uint8Array): number | undefined {
  if (key.length !== KEY_BYTES || catalogSpaceOf(key) !== KEY_SPACE.REQUEST_QUEUE) return undefined;
  const low = ((key[7] as number) << 16) | ((key[8] as number) << 8) | (key[9] as number);
  return (low % SLOTS) * SLOT_BYTES;
}
