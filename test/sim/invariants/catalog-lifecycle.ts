/**
 * C2 and C5, for every committed entry. An incarnation goes through its states in order and skips none. The only way back is
 * undelete from DELETED. Its drain is the point of no return and begins at the committed deadline or later, and no failover
 * changes that deadline.
 */
import { lifecycleStateOf, type LifecycleState } from '../../../src/catalog/lifecycle.js';
import type { Invariant } from '../observer.js';

const ALLOWED: Readonly<Record<LifecycleState, readonly LifecycleState[]>> = {
  ABSENT: [],
  ACTIVE: ['ACTIVE', 'DELETED'],
  DELETED: ['DELETED', 'ACTIVE', 'DRAINING'],
  DRAINING: ['DRAINING', 'PURGING'],
  PURGING: ['PURGING', 'PURGED'],
  PURGED: ['PURGED'],
};

export const catalogLifecycle: Invariant = {
  name: 'an incarnation only goes forward',
  source: 'C2, C5',
  watch: (_world, fail) => ({
    committed: (_machine, { entry, before, after, command }) => {
      if (after === undefined) return;
      if (before === undefined) {
        if (after.incarnation !== entry.index || after.state !== 'ACTIVE') {
          fail(`entry ${entry.index} makes incarnation ${after.incarnation} in state ${after.state}`);
        }
        return;
      }
      const was = lifecycleStateOf(before);
      const is = lifecycleStateOf(after);
      if (!ALLOWED[was].includes(is)) {
        fail(`entry ${entry.index} takes incarnation ${after.incarnation} from ${was} to ${is}`);
      }
      const wasWaiting = before.state === 'DELETED' && after.state !== 'ACTIVE';
      if (wasWaiting && after.purgeAfterMs !== before.purgeAfterMs) {
        fail(`entry ${entry.index} moves the purge deadline of incarnation ${after.incarnation}`);
      }
      if (was === 'DELETED' && is === 'DRAINING') {
        const stampMs = command?.envelope.stampMs ?? 0;
        if (stampMs < before.purgeAfterMs!) {
          fail(
            `entry ${entry.index} begins a drain at ${stampMs}, which was to wait until ${before.purgeAfterMs}`,
          );
        }
      }
    },
  }),
};
