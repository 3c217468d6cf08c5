/** The reasons in docs/operating/troubleshooting.md for which an alarm may outlast the faults of a world. Every other alarm must end. */
import { readGuards } from '../../src/service/catalog/guards/state.js';
import { readSummary } from '../../src/service/catalog/queries.js';
import type { StreamRecord } from '../../src/service/catalog/types.js';
import type { Stream } from '../../src/client/index.js';
import type { AlarmView } from '../../src/service/node/api/alarm.js';
import { quorumSize } from '../../src/service/raft/quorum.js';
import type { Machine } from './machine.js';
import type { SimulatedBucket } from './object-store.js';

export interface Circumstances {
  readonly leader: Machine;
  readonly voters: readonly Machine[];
  readonly machines: readonly Machine[];
  readonly bucket: SimulatedBucket;
  /** The member is dead, paused or cut off from the leader. */
  readonly isAway: (member: number | undefined) => boolean;
}

export type Reasons = Partial<
  Record<AlarmView['kind'], (circumstances: Circumstances, alarm: AlarmView) => boolean>
>;

/** The alarm needs half a second, and the measurement has an error. */
const WRONG_CLOCK_MS = 400;

const IN_EVERY_WORLD: Reasons = {
  // These two end ten minutes after their last cause, which is longer than a world waits.
  RESTART_LOOP: () => true,
  FREQUENT_ELECTIONS: ({ leader }) => leader.core!.term > 5,
  MEMBER_UNREACHABLE: ({ isAway }, { memberId }) => isAway(memberId),
  NO_FAULT_TOLERANCE: ({ voters, isAway }) =>
    voters.filter(({ member }) => !isAway(member)).length <= quorumSize(voters.length),
  CLOCK_OFFSET: ({ machines, bucket, isAway }, { memberId }) => {
    // The leader keeps its last measurement of a member until that member returns or is removed.
    const absent = machines.find(({ member }) => member === memberId && isAway(member));
    const clusterErrorMs = Math.max(...machines.map(({ clock }) => clock.errorMs));
    if (absent !== undefined && absent.clock.shownErrorMsMax + clusterErrorMs > WRONG_CLOCK_MS) return true;
    const timesMs = [bucket.wallMs(), ...machines.map(({ clock }) => clock.wallMs)];
    return Math.max(...timesMs) - Math.min(...timesMs) > WRONG_CLOCK_MS;
  },
  COMMITTED_TIME_AHEAD: ({ leader, bucket }) => summaryOf(leader).committedTimeMs > bucket.wallMs(),
};

/** These are reminders, which end an hour or a day after the purge. Parseable creates a purged stream again for any event. */
export const BESIDE_PARSEABLE: Reasons = {
  STREAM_REBORN: () => true,
  HOT_TIER_REMAINS: () => true,
  // The simulated nodes have no retention, and their helper therefore confirms no hold.
  RETENTION_NOT_SUSPENDED: ({ leader }) => readGuards(leader.storage!.catalog).heldStreams > 0,
};

/** For worlds whose people may leave a deleted stream undecided, or all purges paused. */
export const UNDECIDED_DELETES: Reasons = {
  PURGE_BLOCKED: hasDeletedStream,
  PURGES_AWAIT_APPROVAL: hasDeletedStream,
  GRACE_PERIOD_SHORT: hasDeletedStream,
  GRACE_PERIOD_RAISED: hasDeletedStream,
  PURGES_STOPPED: ({ leader }) => summaryOf(leader).purgesPaused,
};

/** A known limit: the helper serves one tenant, so the purges of another wait for ever. The alarm must be about these alone. */
export function unservedTenants(
  streams: () => Iterable<Pick<StreamRecord, 'tenant' | 'name' | 'state'>>,
  servedTenant: string,
): Reasons {
  return {
    PURGE_OVERDUE: (_circumstances, { message }) => {
      const unserved = [...streams()]
        .filter(
          ({ tenant, state }) => tenant !== servedTenant && (state === 'DELETED' || state === 'PURGING'),
        )
        .map(({ tenant, name }) => `the purge of ${tenant}/${name}`);
      const named: readonly string[] = message.match(/the (?:purge|sweep) of .+?(?= has )/g) ?? [];
      const unnamed = Number(/; and (\d+) more$/.exec(message)?.[1] ?? 0);
      const others = unserved.filter((work) => !named.includes(work));
      return named.length > 0 && named.every((work) => unserved.includes(work)) && unnamed <= others.length;
    },
  };
}

/** A purge that was held while it was blocked is not tried again, and therefore keeps its alarm. No other purge may be blocked. */
export function blockedWhileHeld(held: readonly Pick<Stream, 'incarnation'>[]): Reasons {
  return {
    PURGE_BLOCKED: ({ leader }) => {
      const { length } = held.filter(
        ({ incarnation }) => leader.appliedStream(incarnation)?.purge.phase === 'BLOCKED',
      );
      return (
        length > 0 && length === summaryOf(leader).purges.BLOCKED && leader.purgeStatus?.blockedChecks === 0
      );
    },
  };
}

export function reasonToStay(alarm: AlarmView, circumstances: Circumstances, inThisWorld: Reasons): boolean {
  return [IN_EVERY_WORLD, inThisWorld].some((reasons) => reasons[alarm.kind]?.(circumstances, alarm));
}

function hasDeletedStream({ leader }: Circumstances): boolean {
  const { DELETED, PURGING } = summaryOf(leader).streams;
  return DELETED + PURGING > 0;
}

function summaryOf({ storage }: Machine) {
  return readSummary(storage!.catalog);
}
