/**
 * Nothing is deleted too early. When the bucket executes a delete, the key must not belong to a stream that is ACTIVE, that can
 * still be undeleted, or that has not drained yet. When the purger sends the request, the stream must be PURGING in the state
 * that this node has applied (P1), or PURGED and swept again (P8). A sweep's request must expire before the prefix can be reused (P11).
 */
import { lifecycleStateOf, type LifecycleState } from '../../../src/service/catalog/lifecycle.js';
import { TIME_MS_MAX } from '../../../src/service/catalog/limits.js';
import type { StreamRecord } from '../../../src/service/catalog/types.js';
import type { Invariant } from '../observer.js';

const DYING: ReadonlySet<LifecycleState> = new Set<LifecycleState>(['PURGING', 'PURGED']);
const LIVING: ReadonlySet<LifecycleState> = new Set<LifecycleState>(['ACTIVE', 'DELETED', 'DRAINING']);

export const noEarlyDelete: Invariant = {
  name: 'nothing is deleted too early',
  source: 'P1',
  watch: (world, fail) => ({
    deleteSent: ({ machine, targets, expiresAtMs }) => {
      // Includes forgotten streams. A deposed leader may not know yet that they were forgotten. Other rules stop it (P2, P11).
      const { incarnations } = world.committed;
      for (const { key } of targets) {
        const owners = ownersOf(incarnations, key);
        const purging = owners.some(({ incarnation }) =>
          DYING.has(lifecycleStateOf(machine.appliedStream(incarnation))),
        );
        if (!purging) {
          fail(
            `member ${machine.member} sends a delete of ${key}, and has not applied a beginPurge for its stream`,
          );
        } else if (
          !owners.some(({ incarnation }) => keepsPrefixUntil(machine.appliedStream(incarnation), expiresAtMs))
        ) {
          fail(`member ${machine.member} sends a delete of ${key} that outlives the fence of its prefix`);
        }
      }
    },
    deleteApplied: (keys) => {
      const { streams } = world.committed;
      for (const key of keys) {
        const living = ownersOf(streams, key).find((stream) => LIVING.has(lifecycleStateOf(stream)));
        if (living !== undefined) {
          fail(
            `the bucket deletes ${key} of stream ${living.name} (${living.incarnation}), which is ${lifecycleStateOf(living)}`,
          );
        }
      }
    },
  }),
};

function keepsPrefixUntil(stream: StreamRecord | undefined, timeMs: number): boolean {
  return stream?.state === 'PURGING' || (stream?.reusableAfterMs ?? 0) >= Math.min(timeMs, TIME_MS_MAX);
}

function ownersOf(streams: ReadonlyMap<number, StreamRecord>, key: string): readonly StreamRecord[] {
  return [...streams.values()].filter(({ prefix }) => key.startsWith(prefix));
}
