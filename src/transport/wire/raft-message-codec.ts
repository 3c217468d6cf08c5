/**
 * Consensus messages as protobuf (sexton/raft/v1: Message), encoded by hand because every replicated byte
 * passes through here. `raft-wire.ts` puts them into frames; `raft-entry-codec.ts` encodes the entries.
 *
 * Everything is validated once, on arrival, so that the core can trust its input. Numbers are safe integers
 * and kinds are known. Entries follow one another and the request's previous entry. Terms never decrease and
 * never exceed the message's term. The checksum of each entry matches. `data` fields are views into the
 * frame.
 */
import type {
  AppendRequest,
  AppendResponse,
  Entry,
  HeartbeatRequest,
  LogIndex,
  MemberId,
  Message,
  ReadIndexResponse,
  Term,
} from '../../raft/types.js';
import { assertNever } from '../../shared/assert.js';
import { type ProtoReader, type ReverseProtoWriter, WireError } from '../../rpc/protobuf-wire.js';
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

/** The maximum size that a message adds to a frame, without its entries. */
export const MESSAGE_OVERHEAD_BYTES = 96;

// ----------------------------------------------------------------------------------------- writing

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

// ----------------------------------------------------------------------------------------- reading

interface Envelope {
  from: MemberId;
  to: MemberId;
  term: Term;
}

/**
 * Reads a `Message`. Undefined: this version does not know the kind of its body. The message is then ignored,
 * as if it had been lost. Throws WireError.
 */
export function readMessage(reader: ProtoReader): Message | undefined {
  const envelope: Envelope = { from: 0, to: 0, term: 0 };
  let body: ((envelope: Envelope) => Message) | undefined;
  while (reader.next()) {
    switch (reader.field) {
      case 1:
        envelope.from = reader.uint32();
        break;
      case 2:
        envelope.to = reader.uint32();
        break;
      case 3:
        envelope.term = readCount(reader);
        break;
      default:
        body = readBody(reader, reader.field) ?? body;
    }
  }
  if (body === undefined) return undefined;
  if (envelope.from === 0) throw new WireError('a message has no `from`');
  if (envelope.to === 0) throw new WireError('a message has no `to`');
  return body(envelope);
}

/** Returns a function of the envelope, because the envelope may follow the body on the wire. */
function readBody(reader: ProtoReader, field: number): ((envelope: Envelope) => Message) | undefined {
  switch (field) {
    case BODY.preVoteRequest: {
      const [lastLogIndex, lastLogTerm]: Fields<[LogIndex, Term]> = readNumbers(reader, 2);
      return ({ from, to, term }) => ({ kind: 'preVoteRequest', from, to, term, lastLogIndex, lastLogTerm });
    }
    case BODY.voteRequest: {
      const [lastLogIndex, lastLogTerm, transfer]: Fields<[LogIndex, Term, number]> = readNumbers(reader, 3);
      const leadershipTransfer = transfer !== 0;
      return ({ from, to, term }) => ({
        kind: 'voteRequest',
        from,
        to,
        term,
        lastLogIndex,
        lastLogTerm,
        leadershipTransfer,
      });
    }
    case BODY.preVoteResponse: {
      const [granted] = readNumbers(reader, 1);
      return ({ from, to, term }) => ({ kind: 'preVoteResponse', from, to, term, granted: granted !== 0 });
    }
    case BODY.voteResponse: {
      const [granted] = readNumbers(reader, 1);
      return ({ from, to, term }) => ({ kind: 'voteResponse', from, to, term, granted: granted !== 0 });
    }
    case BODY.appendRequest:
      return reader.message(readAppendRequest);
    case BODY.appendResponse: {
      const [rejected, matchIndex, conflictIndex, hintIndex, hintTerm, , contradicts]: Fields<
        [number, LogIndex, LogIndex, LogIndex, Term, number, number]
      > = readNumbers(reader, 7);
      if (rejected === 0) {
        return ({ from, to, term }): AppendResponse => ({
          kind: 'appendResponse',
          from,
          to,
          term,
          rejected: false,
          matchIndex,
        });
      }
      return ({ from, to, term }): AppendResponse => ({
        kind: 'appendResponse',
        from,
        to,
        term,
        rejected: true,
        conflictIndex,
        hintIndex,
        hintTerm,
        ...(contradicts !== 0 ? { contradictsCommitted: true } : {}),
      });
    }
    case BODY.heartbeatRequest: {
      const [commitIndex, readSequence]: Fields<[LogIndex, number]> = readNumbers(reader, 2);
      return ({ from, to, term }): HeartbeatRequest => ({
        kind: 'heartbeatRequest',
        from,
        to,
        term,
        commitIndex,
        readSequence,
      });
    }
    case BODY.heartbeatResponse: {
      const [readSequence] = readNumbers(reader, 1);
      return ({ from, to, term }) => ({ kind: 'heartbeatResponse', from, to, term, readSequence });
    }
    case BODY.readIndexRequest: {
      const [context] = readNumbers(reader, 1);
      return ({ from, to, term }) => ({ kind: 'readIndexRequest', from, to, term, context });
    }
    case BODY.readIndexResponse: {
      const [context, index, refused]: Fields<[number, LogIndex, number]> = readNumbers(reader, 3);
      return ({ from, to, term }): ReadIndexResponse => ({
        kind: 'readIndexResponse',
        from,
        to,
        term,
        context,
        ...(refused !== 0 ? { refused: true } : { refused: false, index }),
      });
    }
    case BODY.timeoutNow:
      readNumbers(reader, 0);
      return ({ from, to, term }) => ({ kind: 'timeoutNow', from, to, term });
    default:
      reader.skip();
      return undefined;
  }
}

/** Gives the first fields of a body their kinds, so that a swapped term and index does not compile. */
type Fields<Kinds extends number[]> = readonly [...Kinds, ...number[]];

type Numbers = readonly [number, number, number, number, number, number, number];

/** Reads a body with only numbers and booleans in fields 1 to `count`. Absent fields are 0. */
function readNumbers(reader: ProtoReader, count: number): Numbers {
  return reader.message((body): Numbers => {
    const values: [number, number, number, number, number, number, number] = [0, 0, 0, 0, 0, 0, 0];
    while (body.next()) {
      if (body.field <= count) values[body.field - 1] = readCount(body);
      else body.skip();
    }
    return values;
  });
}

function readAppendRequest(reader: ProtoReader): (envelope: Envelope) => AppendRequest {
  let prevLogIndex: LogIndex = 0;
  let prevLogTerm: Term = 0;
  let commitIndex: LogIndex = 0;
  const entries: Entry[] = [];
  while (reader.next()) {
    switch (reader.field) {
      case 1:
        prevLogIndex = readCount(reader);
        break;
      case 2:
        prevLogTerm = readCount(reader);
        break;
      case 3:
        entries.push(reader.message(readEntry));
        break;
      case 4:
        commitIndex = readCount(reader);
        break;
      default:
        reader.skip();
    }
  }
  return ({ from, to, term }) => {
    checkSequence(entries, prevLogIndex, prevLogTerm, term);
    return { kind: 'appendRequest', from, to, term, prevLogIndex, prevLogTerm, entries, commitIndex };
  };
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
