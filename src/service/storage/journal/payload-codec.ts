/**
 * What a record of the journal says: the changes to the log, the term and the vote since the record before it.
 *
 *   payload  =  version u8 | kind u8 | term | vote | commit index
 *   append   ...  truncate from, 0 = nothing is cut | number of entries | each as the log stores it, with its length
 *   restart  ...  index | term | chain u32 of the snapshot that took the place of the whole log
 *
 * Integers are varints. Entries are the bytes that LevelDB gets too, so that an entry is encoded once.
 */
import type { HardState, LogIndex } from '../../raft/types.js';
import { unlessZero } from '../../../shared/absent.js';
import { BinaryReader, BinaryWriter, DecodeError, readVersion } from '../../../shared/binary.js';
import { asLogIndex, asTerm, asMemberId } from '../../../shared/ids.js';
import type { LogPosition } from '../log/log.js';

const VERSION = 1;
const KIND = { append: 0, restart: 1 } as const;

export type JournalPayload =
  | {
      readonly kind: 'append';
      readonly hardState: HardState;
      readonly truncateFrom: LogIndex | undefined;
      /** As `log/entry-codec.ts` encodes them. */
      readonly records: readonly Uint8Array[];
    }
  | { readonly kind: 'restart'; readonly hardState: HardState; readonly start: LogPosition };

export function encodePayload(payload: JournalPayload): Uint8Array {
  const { kind, hardState } = payload;
  const size = kind === 'append' ? payload.records.reduce((sum, { length }) => sum + length + 8, 0) : 0;
  const writer = new BinaryWriter(size + 64)
    .u8(VERSION)
    .u8(KIND[kind])
    .varint(hardState.term)
    .varint(hardState.votedFor ?? 0)
    .varint(hardState.commitIndex);
  if (kind === 'restart') {
    const { index, term, chain } = payload.start;
    return writer.varint(index).varint(term).u32(chain).finish();
  }
  writer.varint(payload.truncateFrom ?? 0).varint(payload.records.length);
  for (const record of payload.records) writer.bytes(record);
  return writer.finish();
}

/** Throws DecodeError. Records are views into `bytes`. */
export function decodePayload(bytes: Uint8Array): JournalPayload {
  const reader = new BinaryReader(bytes);
  readVersion(reader, VERSION, 'a record of the journal');
  const kind = reader.u8();
  const hardState: HardState = {
    term: asTerm(reader.varint()),
    votedFor: unlessZero(asMemberId(reader.varint())),
    commitIndex: asLogIndex(reader.varint()),
  };
  if (kind === KIND.restart) {
    const start: LogPosition = {
      index: asLogIndex(reader.varint()),
      term: asTerm(reader.varint()),
      chain: reader.u32(),
    };
    reader.end();
    return { kind: 'restart', hardState, start };
  }
  if (kind !== KIND.append) throw new DecodeError(`unknown kind ${kind} of a journal record`);
  const truncateFrom = reader.varint();
  const count = reader.varint();
  if (count > reader.remaining) throw new DecodeError(`${count} entries in ${reader.remaining} bytes`);
  const records = Array.from({ length: count }, () => reader.bytes());
  reader.end();
  return {
    kind: 'append',
    hardState,
    truncateFrom: truncateFrom === 0 ? undefined : truncateFrom,
    records,
  };
}
