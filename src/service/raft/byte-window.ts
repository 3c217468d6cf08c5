/**
 * A queue of (index, bytes) that knows its sum. It limits the append requests in flight, the uncommitted proposals,
 * and the committed entries that are not applied yet.
 *
 * Indexes are added in ascending order and released from the front. Both take constant time and allocate nothing for
 * a single element.
 */
import type { LogIndex } from './types.js';

export class ByteWindow {
  readonly #upTo: LogIndex[] = [];
  readonly #sizes: number[] = [];
  #head = 0;
  #bytes = 0;

  get count(): number {
    return this.#upTo.length - this.#head;
  }

  get bytes(): number {
    return this.#bytes;
  }

  add(upTo: LogIndex, bytes: number): void {
    this.#upTo.push(upTo);
    this.#sizes.push(bytes);
    this.#bytes += bytes;
  }

  /** Releases every element that ends at or before `upTo`. */
  release(upTo: LogIndex): void {
    while (this.#head < this.#upTo.length && (this.#upTo[this.#head] as number) <= upTo) {
      this.#bytes -= this.#sizes[this.#head] as number;
      this.#head++;
    }
    if (this.#head === this.#upTo.length) this.clear();
    else if (this.#head >= 1024 && this.#head * 2 >= this.#upTo.length) {
      this.#upTo.splice(0, this.#head);
      this.#sizes.splice(0, this.#head);
      this.#head = 0;
    }
  }

  clear(): void {
    this.#upTo.length = 0;
    this.#sizes.length = 0;
    this.#head = 0;
    this.#bytes = 0;
  }
}
