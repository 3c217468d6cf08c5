/** The encodings in which Parseable accepts a body. It takes a body in any other encoding as it is. */
import type { IncomingHttpHeaders } from 'node:http';
import { brotliDecompressSync, constants, gunzipSync, inflateSync, zstdDecompressSync } from 'node:zlib';

interface Codec {
  readonly decode: (body: Buffer, options: { maxOutputLength: number; finishFlush?: number }) => Buffer;
  /** With this as `finishFlush`, a body that lacks its end is no error. */
  readonly partialFlush: number;
}

const CODECS = new Map<string, Codec>([
  ['gzip', { decode: gunzipSync, partialFlush: constants.Z_SYNC_FLUSH }],
  ['deflate', { decode: inflateSync, partialFlush: constants.Z_SYNC_FLUSH }],
  ['br', { decode: brotliDecompressSync, partialFlush: constants.BROTLI_OPERATION_FLUSH }],
  ['zstd', { decode: zstdDecompressSync, partialFlush: constants.ZSTD_e_flush }],
]);

export function encodingOf(headers: IncomingHttpHeaders): string {
  return headers['content-encoding']?.toLowerCase() ?? 'identity';
}

export function isCompressed(headers: IncomingHttpHeaders): boolean {
  return CODECS.has(encodingOf(headers));
}

/** The error is a RangeError if the result would exceed `bytesMax`. Any other error means that the body is not valid. */
export function decompress(
  body: Buffer,
  headers: IncomingHttpHeaders,
  { bytesMax, mayLackEnd = false }: { readonly bytesMax: number; readonly mayLackEnd?: boolean },
): Buffer | Error {
  const codec = CODECS.get(encodingOf(headers));
  if (codec === undefined) return body;
  try {
    return codec.decode(body, {
      maxOutputLength: bytesMax,
      ...(mayLackEnd && { finishFlush: codec.partialFlush }),
    });
  } catch (error) {
    if (error instanceof Error) return error;
    throw error;
  }
}
