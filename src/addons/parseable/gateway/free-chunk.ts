/**
 * Frees a chunk of a body as soon as it is written. Node allocates each chunk outside the heap, and V8 lets many megabytes of them
 * gather before it collects them. For large bodies, that costs a third of the gateway's memory and CPU time.
 */

/** Smaller chunks are not worth the call. */
const CHUNK_BYTES_MIN = 16_384;

/** Nothing else may use the chunk: it is empty afterwards. */
export function freeChunk(chunk: unknown): void {
  if (!Buffer.isBuffer(chunk) || chunk.length < CHUNK_BYTES_MIN) return;
  const memory = chunk.buffer;
  // Another chunk may share the memory.
  if (memory instanceof ArrayBuffer && memory.byteLength === chunk.length) memory.transfer(0);
}
