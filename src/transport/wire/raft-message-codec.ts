/**
 * Converts consensus messages to and from sexton/raft/v1: Message, whose fields have the same names. `raft-wire.ts` puts
 * them into frames; `raft-entry-codec.ts` converts the entries.
 *
 * Everything is validated once, on arrival, so that the core can trust its input. Numbers are safe integers
 * and kinds are known. Entries follow one another and the request's previous entry. Terms never decrease and
 * never exceed the message's term. The checksum of each entry matches. `data` fields are views into the
 * frame.
 */
import type { Message as WireMessage, Message__Output } from '../../generated/sexton/raft/v1/Message.js';
import type { Entry, LogIndex, Message, Term } from '../../raft/types.js';
import { WireError } from '../../rpc/protobuf-wire.js';
import { checkCounts, readEntry, toWireEntry } from './raft-entry-codec.js';

/** The maximum size that a message adds to a frame, without its entries. */
export const MESSAGE_OVERHEAD_BYTES = 96;

export function toWireMessage(message: Message): WireMessage {
  const { kind, from, to, term, ...body } = message;
  const entries = message.kind === 'appendRequest' ? { entries: message.entries.map(toWireEntry) } : {};
  return { from, to, term, [kind]: { ...body, ...entries } };
}

/**
 * Undefined: this version does not know the kind of the body. The message is then ignored, as if it had been lost. Throws
 * WireError.
 */
export function readMessage(wire: Message__Output): Message | undefined {
  const { from, to, term, body: kind } = wire;
  checkCounts({ term });
  if (kind === undefined) return undefined;
  if (from === 0) throw new WireError('a message has no `from`');
  if (to === 0) throw new WireError('a message has no `to`');
  const envelope = { from, to, term };
  switch (kind) {
    case 'preVoteRequest': {
      const { lastLogIndex, lastLogTerm } = bodyOf(wire[kind]);
      return { kind, ...envelope, lastLogIndex, lastLogTerm };
    }
    case 'voteRequest':
      return { kind, ...envelope, ...bodyOf(wire[kind]) };
    case 'preVoteResponse':
    case 'voteResponse':
      return { kind, ...envelope, ...bodyOf(wire[kind]) };
    case 'appendRequest': {
      const body = bodyOf(wire[kind]);
      const entries = body.entries.map(readEntry);
      checkSequence(entries, body.prevLogIndex, body.prevLogTerm, term);
      return { kind, ...envelope, ...body, entries };
    }
    case 'appendResponse': {
      const { rejected, matchIndex, conflictIndex, hintIndex, hintTerm, contradictsCommitted } = bodyOf(
        wire[kind],
      );
      if (!rejected) return { kind, ...envelope, rejected, matchIndex };
      const contradiction = contradictsCommitted ? { contradictsCommitted } : {};
      return { kind, ...envelope, rejected, conflictIndex, hintIndex, hintTerm, ...contradiction };
    }
    case 'heartbeatRequest':
      return { kind, ...envelope, ...bodyOf(wire[kind]) };
    case 'heartbeatResponse':
      return { kind, ...envelope, ...bodyOf(wire[kind]) };
    case 'readIndexRequest':
      return { kind, ...envelope, ...bodyOf(wire[kind]) };
    case 'readIndexResponse': {
      const { context, index, refused } = bodyOf(wire[kind]);
      return { kind, ...envelope, context, ...(refused ? { refused } : { refused, index }) };
    }
    case 'timeoutNow':
      return { kind, ...envelope };
  }
}

function bodyOf<Body extends object>(body: Body | null | undefined): Body {
  if (!body) throw new WireError('a message has no body');
  checkCounts(body);
  return body;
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
