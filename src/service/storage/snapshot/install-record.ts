/**
 * The progress of the snapshot that is being received. It is written in the same batch as each chunk. After a crash LevelDB
 * contains a prefix of all batches. A record that survived therefore has all its chunks, and the transfer can resume after
 * them. This needs no additional sync.
 */
import { readConfiguration, writeConfiguration } from '../../raft/configuration-codec.js';
import type { LogIndex, Term } from '../../raft/types.js';
import { BinaryReader, BinaryWriter, DecodeError, readVersion } from '../../../shared/binary.js';
import type { Generation } from '../keys.js';
import type { SnapshotHeader } from '../node-storage.js';

const VERSION = 1;

export interface InstallRecord {
  readonly header: SnapshotHeader;
  readonly generation: Generation;
  /** Number of stored chunks, including the end chunk, and the CRC-32C of all of them. */
  readonly chunks: number;
  readonly checksum: number;
  readonly recordCount: number;
  /** Empty before the first record. */
  readonly lastKey: Uint8Array;
  /** The end chunk has arrived. Only the swap is left to do. */
  readonly complete: boolean;
}

export function encodeInstallRecord(record: InstallRecord): Uint8Array {
  const { header, lastKey } = record;
  const writer = new BinaryWriter(256 + lastKey.length)
    .u8(VERSION)
    .varint(header.meta.index)
    .varint(header.meta.term)
    .u32(header.chain)
    .u8(record.generation)
    .varint(record.chunks)
    .u32(record.checksum)
    .varint(record.recordCount)
    .bytes(lastKey)
    .bool(record.complete);
  writeConfiguration(writer, header.meta.configuration);
  return writer.finish();
}

/** Throws DecodeError. */
export function decodeInstallRecord(bytes: Uint8Array): InstallRecord {
  const reader = new BinaryReader(bytes);
  readVersion(reader, VERSION, 'the progress of a snapshot');
  const index: LogIndex = reader.varint();
  const term: Term = reader.varint();
  const chain = reader.u32();
  const generation = reader.u8();
  if (generation !== 0 && generation !== 1) throw new DecodeError(`generation ${generation}`);
  const chunks = reader.varint();
  const checksum = reader.u32();
  const recordCount = reader.varint();
  const lastKey = reader.bytes().slice();
  const complete = reader.bool();
  const configuration = readConfiguration(reader);
  const header = { meta: { index, term, configuration }, chain };
  return { header, generation, chunks, checksum, recordCount, lastKey, complete };
}
