/**
 * C2 and C5, for every committed entry. An incarnation goes through its states in order and skips none. The only way back is
 * undelete from DELETED. Its drain is the point of no return and begins at the committed deadline or later. Only the
 * extension after an outage changes that deadline. `scenes/outages.ts` demands that an ordinary election causes none.
 */
import { lifecycleStateOf, type LifecycleState } from '../../../src/service/catalog/lifecycle.js';
import { firstDeadlineOf, postponedByLeaderMs } from '../../../src/service/catalog/streams/milestones.js';
import type { StreamRecord } from '../../../src/service/catalog/types.js';
import type { Invariant } from '../observer.js';

const ALLOWED: Readonly<Record<LifecycleState, readonly LifecycleState[]>> = {
  ABSENT: [],
  ACTIVE: ['ACTIVE', 'DELETED'],
  DELETED: ['DELETED', 'ACTIVE', 'DRAINING'],
  DRAINING: ['DRAINING', 'PURGING'],
  PURGING: ['PURGING', 'PURGED'],
  PURGED: ['PURGED'],
};

/** An extension is recorded as such, and grants at most the whole grace period again. */
function isExtension(before: StreamRecord, after: StreamRecord, nowMs: number): boolean {
  const movedMs = after.purgeAfterMs! - before.purgeAfterMs!;
  return (
    movedMs > 0 &&
    movedMs === postponedByLeaderMs(after) - postponedByLeaderMs(before) &&
    after.purgeAfterMs! <= nowMs + firstDeadlineOf(before) - before.deleteTimeMs!
  );
}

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
      const stampMs = command?.envelope.stampMs ?? 0;
      if (wasWaiting && after.purgeAfterMs !== before.purgeAfterMs && !isExtension(before, after, stampMs)) {
        fail(`entry ${entry.index} moves the purge deadline of incarnation ${after.incarnation}`);
      }
      if (was === 'DELETED' && is === 'DRAINING') {
        if (stampMs < before.purgeAfterMs!) {
          fail(
            `entry ${entry.index} begins a drain at ${stampMs}, which was to wait until ${before.purgeAfterMs}`,
          );
        }
      }
    },
  }),
};
