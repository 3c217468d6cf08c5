/**
 * What must hold in a cluster after every step, whatever fails. Each check looks only at what the step can have
 * changed, so that the checks do not cost more than the run.
 *
 *   election safety        at most one leader in each term                                    §5.2, R2, R3, R4
 *   one vote               a node votes for one candidate in a term, also after a crash       §5.2, thesis §3.8, R2
 *   log matching           the same index and term: the same entry, and the same before it    §5.3, R10, R11
 *   leader completeness    a leader has everything committed in its term and earlier          §5.4, R4, R17
 *   state-machine safety   no two nodes apply different entries at one index                  §5.4.3, R18, R19
 *   durability             an applied entry is on the disks of a majority at that moment      thesis §10.2.1, R16
 *   monotony               the term and commit index of a running node only grow              §5.1, R1
 *   one change at a time   no log has two configurations that are not committed               thesis §4.1, R27
 *   linearizable reads     a read index covers everything applied before the request          thesis §6.4, R21, R22
 *   no false alarm         with sound disks no committed entry is ever contradicted           §5.4, R20
 */
import type { Effects, Entry, LogIndex, MemberId, Term } from '../../../../src/service/raft/types.js';
import type { TestNode } from './harness.js';

interface Committed {
  readonly entry: Entry;
  /** The term of the node that applied it first. The entry was committed in that term or earlier. */
  readonly byTerm: Term;
}

interface Seen {
  readonly term: Term;
  readonly commitIndex: LogIndex;
  readonly appliedCount: number;
}

/** An entry and the term of the one before it, as text. */
interface Link {
  /** The first node that had the entry. */
  readonly author: MemberId;
  readonly content: string;
  readonly previousTerm: Term | undefined;
}

function contentOf({ payload }: Entry): string {
  return payload.kind === 'command' ? new TextDecoder().decode(payload.data) : JSON.stringify(payload);
}

export class ClusterChecks {
  readonly #nodes: readonly TestNode[];
  readonly #leaderOfTerm = new Map<Term, MemberId>();
  /** `node/term` -> the candidate that it voted for. */
  readonly #votes = new Map<string, MemberId>();
  /** `index/term` -> the entry there, in any log that ever existed. */
  readonly #links = new Map<string, Link>();
  /** Every entry that any node has applied, from index 1 on. */
  readonly #committed: Committed[] = [];
  readonly #seen = new Map<MemberId, Seen>();
  /** `node/term` of a leader -> how many committed entries it is known to have. */
  readonly #complete = new Map<string, LogIndex>();
  /** Read context -> the highest index that any node had applied at the request. */
  readonly #reads = new Map<number, LogIndex>();
  #commitIndex: LogIndex = 0;
  readsServed = 0;
  configurationsCommitted = 0;

  constructor(nodes: readonly TestNode[]) {
    this.#nodes = nodes;
  }

  get committedCount(): number {
    return this.#committed.length;
  }

  get leaderCount(): number {
    return this.#leaderOfTerm.size;
  }

  /** The state of a state machine, which a snapshot contains. */
  committedEntries(): readonly Entry[] {
    return this.#committed.map(({ entry }) => entry);
  }

  readAsked(context: number): void {
    this.#reads.set(context, this.#committed.length);
  }

  /** Call after every event on a running node. */
  observe(node: TestNode): void {
    if (!node.isUp) return;
    const { core } = node;
    const seen = this.#seen.get(node.id) ?? { term: 0, commitIndex: 0, appliedCount: 0 };
    if (core.term < seen.term) fail(`monotony: node ${node.id} went from term ${seen.term} to ${core.term}`);
    if (core.commitIndex < seen.commitIndex)
      fail(`monotony: node ${node.id} went from commit ${seen.commitIndex} to ${core.commitIndex}`);
    for (let at = seen.appliedCount; at < node.applied.length; at++)
      this.#applied(node, node.applied[at] as Entry);
    const { term, commitIndex } = core;
    this.#seen.set(node.id, { term, commitIndex, appliedCount: node.applied.length });
    this.#commitIndex = Math.max(this.#commitIndex, commitIndex);
    this.#checkVote(node);
    if (core.role === 'leader') this.#checkLeader(node);
    this.#checkReads(node);
  }

  /** Call with each batch of effects. */
  tookEffects(node: TestNode, { entries, contradiction, contradictedBy }: Effects): void {
    if (contradiction !== undefined || contradictedBy.length > 0) {
      throw new Error(`node ${node.id}: no disk was set back, and yet something committed was contradicted`);
    }
    let previousTerm = entries[0] === undefined ? 0 : node.core.termAt(entries[0].index - 1);
    for (const entry of entries) {
      const key = `${entry.index}/${entry.term}`;
      const link: Link = { author: node.id, content: contentOf(entry), previousTerm };
      const known = this.#links.get(key) ?? link;
      if (known.content !== link.content || known.previousTerm !== link.previousTerm)
        fail(`log matching: ${key} is ${describe(known)} elsewhere, ${describe(link)} at node ${node.id}`);
      this.#links.set(key, known);
      previousTerm = entry.term;
    }
    if (entries.some(({ payload }) => payload.kind === 'configuration')) this.#checkChanges(node);
  }

  /**
   * The node lost what was only in memory: votes, and everything it did in a term that was not written. Only a single
   * voter leads before its term is written, and it sends nothing until then (R8). Therefore that term may come again,
   * with another leader and other entries, and no other node has seen the first ones.
   */
  crashed(node: TestNode): void {
    const { term, votedFor } = node.hardState;
    for (let lost = term; lost <= (this.#seen.get(node.id)?.term ?? 0); lost++) {
      this.#votes.delete(`${node.id}/${lost}`);
      if (lost > term && this.#leaderOfTerm.get(lost) === node.id) this.#leaderOfTerm.delete(lost);
    }
    if (votedFor !== undefined) this.#votes.set(`${node.id}/${term}`, votedFor);
    for (const [key, { author }] of this.#links)
      if (author === node.id && Number(key.split('/')[1]) > term) this.#links.delete(key);
    this.#seen.delete(node.id);
  }

  #checkVote(node: TestNode): void {
    const { term, votedFor } = node.core.status();
    if (votedFor === undefined) return;
    const key = `${node.id}/${term}`;
    const known = this.#votes.get(key) ?? votedFor;
    if (known !== votedFor)
      fail(`one vote: node ${node.id} voted for ${known} and ${votedFor} in term ${term}`);
    this.#votes.set(key, votedFor);
  }

  #checkLeader(node: TestNode): void {
    const { core, id } = node;
    const known = this.#leaderOfTerm.get(core.term) ?? id;
    if (known !== id) fail(`election safety: nodes ${known} and ${id} lead term ${core.term}`);
    this.#leaderOfTerm.set(core.term, id);
    const key = `${id}/${core.term}`;
    const from = this.#complete.get(key) ?? node.log.start.index;
    for (let at = from; at < this.#committed.length; at++) {
      const { entry, byTerm } = this.#committed[at] as Committed;
      if (
        byTerm <= core.term &&
        entry.index >= node.log.start.index &&
        core.termAt(entry.index) !== entry.term
      )
        fail(`leader completeness: node ${id} leads term ${core.term} without ${entry.index}/${entry.term}`);
    }
    this.#complete.set(key, this.#committed.length);
  }

  #checkReads(node: TestNode): void {
    for (const { context, index } of node.readStates.splice(0)) {
      const floor = this.#reads.get(context) ?? 0;
      if (index === undefined) continue;
      this.readsServed++;
      if (index < floor) fail(`linearizable reads: ${context} may read at ${index}, ${floor} was applied`);
    }
  }

  #checkChanges(node: TestNode): void {
    const open = node
      .takenLog()
      .entries.filter(({ index, payload }) => payload.kind === 'configuration' && index > this.#commitIndex);
    if (open.length > 1) {
      const where = open.map(({ index, term }) => `${index}/${term}`).join(' and ');
      fail(`one change at a time: node ${node.id} has ${where}, committed is ${this.#commitIndex}`);
    }
  }

  #applied(node: TestNode, entry: Entry): void {
    const known = this.#committed[entry.index - 1]?.entry;
    if (known !== undefined) {
      if (known.term === entry.term && contentOf(known) === contentOf(entry)) return;
      const [a, b] = [known, entry].map((each) => `${each.term}/${contentOf(each)}`);
      fail(`state-machine safety: at ${entry.index} node ${node.id} applies ${b}, another ${a}`);
    }
    if (entry.index !== this.#committed.length + 1) fail(`node ${node.id} skips to ${entry.index}`);
    this.#committed.push({ entry, byTerm: node.core.term });
    if (entry.payload.kind === 'configuration') this.configurationsCommitted++;
    this.#checkDurable(entry);
  }

  /**
   * The leader decides which configuration counts. One that is in force on some node, or was until the last change,
   * must agree.
   */
  #checkDurable(entry: Entry): void {
    const holders = this.#nodes
      .filter(({ log }) => entry.index <= log.start.index || log.termAt(entry.index) === entry.term)
      .map(({ id }) => id);
    const inForce = this.#nodes.flatMap(({ core, log }) => {
      const { configuration, configurationIndex } = core;
      const before = configurationIndex - 1;
      return before < log.start.index ? [configuration] : [configuration, core.configurationAt(before)];
    });
    const isHeld = inForce.some(({ voters }) => {
      return voters.filter(({ id }) => holders.includes(id)).length * 2 > voters.length;
    });
    if (!isHeld)
      fail(`durability: entry ${entry.index} was applied, but is on the disks of ${holders.join(', ')} only`);
  }
}

function describe({ content, previousTerm }: Link): string {
  return `${content} after term ${previousTerm}`;
}

function fail(text: string): never {
  throw new Error(text);
}
