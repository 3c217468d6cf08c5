/** Makes V8 collect the memory of closed batches and iterators, which it cannot see. */
import { requestFullCollection } from '../../../shared/full-collection.js';

/** About this much may wait for a collection. */
const GARBAGE_BYTES_MAX = 32 * 1024 * 1024;

/**
 * Tells the garbage collector about memory that LevelDB's binding holds for batches and iterators that are closed.
 *
 * classic-level 3.0.0 frees their buffers only when V8 collects their handles, which takes a full collection. V8 does not know the
 * size of these buffers. A node that lists streams or receives a snapshot keeps almost nothing on the heap, so V8 saw no reason to
 * collect: with ten million streams, memory grew by 430 MiB during a list and by 600 MiB on a new learner.
 */
export class NativeGarbage {
  readonly #requestCollection: () => void;
  #sizeBytes = 0;

  constructor(requestCollection = requestFullCollection) {
    this.#requestCollection = requestCollection;
  }

  /** The binding holds this much more that nobody uses. */
  add(sizeBytes: number): void {
    this.#sizeBytes += sizeBytes;
    if (this.#sizeBytes < GARBAGE_BYTES_MAX) return;
    this.#sizeBytes = 0;
    this.#requestCollection();
  }
}
