/**
 * How a record lies in the journal: twice, in blocks of their own, written and synced together.
 *
 *   copy  =  magic u32 | version u8 | directory id, 16 bytes | sequence u64 | first block u32 | length u32 | payload | crc u32
 *            padded to whole blocks
 *
 * The second copy is what distinguishes damage from a torn write. A crash can tear both copies of the record being written, and of
 * no other: that record was never acknowledged. A flipped bit or a bad block hits one copy, and the other one counts.
 * So a record without an intact copy that is followed by a later one was acknowledged, and is damage.
 *
 * The first block is part of the record, so that either copy shows where the record ends.
 */
import { crc32c } from '@node-rs/crc32';
import { BinaryReader, BinaryWriter } from '../../shared/binary.js';

/** What a disk writes as a whole, or a multiple of it. */
export const BLOCK_BYTES = 4096;

const MAGIC = 0x53_58_4a_52; // 'SXJR'
const VERSION = 1;
const HEADER_BYTES = 4 + 1 + 16 + 8 + 4 + 4;
const CRC_BYTES = 4;

export interface JournalRecord {
  /** One more than that of the record before it, from 1. */
  readonly sequence: number;
  readonly payload: Uint8Array;
}

/** A record with its place in a segment. */
export interface PlacedRecord extends JournalRecord {
  readonly directoryId: string;
  readonly firstBlock: number;
  /** Behind the second copy. */
  readonly endBlock: number;
}

/** Of one copy. */
function blocksFor(payloadBytes: number): number {
  return Math.ceil((HEADER_BYTES + payloadBytes + CRC_BYTES) / BLOCK_BYTES);
}

/** Of both copies. */
export function recordBytes(payloadBytes: number): number {
  return 2 * blocksFor(payloadBytes) * BLOCK_BYTES;
}

/** Both copies, to be written at `firstBlock`. */
export function encodeCopies(record: JournalRecord, directoryId: string, firstBlock: number): Uint8Array {
  const { sequence, payload } = record;
  const bytes = new Uint8Array(recordBytes(payload.length));
  const header = new BinaryWriter(HEADER_BYTES)
    .u32(MAGIC)
    .u8(VERSION)
    .raw(Buffer.from(directoryId, 'hex'))
    .u64(sequence)
    .u32(firstBlock)
    .u32(payload.length)
    .finish();
  bytes.set(header);
  bytes.set(payload, HEADER_BYTES);
  const end = HEADER_BYTES + payload.length;
  new DataView(bytes.buffer).setUint32(end, crc32c(bytes.subarray(0, end)));
  bytes.copyWithin(bytes.length / 2, 0, end + CRC_BYTES);
  return bytes;
}

/**
 * Whether a newer version of the program wrote a copy at `block`. Every format has the magic and its version there. One
 * damaged bit can make one copy look like that, but not both copies of a record.
 */
export function isNewerCopy(segment: Uint8Array, block: number): boolean {
  const reader = new BinaryReader(segment.subarray(block * BLOCK_BYTES));
  return reader.remaining >= HEADER_BYTES && reader.u32() === MAGIC && reader.u8() > VERSION;
}

/** The record of which an intact copy begins at `block`. Its payload is a view into `segment`. */
export function decodeCopy(segment: Uint8Array, block: number): PlacedRecord | undefined {
  const start = block * BLOCK_BYTES;
  const reader = new BinaryReader(segment.subarray(start));
  if (reader.remaining < HEADER_BYTES || reader.u32() !== MAGIC || reader.u8() !== VERSION) return undefined;
  const directoryId = Buffer.from(reader.raw(16)).toString('hex');
  const high = reader.u32();
  const sequence = high * 0x1_0000_0000 + reader.u32();
  const firstBlock = reader.u32();
  const length = reader.u32();
  if (length + CRC_BYTES > reader.remaining) return undefined;
  const payload = reader.raw(length);
  if (reader.u32() !== crc32c(segment.subarray(start, start + HEADER_BYTES + length))) return undefined;
  const blocks = blocksFor(length);
  // A copy that lies elsewhere than it says was put there by a fault of the disk.
  if (block !== firstBlock && block !== firstBlock + blocks) return undefined;
  return { sequence, payload, directoryId, firstBlock, endBlock: firstBlock + 2 * blocks };
}
