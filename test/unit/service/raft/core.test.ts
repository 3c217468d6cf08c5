/**
 * What paper and thesis leave to the implementation: limits, refusals, the contract with the driver, invalid input.
 */
import { describe, expect, it } from 'vitest';
import { raftConfig } from '../../../../src/service/raft/config.js';
import { RaftCore } from '../../../../src/service/raft/core.js';
import { payloadSizeBytes } from '../../../../src/service/raft/log.js';
import type { EntryPayload, MembershipChange, Message } from '../../../../src/service/raft/types.js';
import {
  command,
  configurationOf,
  entriesOfTerms,
  entry,
  member,
  MemoryLog,
  TestCluster,
} from './harness.js';
import {
  accepted,
  appendRequest,
  heartbeatRequest,
  heartbeatResponse,
  leader,
  nodeWith,
  settledLeader,
  voteRequest,
} from './messages.js';

const SIZE = payloadSizeBytes(command('x'));

describe('batching', () => {
  it('sends 64 payloads of one input as one request to each follower and one write', () => {
    const node = settledLeader();
    node.propose(...Array.from({ length: 64 }, (_, at) => `c${at}`));
    const { sendNow, entries } = node.takeEffects();
    expect(sendNow.map(({ to }) => to)).toEqual([2, 3]);
    expect(entries).toHaveLength(64);
  });

  it('does the same for 64 inputs before one batch', () => {
    const node = settledLeader();
    for (let i = 0; i < 64; i++) node.propose(`c${i}`);
    const { sendNow, entries } = node.takeEffects();
    expect(sendNow.map(({ to }) => to)).toEqual([2, 3]);
    expect(entries).toHaveLength(64);
  });

  it('R12: answers many requests before one batch once, for the last of them', () => {
    const node = nodeWith();
    for (let index = 1; index <= 5; index++) {
      const prevLogTerm = index === 1 ? 0 : 1;
      node.receive(appendRequest({ prevLogIndex: index - 1, prevLogTerm, entries: [entry(index, 1)] }));
    }
    node.receive(appendRequest({ entries: [entry(1, 1)] }));
    expect(node.takeEffects().sendAfterPersist).toMatchObject([{ kind: 'appendResponse', matchIndex: 5 }]);
  });

  it('R13: takes an acceptance back when its entries are cut off in the same batch', () => {
    const node = nodeWith();
    node.receive(appendRequest({ entries: entriesOfTerms(1, 1, 1) }));
    node.receive(appendRequest({ from: 3, term: 2, entries: [entry(1, 2)] }));
    expect(node.takeEffects().sendAfterPersist).toMatchObject([
      { kind: 'appendResponse', to: 3, matchIndex: 1 },
    ]);
  });
});

describe('limits', () => {
  it('a message holds a limited number of bytes, and at least one entry', () => {
    const node = settledLeader({ config: { maxMessageBytes: 2 * SIZE } });
    node.propose('a', 'b', 'c', 'a very long command that is larger than the limit of a message', 'd');
    const lengths = node
      .takeEffects()
      .sendNow.flatMap((message) =>
        message.kind === 'appendRequest' && message.to === 2 ? [message.entries.length] : [],
      );
    expect(lengths).toEqual([2, 1, 1, 1]);
  });

  it('a silent follower has a limited number of messages in flight', () => {
    const node = settledLeader({ config: { maxInflightMessages: 2, maxMessageBytes: SIZE } });
    node.propose('a', 'b', 'c', 'd');
    expect(node.takeEffects().sendNow.filter(({ to }) => to === 3)).toHaveLength(2);
    node.receive(accepted(2, { from: 3 }));
    expect(node.takeEffects().sendNow.filter(({ to }) => to === 3)).toMatchObject([{ prevLogIndex: 3 }]);
  });

  it('a leader holds a limited number of uncommitted bytes, and then accepts nothing', () => {
    const node = settledLeader({ config: { maxUncommittedBytes: 3 * SIZE } });
    expect(node.propose('a', 'b').kind).toBe('appended');
    expect(node.propose('c', 'd')).toEqual({ kind: 'overloaded' });
    expect(node.core.lastIndex).toBe(3);
    expect(node.propose('c').kind).toBe('appended');
    expect(node.propose('d').kind).toBe('overloaded');
    node.settle();
    node.receive(accepted(3));
    expect(node.core.status().uncommittedBytes).toBe(SIZE);
    expect(node.propose('d', 'e').kind).toBe('appended');
  });

  it('a leader without uncommitted entries accepts one proposal of any size', () => {
    const node = leader({ config: { maxUncommittedBytes: SIZE } });
    expect(node.propose('a', 'b', 'c').kind).toBe('appended');
    expect(node.propose('d').kind).toBe('overloaded');
  });

  it('a limited number of bytes is handed out before it is applied', () => {
    const node = nodeWith({ config: { maxApplyingBytes: 2 * SIZE } });
    const entries = ['a', 'b', 'c', 'd', 'e'].map((text, at) => entry(at + 1, 1, text));
    node.receive(appendRequest({ entries, commitIndex: 5 }));
    node.takeEffects();
    node.persist();
    expect(node.takeEffects().committed.map(({ index }) => index)).toEqual([1, 2]);
    expect(node.core.hasEffects()).toBe(false);
    node.apply();
    expect(node.takeEffects().committed.map(({ index }) => index)).toEqual([3, 4]);
    node.apply();
    expect(node.takeEffects().committed.map(({ index }) => index)).toEqual([5]);
  });

  it('a limited number of reads waits', () => {
    const node = settledLeader({ config: { maxPendingReads: 2 } });
    for (const context of [1, 2, 3]) node.step({ kind: 'readIndex', context });
    expect(node.takeEffects().readStates).toEqual([{ context: 3, index: undefined }]);
  });

  it('a snapshot replaces a lost window of entries that are compacted', () => {
    const node = settledLeader({ config: { maxInflightMessages: 2, maxMessageBytes: SIZE } });
    node.propose('a', 'b', 'c', 'd');
    node.settle();
    for (const index of [3, 5]) {
      node.receive(accepted(index, { from: 2 }));
      node.settle();
    }
    node.compact(5);
    node.receive(heartbeatResponse({ from: 3 }));
    node.settle();
    expect(node.snapshotsToSend).toEqual([{ to: 3, term: 1 }]);
  });
});

describe('a proposal is refused', () => {
  it('by a node that does not lead; it names the leader', () => {
    const node = nodeWith();
    expect(node.propose('a')).toEqual({ kind: 'notLeader', leader: undefined });
    node.receive(heartbeatRequest({ from: 3 }));
    expect(node.propose('a')).toEqual({ kind: 'notLeader', leader: 3 });
  });

  it('without content, or with a configuration in it', () => {
    const node = settledLeader();
    const propose = (...payloads: EntryPayload[]): object => node.step({ kind: 'propose', payloads });
    expect(propose()).toMatchObject({ kind: 'refused', reason: 'INVALID_ARGUMENT' });
    expect(propose({ kind: 'configuration', configuration: configurationOf([1]) })).toMatchObject({
      kind: 'refused',
      reason: 'INVALID_ARGUMENT',
    });
    expect(node.core.lastIndex).toBe(1);
  });
});

describe('a membership change', () => {
  const change = (node: ReturnType<typeof nodeWith>, wanted: MembershipChange): object =>
    node.step({ kind: 'changeMembership', change: wanted });

  it('R26, R27: waits until the leader has committed in its own term, and the change before is committed', () => {
    const node = leader();
    const add: MembershipChange = { kind: 'addLearner', member: member(4) };
    expect(change(node, add)).toMatchObject({ kind: 'refused', reason: 'MEMBERSHIP_CHANGE_PENDING' });
    node.receive(accepted(1));
    expect(change(node, add)).toMatchObject({ kind: 'appended', firstIndex: 2 });
    expect(change(node, { kind: 'remove', id: 3 })).toMatchObject({ reason: 'MEMBERSHIP_CHANGE_PENDING' });
    node.settle();
    node.receive(accepted(2));
    expect(change(node, { kind: 'remove', id: 3 })).toMatchObject({ kind: 'appended' });
  });

  it('R28: promotes a learner only when it has nearly all entries', () => {
    const node = settledLeader({
      configuration: configurationOf([1, 2, 3], [4]),
      config: { promotionLagEntries: 1 },
    });
    expect(change(node, { kind: 'promote', id: 4 })).toMatchObject({
      kind: 'refused',
      reason: 'LEARNER_NOT_READY',
    });
    expect(node.core.whyUnfit(4)).toBe('learner 4 is 1 entries behind (probe)');
    node.receive(accepted(0, { from: 4 }));
    expect(node.core.whyUnfit(4)).toBeUndefined();
    expect(change(node, { kind: 'promote', id: 4 })).toMatchObject({ kind: 'appended' });
    expect(node.core.configuration).toEqual(configurationOf([1, 2, 3, 4]));
  });

  it('R28: does not leave a group in which no majority answers', () => {
    const node = settledLeader();
    node.tick(node.config.electionTicks - 1);
    node.receive(heartbeatResponse({ from: 2 }));
    node.tick();
    expect(change(node, { kind: 'remove', id: 2 })).toMatchObject({
      kind: 'refused',
      reason: 'QUORUM_AT_RISK',
    });
    expect(change(node, { kind: 'remove', id: 3 })).toMatchObject({ kind: 'appended' });
  });

  it('R28: does not promote a silent learner, however many entries it has', () => {
    const node = settledLeader({ configuration: configurationOf([1, 2, 3], [4]) });
    node.receive(accepted(1, { from: 4 }));
    node.tick(node.config.electionTicks - 1);
    node.receive(heartbeatResponse({ from: 2 }));
    node.tick();
    expect(change(node, { kind: 'promote', id: 4 })).toMatchObject({
      reason: 'LEARNER_NOT_READY',
      cause: 'member 4 does not answer: it is down, or the link to it is broken or saturated',
    });
    node.receive(heartbeatResponse({ from: 4 }));
    expect(change(node, { kind: 'promote', id: 4 })).toMatchObject({ kind: 'appended' });
  });

  it('R28: relies on no member with a stalled disk, and can remove one', () => {
    const node = settledLeader({ configuration: configurationOf([1, 2, 3], [4]) });
    for (const from of [2, 3, 4]) node.receive(accepted(1, { from }));
    node.core.step({ kind: 'disksStalled', members: [3, 4] });
    expect(change(node, { kind: 'promote', id: 4 })).toMatchObject({
      cause: 'member 4 is behind, or its disk is stalled',
    });
    expect(change(node, { kind: 'remove', id: 2 })).toMatchObject({
      cause:
        'only 1 of the 2 voters after the change work, 2 are needed; member 3 is behind, or its disk is stalled',
    });
    expect(change(node, { kind: 'remove', id: 3 })).toMatchObject({ kind: 'appended' });
  });

  it('R28: counts only members that have answered this leader', () => {
    // Member 3 may have been dead for long. Check-quorum counts it at first, a removal must not.
    const node = leader();
    node.receive(accepted(1));
    node.settle();
    expect(change(node, { kind: 'remove', id: 2 })).toMatchObject({
      reason: 'QUORUM_AT_RISK',
      cause:
        'only 1 of the 2 voters after the change work, 2 are needed; member 3 has not answered this leader',
    });
    expect(change(node, { kind: 'remove', id: 1 })).toMatchObject({ reason: 'QUORUM_AT_RISK' });
    node.receive(heartbeatResponse({ from: 3 }));
    expect(change(node, { kind: 'remove', id: 2 })).toMatchObject({ kind: 'appended' });
  });

  it('R27: binds a directory one at a time, like any other change', () => {
    const node = settledLeader({
      configuration: { ...configurationOf([1, 2, 3]), learners: [{ ...member(4), directoryId: undefined }] },
    });
    const bind: MembershipChange = { kind: 'bindDirectory', id: 4, directoryId: 'disk' };
    expect(change(node, bind)).toMatchObject({ kind: 'appended', firstIndex: 2 });
    expect(node.core.configurationIndex).toBe(2);
    expect(node.core.configuration.learners).toEqual([{ ...member(4), directoryId: 'disk' }]);
    expect(change(node, bind)).toMatchObject({ reason: 'MEMBERSHIP_CHANGE_PENDING' });
  });

  it('makes a learner forget a leader that has fallen silent, so that calls do not go there forever', () => {
    const node = nodeWith({ id: 4, configuration: configurationOf([1, 2, 3], [4]) });
    node.receive(heartbeatRequest({ to: 4, term: 3 }));
    expect(node.core.leader).toBe(2);
    node.tick(2 * node.config.electionTicks);
    expect(node.core.status()).toMatchObject({ role: 'learner', term: 3, leader: undefined });
    expect(node.takeEffects().sendNow.filter(({ kind }) => kind === 'preVoteRequest')).toEqual([]);
  });

  it('R25: is cut off with its entry, wherever it was in force', () => {
    const node = settledLeader();
    const before = node.core.configuration;
    change(node, { kind: 'remove', id: 3 });
    node.settle();
    node.receive(appendRequest({ term: 2, prevLogIndex: 1, prevLogTerm: 1, entries: [entry(2, 2)] }));
    expect(node.core.configuration).toBe(before);
    expect(node.core.configurationAt(2)).toBe(before);
  });

  it('brings up a node that started without members, over the whole log', () => {
    const cluster = new TestCluster(
      [1, 2, 3, 4].map((id) => nodeWith({ id, configuration: configurationOf(id === 4 ? [] : [1, 2, 3]) })),
    );
    expect(cluster.node(4).core.role).toBe('learner');
    const lead = cluster.elect(1);
    lead.propose('a');
    change(lead, { kind: 'addLearner', member: member(4) });
    cluster.stabilize();
    lead.tick(2);
    cluster.stabilize();
    change(lead, { kind: 'promote', id: 4 });
    cluster.stabilize();
    expect(cluster.node(4).core.status()).toMatchObject({
      role: 'follower',
      commitIndex: 4,
      configuration: lead.core.configuration,
    });
  });
});

describe('a leader that steps down', () => {
  it('on request lets a follower with the whole log take over at once', () => {
    const node = settledLeader();
    node.step({ kind: 'stepDown', cause: 'the disk has stalled' });
    expect(node.takeEffects()).toMatchObject({
      roleChange: { role: 'follower', term: 1, leader: undefined },
      sendNow: [{ kind: 'timeoutNow', to: 2 }],
    });
    expect(node.step({ kind: 'stepDown', cause: 'again' })).toEqual({ kind: 'done' });
  });

  it('leaves the election to the timeouts if there is no such follower', () => {
    const node = settledLeader();
    node.propose('a');
    node.step({ kind: 'stepDown', cause: 'a late tick' });
    expect(node.takeEffects().sendNow).toEqual([]);
  });
});

describe('the hint to campaign', () => {
  it('elects one leader without a tick, and changes nothing once there is one', () => {
    const cluster = TestCluster.of(3);
    for (let round = 0; round < 2; round++) {
      for (const node of cluster.nodes) node.step({ kind: 'campaign' });
      cluster.stabilize();
      expect(cluster.nodes.map(({ core }) => `${core.leader} in term ${core.term}`)).toEqual(
        Array(3).fill('1 in term 1'),
      );
    }
  });
});

describe('an unreachable peer', () => {
  it('is probed again from its match index', () => {
    const node = settledLeader();
    node.propose('a');
    node.settle();
    node.step({ kind: 'peerUnreachable', member: 2 });
    expect(node.core.status().peers).toMatchObject([
      { id: 2, progress: 'probe', matchIndex: 1, nextIndex: 2 },
      { id: 3, progress: 'replicate', nextIndex: 3 },
    ]);
  });

  it('that led is replaced without a tick by one follower, whichever notices it first', () => {
    for (const order of [
      [1, 2],
      [2, 1],
    ]) {
      for (const alone of [false, true]) {
        const cluster = TestCluster.of(3);
        cluster.elect(3);
        cluster.node(3).crash();
        for (const id of order) {
          cluster.node(id).step({ kind: 'peerUnreachable', member: 3 });
          if (alone) cluster.stabilize();
        }
        cluster.stabilize();
        expect(cluster.nodes.filter(({ isUp, core }) => isUp && core.role === 'leader')).toHaveLength(1);
      }
    }
  });

  it('that led five is replaced without a tick, although four ask at once', () => {
    const cluster = TestCluster.of(5);
    cluster.elect(5);
    cluster.node(5).crash();
    for (const id of [1, 2, 3, 4]) cluster.node(id).step({ kind: 'peerUnreachable', member: 5 });
    cluster.stabilize();
    expect(cluster.node(1).core.status()).toMatchObject({ role: 'leader', term: 2, commitIndex: 2 });
  });
});

describe('the contract with the driver', () => {
  const build = (options: Partial<ConstructorParameters<typeof RaftCore>[0]>): RaftCore =>
    new RaftCore({
      id: 1,
      config: raftConfig(),
      log: new MemoryLog(entriesOfTerms(1, 2)),
      hardState: { term: 2, votedFor: undefined, commitIndex: 0 },
      snapshotConfiguration: configurationOf([1, 2, 3]),
      appliedIndex: 0,
      random: () => 0,
      ...options,
    });

  it('treats local state that contradicts itself as damage', () => {
    expect(() => build({ appliedIndex: 3 })).toThrow(/applied up to 3, but the log runs from 0 to 2/);
    expect(() => build({ hardState: { term: 2, votedFor: undefined, commitIndex: 3 } })).toThrow(
      /entry 3 was committed/,
    );
    expect(() => build({ hardState: { term: 1, votedFor: undefined, commitIndex: 0 } })).toThrow(
      /log of term 2, hard state of term 1/,
    );
    const compacted = new MemoryLog(entriesOfTerms(1, 2));
    compacted.compact(2);
    expect(() => build({ log: compacted })).toThrow(/applied up to 0, but the log runs from 2/);
  });

  it('R19: refuses reports of entries that were never handed out', () => {
    const node = nodeWith({ terms: [1] });
    expect(() => node.step({ kind: 'applied', index: 1 })).toThrow(/applied 1, but only up to 0/);
    expect(() => node.step({ kind: 'compacted', upTo: 1 })).toThrow(/compacted up to 1/);
  });

  it('R31: refuses a snapshot that was installed without asking', () => {
    const node = nodeWith();
    node.receive(appendRequest({ entries: entriesOfTerms(1, 1), commitIndex: 2 }));
    node.settle();
    const meta = { index: 1, term: 1, configuration: configurationOf([1, 2, 3]) };
    expect(() => node.step({ kind: 'snapshotInstalled', from: 2, term: 1, meta })).toThrow(
      /must ask judgeSnapshot/,
    );
  });

  it('has no effects when nothing happened, and reports that', () => {
    const core = build({});
    expect(core.hasEffects()).toBe(false);
    expect(core.takeEffects()).toEqual({
      hardState: undefined,
      truncateFrom: undefined,
      entries: [],
      sendNow: [],
      sendAfterPersist: [],
      committed: [],
      readStates: [],
      snapshotsToSend: [],
      roleChange: undefined,
      contradiction: undefined,
      contradictedBy: [],
    });
  });

  it('returns only the last role change since the last batch of effects', () => {
    const node = nodeWith();
    node.receive(heartbeatRequest({ from: 2, term: 1 }));
    node.receive(heartbeatRequest({ from: 3, term: 2 }));
    expect(node.takeEffects().roleChange).toEqual({ role: 'follower', term: 2, leader: 3 });
    node.receive(heartbeatRequest({ from: 3, term: 2 }));
    expect(node.takeEffects().roleChange).toBeUndefined();
  });

  it('is deterministic: the same inputs give the same effects', () => {
    const run = (): string => {
      const cluster = TestCluster.of(3);
      cluster.elect(2).propose('a', 'b');
      cluster.stabilize();
      return JSON.stringify(cluster.nodes.map(({ core }) => core.status()));
    };
    expect(run()).toBe(run());
  });
});

describe('R34: malformed messages', () => {
  it.each<[string, Message]>([
    ['to another member', voteRequest({ to: 2, from: 3 })],
    ['from itself', voteRequest({ from: 1 })],
    ['from nobody', voteRequest({ from: 0 })],
    ['a term that is not an integer', voteRequest({ term: 1.5 })],
    ['a term of zero', voteRequest({ term: 0 })],
    ['a term above the safe integers', voteRequest({ term: Number.MAX_SAFE_INTEGER })],
    ['a negative index', appendRequest({ prevLogIndex: -1 })],
    ['an index that is not a number', appendRequest({ prevLogIndex: Number.NaN })],
    ['an index without a term', appendRequest({ prevLogIndex: 1 })],
    ['a log with a later term than the sender’s', voteRequest({ lastLogIndex: 1, lastLogTerm: 1 })],
    ['entries with a gap', appendRequest({ entries: [entry(2, 1)] })],
    ['entries with falling terms', appendRequest({ term: 3, entries: [entry(1, 2), entry(2, 1)] })],
    ['entries with a later term than the sender’s', appendRequest({ entries: [entry(1, 2)] })],
    [
      'a configuration without voters',
      appendRequest({
        entries: [
          { index: 1, term: 1, payload: { kind: 'configuration', configuration: configurationOf([]) } },
        ],
      }),
    ],
  ])('%s: ignored', (_, message) => {
    const node = nodeWith();
    node.receive(message);
    expect([node.core.hasEffects(), node.core.term]).toEqual([false, 0]);
  });

  it('R15: an acknowledgement of more than was sent does not commit', () => {
    const node = settledLeader();
    node.receive(accepted(50));
    expect(node.core.commitIndex).toBe(1);
  });
});
