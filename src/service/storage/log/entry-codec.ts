/**
 * How a log entry is stored.
 *
 *   record  =  chain u32 | body
 *   body    =  version u8 | index varint | term varint | kind u8 | payload
 *
 * The chain (S1) covers the body, and the body names its own index: an entry found under another
 * entry's key does not verify. A body is never changed once written; a new layout gets a new version.
 */
import { readConfiguration, writeConfiguration } from '../../raft/configuration-codec.js';
import type { Entry, EntryPayload } from '../../raft/types.js';
import { assertNever } from '../../../shared/assert.js';
import { BinaryReader, BinaryWriter, BytePool, DecodeError, readVersion } from '../../../shared/binary.js';
import { asLogIndex, asTerm } from '../../../shared/ids.js';
import { extendChain } from './chain.js';
import type { Chain } from './chain.js';

export const ENTRY_VERSION = 1;
export const CHAIN_BYTES = 4;
const KIND = { noop: 0, command: 1, configuration: 2 } as const;

/** Records stay in the tail cache, and leave it in the order in which they were made. */
const records = new BytePool();

export interface StoredEntry {
  readonly entry: Entry;
  /** As stored beside the entry; says nothing until compared with {@link chainOf}. */
  readonly chain: Chain;
}

export interface EntryRecord {
  readonly chain: Chain;
  readonly bytes: Uint8Array;
}

export function encodeEntry(entry: Entry, previous: Chain): EntryRecord {
  const { payload } = entry;
  const writer = new BinaryWriter(payload.kind === 'command' ? payload.data.length + 32 : 64);
  writer.u32(0).u8(ENTRY_VERSION).varint(entry.index).varint(entry.term).u8(KIND[payload.kind]);
  switch (payload.kind) {
    case 'noop':
      break;
    case 'command':
      writer.raw(payload.data);
      break;
    case 'configuration':
      writeConfiguration(writer, payload.configuration);
      break;
    default:
      assertNever(payload);
  }
  const bytes = writer.finish(records);
  const chain = extendChain(previous, bytes.subarray(CHAIN_BYTES));
  new DataView(bytes.buffer, bytes.byteOffset).setUint32(0, chain);
  return { chain, bytes };
}

/** The chain value that the record must carry if it follows `previous` and nothing was changed. */
export function chainOf(record: Uint8Array, previous: Chain): Chain {
  return extendChain(previous, record.subarray(CHAIN_BYTES));
}

/** The chain value that the record carries. */
export function storedChain(record: Uint8Array): Chain {
  return new BinaryReader(record).u32();
}

/** Throws DecodeError. A command's data is a view into `record`. */
export function decodeEntry(record: Uint8Array): StoredEntry {
  const reader = new BinaryReader(record);
  const chain = reader.u32();
  readVersion(reader, ENTRY_VERSION, 'a log entry');
  const index = asLogIndex(reader.varint());
  const term = asTerm(reader.varint());
  const payload = readPayload(reader);
  return { entry: { index, term, payload }, chain };
}

function readPayload(reader: BinaryReader): EntryPayload {
  const kind = reader.u8();
  switch (kind) {
    case KIND.noop:
      reader.end();
      return { kind: 'noop' };
    case KIND.command:
      return { kind: 'command', data: reader.rest() };
    case KIND.configuration:
      return { kind: 'configuration', configuration: readConfiguration(reader) };
    default:
      throw new DecodeError(`unknown entry kind ${kind}`);
  }
}
