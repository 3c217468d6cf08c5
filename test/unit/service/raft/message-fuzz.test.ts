/**
 * R34: nothing that arrives over the network makes a core throw, go back in time, or send what it must not.
 *
 * The sender is not a sound Raft node here. Therefore this test does not ask for what sound nodes guarantee together
 * (one leader in a term, equal logs); random-cluster.ts does. It asks for what a single core owes, whatever it
 * receives:
 *
 *   it never throws
 *   the term never falls, and the vote of a term never changes                  §5.1, §5.2
 *   a vote that has left is the only one of its term, whatever crashes          §5.2, thesis §3.8
 *   the commit index never falls, and committed entries never change            §5.4.3
 *   its batches keep the order of writing, sending and applying                  Effects in types.ts
 *   it sends in its own name only, with valid numbers
 *   after all its effects were taken, it has nothing more to do
 */
import { ok, strictEqual } from 'node:assert';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type {
  Effects,
  Entry,
  HardState,
  LogIndex,
  Message,
  Term,
} from '../../../../src/service/raft/types.js';
import { cases } from '../../../support/suite/random-cases.js';
import { configurationOf, entriesOfTerms, type TestNode } from './harness.js';
import { anAction, resolve, resolveMessage, type Action } from './message-fuzz.js';
import { candidate, leader, nodeWith, preCandidate, settledLeader } from './messages.js';

const config = {
  electionTicks: 2,
  heartbeatTicks: 1,
  maxMessageBytes: 100,
  maxInflightMessages: 2,
  maxInflightBytes: 200,
  maxUncommittedBytes: 300,
  maxApplyingBytes: 80,
  maxPendingReads: 2,
  snapshotTimeoutTicks: 4,
};

/** The entries of snapshots. The core never sees them. */
const STATE = entriesOfTerms(...Array.from({ length: 1_000 }, () => 1));

const STARTS = {
  'a new node': () => nodeWith({ config }),
  'a node that waits to be added': () => nodeWith({ config, configuration: configurationOf([]) }),
  'a follower with a log': () =>
    nodeWith({ config, terms: [1, 1, 2, 2], hardState: { term: 3, votedFor: 2, commitIndex: 2 } }),
  'a learner': () => nodeWith({ config, configuration: configurationOf([2, 3], [1]), terms: [1, 1] }),
  'a pre-candidate': () => preCandidate({ config, terms: [1, 2] }),
  'a candidate': () => candidate({ config, terms: [1, 2] }),
  'a new leader': () => leader({ config, terms: [1, 2] }),
  'a leader of five': () =>
    settledLeader({ config, configuration: configurationOf([1, 2, 3, 4, 5]), terms: [1, 2] }),
  'a leader with learners': () => settledLeader({ config, configuration: configurationOf([1, 2], [3, 4]) }),
  'a voter alone': () => leader({ config, configuration: configurationOf([1]) }),
} satisfies Record<string, () => TestNode>;

/** What a node has shown so far. Everything it shows later is compared with it. */
class Witness {
  readonly #node: TestNode;
  #term: Term;
  #votes = new Map<Term, number>();
  readonly #promised = new Map<Term, number>();
  #commitIndex: LogIndex;
  /** Term of each committed entry. */
  #committed = new Map<LogIndex, Term>();
  #applied = new Map<LogIndex, Entry>();

  constructor(node: TestNode) {
    this.#node = node;
    this.#term = node.core.term;
    this.#commitIndex = node.core.commitIndex;
    this.look();
  }

  look(): void {
    // These checks run after every step. With `expect` they took half of the time of this file.
    const { core, hardState, applied, log } = this.#node;
    ok(Number.isSafeInteger(core.term) && core.term >= this.#term, `term ${core.term} after ${this.#term}`);
    this.#term = core.term;
    this.#checkVote(core.status());
    this.#checkVote(hardState);
    ok(core.commitIndex >= this.#commitIndex, 'the commit index decreased');
    ok(core.commitIndex <= core.lastIndex, 'the commit index is beyond the log');
    this.#commitIndex = core.commitIndex;
    for (let index = log.start.index; index <= core.commitIndex; index++) {
      const term = core.termAt(index);
      strictEqual(term, this.#committed.get(index) ?? term);
      if (term !== undefined) this.#committed.set(index, term);
    }
    for (const entry of applied.slice(log.start.index)) {
      strictEqual(entry, this.#applied.get(entry.index) ?? entry);
      this.#applied.set(entry.index, entry);
    }
  }

  #checkVote({ term, votedFor }: Pick<HardState, 'term' | 'votedFor'>): void {
    if (votedFor === undefined) return;
    strictEqual(votedFor, this.#votes.get(term) ?? votedFor);
    this.#votes.set(term, votedFor);
  }

  /** A vote that has left the node binds it forever, also after a crash. */
  heard(messages: readonly Message[]): void {
    for (const { kind, term, from, to, ...rest } of messages) {
      const isVote = kind === 'voteResponse' && 'granted' in rest && rest.granted;
      if (kind !== 'voteRequest' && !isVote) continue;
      const candidate = kind === 'voteRequest' ? from : to;
      strictEqual(candidate, this.#promised.get(term) ?? candidate);
      this.#promised.set(term, candidate);
    }
  }

  /**
   * The node lost what was only in memory. Promises that relied on it were not sent, and the commit index is a hint
   * that may be lower. The node still knows its term and vote as far as they were durable.
   */
  restarted(): void {
    const { hardState, core } = this.#node;
    expect(core.term).toBeGreaterThanOrEqual(hardState.term);
    this.#term = core.term;
    this.#commitIndex = core.commitIndex;
    this.#committed.clear();
    this.#applied.clear();
    this.#votes = new Map(hardState.votedFor === undefined ? [] : [[hardState.term, hardState.votedFor]]);
  }
}

function checkSent(node: TestNode, effects: Effects): void {
  for (const message of [...effects.sendNow, ...effects.sendAfterPersist]) {
    expect(message.from).toBe(node.id);
    expect(message.to).not.toBe(node.id);
    expect(Number.isSafeInteger(message.to) && message.to > 0).toBe(true);
    expect(Number.isSafeInteger(message.term) && message.term > 0).toBe(true);
    if (message.kind !== 'appendRequest') continue;
    message.entries.forEach((entry, at) => expect(entry.index).toBe(message.prevLogIndex + 1 + at));
    expect(message.prevLogIndex + message.entries.length).toBeLessThanOrEqual(node.core.lastIndex);
  }
  for (const { to, term } of effects.snapshotsToSend) {
    expect(to).not.toBe(node.id);
    expect(term).toBeLessThanOrEqual(node.core.term);
  }
  effects.committed.forEach((entry, at) => expect(entry.index).toBe(effects.committed[0]!.index + at));
}

function restart(node: TestNode, witness: Witness): void {
  node.crash();
  node.restart();
  node.applied.length = node.log.start.index;
  witness.restarted();
}

function play(node: TestNode, action: Action, witness: Witness): void {
  const { core } = node;
  switch (action.kind) {
    case 'message':
      node.receive(resolveMessage(core, action.message));
      return;
    case 'local':
      node.step(action.input);
      return;
    case 'take':
      checkSent(node, node.takeEffects());
      return;
    case 'apply':
      node.apply();
      return;
    case 'persist':
    case 'settle':
      witness.heard(node[action.kind]());
      return;
    case 'compact': {
      const { appliedIndex } = core.status();
      if (appliedIndex > node.log.start.index && !node.isApplyPending) node.compact(appliedIndex);
      return;
    }
    case 'restart':
      restart(node, witness);
      return;
    case 'snapshotSent': {
      const { to, ok } = action;
      const index = Math.min(core.status().appliedIndex, Math.max(0, resolve(core, action.index) || 0));
      node.step({ kind: 'snapshotSent', to, index, ok });
      return;
    }
    case 'snapshotOffer': {
      const { from, configuration, crash } = action;
      const term = resolve(core, action.term);
      const meta = {
        index: resolve(core, action.index),
        term: resolve(core, action.lastTerm),
        configuration,
      };
      // Allowed, but more than the memory of this test can hold.
      if (meta.index > 1_000 && core.judgeSnapshot({ term, meta }).kind === 'install') return;
      const sent = node.installSnapshot(from, term, meta, STATE);
      witness.heard(sent);
      if (crash) restart(node, witness);
    }
  }
}

describe('R34: any sequence of messages and inputs', () => {
  it.each(Object.entries(STARTS))('does no harm to %s', async (_, create) => {
    await fc.assert(
      fc.property(fc.array(anAction, { maxLength: 80 }), (actions) => {
        const node = create();
        const witness = new Witness(node);
        for (const action of actions) {
          play(node, action, witness);
          witness.look();
        }
        witness.heard(node.settle());
        witness.look();
        expect(node.core.hasEffects()).toBe(false);
      }),
      { numRuns: cases(200) },
    );
  });
});
