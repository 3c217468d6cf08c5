/**
 * C1, C6, and all derived data in the catalog. They are recomputed from the stream records, regularly and at the end of the
 * run.
 */
import { checkInvariants } from '../../support/catalog/invariants.js';
import type { Invariant } from '../observer.js';

/** The whole state is checked after this many changes. */
const EVERY = 16;

export const catalogIntegrity: Invariant = {
  name: 'the catalog agrees with itself',
  source: 'C1, C6',
  watch: ({ committed }, fail) => {
    let changes = 0;
    const check = (): void => {
      const violations = checkInvariants(committed.entries());
      if (violations.length > 0) fail(`after entry ${committed.lastIndex}: ${violations.join('; ')}`);
    };
    return {
      committed: (_machine, { after }) => {
        if (after === undefined) return;
        changes += 1;
        if (changes % EVERY === 0) check();
      },
      end: check,
    };
  },
};
