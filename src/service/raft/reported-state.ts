/**
 * What the driver knows already, and therefore what the next batch of effects has to report: the hard state, the role, and the
 * committed entries. Separate from the state itself, which knows nothing of batches.
 */
import { assert } from '../../shared/assert.js';
import { ByteWindow } from './byte-window.js';
import { sizeBytesOf } from './log.js';
import type { RaftState } from './state.js';
import type { Entry, HardState, LogIndex, RoleChange } from './types.js';

const NO_ENTRIES: readonly Entry[] = Object.freeze([]);

export class ReportedState {
  readonly #state: RaftState;
  /** The hard state that the last batch of effects returned, or the one found at the start. */
  #hardState: HardState;
  #role: RoleChange;
  #appliedIndex: LogIndex;
  /** The last entry that a batch returned in `committed`. */
  #handedOutIndex: LogIndex;
  readonly #beingApplied = new ByteWindow();

  constructor(state: RaftState, hardState: HardState, appliedIndex: LogIndex) {
    this.#state = state;
    this.#hardState = hardState;
    this.#role = this.#currentRole();
    this.#appliedIndex = appliedIndex;
    this.#handedOutIndex = appliedIndex;
  }

  get appliedIndex(): LogIndex {
    return this.#appliedIndex;
  }

  get isAnythingDue(): boolean {
    return this.#isHardStateDue || this.#isRoleDue || this.#canHandOut;
  }

  get #isHardStateDue(): boolean {
    return this.#hardState.term !== this.#state.term || this.#hardState.votedFor !== this.#state.votedFor;
  }

  /**
   * The commit index is only a hint. It is written together with entries or a vote, and never causes a write itself.
   */
  takeHardState(options: { readonly hasEntries: boolean }): HardState | undefined {
    const { term, votedFor, commitIndex } = this.#state;
    const rides = options.hasEntries && commitIndex !== this.#hardState.commitIndex;
    if (!this.#isHardStateDue && !rides) return undefined;
    this.#hardState = { term, votedFor, commitIndex };
    return this.#hardState;
  }

  get #isRoleDue(): boolean {
    const { role, term, leader } = this.#role;
    const state = this.#state;
    return term !== state.term || leader !== state.leader || role !== state.publicRole;
  }

  takeRoleChange(): RoleChange | undefined {
    if (!this.#isRoleDue) return undefined;
    this.#role = this.#currentRole();
    return this.#role;
  }

  #currentRole(): RoleChange {
    const { publicRole, term, leader } = this.#state;
    return { role: publicRole, term, leader };
  }

  /** R19: never beyond what is durable here. Otherwise the catalog could be ahead of its own log after a crash. */
  get #committedHere(): LogIndex {
    return Math.min(this.#state.commitIndex, this.#state.log.persistedIndex);
  }

  get #canHandOut(): boolean {
    return (
      this.#handedOutIndex < this.#committedHere &&
      this.#beingApplied.bytes < this.#state.config.maxApplyingBytes
    );
  }

  /** R19: in order and each entry once, as long as the entries not yet applied stay within the limit. */
  takeCommitted(): readonly Entry[] {
    if (!this.#canHandOut) return NO_ENTRIES;
    const { log, config } = this.#state;
    const budget = config.maxApplyingBytes - this.#beingApplied.bytes;
    const entries = log.slice(this.#handedOutIndex + 1, this.#committedHere + 1, budget);
    this.#handedOutIndex += entries.length;
    this.#beingApplied.add(this.#handedOutIndex, sizeBytesOf(entries));
    return entries;
  }

  applied(index: LogIndex): void {
    assert(
      index <= this.#handedOutIndex,
      () => `applied ${index}, but only up to ${this.#handedOutIndex} was handed out`,
    );
    this.#appliedIndex = Math.max(this.#appliedIndex, index);
    this.#beingApplied.release(index);
  }

  /** A snapshot has replaced everything up to here. */
  skipTo(index: LogIndex): void {
    this.#appliedIndex = index;
    this.#handedOutIndex = index;
    this.#beingApplied.clear();
  }
}
