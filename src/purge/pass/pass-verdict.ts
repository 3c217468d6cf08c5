/** Decides after each pass whether the deletion of a part is complete, continues, or has failed. Pure. */

/** Passes in one attempt. */
export const PASSES_MAX = 20;

export interface PassFacts {
  /** Counted from 1. */
  readonly number: number;
  readonly found: number;
  /** The keys of `found` that the store reported as deleted. */
  readonly deleted: number;
  /** The keys of `found` that fail until an operator acts. */
  readonly blocked: number;
  /** The listing covered the whole prefix in one sequence of pages. */
  readonly isWhole: boolean;
  /** False: the pass before this one had a whole listing, and this one found neither fewer keys nor other old ones. */
  readonly madeProgress: boolean;
}

export type PassVerdict =
  /** A whole listing showed no key. */
  | 'empty'
  /** The store confirmed every key, and the caller trusts it. */
  | 'confirmed'
  | 'again'
  | 'blocked'
  | 'retry-later';

export function verdictOf(pass: PassFacts, trustAnswers: boolean): PassVerdict {
  if (pass.found === 0 && pass.isWhole) return 'empty';
  if (trustAnswers && pass.deleted === pass.found) return 'confirmed';
  if (pass.blocked > 0 && (pass.blocked === pass.found || !pass.madeProgress)) return 'blocked';
  if (!pass.madeProgress || pass.number === PASSES_MAX) return 'retry-later';
  return 'again';
}
