/**
 * P3: a drain is proposed only for a stream that is DELETED in the state of the proposing node, and a purge only for a stream
 * that drains there. `catalog-lifecycle.ts` checks when a drain may begin, and `model-conformance.ts` checks whom a purge waits
 * for.
 */
import { lifecycleStateOf, type LifecycleState } from '../../../src/service/catalog/lifecycle.js';
import type { Invariant } from '../observer.js';

/** For each command: the state in which it has an effect, and the states in which a repeated one can arrive. */
const ALLOWED: Readonly<Record<string, readonly LifecycleState[]>> = {
  beginDrain: ['DELETED', 'DRAINING', 'PURGING'],
  beginPurge: ['DRAINING', 'PURGING'],
  // Only older logs contain this command. No purger proposes it.
  beginPurgeUndrained: [],
};

export const beginAfterDeadline: Invariant = {
  name: 'no purge before its time',
  source: 'P3',
  watch: (_world, fail) => ({
    proposedByPurger: ({ machine, command }) => {
      const allowed = ALLOWED[command.kind];
      if (allowed === undefined || !('incarnation' in command)) return;
      const state = lifecycleStateOf(machine.appliedStream(command.incarnation!));
      if (state === 'ABSENT' || allowed.includes(state)) return;
      fail(`member ${machine.member} proposes ${command.kind} of ${command.incarnation}, which is ${state}`);
    },
  }),
};
