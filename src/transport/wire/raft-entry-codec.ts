/**
 * Converts log entries to and from their messages (sexton/raft/v1: Entry). A received entry is complete, has a known kind and a
 * matching checksum; otherwise reading it throws a WireError. Its `data` is a view into the frame.
 */
import type { Entry as WireEntry, Entry__Output } from '../../generated/sexton/raft/v1/Entry.js';
import type { Entry, EntryPayload, LogIndex } from '../../raft/types.js';
import { COUNT_MAX } from '../../raft/message-check.js';
import { DecodeError } from '../../shared/binary.js';
import { decodeConfiguration, encodeConfiguration } from '../../raft/configuration-codec.js';
import { entryChecksum } from './entry-checksum.js';
import { WireError } from '../../rpc/protobuf-wire.js';

/** The checksum of an entry does not match. This becomes DATA_LOSS; other errors become INVALID_ARGUMENT. */
export class ChecksumError extends WireError {}

const ENTRY_KIND = { noop: 1, command: 2, configuration: 3 } as const satisfies Record<
  EntryPayload['kind'],
  number
>;

const KIND_OF_WIRE: Readonly<Partial<Record<string, EntryPayload['kind']>>> = {
  ENTRY_KIND_NOOP: 'noop',
  ENTRY_KIND_COMMAND: 'command',
  ENTRY_KIND_CONFIGURATION: 'configuration',
};

const NO_DATA = Buffer.alloc(0);

/** The maximum size that an entry adds to a frame, without its data. */
export const ENTRY_OVERHEAD_BYTES = 40;

export function toWireEntry({ index, term, payload }: Entry): WireEntry {
  const kind = ENTRY_KIND[payload.kind];
  const data =
    payload.kind === 'command'
      ? payload.data
      : payload.kind === 'configuration'
        ? encodeConfiguration(payload.configuration)
        : NO_DATA;
  return { index, term, kind, data, checksum: entryChecksum(term, index, kind, data) };
}

/** Checks terms, indexes and other numbers that the core counts up from. Throws WireError. */
export function checkCounts(message: object): void {
  for (const [name, value] of Object.entries(message)) {
    if (typeof value === 'number' && value > COUNT_MAX)
      throw new WireError(`${name} is ${value}; at most ${COUNT_MAX} is allowed`);
  }
}

/** Throws WireError. */
export function readEntry(wire: Entry__Output): Entry {
  const { index, term, data, checksum } = wire;
  checkCounts({ index, term });
  if (index === 0 || term === 0) throw new WireError(`an entry has index ${index} and term ${term}`);
  const kind = KIND_OF_WIRE[wire.kind];
  if (kind === undefined) throw new WireError(`entry ${index} has the unknown kind ${wire.kind}`);
  if (checksum !== entryChecksum(term, index, ENTRY_KIND[kind], data)) {
    throw new ChecksumError(`the checksum of entry ${index} (term ${term}) does not match`);
  }
  return { index, term, payload: toPayload(kind, data, index) };
}

function toPayload(kind: EntryPayload['kind'], data: Buffer, index: LogIndex): EntryPayload {
  if (kind === 'command') return { kind, data };
  if (kind === 'noop') {
    if (data.length > 0) throw new WireError(`no-op entry ${index} has data`);
    return { kind };
  }
  try {
    return { kind: 'configuration', configuration: decodeConfiguration(data) };
  } catch (cause) {
    if (!(cause instanceof DecodeError)) throw cause;
    throw new WireError(`configuration entry ${index}: ${cause.message}`, { cause });
  }
}
