/**
 * Log entries as protobuf (sexton/raft/v1: Entry). A received entry is complete, has a known kind and a
 * matching checksum; otherwise reading it throws a WireError. Its `data` is a view into the frame.
 */
import { crc32c } from 'node:zlib';
import { decodeConfiguration, encodeConfiguration } from '../../raft/configuration-codec.js';
import { COUNT_MAX } from '../../raft/message-validation.js';
import type { Entry, EntryPayload, LogIndex, Term } from '../../raft/types.js';
import { type ProtoReader, type ReverseProtoWriter, WireError } from '../../../rpc/protobuf-wire.js';
import { DecodeError } from '../../../shared/binary.js';

/** The checksum of an entry does not match. This becomes DATA_LOSS; other errors become INVALID_ARGUMENT. */
export class ChecksumError extends WireError {}

const ENTRY_KIND = { noop: 1, command: 2, configuration: 3 } as const satisfies Record<
  EntryPayload['kind'],
  number
>;

const NO_DATA = Buffer.alloc(0);

/** The maximum size that an entry adds to a frame, without its data. */
export const ENTRY_OVERHEAD_BYTES = 40;

/** Writes `entry` as `field` of the enclosing message. */
export function writeEntry(writer: ReverseProtoWriter, field: number, entry: Entry): void {
  const { index, term, payload } = entry;
  const kind = ENTRY_KIND[payload.kind];
  const data =
    payload.kind === 'command'
      ? payload.data
      : payload.kind === 'configuration'
        ? encodeConfiguration(payload.configuration)
        : NO_DATA;
  const start = writer.length;
  writer.fixed32(5, entryChecksum(term, index, kind, data));
  writer.bytes(4, data);
  writer.uint(3, kind);
  writer.uint(2, term);
  writer.uint(1, index);
  writer.endMessage(field, start);
}

/** Reads a term, an index or another number that the core counts up from. Throws WireError. */
export function readCount(reader: ProtoReader): number {
  const value = reader.uint();
  if (value > COUNT_MAX)
    throw new WireError(`field ${reader.field} is ${value}; at most ${COUNT_MAX} is allowed`);
  return value;
}

/** Throws WireError. */
export function readEntry(reader: ProtoReader): Entry {
  let index: LogIndex = 0;
  let term: Term = 0;
  let kind = 0;
  let data: Buffer = NO_DATA;
  let checksum = 0;
  while (reader.next()) {
    switch (reader.field) {
      case 1:
        index = readCount(reader);
        break;
      case 2:
        term = readCount(reader);
        break;
      case 3:
        kind = reader.uint32();
        break;
      case 4:
        data = reader.bytes();
        break;
      case 5:
        checksum = reader.fixed32();
        break;
      default:
        reader.skip();
    }
  }
  if (index === 0 || term === 0) throw new WireError(`an entry has index ${index} and term ${term}`);
  if (kind < 1 || kind > 3) throw new WireError(`entry ${index} has the unknown kind ${kind}`);
  if (checksum !== entryChecksum(term, index, kind, data)) {
    throw new ChecksumError(`the checksum of entry ${index} (term ${term}) does not match`);
  }
  return { index, term, payload: toPayload(kind, data, index) };
}

function toPayload(kind: number, data: Buffer, index: LogIndex): EntryPayload {
  if (kind === ENTRY_KIND.command) return { kind: 'command', data };
  if (kind === ENTRY_KIND.noop) {
    if (data.length > 0) throw new WireError(`no-op entry ${index} has data`);
    return { kind: 'noop' };
  }
  try {
    return { kind: 'configuration', configuration: decodeConfiguration(data) };
  } catch (cause) {
    if (!(cause instanceof DecodeError)) throw cause;
    throw new WireError(`configuration entry ${index}: ${cause.message}`, { cause });
  }
}

const header = new Uint8Array(17);
const headerView = new DataView(header.buffer);

/**
 * The checksum that is sent with each log entry: CRC-32C over term and index (8 bytes each, big-endian), kind
 * (1 byte) and data. It detects errors that TCP's checksum misses, and errors in the memory of a member. It
 * is not the chained checksum of the log on disk, which each member computes for itself (S1).
 *
 * Tables in JavaScript would save 0.2 µs for an entry of 80 bytes, because short input costs less than the call into
 * native code. That is 0.1 % of the CPU time that three members need for a write.
 */
export function entryChecksum(term: Term, index: LogIndex, kind: number, data: Uint8Array): number {
  headerView.setUint32(0, Math.floor(term / 0x1_0000_0000));
  headerView.setUint32(4, term >>> 0);
  headerView.setUint32(8, Math.floor(index / 0x1_0000_0000));
  headerView.setUint32(12, index >>> 0);
  header[16] = kind;
  return crc32c(data, crc32c(header));
}
