/** Decompresses a file that may be zstd, within limits for its window and its content. */
import { constants, createZstdDecompress, zstdDecompressSync, type ZstdOptions } from 'node:zlib';
import { UnreadableFile } from '../../../service/bucket-layout/live-format.js';

const FRAME_MAGIC = 0xfd2fb528;
const PIECE_BYTES = 128 * 1024;
const OPTIONS: ZstdOptions = {
  chunkSize: PIECE_BYTES,
  // RFC 8878 recommends that encoders need no more than 8 MiB.
  params: { [constants.ZSTD_d_windowLogMax]: 23 },
  rejectGarbageAfterEnd: true,
};

export type Decoder = (file: Buffer, decodedBytesMax: number) => AsyncIterable<Buffer> | Iterable<Buffer>;

/** Keeps only a few pieces in memory. */
export const streamDecoder: Decoder = (file) => createZstdDecompress(OPTIONS).end(file);

/** Keeps the whole content in memory, but waits for no other thread. A simulation therefore stays deterministic. */
export const blockingDecoder: Decoder = (file, maxOutputLength) =>
  piecesOf(zstdDecompressSync(file, { ...OPTIONS, maxOutputLength }));

/** Yields a file that is not zstd unchanged. Throws {@link UnreadableFile}. */
export async function* decodedPieces(
  file: Uint8Array,
  decodedBytesMax: number,
  decode: Decoder,
): AsyncGenerator<Uint8Array> {
  const bytes = Buffer.from(file.buffer, file.byteOffset, file.length);
  const isZstd = bytes.length >= 4 && bytes.readUInt32LE(0) === FRAME_MAGIC;
  let decodedBytes = 0;
  try {
    for await (const piece of isZstd ? decode(bytes, decodedBytesMax) : piecesOf(bytes)) {
      decodedBytes += piece.length;
      if (decodedBytes > decodedBytesMax) break;
      yield piece;
    }
    if (decodedBytes <= decodedBytesMax) return;
  } catch (error) {
    const { code = '' } = error as NodeJS.ErrnoException;
    if (code === 'ZSTD_error_frameParameter_windowTooLarge')
      throw new UnreadableFile('oversized', 'needs a zstd window of more than 8 MiB');
    if (isCorruption(code)) throw new UnreadableFile('corrupt', 'is not valid zstd');
    if (code !== 'ERR_BUFFER_TOO_LARGE') throw error;
  }
  throw new UnreadableFile('oversized', `has more than ${decodedBytesMax} bytes of content`);
}

/** A lack of memory says nothing about the file. */
function isCorruption(code: string): boolean {
  return /^(ZSTD_error_(?!memory_allocation)|Z_BUF_ERROR|ERR_TRAILING_JUNK_AFTER_STREAM_END)/.test(code);
}

function* piecesOf(bytes: Buffer): Generator<Buffer> {
  for (let at = 0; at < bytes.length; at += PIECE_BYTES) yield bytes.subarray(at, at + PIECE_BYTES);
}
