/**
 * The bytes of one copy of a journal record. Every record is written twice (`layout.ts`).
 *
 *   copy  =  magic u32 | version u8 | directory id, 16 bytes | sequence u64 | first block u32 | length u32 | payload | crc u32
 *            padded to whole blocks
 *
 * The second copy distinguishes damage from a torn write. A crash can tear both copies of the record being written, and of no other:
 * that record was never acknowledged. Damage hits one copy, and the other one counts. The first block is part of the record, so
 * that either copy shows where the record ends.
 *
 * A reader looks for a header at the start of every block, also in the remains of records that were partly overwritten. Payloads
 * contain bytes that callers chose, and these must never pass for a header:
 *
 * - In a mirrored copy, a zero byte is inserted at the start of every block but the first. No block begins with payload.
 * - An adjacent copy has no such bytes. A record counts only with its checksum, its own position and the id of this directory.
 *   Names, labels and prefixes cannot spell one, because they contain no control characters.
 */
import { crc32c } from 'node:zlib';
import { BinaryReader, BinaryWriter } from '../../../shared/binary.js';
import { BLOCK_BYTES, LAYOUT, type Layout, type Place } from './layout.js';

const MAGIC = 0x53_58_4a_52; // 'SXJR'
const HEADER_BYTES = 4 + 1 + 16 + 8 + 4 + 4;
const CRC_BYTES = 4;
/** What a block of a mirrored copy holds after its first byte. */
const PIECE_BYTES = BLOCK_BYTES - 1;

export interface JournalRecord {
  /** One more than that of the record before it, from 1. */
  readonly sequence: number;
  readonly payload: Uint8Array;
}

export interface CopyHeader {
  /** A {@link Layout}, unless a newer program wrote the copy. Every version begins with the magic, this byte and the id. */
  readonly version: number;
  readonly directoryId: string;
  readonly sequence: number;
  /** Of the record in its segment. */
  readonly firstBlock: number;
  readonly payloadBytes: number;
}

export function blocksOfCopy(layout: Layout, payloadBytes: number): number {
  const sizeBytes = HEADER_BYTES + payloadBytes + CRC_BYTES;
  return Math.ceil(layout === LAYOUT.adjacent ? sizeBytes / BLOCK_BYTES : (sizeBytes - 1) / PIECE_BYTES);
}

export function encodeCopy(
  { sequence, payload }: JournalRecord,
  directoryId: string,
  { layout, block }: Place,
): Uint8Array {
  const blocks = blocksOfCopy(layout, payload.length);
  const bytes = new Uint8Array(blocks * BLOCK_BYTES);
  const header = new BinaryWriter(HEADER_BYTES)
    .u32(MAGIC)
    .u8(layout)
    .raw(Buffer.from(directoryId, 'hex'))
    .u64(sequence)
    .u32(block)
    .u32(payload.length)
    .finish();
  bytes.set(header);
  bytes.set(payload, HEADER_BYTES);
  const end = HEADER_BYTES + payload.length;
  new DataView(bytes.buffer).setUint32(end, crc32c(bytes.subarray(0, end)));
  if (layout === LAYOUT.mirrored) insertZeros(bytes, blocks);
  return bytes;
}

/** In place, from the last block to the first. */
function insertZeros(bytes: Uint8Array, blocks: number): void {
  for (let block = blocks - 1; block > 0; block--) {
    const from = 1 + block * PIECE_BYTES;
    bytes.copyWithin(block * BLOCK_BYTES + 1, from, from + PIECE_BYTES);
    bytes[block * BLOCK_BYTES] = 0;
  }
}

function withoutZeros(copy: Uint8Array, blocks: number): Uint8Array {
  const pieces = Array.from({ length: blocks }, (_, block) =>
    copy.subarray(block === 0 ? 0 : block * BLOCK_BYTES + 1, (block + 1) * BLOCK_BYTES),
  );
  return Buffer.concat(pieces);
}

/** What the start of `bytes`, one block or more, claims to be. Nothing is verified. */
export function decodeHeader(bytes: Uint8Array): CopyHeader | undefined {
  const reader = new BinaryReader(bytes);
  if (reader.u32() !== MAGIC) return undefined;
  return {
    version: reader.u8(),
    directoryId: Buffer.from(reader.raw(16)).toString('hex'),
    // Not `u64`, which throws for a damaged number that is too large.
    sequence: reader.u32() * 0x1_0000_0000 + reader.u32(),
    firstBlock: reader.u32(),
    payloadBytes: reader.u32(),
  };
}

/** The payload of the copy at the start of `bytes`. Undefined: the copy is not intact. */
export function intactPayload(
  bytes: Uint8Array,
  layout: Layout,
  payloadBytes: number,
): Uint8Array | undefined {
  const blocks = blocksOfCopy(layout, payloadBytes);
  if (blocks * BLOCK_BYTES > bytes.length) return undefined;
  const copy = layout === LAYOUT.adjacent ? bytes : withoutZeros(bytes, blocks);
  const end = HEADER_BYTES + payloadBytes;
  const isIntact = new BinaryReader(copy.subarray(end)).u32() === crc32c(copy.subarray(0, end));
  return isIntact ? copy.subarray(HEADER_BYTES, end) : undefined;
}
