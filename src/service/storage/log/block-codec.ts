/**
 * How log entries are stored in the database: many in one value, because LevelDB charges for each operation and hardly
 * for its bytes.
 *
 *   block  =  chain u32 of its last entry | version u8 | (length varint, entry as entry-codec.ts encodes it)*
 *
 * An earlier version stored each entry as a value of its own. Such a value is read as a block of one entry: both have
 * their version at the same place.
 */
import { assertDefined } from '../../../shared/assert.js';
import { BinaryReader, BinaryWriter, DecodeError } from '../../../shared/binary.js';
import type { LogIndex } from '../../raft/types.js';
import type { Chain } from './chain.js';
import { CHAIN_BYTES, chainOf, decodeEntry, ENTRY_VERSION, storedChain } from './entry-codec.js';
import type { CachedEntry } from './tail-cache.js';

const VERSION = 2;
const LENGTH_BYTES_MAX = 5;

/** `records`: at least one. */
export function encodeBlock(records: readonly Uint8Array[]): Uint8Array {
  const last = assertDefined(records.at(-1), 'a block without entries');
  const sizeBytes = records.reduce((sum, { length }) => sum + length + LENGTH_BYTES_MAX, CHAIN_BYTES + 1);
  const writer = new BinaryWriter(sizeBytes).raw(last.subarray(0, CHAIN_BYTES)).u8(VERSION);
  for (const record of records) writer.bytes(record);
  return writer.finish();
}

/** The entries of a block, still encoded: views into `block`. Throws DecodeError. */
export function decodeBlock(block: Uint8Array): readonly Uint8Array[] {
  const reader = new BinaryReader(block);
  const chain = reader.u32();
  const version = reader.u8();
  if (version === ENTRY_VERSION) return [block];
  // Damage, because no checksum covers this byte. A newer format is refused before: the identity file has its feature level.
  if (version !== VERSION) throw new DecodeError(`a block of the log has format version ${version}`);
  const records: Uint8Array[] = [];
  while (reader.remaining > 0) records.push(reader.bytes());
  const last = records.at(-1);
  if (last === undefined || storedChain(last) !== chain)
    throw new DecodeError('a log block does not end with the entry that it was written with');
  return records;
}

/** S1: decodes entries that follow the one with chain value `previous`. Throws DecodeError if any of them was changed. */
export function verifyEntries(
  records: readonly Uint8Array[],
  firstIndex: LogIndex,
  previous: Chain,
): readonly CachedEntry[] {
  let last = previous;
  return records.map((record, at) => {
    const index = firstIndex + at;
    const chain = storedChain(record);
    // First: a version that this program does not know may be a damaged one.
    const isIntact = chain === chainOf(record, last);
    const entry = isIntact ? decodeEntry(record).entry : undefined;
    if (entry?.index !== index) {
      throw new DecodeError(`log entry ${index}: its checksum does not continue its predecessor's`);
    }
    last = chain;
    return { entry, chain, sizeBytes: record.length };
  });
}
