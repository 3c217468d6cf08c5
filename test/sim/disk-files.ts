/**
 * The small files on a simulated disk, with the behaviour of a journaling file system. Each file has the contents that the
 * process sees, and those that a power failure leaves. The next sync of any file also makes earlier renames durable, because
 * the journal of the file system is written in order. Bytes in a file become durable only when that file is synced.
 */
import { assertDefined } from '../../src/shared/assert.js';
import type { CrashKind } from './disk-queue.js';
import type { Prng } from './prng.js';

export class DiskFiles {
  readonly #random: Prng;
  /** Called when a crash has left a mixture of old and new bytes. */
  readonly #onTorn: () => void;
  #visible = new Map<string, Uint8Array>();
  #durable = new Map<string, Uint8Array>();
  /** Names that were renamed or removed since the last sync of the directory. */
  #unsyncedNames = new Set<string>();
  /** Files that may have bytes of an interrupted write in the page cache. Only their sync must copy the whole file. */
  readonly #interrupted = new Set<string>();

  constructor(random: Prng, onTorn: () => void) {
    this.#random = random;
    this.#onTorn = onTorn;
  }

  get names(): string[] {
    return [...this.#visible.keys()].sort();
  }

  /** Copies all files as a process sees them, for {@link putBack}. */
  copy(): ReadonlyMap<string, Uint8Array> {
    return new Map([...this.#visible].map(([name, bytes]) => [name, bytes.slice()]));
  }

  /** Restores all files of the copy, and makes them durable. */
  putBack(copy: ReadonlyMap<string, Uint8Array>): void {
    this.#visible = new Map([...copy].map(([name, bytes]) => [name, bytes.slice()]));
    this.#durable = new Map([...copy].map(([name, bytes]) => [name, bytes.slice()]));
    this.#unsyncedNames.clear();
  }

  /** The returned bytes are not a copy. */
  visible(name: string): Uint8Array | undefined {
    return this.#visible.get(name);
  }

  /** The returned bytes are not a copy. */
  durable(name: string): Uint8Array | undefined {
    return this.#durable.get(name);
  }

  replace(name: string, bytes: Uint8Array): void {
    this.#rename(name, bytes);
    this.syncNames();
  }

  remove(name: string): void {
    this.#rename(name, undefined);
    this.syncNames();
  }

  #rename(name: string, bytes: Uint8Array | undefined): void {
    if (bytes === undefined) this.#visible.delete(name);
    else this.#visible.set(name, bytes.slice());
    this.#unsyncedNames.add(name);
  }

  /** Called when any file was synced, because that also syncs the journal. */
  syncNames(): void {
    for (const name of this.#unsyncedNames) {
      const bytes = this.#visible.get(name);
      if (bytes === undefined) this.#durable.delete(name);
      else this.#durable.set(name, bytes.slice());
    }
    this.#unsyncedNames.clear();
  }

  writeSlot(name: string, offset: number, bytes: Uint8Array): void {
    this.syncNames();
    const visible = this.#opened(name);
    visible.set(bytes, offset);
    if (this.#interrupted.delete(name)) this.#durable.get(name)?.set(visible);
    else this.#durable.get(name)?.set(bytes, offset);
  }

  #opened(name: string): Uint8Array {
    return assertDefined(this.#visible.get(name), `${name} was opened and is not there`);
  }

  /** A crash has interrupted a replacement or removal. It has happened completely or not at all. */
  interruptRename(name: string, bytes: Uint8Array | undefined): void {
    if (this.#random.chance(0.5)) this.#rename(name, bytes);
  }

  /** A crash has interrupted a write. All, some or none of its bytes have reached the page cache. */
  interruptWrite(name: string, offset: number, bytes: Uint8Array): void {
    const visible = this.#opened(name);
    const before = visible.subarray(offset, offset + bytes.length).slice();
    visible.set(this.#mixture(before, bytes), offset);
    this.#interrupted.add(name);
  }

  crash(kind: CrashKind): void {
    if (kind === 'process') return;
    if (this.#random.chance(0.5)) this.syncNames();
    for (const [name, durable] of this.#durable) {
      const visible = this.#visible.get(name);
      // A rename is atomic. The old content of the name is not mixed with the new one.
      if (visible === undefined || this.#unsyncedNames.has(name)) continue;
      durable.set(this.#mixture(durable.slice(), visible));
    }
    this.#unsyncedNames.clear();
    this.#visible = new Map([...this.#durable].map(([name, bytes]) => [name, bytes.slice()]));
  }

  /** Returns the old bytes, the new ones, or a mixture. */
  #mixture(before: Uint8Array, after: Uint8Array): Uint8Array {
    // The usual case, and much faster than the search below.
    if (Buffer.compare(before, after) === 0) return after;
    const first = before.findIndex((byte, at) => byte !== after[at]);
    if (first < 0) return after;
    const draw = this.#random.next();
    if (draw < 0.3) return before;
    if (draw < 0.6) return after;
    const last = before.findLastIndex((byte, at) => byte !== after[at]);
    if (first === last) return after;
    const cut = this.#random.between(first + 1, last);
    const [head, tail] = this.#random.chance(0.5) ? [after, before] : [before, after];
    this.#onTorn();
    const mixture = head.slice();
    mixture.set(tail.subarray(cut), cut);
    return mixture;
  }

  corrupt(name: string, at: number, bit: number): void {
    this.#damage(name, (bytes) => bytes.fill((bytes[at] ?? 0) ^ (1 << bit), at, at + 1));
  }

  zero(name: string, from: number, end: number): void {
    this.#damage(name, (bytes) => bytes.fill(0, from, end));
  }

  cut(name: string, length: number): void {
    this.#damage(name, (bytes) => bytes.slice(0, length));
  }

  #damage(name: string, change: (bytes: Uint8Array) => Uint8Array): void {
    for (const contents of [this.#visible, this.#durable]) {
      const bytes = contents.get(name);
      if (bytes !== undefined) contents.set(name, change(bytes));
    }
  }
}
