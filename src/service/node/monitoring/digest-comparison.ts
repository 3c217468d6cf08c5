/**
 * Compares, on the leader, the digests that members report with its own (S7). It does no I/O and has no clock;
 * `digest-monitor.ts` acts on the results.
 *
 * In the data corruption of etcd 3.5 (postmortem of 2022) the checks passed although the data differed. Hence these rules:
 * - Only digests of the same index are compared.
 * - A missing report, or an index that this node no longer remembers, is neither an agreement nor a difference.
 * - A difference is remembered for the rest of the term, whatever is reported afterwards.
 * - A majority of the voters decides which state is wrong, never the role of leader. Without a majority it is undecided.
 */
import type { LogIndex, MemberId } from '../../raft/types.js';
import { keepNewest } from '../../../shared/bounded-map.js';
import type { DigestHistory } from './digest-history.js';
import type { StateDigest } from '../../catalog/digest.js';

export interface DigestMismatch {
  readonly member: MemberId;
  /** The index at which the difference was seen; the first one may be earlier. */
  readonly index: LogIndex;
  readonly theirs: string;
  readonly ours: string;
}

/** Which side differs from the majority. */
export type DigestVerdict = 'member' | 'leader' | 'undecided';

export interface DigestDifference {
  readonly kind: 'different';
  /** At the index that was just compared. */
  readonly mismatch: DigestMismatch;
  readonly verdict: DigestVerdict;
  /** Number of voters known to have the leader's state at that index, including the leader. */
  readonly agreeing: number;
  readonly voters: number;
  /** This is the first difference of the member, or the verdict has changed. */
  readonly isNewVerdict: boolean;
}

export type DigestAnswer = { readonly kind: 'equal' } | { readonly kind: 'notComparable' } | DigestDifference;

interface Differing {
  /** The latest reports that differed. They show which voters agree with each other. */
  readonly reported: Map<LogIndex, string>;
  verdict: DigestVerdict | undefined;
}

/** More than one report contains, so that the reports of two members have an index in common. */
const REPORTS_KEPT = 16;

export class DigestComparison {
  readonly #self: MemberId;
  readonly #history: DigestHistory;
  readonly #equalUpTo = new Map<MemberId, LogIndex>();
  readonly #differing = new Map<MemberId, Differing>();

  constructor(self: MemberId, history: DigestHistory) {
    this.#self = self;
    this.#history = history;
  }

  /** A term begins or ends. Earlier findings belong to the previous term. */
  reset(): void {
    this.#equalUpTo.clear();
    this.#differing.clear();
  }

  /** Forgets removed members, so that the configuration bounds the memory used here. */
  retain(members: ReadonlySet<MemberId>): void {
    for (const id of this.#equalUpTo.keys()) if (!members.has(id)) this.#equalUpTo.delete(id);
    for (const id of this.#differing.keys()) if (!members.has(id)) this.#differing.delete(id);
  }

  /** The highest index at which the member's state was equal to this node's. Undefined: none in this term. */
  equalUpTo(member: MemberId): LogIndex | undefined {
    return this.#equalUpTo.get(member);
  }

  /** A member differs, and no majority has shown yet which state is right. */
  get isUndecided(): boolean {
    for (const { verdict } of this.#differing.values()) if (verdict === 'undecided') return true;
    return false;
  }

  compare(member: MemberId, reported: StateDigest, voters: readonly MemberId[]): DigestAnswer {
    const { index, digest } = reported;
    const ours = this.#history.at(index);
    if (ours === undefined) return { kind: 'notComparable' };
    if (ours === digest) {
      this.#equalUpTo.set(member, Math.max(index, this.equalUpTo(member) ?? index));
      return { kind: 'equal' };
    }
    return this.#differs({ member, index, theirs: digest, ours }, voters);
  }

  #differs(mismatch: DigestMismatch, voters: readonly MemberId[]): DigestDifference {
    const { member, index, theirs } = mismatch;
    const known = this.#differing.get(member);
    const differing: Differing = known ?? { reported: new Map(), verdict: undefined };
    this.#differing.set(member, differing);
    const { reported } = differing;
    reported.set(index, theirs);
    keepNewest(reported, REPORTS_KEPT);
    const majority = Math.floor(voters.length / 2) + 1;
    // Two members that are equal at a later index are also equal at this one, because the digest is cumulative.
    const agreeing = voters.filter((id) => id === this.#self || (this.equalUpTo(id) ?? 0) >= index).length;
    const against = voters.filter((id) => this.#differing.get(id)?.reported.get(index) === theirs).length;
    const found = agreeing >= majority ? 'member' : against >= majority ? 'leader' : 'undecided';
    // A decision at one index stays valid. At another index there may only be fewer reports so far.
    const verdict = found === 'undecided' ? (differing.verdict ?? found) : found;
    const isNewVerdict = differing.verdict !== verdict;
    differing.verdict = verdict;
    return { kind: 'different', mismatch, verdict, agreeing, voters: voters.length, isNewVerdict };
  }
}
