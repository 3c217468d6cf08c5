/**
 * P4: PURGED is proposed only after complete, empty listings that began after the last delete. If a new incarnation began without the
 * catalog, the listings may contain its objects, but no older ones (P12).
 */
import type { Invariant } from '../observer.js';

export const emptyBeforePurged: Invariant = {
  name: 'an empty listing before PURGED',
  source: 'P4',
  watch: ({ bucket }, fail) => ({
    proposedByPurger: ({ machine, command, provenEmpty }) => {
      if (command.kind !== 'markPurged') return;
      const { objects, versions, uploads, butNewIncarnation } = provenEmpty;
      const proven = bucket.versioning === 'never' ? objects || versions : versions;
      if ((proven && uploads) || butNewIncarnation) return;
      fail(
        `member ${machine.member} proposes PURGED for ${command.incarnation}; empty listings since its last delete: ` +
          `objects ${objects}, versions ${versions}, uploads ${uploads}`,
      );
    },
  }),
};
