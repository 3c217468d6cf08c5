/**
 * A map in UTF-8 key order: a list of short sorted runs, so that a hundred thousand keys insert, delete and seek
 * in microseconds without a tree.
 */
import { compareKeys } from '../../../src/service/objectstore/key-order.js';

const RUN_MAX = 512;

interface Entry<V> {
  readonly key: string;
  value: V;
}

export class SortedMap<V> {
  readonly #runs: Entry<V>[][] = [];
  readonly #byKey = new Map<string, Entry<V>>();
  /** True as long as the engine's own comparison, which is much faster, gives the same order. */
  #isPlain = true;

  get size(): number {
    return this.#byKey.size;
  }

  get(key: string): V | undefined {
    return this.#byKey.get(key)?.value;
  }

  set(key: string, value: V): void {
    const found = this.#byKey.get(key);
    if (found !== undefined) {
      found.value = value;
      return;
    }
    const entry = { key, value };
    this.#byKey.set(key, entry);
    this.#isPlain &&= !/[\ud800-\uffff]/.test(key);
    const [run, at] = this.#place(key);
    // Past the last run's end: append to it.
    const target = run < this.#runs.length ? run : Math.max(0, run - 1);
    const entries = this.#runs[target];
    if (entries === undefined) {
      this.#runs.push([entry]);
      return;
    }
    entries.splice(target === run ? at : entries.length, 0, entry);
    if (entries.length > RUN_MAX) this.#runs.splice(target + 1, 0, entries.splice(RUN_MAX / 2));
  }

  delete(key: string): boolean {
    if (!this.#byKey.delete(key)) return false;
    const [run, at] = this.#place(key);
    const entries = this.#runs[run] as Entry<V>[];
    entries.splice(at, 1);
    if (entries.length === 0) this.#runs.splice(run, 1);
    return true;
  }

  /** Entries from the first key for which `isBefore` is false; `isBefore` must be monotone in key order. */
  *from(isBefore: (key: string) => boolean): Generator<readonly [string, V]> {
    let [run, at] = this.#seek(isBefore);
    for (; run < this.#runs.length; run++, at = 0) {
      const entries = this.#runs[run] as Entry<V>[];
      for (; at < entries.length; at++) {
        const entry = entries[at] as Entry<V>;
        yield [entry.key, entry.value];
      }
    }
  }

  #place(key: string): [number, number] {
    return this.#seek(this.#isPlain ? (other) => other < key : (other) => compareKeys(other, key) < 0);
  }

  #seek(isBefore: (key: string) => boolean): [number, number] {
    const run = lowerBound(this.#runs, (entries) => isBefore((entries.at(-1) as Entry<V>).key));
    const entries = this.#runs[run];
    return [run, entries === undefined ? 0 : lowerBound(entries, (entry) => isBefore(entry.key))];
  }
}

function lowerBound<T>(items: readonly T[], isBefore: (item: T) => boolean): number {
  let low = 0;
  let high = items.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (isBefore(items[middle] as T)) low = middle + 1;
    else high = middle;
  }
  return low;
}
