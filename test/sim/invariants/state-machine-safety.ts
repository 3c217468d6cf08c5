/**
 * All nodes apply the same entry at an index (Raft paper, figure 3), with the same effects at any time and on any machine (C3).
 * The applied index is never stored without these effects (C4). Therefore, after every batch and restart, the digest of a
 * node's state must equal that of the reference history at the same index.
 */
import type { Invariant, ObservedMachine } from '../observer.js';

export const stateMachineSafety: Invariant = {
  name: 'state machine safety',
  source: 'Raft paper, figure 3; C3, C4',
  watch: ({ committed }, fail) => {
    const compare = (
      { member, host }: ObservedMachine,
      index: number,
      digest: string,
      when: string,
    ): void => {
      if (index === committed.start) return;
      const truth = committed.at(index);
      if (truth === undefined) fail(`member ${member} ${when} entry ${index}, which no member has committed`);
      else if (truth.digest !== digest) {
        fail(
          `${host} ${when} entry ${index}: its state has digest ${digest}, that of the history ${truth.digest}`,
        );
      }
    };
    return {
      applied: (machine, index, digest) => {
        compare(machine, index, digest, 'has applied');
        const truth = committed.at(index);
        if (truth !== undefined && !machine.durable.has(index, truth.entry.term)) {
          fail(
            `member ${machine.member} applies entry ${index} with a term that differs from the committed one`,
          );
        }
      },
      opened: (machine, { appliedIndex, digest }) => {
        compare(machine, appliedIndex, digest, 'came back having applied');
      },
    };
  },
};
