/**
 * R20: committed entries that were lost elsewhere, because the disks of other members were set back to an earlier
 * state. No quorum can prevent that. The member that still has the entries must notice it, and take part in nothing
 * from then on.
 */
import { describe, expect, it } from 'vitest';
import { describeEffects } from './describe.js';
import type { Message } from '../../../../src/service/raft/types.js';
import { configurationOf, entry, TestCluster, type TestNode } from './harness.js';
import {
  appendRequest,
  heartbeatRequest,
  nodeWith,
  ofKind,
  preVoteRequest,
  rejected,
  settledLeader,
  timeoutNow,
  voteRequest,
} from './messages.js';

/** Five committed entries, the last two of term 2; the log continues to 6. */
function holder(): TestNode {
  return nodeWith({ terms: [1, 1, 1, 2, 2, 2], hardState: { term: 2, commitIndex: 5 } });
}

const FOUND = { leader: 2, term: 3 };
const lastRefusal = (node: TestNode): unknown => ofKind(node.settle(), 'appendResponse').at(-1);
const FLAGGED = { to: 2, term: 3, rejected: true, contradictsCommitted: true };

describe('R20: an append of a current leader that contradicts a committed entry', () => {
  it.each([
    ['looks for a common entry below the commit index', { prevLogIndex: 4, prevLogTerm: 3 }, 4, 3],
    ['looks for a common entry at the commit index', { prevLogIndex: 5, prevLogTerm: 1 }, 5, 1],
    ['contains another entry', { prevLogIndex: 3, prevLogTerm: 1, entries: [entry(4, 3)] }, 4, 3],
    [
      'contains some entries that agree, then one that does not',
      { prevLogIndex: 3, prevLogTerm: 1, entries: [entry(4, 2), entry(5, 3), entry(6, 3)] },
      5,
      3,
    ],
  ])('%s: the member reports it once and refuses', (_name, fields, index, theirTerm) => {
    const node = holder();
    node.receive(appendRequest({ term: 3, ...fields }));
    expect(lastRefusal(node)).toMatchObject(FLAGGED);
    expect(node.contradictions).toEqual([{ ...FOUND, index, ourTerm: 2, theirTerm }]);
    expect(node.core.status()).toMatchObject({ commitIndex: 5, lastIndex: 6, leader: undefined });
  });

  it('is not found if the leader’s log agrees up to the commit index, whatever follows', () => {
    const node = holder();
    node.receive(
      appendRequest({ term: 3, prevLogIndex: 3, prevLogTerm: 1, entries: [entry(4, 2), entry(5, 2)] }),
    );
    node.receive(appendRequest({ term: 3, prevLogIndex: 5, prevLogTerm: 2, entries: [entry(6, 3)] }));
    expect(lastRefusal(node)).toMatchObject({ rejected: false, matchIndex: 6 });
    expect(node.contradictions).toEqual([]);
  });

  it('is not found in a request of a former leader', () => {
    const node = holder();
    node.receive(appendRequest({ term: 1, prevLogIndex: 4, prevLogTerm: 1, entries: [entry(5, 1)] }));
    expect(lastRefusal(node)).not.toHaveProperty('contradictsCommitted');
    expect(node.contradictions).toEqual([]);
  });

  it('is found in a compacted entry if the leader has a later term there than any compacted one', () => {
    const node = holder();
    node.settle();
    node.compact(4);
    node.receive(appendRequest({ term: 3, prevLogIndex: 2, prevLogTerm: 1, entries: [entry(3, 3)] }));
    expect(lastRefusal(node)).toMatchObject(FLAGGED);
    expect(node.contradictions).toEqual([{ ...FOUND, index: 3, ourTerm: undefined, theirTerm: 3 }]);
  });

  it('is not found in other compacted entries, and the member claims nothing that it did not compare', () => {
    const node = holder();
    node.settle();
    node.compact(4);
    node.receive(appendRequest({ term: 3, prevLogIndex: 2, prevLogTerm: 2, entries: [entry(3, 2)] }));
    expect(lastRefusal(node)).toMatchObject({ rejected: false, matchIndex: 3 });
    node.receive(appendRequest({ term: 3, prevLogIndex: 3, prevLogTerm: 2, entries: [entry(4, 3)] }));
    expect(node.core.hasEffects() && describeEffects(node.takeEffects())).toContain(
      'stop taking part: leader 2 of term 3 has 4/3, but 4/2 is committed',
    );
  });
});

describe('R18: a match below the commit index', () => {
  it('covers only what the request has verified', () => {
    const node = holder();
    node.receive(appendRequest({ term: 3, prevLogIndex: 2, prevLogTerm: 1, entries: [entry(3, 1)] }));
    expect(lastRefusal(node)).toMatchObject({ rejected: false, matchIndex: 3 });
  });
});

describe('R20: other evidence that a leader lacks committed entries', () => {
  it('a read index at which the leader’s log must have an entry of its own term', () => {
    const node = holder();
    node.settle();
    node.receive(heartbeatRequest({ term: 3 }));
    node.step({ kind: 'readIndex', context: 7 });
    const [request] = ofKind(node.settle(), 'readIndexRequest');
    const { context } = request as NonNullable<typeof request>;
    node.receive({ kind: 'readIndexResponse', from: 2, to: 1, term: 3, context, index: 4, refused: false });
    node.settle();
    expect(node.readStates).toEqual([{ context: 7, index: undefined }]);
    expect(node.contradictions).toEqual([{ ...FOUND, index: 4, ourTerm: 2, theirTerm: 3 }]);
  });

  it('a read index below what was committed here before the request: the term had a second leader', () => {
    const node = nodeWith({ terms: [1, 2, 2, 2], hardState: { term: 2, commitIndex: 4 } });
    node.settle();
    node.receive(heartbeatRequest({ term: 2 }));
    node.step({ kind: 'readIndex', context: 7 });
    const [request] = ofKind(node.settle(), 'readIndexRequest');
    const { context } = request as NonNullable<typeof request>;
    node.receive({ kind: 'readIndexResponse', from: 2, to: 1, term: 2, context, index: 3, refused: false });
    node.settle();
    expect(node.readStates).toEqual([{ context: 7, index: undefined }]);
    expect(node.contradictions).toEqual([{ leader: 2, term: 2, index: 4, ourTerm: 2, theirTerm: undefined }]);
  });

  it('an entry of the same term with other contents', () => {
    const node = holder();
    node.receive(
      appendRequest({ term: 3, prevLogIndex: 4, prevLogTerm: 2, entries: [entry(5, 2, 'another one')] }),
    );
    expect(lastRefusal(node)).toMatchObject(FLAGGED);
    expect(node.contradictions).toEqual([{ ...FOUND, index: 5, ourTerm: 2, theirTerm: 2 }]);
  });

  it('a snapshot that ends at an entry which is committed here with another term', () => {
    const node = holder();
    const meta = { index: 5, term: 3, configuration: configurationOf([1, 2, 3]) };
    expect(node.core.judgeSnapshot({ from: 2, term: 3, meta })).toMatchObject({ kind: 'stale' });
    node.settle();
    expect(node.contradictions).toEqual([{ ...FOUND, index: 5, ourTerm: 2, theirTerm: 3 }]);
  });
});

describe('R20: a contradicted member', () => {
  const contradicted = (): TestNode => {
    const node = holder();
    node.receive(appendRequest({ term: 3, prevLogIndex: 5, prevLogTerm: 3 }));
    node.settle();
    return node;
  };

  it('takes part in nothing: no vote, no acceptance, no read, no campaign, no snapshot', () => {
    const node = contradicted();
    const messages: readonly Message[] = [
      preVoteRequest({ term: 9, lastLogIndex: 9, lastLogTerm: 8 }),
      voteRequest({ term: 9, lastLogIndex: 9, lastLogTerm: 8, leadershipTransfer: true }),
      timeoutNow({ term: 9 }),
    ];
    for (const message of messages) node.receive(message);
    expect(node.settle()).toEqual([]);
    node.tick(100);
    node.step({ kind: 'peerUnreachable', member: 2 });
    expect(node.settle()).toEqual([]);
    expect(node.propose('a')).toEqual({ kind: 'notLeader', leader: undefined });
    node.step({ kind: 'readIndex', context: 1 });
    node.settle();
    expect(node.readStates).toEqual([{ context: 1, index: undefined }]);
    const meta = { index: 9, term: 3, configuration: configurationOf([1, 2, 3]) };
    expect(node.core.judgeSnapshot({ from: 2, term: 3, meta })).toMatchObject({ kind: 'stale' });
    expect(node.core.status()).toMatchObject({ term: 3, votedFor: undefined, commitIndex: 5, lastIndex: 6 });
  });

  it('refuses every append and heartbeat, also of later leaders, and reports it to its driver once', () => {
    const node = contradicted();
    node.receive(appendRequest({ term: 3, prevLogIndex: 5, prevLogTerm: 2 }));
    expect(lastRefusal(node)).toMatchObject(FLAGGED);
    node.receive(heartbeatRequest({ term: 4, from: 3 }));
    expect(lastRefusal(node)).toMatchObject({ ...FLAGGED, to: 3, term: 4 });
    node.receive(heartbeatRequest({ term: 3 }));
    expect(node.settle()).toEqual([]);
    expect(node.contradictions).toHaveLength(1);
  });
});

describe('R20: a leader that a member contradicts', () => {
  it('reports it to its driver, and does not count the answer for check-quorum', () => {
    const lead = settledLeader();
    lead.tick(lead.config.electionTicks - 1);
    lead.settle();
    for (const from of [2, 3]) {
      lead.receive(rejected({ from, term: lead.core.term, contradictsCommitted: true }));
    }
    lead.settle();
    expect(lead.contradictedBy).toEqual([2, 3]);
    lead.tick(2 * lead.config.electionTicks);
    lead.settle();
    expect(lead.core.role).not.toBe('leader');
  });
});

describe('R20: a cluster in which disks are set back', () => {
  /** The cluster is idle before and after. Messages to dead members are lost. */
  const rounds = (cluster: TestCluster, count = 20): void => {
    for (let at = 0; at < count; at++) {
      for (const node of cluster.nodes) if (node.isUp) node.tick();
      cluster.stabilize();
    }
  };

  it('one disk, and another member lacks the newest entry: the last member that has it finds the loss', () => {
    const cluster = TestCluster.of(3);
    const [l, a, b] = cluster.nodes as [TestNode, TestNode, TestNode];
    cluster.elect(1);
    l.propose('base');
    cluster.stabilize();
    const putBack = a.copyDisk();
    b.crash();
    l.propose('acked');
    cluster.stabilize();
    expect(l.core.commitIndex).toBe(3);
    a.crash();
    putBack();
    l.crash();
    a.restart();
    b.restart();
    rounds(cluster, 60);
    expect([a, b].map((node) => node.core.role).sort()).toEqual(['follower', 'leader']);
    l.restart({ keepsApplied: true });
    rounds(cluster);
    expect(l.contradictions).toMatchObject([{ index: 3, ourTerm: 1 }]);
    const lead = a.core.role === 'leader' ? a : b;
    expect(new Set(lead.contradictedBy)).toEqual(new Set([1]));
    expect(l.log.all().map(({ index, term }) => `${index}/${term}`)).toEqual(['1/1', '2/1', '3/1']);
  });

  it('two disks: the third member, which is ahead of the new log, answers no read from its own state', () => {
    const cluster = TestCluster.of(3);
    const [l, a, b] = cluster.nodes as [TestNode, TestNode, TestNode];
    cluster.elect(1);
    l.propose('base');
    cluster.stabilize();
    const putBack = [a.copyDisk(), b.copyDisk()];
    for (const text of ['x', 'y', 'z', 'purged']) l.propose(text);
    cluster.stabilize();
    for (const node of cluster.nodes) node.crash();
    for (const put of putBack) put();
    a.restart();
    b.restart();
    rounds(cluster, 60);
    expect(l.core.commitIndex).toBeGreaterThan(a.core.lastIndex);
    l.restart({ keepsApplied: true });
    for (let context = 0; context < 30; context++) {
      for (const node of cluster.nodes) node.tick();
      l.step({ kind: 'readIndex', context });
      cluster.stabilize();
    }
    expect(l.readStates.filter(({ index }) => index !== undefined)).toEqual([]);
    expect(l.contradictions).toHaveLength(1);
  });
});
