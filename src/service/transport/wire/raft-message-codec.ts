/**
 * Consensus messages as protobuf (sexton/raft/v1: Message). They are encoded by hand: with one write in flight, the library took a fifth
 * of a follower's main thread. `raft-wire.ts` puts them into frames; `raft-entry-codec.ts` encodes the entries.
 *
 * Everything is validated once, on arrival, so that the core can trust its input. Numbers are safe integers
 * and kinds are known. Entries follow one another and the request's previous entry. Terms never decrease and
 * never exceed the message's term. The checksum of each entry matches. `data` fields are views into the
 * frame.
 */
import type { Entry, LogIndex, MemberId, Message, Term } from '../../raft/types.js';
import { assertNever } from '../../../shared/assert.js';
import { ProtoReader, type ReverseProtoWriter, WireError } from '../../../rpc/protobuf-wire.js';
import { readCount, readEntry, writeEntry } from './raft-entry-codec.js';

/** The field numbers of `Message.body`. */
const BODY = {
  preVoteRequest: 4,
  preVoteResponse: 5,
  voteRequest: 6,
  voteResponse: 7,
  appendRequest: 8,
  appendResponse: 9,
  heartbeatRequest: 10,
  heartbeatResponse: 11,
  readIndexRequest: 12,
  readIndexResponse: 13,
  timeoutNow: 14,
} as const satisfies Record<Message['kind'], number>;

const KIND_OF_FIELD = new Map<number, Message['kind']>(
  Object.entries(BODY).map(([kind, field]) => [field, kind as Message['kind']]),
);

/** The maximum size that a message adds to a frame, without its entries. */
export const MESSAGE_OVERHEAD_BYTES = 96;

/** Writes `Message` as `field` of the enclosing message. */
export function writeMessage(writer: ReverseProtoWriter, field: number, message: Message): void {
  const start = writer.length;
  writeBody(writer, message);
  writer.endMessage(BODY[message.kind], start);
  writer.uint(3, message.term);
  writer.uint(2, message.to);
  writer.uint(1, message.from);
  writer.endMessage(field, start);
}

function writeBody(writer: ReverseProtoWriter, message: Message): void {
  switch (message.kind) {
    case 'preVoteRequest':
      writer.uint(2, message.lastLogTerm);
      writer.uint(1, message.lastLogIndex);
      return;
    case 'voteRequest':
      writer.bool(3, message.leadershipTransfer);
      writer.uint(2, message.lastLogTerm);
      writer.uint(1, message.lastLogIndex);
      return;
    case 'preVoteResponse':
    case 'voteResponse':
      writer.bool(1, message.granted);
      return;
    case 'appendRequest':
      writer.uint(4, message.commitIndex);
      for (let i = message.entries.length - 1; i >= 0; i--)
        writeEntry(writer, 3, message.entries[i] as Entry);
      writer.uint(2, message.prevLogTerm);
      writer.uint(1, message.prevLogIndex);
      return;
    case 'appendResponse':
      if (message.rejected) {
        writer.bool(7, message.contradictsCommitted === true);
        writer.uint(5, message.hintTerm);
        writer.uint(4, message.hintIndex);
        writer.uint(3, message.conflictIndex);
      } else {
        writer.uint(2, message.matchIndex);
      }
      writer.bool(1, message.rejected);
      return;
    case 'heartbeatRequest':
      writer.uint(2, message.readSequence);
      writer.uint(1, message.commitIndex);
      return;
    case 'heartbeatResponse':
      writer.uint(1, message.readSequence);
      return;
    case 'readIndexRequest':
      writer.uint(1, message.context);
      return;
    case 'readIndexResponse':
      writer.bool(3, message.refused);
      if (!message.refused) writer.uint(2, message.index);
      writer.uint(1, message.context);
      return;
    case 'timeoutNow':
      return;
    default:
      assertNever(message);
  }
}

interface Envelope {
  readonly from: MemberId;
  readonly to: MemberId;
  readonly term: Term;
}

/**
 * Undefined: this version does not know the kind of the body. The message is then ignored, as if it had been lost. Throws
 * WireError.
 */
export function readMessage(reader: ProtoReader): Message | undefined {
  let from: MemberId = 0;
  let to: MemberId = 0;
  let term: Term = 0;
  let body: { readonly kind: Message['kind']; readonly bytes: Buffer } | undefined;
  while (reader.next()) {
    const kind = KIND_OF_FIELD.get(reader.field);
    // It is read last, because the envelope may follow it.
    if (kind !== undefined) body = { kind, bytes: reader.bytes() };
    else if (reader.field === 1) from = reader.uint32();
    else if (reader.field === 2) to = reader.uint32();
    else if (reader.field === 3) term = readCount(reader);
    else reader.skip();
  }
  if (body === undefined) return undefined;
  if (from === 0) throw new WireError('a message has no `from`');
  if (to === 0) throw new WireError('a message has no `to`');
  return readBody(new ProtoReader(body.bytes), body.kind, { from, to, term });
}

function readBody(reader: ProtoReader, kind: Message['kind'], envelope: Envelope): Message {
  const { from, to, term } = envelope;
  switch (kind) {
    case 'preVoteRequest': {
      const [lastLogIndex = 0, lastLogTerm = 0] = readNumbers(reader, 2);
      return { kind, from, to, term, lastLogIndex, lastLogTerm };
    }
    case 'voteRequest': {
      const [lastLogIndex = 0, lastLogTerm = 0, transfer] = readNumbers(reader, 3);
      return { kind, from, to, term, lastLogIndex, lastLogTerm, leadershipTransfer: Boolean(transfer) };
    }
    case 'preVoteResponse':
    case 'voteResponse':
      return { kind, from, to, term, granted: Boolean(readNumbers(reader, 1)[0]) };
    case 'appendRequest':
      return readAppendRequest(reader, envelope);
    case 'appendResponse': {
      const [rejected, matchIndex = 0, conflictIndex = 0, hintIndex = 0, hintTerm = 0, , contradicts] =
        readNumbers(reader, 7);
      if (!rejected) return { kind, from, to, term, rejected: false, matchIndex };
      const contradiction = contradicts ? { contradictsCommitted: true as const } : {};
      return { kind, from, to, term, rejected: true, conflictIndex, hintIndex, hintTerm, ...contradiction };
    }
    case 'heartbeatRequest': {
      const [commitIndex = 0, readSequence = 0] = readNumbers(reader, 2);
      return { kind, from, to, term, commitIndex, readSequence };
    }
    case 'heartbeatResponse':
      return { kind, from, to, term, readSequence: readNumbers(reader, 1)[0] ?? 0 };
    case 'readIndexRequest':
      return { kind, from, to, term, context: readNumbers(reader, 1)[0] ?? 0 };
    case 'readIndexResponse': {
      const [context = 0, index = 0, refused] = readNumbers(reader, 3);
      return { kind, from, to, term, context, ...(refused ? { refused: true } : { refused: false, index }) };
    }
    case 'timeoutNow':
      readNumbers(reader, 0);
      return { kind, from, to, term };
  }
}

/** Reads a body that has only numbers and booleans in fields 1 to `count`. */
function readNumbers(reader: ProtoReader, count: number): readonly (number | undefined)[] {
  const values: number[] = [];
  while (reader.next()) {
    if (reader.field <= count) values[reader.field - 1] = readCount(reader);
    else reader.skip();
  }
  return values;
}

function readAppendRequest(reader: ProtoReader, { from, to, term }: Envelope): Message {
  let prevLogIndex: LogIndex = 0;
  let prevLogTerm: Term = 0;
  let commitIndex: LogIndex = 0;
  const entries: Entry[] = [];
  while (reader.next()) {
    if (reader.field === 1) prevLogIndex = readCount(reader);
    else if (reader.field === 2) prevLogTerm = readCount(reader);
    else if (reader.field === 3) entries.push(reader.message(readEntry));
    else if (reader.field === 4) commitIndex = readCount(reader);
    else reader.skip();
  }
  checkSequence(entries, prevLogIndex, prevLogTerm, term);
  return { kind: 'appendRequest', from, to, term, prevLogIndex, prevLogTerm, entries, commitIndex };
}

/**
 * In a log, indexes are consecutive, and terms neither decrease nor exceed the sender's term (thesis §3.5).
 */
function checkSequence(entries: readonly Entry[], prevIndex: LogIndex, prevTerm: Term, term: Term): void {
  let index = prevIndex;
  let lastTerm = prevTerm;
  for (const entry of entries) {
    index++;
    if (entry.index !== index) throw new WireError(`found entry ${entry.index}, expected entry ${index}`);
    if (entry.term < lastTerm)
      throw new WireError(`entry ${index} has term ${entry.term}, but follows an entry of term ${lastTerm}`);
    lastTerm = entry.term;
  }
  if (lastTerm > term) throw new WireError(`a message of term ${term} has an entry of term ${lastTerm}`);
}
