/**
 * An ordered map with cheap copies. `fork` shares all leaves with the original, and a leaf is copied when one of the two maps
 * changes it. The simulated disk and bucket keep their contents in it, because a crash, a snapshot or an iteration may need the
 * state of any earlier moment.
 *
 * Keys are strings in the order of their code units. {@link toKey} converts each byte to one code unit, so that keys have the
 * same order as in LevelDB and S3. A leaf that becomes empty is removed. Small leaves are not merged.
 */
interface Leaf<V> {
  readonly keys: string[];
  readonly values: V[];
  /** The only map that may change this leaf in place. */
  readonly owner: object;
}

const LEAF_MAX = 48;
const SHORT_KEY = 64;

export class OrderedMap<V> {
  #leaves: Leaf<V>[] = [];
  /** A fork replaces this on both sides, so that shared leaves are not changed in place. */
  #owner: object = {};
  /** True if the list of leaves is also shared with a fork. */
  #isShared = false;
  #size = 0;

  get size(): number {
    return this.#size;
  }

  fork(): OrderedMap<V> {
    const copy = new OrderedMap<V>();
    copy.#leaves = this.#leaves;
    copy.#isShared = true;
    copy.#size = this.#size;
    this.#isShared = true;
    this.#owner = {};
    return copy;
  }

  get(key: string): V | undefined {
    const leaf = this.#leaves[this.#leafFor(key)];
    if (leaf === undefined) return undefined;
    const at = lowerBound(leaf.keys, key);
    return leaf.keys[at] === key ? leaf.values[at] : undefined;
  }

  /** Returns the previous value. */
  set(key: string, value: V): V | undefined {
    const position = this.#leafFor(key);
    if (this.#leaves.length === 0) {
      this.#ownLeaves().push({ keys: [key], values: [value], owner: this.#owner });
      this.#size = 1;
      return undefined;
    }
    const leaf = this.#ownLeaf(position);
    const at = lowerBound(leaf.keys, key);
    if (leaf.keys[at] === key) {
      const before = leaf.values[at];
      leaf.values[at] = value;
      return before;
    }
    this.#size += 1;
    if (leaf.keys.length < LEAF_MAX) {
      leaf.keys.splice(at, 0, key);
      leaf.values.splice(at, 0, value);
      return undefined;
    }
    // A map that grows at its end, like a log, then has full leaves instead of half full ones.
    const atTheEnd = position === this.#leaves.length - 1 && at === LEAF_MAX;
    const middle = atTheEnd ? LEAF_MAX : LEAF_MAX / 2;
    const right = { keys: leaf.keys.splice(middle), values: leaf.values.splice(middle), owner: this.#owner };
    this.#leaves.splice(position + 1, 0, right);
    const [half, offset] = at < middle ? [leaf, at] : [right, at - middle];
    half.keys.splice(offset, 0, key);
    half.values.splice(offset, 0, value);
    return undefined;
  }

  /** Returns the removed value. */
  delete(key: string): V | undefined {
    const position = this.#leafFor(key);
    const found = this.#leaves[position];
    if (found === undefined) return undefined;
    const at = lowerBound(found.keys, key);
    if (found.keys[at] !== key) return undefined;
    const before = found.values[at];
    this.#size -= 1;
    if (found.keys.length === 1) {
      this.#ownLeaves().splice(position, 1);
      return before;
    }
    const leaf = this.#ownLeaf(position);
    leaf.keys.splice(at, 1);
    leaf.values.splice(at, 1);
    return before;
  }

  /**
   * Entries with gte <= key < lt, or up to the end if `lt` is absent. The map must not change during the scan. Use a fork if it
   * can.
   */
  *scan(gte: string, lt?: string): Generator<readonly [key: string, value: V]> {
    let position = this.#leafFor(gte);
    let at = lowerBound(this.#leaves[position]?.keys ?? [], gte);
    for (; position < this.#leaves.length; position++, at = 0) {
      const { keys, values } = this.#leaves[position] as Leaf<V>;
      for (; at < keys.length; at++) {
        const key = keys[at] as string;
        if (lt !== undefined && key >= lt) return;
        yield [key, values[at] as V];
      }
    }
  }

  /** Like {@link scan}, but from the last entry to the first. */
  *scanBack(gte: string, lt: string): Generator<readonly [key: string, value: V]> {
    let position = this.#leafFor(lt);
    let at = lowerBound(this.#leaves[position]?.keys ?? [], lt) - 1;
    while (position >= 0) {
      const leaf = this.#leaves[position];
      for (; leaf !== undefined && at >= 0; at--) {
        const key = leaf.keys[at] as string;
        if (key < gte) return;
        yield [key, leaf.values[at] as V];
      }
      position -= 1;
      at = (this.#leaves[position]?.keys.length ?? 0) - 1;
    }
  }

  /** Position of the leaf for `key`: the last leaf that begins with this key or a smaller one, or else the first leaf. */
  #leafFor(key: string): number {
    let low = 0;
    let high = this.#leaves.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((this.#leaves[middle] as Leaf<V>).keys[0]! <= key) low = middle + 1;
      else high = middle;
    }
    return Math.max(0, low - 1);
  }

  #ownLeaves(): Leaf<V>[] {
    if (this.#isShared) {
      this.#leaves = this.#leaves.slice();
      this.#isShared = false;
    }
    return this.#leaves;
  }

  #ownLeaf(position: number): Leaf<V> {
    const leaf = this.#leaves[position] as Leaf<V>;
    if (leaf.owner === this.#owner) return leaf;
    const copy = { keys: leaf.keys.slice(), values: leaf.values.slice(), owner: this.#owner };
    this.#ownLeaves()[position] = copy;
    return copy;
  }
}

/** Converts each byte to one character, so that keys sort like the bytes. */
export function toKey(bytes: Uint8Array): string {
  // Most keys are short, and a Buffer would be more expensive than this.
  if (bytes.length <= SHORT_KEY) return String.fromCharCode.apply(null, bytes as unknown as number[]);
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString('latin1');
}

/** Returns the bytes of a {@link toKey} string in a new array. */
export function fromKey(key: string): Uint8Array {
  const bytes = new Uint8Array(key.length);
  for (let at = 0; at < key.length; at++) bytes[at] = key.charCodeAt(at);
  return bytes;
}

/** Always a copy. `slice` of a Buffer would be a view. */
export function copyOf(bytes: Uint8Array): Uint8Array {
  return new Uint8Array(bytes);
}

/** Position of the first key that is greater than or equal to `key`. */
function lowerBound(keys: readonly string[], key: string): number {
  let low = 0;
  let high = keys.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((keys[middle] as string) < key) low = middle + 1;
    else high = middle;
  }
  return low;
}
