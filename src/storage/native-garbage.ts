/**
 * Tells the garbage collector about memory that LevelDB's binding holds for batches and iterators that are closed.
 *
 * classic-level 3.0.0 frees their buffers only when V8 collects their handles, which takes a full collection. V8 does not know the
 * size of these buffers. A node that lists streams or receives a snapshot keeps almost nothing on the heap, so V8 saw no reason to
 * collect: with ten million streams, memory grew by 430 MiB during a list and by 600 MiB on a new learner.
 */

/** About this much may wait for a collection. */
const GARBAGE_BYTES_MAX = 32 * 1024 * 1024;
/** V8 starts an incremental full collection when the memory of array buffers has grown by 64 MiB since the last one. */
const BALLAST_BYTES = 65 * 1024 * 1024;

export class NativeGarbage {
  readonly #requestCollection: () => void;
  #sizeBytes = 0;

  constructor(requestCollection = allocateBallast) {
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

/**
 * The buffer is never written, so it takes address space and no memory. Node has no better way to request a collection: the global function needs
 * a flag and stops the event loop until it is done, and measuring memory with the vm module is experimental.
 */
function allocateBallast(): void {
  Buffer.allocUnsafeSlow(BALLAST_BYTES);
}
