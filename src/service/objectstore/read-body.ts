/** Reads the body of an HTTP response into memory. */

/**
 * Undefined: it is longer than `maxBytes`. A body of a declared length is copied as it arrives. To join 64 MiB at the end
 * would hold them twice, and would block the event loop.
 */
export async function readBody(
  chunks: AsyncIterable<Uint8Array>,
  maxBytes: number,
  declaredBytes = 0,
): Promise<Buffer | undefined> {
  const declared = Buffer.allocUnsafeSlow(declaredBytes > 0 && declaredBytes <= maxBytes ? declaredBytes : 0);
  const rest: Uint8Array[] = [];
  let copiedBytes = 0;
  let bytes = 0;
  for await (const chunk of chunks) {
    bytes += chunk.length;
    if (bytes > maxBytes) return undefined;
    if (bytes > declared.length) rest.push(chunk);
    else {
      declared.set(chunk, copiedBytes);
      copiedBytes = bytes;
    }
  }
  const copied = declared.subarray(0, copiedBytes);
  return rest.length === 0 ? copied : Buffer.concat([copied, ...rest]);
}
