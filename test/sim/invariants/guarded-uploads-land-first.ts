/**
 * P3: an upload that `guard` has allowed appears in the bucket before the purge of its stream begins, or never. The sweeps
 * would also remove a late object, but the barrier must make them unnecessary.
 */
import { lifecycleStateOf } from '../../../src/service/catalog/lifecycle.js';
import type { Incarnation } from '../../../src/service/catalog/types.js';
import type { Invariant } from '../observer.js';

export const guardedUploadsLandFirst: Invariant = {
  name: 'a guarded upload lands before its purge begins',
  source: 'P3',
  watch: ({ committed }, fail) => {
    const admitted = new Map<string, Incarnation>();
    return {
      guardAdmits: ({ key, incarnation }) => {
        admitted.set(key, incarnation);
      },
      uploadApplied: (key) => {
        const incarnation = admitted.get(key);
        if (incarnation === undefined) return;
        const state = lifecycleStateOf(committed.incarnations.get(incarnation));
        if (state === 'ACTIVE' || state === 'DELETED' || state === 'DRAINING') return;
        fail(`${key} of incarnation ${incarnation} appears, which is ${state}`);
      },
    };
  },
};
