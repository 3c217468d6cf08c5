/**
 * R34: validates each message. The rules behind it rely on what it has checked. A message that does not pass is
 * ignored, as if the network had lost it. The core never throws because of something that a peer sent.
 */
import { isValidConfiguration } from './membership.js';
import type { AppendRequest, Entry, LogIndex, Message, SnapshotMeta, Term } from './types.js';

/** The highest term or index in a message. Leaves room to count on from there with safe integers. */
export const COUNT_MAX = Number.MAX_SAFE_INTEGER - 2 ** 20;

function isCount(value: number): boolean {
  return Number.isInteger(value) && value >= 0 && value <= COUNT_MAX;
}

export function isWellFormed(message: Message): boolean {
  if (!isCount(message.from) || message.from === 0 || !isCount(message.term) || message.term === 0)
    return false;
  switch (message.kind) {
    case 'preVoteRequest':
    case 'voteRequest':
      return isPosition(message.lastLogIndex, message.lastLogTerm) && message.lastLogTerm < message.term;
    case 'preVoteResponse':
    case 'voteResponse':
    case 'timeoutNow':
      return true;
    case 'appendRequest':
      return (
        isPosition(message.prevLogIndex, message.prevLogTerm) &&
        isCount(message.commitIndex) &&
        areEntries(message)
      );
    case 'appendResponse':
      if (!message.rejected) return isCount(message.matchIndex);
      return isCount(message.conflictIndex) && isCount(message.hintIndex) && isCount(message.hintTerm);
    case 'heartbeatRequest':
      return isCount(message.commitIndex) && isCount(message.readSequence);
    case 'heartbeatResponse':
      return isCount(message.readSequence);
    case 'readIndexRequest':
      return isCount(message.context);
    case 'readIndexResponse':
      return isCount(message.context) && (message.refused || isCount(message.index));
  }
}

/** Index 0 has term 0. Every entry has a term above 0. */
function isPosition(index: LogIndex, term: Term): boolean {
  return isCount(index) && isCount(term) && (index === 0) === (term === 0);
}

/** The entries follow prevLogIndex without a gap. Their terms never fall, and never exceed the sender's. */
function areEntries(message: AppendRequest): boolean {
  let index = message.prevLogIndex;
  let term = message.prevLogTerm;
  if (term > message.term) return false;
  for (const entry of message.entries) {
    if (entry.index !== index + 1 || entry.term < term || entry.term > message.term || entry.term === 0)
      return false;
    if (!Number.isInteger(entry.term) || !isPayload(entry)) return false;
    index = entry.index;
    term = entry.term;
  }
  return true;
}

function isPayload({ payload }: Entry): boolean {
  switch (payload.kind) {
    case 'noop':
    case 'command':
      return true;
    case 'configuration':
      return isValidConfiguration(payload.configuration);
  }
}

/** The same check for the offer of a snapshot: a leader of `term` can have the entry at which the snapshot ends. */
export function isSoundOffer(term: Term, { index, term: lastTerm, configuration }: SnapshotMeta): boolean {
  return (
    isCount(term) &&
    isPosition(index, lastTerm) &&
    index > 0 &&
    lastTerm <= term &&
    isValidConfiguration(configuration)
  );
}
