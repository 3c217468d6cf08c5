/**
 * Calls many invariants as one observer. A violation is never thrown through the code under test, because that would treat it
 * as an error of its disk or store. Instead the first violation is kept, and ends the run after the current event.
 */
import type { Checks, Invariant, ObservedWorld } from './observer.js';
import { Violation } from './violation.js';

const HOOKS = [
  'opened',
  'written',
  'persisted',
  'applied',
  'role',
  'commitMoved',
  'committed',
  'sent',
  'deleteSent',
  'deleteAnswered',
  'uploadAborted',
  'deleteApplied',
  'proposedByPurger',
  'guardAdmits',
  'fileDone',
  'sessionRefused',
  'uploadApplied',
  'end',
] as const satisfies readonly (keyof Checks)[];

export function dispatch(
  invariants: readonly Invariant[],
  world: ObservedWorld,
  violated: (violation: Violation) => void,
): Required<Checks> {
  const watchers = invariants.map(({ name, watch }) =>
    watch(world, (facts) => {
      throw new Violation(name, facts);
    }),
  );
  const checks: Partial<Record<keyof Checks, (...seen: never[]) => void>> = {};
  for (const hook of HOOKS) {
    const interested = watchers.flatMap((watcher) => watcher[hook] ?? []) as ((...seen: never[]) => void)[];
    // No hook has more than three arguments. Rest parameters would cost more than most of the called functions.
    checks[hook] = (first, second, third) => {
      try {
        for (const see of interested) see(first, second, third);
      } catch (error) {
        if (!(error instanceof Violation)) throw error;
        violated(error);
      }
    };
  }
  return checks as Required<Checks>;
}
