/**
 * The part of client interaction that the core has: §8 of the paper, chapter 6 of the thesis.
 */
import { describe, expect, it } from 'vitest';
import { SEED } from '../../../support/suite/random-cases.js';
import { configurationOf, TestCluster } from './harness.js';
import {
  accepted,
  heartbeatRequest,
  heartbeatResponse,
  leader,
  nodeWith,
  ofKind,
  settledLeader,
} from './messages.js';
import { seededRandom } from './random-cluster.js';

describe('R9: thesis §6.2 check-quorum', () => {
  it('a leader steps down in its term when no majority has answered for two election timeouts', () => {
    const node = settledLeader({ configuration: configurationOf([1, 2, 3, 4, 5]) });
    node.tick(2 * node.config.electionTicks - 1);
    node.receive(heartbeatResponse({ from: 2 }));
    node.tick();
    expect([node.core.role, node.core.leader, node.core.term]).toEqual(['follower', undefined, 1]);
  });

  it('it continues as long as a majority answers, without counting learners', () => {
    const node = settledLeader({ configuration: configurationOf([1, 2, 3], [4]) });
    for (let i = 0; i < 5; i++) {
      node.tick(2 * node.config.electionTicks - 1);
      node.receive(heartbeatResponse({ from: 2 }));
    }
    expect(node.core.role).toBe('leader');
    for (let i = 0; i < 3; i++) {
      node.tick(node.config.electionTicks - 1);
      node.receive(heartbeatResponse({ from: 4 }));
    }
    expect(node.core.role).toBe('follower');
  });
});

describe('thesis §6.4 linearizable reads', () => {
  it('R22: are served at the commit index after a majority answered a heartbeat that was sent after they came', () => {
    const node = settledLeader();
    node.step({ kind: 'readIndex', context: 7 });
    const [heartbeat] = ofKind(node.takeEffects().sendNow, 'heartbeatRequest');
    node.receive(heartbeatResponse({ readSequence: 0 }));
    expect(node.takeEffects().readStates).toEqual([]);
    node.receive(heartbeatResponse({ readSequence: heartbeat!.readSequence }));
    expect(node.takeEffects().readStates).toEqual([{ context: 7, index: 1 }]);
  });

  it('R22: share a round if they come together; later ones need the next round', () => {
    const node = settledLeader();
    node.step({ kind: 'readIndex', context: 1 });
    node.step({ kind: 'readIndex', context: 2 });
    expect(
      ofKind(node.takeEffects().sendNow, 'heartbeatRequest').map(({ readSequence }) => readSequence),
    ).toEqual([1, 1]);
    node.step({ kind: 'readIndex', context: 3 });
    node.takeEffects();
    node.receive(heartbeatResponse({ readSequence: 1 }));
    expect(node.takeEffects().readStates.map(({ context }) => context)).toEqual([1, 2]);
    node.receive(heartbeatResponse({ from: 3, readSequence: 2 }));
    expect(node.takeEffects().readStates.map(({ context }) => context)).toEqual([3]);
  });

  it('R21: wait until the leader has committed an entry of its own term', () => {
    const node = leader();
    node.step({ kind: 'readIndex', context: 7 });
    expect(ofKind(node.settle(), 'heartbeatRequest')).toEqual([]);
    node.receive(accepted(1));
    expect(ofKind(node.settle(), 'heartbeatRequest')).toHaveLength(2);
  });

  it('R24: are refused when the leader steps down, and on a node that knows no leader', () => {
    const node = settledLeader();
    node.step({ kind: 'readIndex', context: 7 });
    node.step({ kind: 'stepDown', cause: 'test' });
    expect(node.takeEffects().readStates).toEqual([{ context: 7, index: undefined }]);
    node.step({ kind: 'readIndex', context: 8 });
    expect(node.takeEffects().readStates).toEqual([{ context: 8, index: undefined }]);
  });

  it('on a follower go to its leader in one request, and are refused after two election timeouts', () => {
    const node = nodeWith({ random: () => 0.9 });
    node.receive(heartbeatRequest({}));
    node.settle();
    node.step({ kind: 'readIndex', context: 1 });
    node.step({ kind: 'readIndex', context: 2 });
    const [request, ...more] = ofKind(node.settle(), 'readIndexRequest');
    expect([request?.to, more]).toEqual([2, []]);
    const answer = { kind: 'readIndexResponse', from: 2, to: 1, term: 1, index: 5, refused: false } as const;
    node.receive({ ...answer, from: 3, context: request!.context });
    expect(node.takeEffects().readStates).toEqual([]);
    node.receive({ ...answer, context: request!.context });
    expect(node.takeEffects().readStates).toEqual([
      { context: 1, index: 5 },
      { context: 2, index: 5 },
    ]);
    node.step({ kind: 'readIndex', context: 3 });
    node.settle();
    node.tick(node.config.electionTicks);
    node.receive(heartbeatRequest({}));
    expect(node.takeEffects().readStates).toEqual([]);
    node.tick(node.config.electionTicks);
    expect(node.takeEffects().readStates).toEqual([{ context: 3, index: undefined }]);
  });

  it('R23: never reuse an identifier after a restart (etcd #20418)', () => {
    const random = seededRandom(SEED);
    const node = nodeWith({ random });
    const contexts = [1, 2, 3].map(() => {
      node.restart();
      node.receive(heartbeatRequest({}));
      node.step({ kind: 'readIndex', context: 1 });
      return ofKind(node.settle(), 'readIndexRequest')[0]!.context;
    });
    expect(new Set(contexts).size).toBe(3);
  });
});

describe('thesis §6.2 finding the cluster’s leader', () => {
  it('a node that does not lead names the leader that it follows', () => {
    const node = nodeWith();
    expect(node.propose('a')).toEqual({ kind: 'notLeader', leader: undefined });
    node.receive(heartbeatRequest({ from: 3 }));
    expect(node.propose('a')).toEqual({ kind: 'notLeader', leader: 3 });
    expect(node.core.lastIndex).toBe(0);
  });

  it('a candidate, or a follower that lost its leader, names nobody', () => {
    const node = nodeWith();
    node.receive(heartbeatRequest({ from: 3 }));
    node.tick(2 * node.config.electionTicks);
    expect([node.core.role, node.propose('a')]).toEqual([
      'preCandidate',
      { kind: 'notLeader', leader: undefined },
    ]);
  });

  it('a learner forgets a leader that has fallen silent, although it never campaigns', () => {
    const node = nodeWith({ configuration: configurationOf([2, 3], [1]) });
    node.receive(heartbeatRequest({ from: 3 }));
    expect(node.core.leader).toBe(3);
    node.tick(2 * node.config.electionTicks);
    expect([node.core.role, node.core.leader]).toEqual(['learner', undefined]);
  });
});

describe('R9: thesis §6.2 check-quorum under one-way faults', () => {
  it('a leader that can send but not receive steps down, because it could never commit', () => {
    const cluster = TestCluster.of(3);
    const lead = cluster.elect(1);
    for (const id of [2, 3]) cluster.cuts.add(`${id}->1`);
    for (let i = 0; i < 2 * lead.config.electionTicks; i++) {
      for (const node of cluster.nodes) node.tick();
      cluster.stabilize();
    }
    expect(lead.core.role).toBe('follower');
    for (let i = 0; i < 100 && !cluster.nodes.some(({ core }) => core.role === 'leader'); i++) {
      for (const node of cluster.nodes) node.tick();
      cluster.stabilize();
    }
    const next = cluster.nodes.find(({ core }) => core.role === 'leader');
    expect([2, 3]).toContain(next?.id);
  });
});

describe('R22: thesis §6.4 what does not confirm a read', () => {
  it('the answers of learners, of an earlier term, or to an earlier round', () => {
    const node = settledLeader({ configuration: configurationOf([1, 2, 3], [4, 5]), terms: [1] });
    node.step({ kind: 'readIndex', context: 7 });
    node.settle();
    for (const from of [4, 5]) node.receive(heartbeatResponse({ from, term: 2, readSequence: 1 }));
    node.receive(heartbeatResponse({ from: 2, term: 1, readSequence: 1 }));
    node.receive(heartbeatResponse({ from: 2, term: 2, readSequence: 0 }));
    node.receive(heartbeatResponse({ from: 2, term: 2, readSequence: 99 }));
    expect(node.takeEffects().readStates).toEqual([]);
    node.receive(heartbeatResponse({ from: 2, term: 2, readSequence: 1 }));
    expect(node.takeEffects().readStates).toEqual([{ context: 7, index: 2 }]);
  });

  it('a later commit: the read index is the commit index when the round began', () => {
    const node = settledLeader();
    node.step({ kind: 'readIndex', context: 7 });
    node.settle();
    node.propose('a');
    node.settle();
    node.receive(accepted(2));
    node.receive(heartbeatResponse({ readSequence: 1 }));
    node.settle();
    expect(node.readStates).toEqual([{ context: 7, index: 1 }]);
  });

  it('a lost heartbeat is replaced by the next one, which carries the same round', () => {
    const node = settledLeader();
    node.step({ kind: 'readIndex', context: 7 });
    node.settle();
    node.tick(node.config.heartbeatTicks);
    expect(ofKind(node.settle(), 'heartbeatRequest').map(({ readSequence }) => readSequence)).toEqual([1, 1]);
  });

  it('a single voter needs no answers', () => {
    const node = leader({ configuration: configurationOf([1]) });
    node.step({ kind: 'readIndex', context: 7 });
    expect(node.takeEffects().readStates).toEqual([{ context: 7, index: 1 }]);
  });
});
