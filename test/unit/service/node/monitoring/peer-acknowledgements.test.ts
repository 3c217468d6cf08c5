/** What is remembered of a member, and when its disk breaks it. */
import { describe, expect, it } from 'vitest';
import {
  missingOnDisk,
  PeerAcknowledgements,
} from '../../../../../src/service/node/monitoring/peer-acknowledgements.js';
import type { Message } from '../../../../../src/service/raft/types.js';
import {
  accepted,
  appendRequest,
  heartbeatRequest,
  heartbeatResponse,
  preVoteRequest,
  preVoteResponse,
  rejected,
  voteRequest,
  voteResponse,
} from '../../raft/messages.js';

const remembered = (...messages: readonly Message[]): ReturnType<PeerAcknowledgements['of']> => {
  const acknowledgements = new PeerAcknowledgements((id) => id === 2);
  for (const message of messages) acknowledgements.heard(message.from, message);
  return acknowledgements.of(2);
};

describe('what is remembered', () => {
  it.each<[string, Message]>([
    ['a vote asked for', voteRequest({ term: 7 })],
    ['a vote given', voteResponse({ term: 7 })],
    ['an append', appendRequest({ term: 7 })],
    ['a heartbeat', heartbeatRequest({ term: 7 })],
  ])('%s: its term', (_name, message) => {
    expect(remembered(message)).toEqual({ term: 7, ackTerm: 0, ackIndex: 0 });
  });

  it.each<[string, Message]>([
    ['a pre-vote asked for', preVoteRequest({ term: 7 })],
    ['a pre-vote given', preVoteResponse({ term: 7 })],
    ['a vote refused', voteResponse({ term: 7, granted: false })],
    ['an answer to a heartbeat', heartbeatResponse({ term: 7 })],
    ['a refused append', rejected({ term: 7 })],
    ['a message in another member’s name', { ...voteRequest({ term: 7 }), from: 3 }],
  ])('not %s: it leaves before the write, or is no promise', (_name, message) => {
    expect(remembered(message)).toBeUndefined();
  });

  it('the highest acknowledged index of the latest term', () => {
    const acks = [accepted(9, { term: 3 }), accepted(4, { term: 3 }), accepted(5, { term: 4 })];
    expect(remembered(...acks.slice(0, 2))).toEqual({ term: 3, ackTerm: 3, ackIndex: 9 });
    // A leader of a later term may have cut off what an earlier one had.
    expect(remembered(...acks)).toEqual({ term: 4, ackTerm: 4, ackIndex: 5 });
    expect(remembered(accepted(5, { term: 4 }), accepted(9, { term: 3 }))).toEqual({
      term: 4,
      ackTerm: 4,
      ackIndex: 5,
    });
  });

  it('nothing of a member that was removed', () => {
    const acknowledgements = new PeerAcknowledgements(() => true);
    acknowledgements.heard(2, voteResponse({ term: 7 }));
    acknowledgements.retain(new Set([3]));
    expect(acknowledgements.of(2)).toBeUndefined();
  });
});

describe('a disk', () => {
  const disk = (term: number, lastIndex: number): Parameters<typeof missingOnDisk>[0] => ({
    hardState: { term, votedFor: undefined, commitIndex: 0 },
    log: { start: { index: 0, term: 0 }, lastIndex, termAt: () => undefined, entries: () => [] },
  });
  const ACKNOWLEDGED = { term: 5, ackTerm: 5, ackIndex: 20 };

  it.each([
    ['has what it acknowledged', 5, 20],
    ['has more', 5, 21],
    ['is in a later term, whose leader may have cut the log off', 6, 3],
  ])('that %s is sound', (_name, term, lastIndex) => {
    expect(missingOnDisk(disk(term, lastIndex), ACKNOWLEDGED)).toBeUndefined();
  });

  it.each([
    ['knows only an earlier term', 4, 99, /acted in term 5, but the latest term on its disk is 4/],
    ['ends before what it acknowledged', 5, 19, /acknowledged entry 20 in term 5, .* ends at entry 19/],
  ])('that %s was set back', (_name, term, lastIndex, words) => {
    expect(missingOnDisk(disk(term, lastIndex), ACKNOWLEDGED)).toMatch(words);
  });

  it('is not judged by an acknowledgement of a term that it has left', () => {
    expect(missingOnDisk(disk(6, 3), { ...ACKNOWLEDGED, term: 6 })).toBeUndefined();
  });
});
