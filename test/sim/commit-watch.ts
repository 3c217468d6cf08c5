/**
 * Determines from outside which entries are committed. It checks every node after every event, and knows each entry from the
 * moment at which it is given to a disk or sent. The first node that commits an index determines the entry at that index.
 */
import type { Entry, LogIndex, MemberId, Term } from '../../src/service/raft/types.js';
import type { CommittedLog } from './committed-log.js';
import type { Machine } from './machine.js';
import type { Checks, ObservedMachine } from './observer.js';
import type { Scheduler } from './scheduler.js';
import type { Trace } from './trace.js';

export interface CommitWatchDeps {
  readonly committed: CommittedLog;
  readonly scheduler: Scheduler;
  readonly trace: Trace;
  readonly checks: Required<Checks>;
}

interface Seen {
  readonly role: string;
  readonly term: Term;
  readonly commitIndex: LogIndex;
  readonly lastIndex: LogIndex;
}

const NOTHING: Seen = { role: '', term: 0, commitIndex: 0, lastIndex: 0 };

export class CommitWatch {
  readonly #deps: CommitWatchDeps;
  readonly #entries = new Map<LogIndex, Map<Term, Entry>>();
  /** Entries that a leader has appended in its term, including those that it has not given to its disk yet. */
  readonly #proposed = new Map<ObservedMachine, Map<LogIndex, Term>>();
  readonly #lastSeen = new Map<ObservedMachine, Seen>();
  readonly #committedAtMs = new Map<LogIndex, number>();
  /** By term: the time at which its leader appended, and therefore stamped, each index. */
  readonly #appendedAtMs = new Map<Term, Map<LogIndex, number>>();

  #machines: readonly Machine[] = [];

  constructor(deps: CommitWatchDeps) {
    this.#deps = deps;
  }

  /** In virtual time. Undefined: not committed. */
  committedAtMs(index: LogIndex): number | undefined {
    return this.#committedAtMs.get(index);
  }

  /**
   * The voters of the last committed configuration entry. Undefined: there was none, because the first configuration is not an
   * entry.
   */
  get voters(): ReadonlySet<MemberId> | undefined {
    const { all } = this.#deps.committed;
    for (let at = all.length - 1; at >= 0; at--) {
      const payload = all[at]?.entry.payload;
      if (payload?.kind === 'configuration') return new Set(payload.configuration.voters.map(({ id }) => id));
    }
    return undefined;
  }

  /** The hooks that this class needs. They must run before those of the invariants. */
  get checks(): Required<Checks> {
    const { checks } = this.#deps;
    return {
      ...checks,
      written: (machine, batch) => {
        for (const entry of batch.entries) this.#remember(entry);
        checks.written(machine, batch);
      },
      sent: (machine, to, item) => {
        if (item.kind === 'message' && item.message.kind === 'appendRequest') {
          const proposed = this.#proposed.get(machine) ?? new Map<LogIndex, Term>();
          this.#proposed.set(machine, proposed);
          for (const entry of item.message.entries) {
            this.#remember(entry);
            proposed.set(entry.index, entry.term);
          }
        }
        checks.sent(machine, to, item);
      },
      applied: (machine, index, digest) => {
        // A process that continues after a pause may commit an entry and apply it within one event.
        this.#lookAt(this.#machines.filter((each) => each === machine));
        checks.applied(machine, index, digest);
      },
    };
  }

  /** Called after every event. */
  look(machines: readonly Machine[]): void {
    this.#machines = machines;
    this.#lookAt(machines);
  }

  #lookAt(machines: readonly Machine[]): void {
    const { committed, checks, trace } = this.#deps;
    for (const machine of machines) {
      const { core } = machine;
      if (core === undefined) {
        if (this.#lastSeen.delete(machine)) this.#proposed.delete(machine);
        continue;
      }
      const { role, term, commitIndex, lastIndex } = core;
      const last = this.#lastSeen.get(machine) ?? NOTHING;
      const isAsBefore =
        last.role === role &&
        last.term === term &&
        last.commitIndex === commitIndex &&
        last.lastIndex === lastIndex;
      // This is the usual case, because most events concern only one machine.
      if (isAsBefore && commitIndex <= committed.lastIndex) continue;
      if (last.role !== role || last.term !== term) {
        trace.write(machine.host, () => `${role} in term ${term}`);
        if (role !== 'leader') this.#proposed.delete(machine);
        checks.role(machine, role, term);
      }
      if (commitIndex !== last.commitIndex) checks.commitMoved(machine, last.commitIndex, commitIndex);
      if (role === 'leader') {
        const isNew = last.role !== role || last.term !== term;
        if (isNew || lastIndex > last.lastIndex)
          this.#appended(term, isNew ? commitIndex : last.lastIndex, lastIndex);
      }
      this.#lastSeen.set(machine, { role, term, commitIndex, lastIndex });
      while (committed.lastIndex < commitIndex && this.#commitNext(machine));
    }
  }

  #appended(term: Term, after: LogIndex, upTo: LogIndex): void {
    const appended = this.#appendedAtMs.get(term) ?? new Map<LogIndex, number>();
    this.#appendedAtMs.set(term, appended);
    for (let index = after + 1; index <= upTo; index++) {
      if (!appended.has(index)) appended.set(index, this.#deps.scheduler.nowMs);
    }
  }

  #commitNext(machine: Machine): boolean {
    const { committed, scheduler, trace, checks } = this.#deps;
    const index = committed.lastIndex + 1;
    const term = this.#proposed.get(machine)?.get(index) ?? machine.written.termAt(index);
    const entry = term === undefined ? undefined : this.#entries.get(index)?.get(term);
    // The entry becomes known shortly afterwards, when it is given to a disk.
    if (entry === undefined) return false;
    this.#committedAtMs.set(index, scheduler.nowMs);
    const appendedMs = this.#appendedAtMs.get(entry.term)?.get(index) ?? scheduler.nowMs;
    const made = committed.append(entry, appendedMs);
    trace.write('world', () => {
      const what = made.command?.envelope.command;
      return `commits ${index} of term ${entry.term}: ${what === undefined ? entry.payload.kind : JSON.stringify(what)}`;
    });
    checks.committed(machine, made);
    return true;
  }

  #remember(entry: Entry): void {
    const terms = this.#entries.get(entry.index) ?? new Map<Term, Entry>();
    this.#entries.set(entry.index, terms);
    if (terms.has(entry.term)) return;
    terms.set(entry.term, entry);
    // `look` misses the entries of a leader that fails in the event in which it has appended and sent them.
    this.#appended(entry.term, entry.index - 1, entry.index);
  }
}
