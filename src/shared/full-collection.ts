/** For garbage that V8 would keep for too long. */

/** V8 starts an incremental full collection when the memory of array buffers has grown by 64 MiB since the last one. */
const BALLAST_BYTES = 65 * 1024 * 1024;

/**
 * Makes V8 begin a full garbage collection, without waiting for it.
 *
 * The buffer is never written, so it takes address space and no memory. Node has no better way: the global function needs a flag and
 * stops the event loop until it is done, and the vm module's measurement of memory is experimental.
 */
export function requestFullCollection(): void {
  Buffer.allocUnsafeSlow(BALLAST_BYTES);
}
