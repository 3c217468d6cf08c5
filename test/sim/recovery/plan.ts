/** What the seed determines about a recovery world before it begins. */
import { Prng } from '../prng.js';
import { FATES, PARSEABLE_FATES, type Fate } from './fates.js';

/** How the catalog goes back in time. */
export type Cause =
  | 'restore'
  | 'stale survivor'
  | 'rollback'
  | 'lost entries'
  | 'new catalog'
  /** The cluster that the first incident has replaced runs again. */
  | 'predecessor';

/** What a rollback goes back to. */
export type Snapshot =
  | 'disks'
  /** The operator first tries an earlier snapshot, and sees the alarm. */
  | 'disks, second try'
  /** The leader wakes up as the leader, and its wall clock is set. */
  | 'memory'
  /** The same, but for a while no clock shows that time has passed. */
  | 'memory and clocks';

/** Which copy's changes the owners have asked for: none of a clone, and all of the original of a resumed VM snapshot. */
export type Twin = 'clone' | 'original';

export interface RecoveryPlan {
  readonly members: 1 | 3;
  readonly cause: Cause;
  /** Happens before the first recovery is finished. */
  readonly secondCause: Cause | undefined;
  /** Of the first incident, if that is a rollback. */
  readonly snapshot: Snapshot;
  /** One stream for each. */
  readonly fates: readonly Fate[];
  /** Of the stream of a standalone Parseable. Undefined: the world has no Parseable. */
  readonly parseableFate: Fate | undefined;
  /** The operator resumes before repeating anything. */
  readonly isHasty: boolean;
  /** The probability that the leader restarts between two steps of the operator. */
  readonly restartProbability: number;
  /** How long the place of the backups takes for one request. */
  readonly backupLatencyMs: number;
  /** After a rollback, the catalog passes the revision of the backups at once, and its leader dies. */
  readonly overtakesBackups: boolean;
  /** After a rollback, the place of the backups is down for a while. */
  readonly hidesBackups: boolean;
  /** That outage refuses only to read the backups from before it. */
  readonly refusesOnlyReads: boolean;
  /** After the recovery, a second copy of the cluster saves a backup (`twin.ts`). */
  readonly twin: Twin | undefined;
}

/** Share of the seeds that are recovery worlds. */
const RECOVERY_SHARE = 1 / 10;

const CAUSES: Readonly<Record<RecoveryPlan['members'], readonly Cause[]>> = {
  1: ['restore', 'restore', 'rollback', 'rollback', 'new catalog'],
  3: ['restore', 'stale survivor', 'rollback', 'rollback', 'lost entries', 'new catalog'],
};

export function isRecoverySeed(seed: number): boolean {
  return new Prng(seed).fork('recovery').chance(RECOVERY_SHARE);
}

export function recoveryPlanOf(seed: number): RecoveryPlan {
  const random = new Prng(seed).fork('recovery plan');
  const members = random.chance(0.4) ? 1 : 3;
  const cause = random.pick(CAUSES[members]);
  // The member that has kept the lost entries never returns, so no later incident has a survivor.
  const secondCause = random.chance(0.3)
    ? random.pick(CAUSES[cause === 'lost entries' ? 1 : members])
    : undefined;
  // After two incidents, only a person could say which incarnation of a name has data worth keeping.
  const fates = FATES.filter(({ name }) => secondCause === undefined || name !== 'created-again');
  const returning = random.fork('returning');
  const isReplaced = cause !== 'rollback' && cause !== 'lost entries';
  return {
    members,
    cause,
    secondCause: secondCause && isReplaced && returning.chance(0.4) ? 'predecessor' : secondCause,
    snapshot: returning.pick(['disks', 'disks', 'disks, second try', 'memory', 'memory and clocks']),
    fates: random.shuffle(fates).slice(0, random.between(2, 6)),
    parseableFate: random.chance(0.2) ? random.pick(PARSEABLE_FATES) : undefined,
    isHasty: random.chance(0.8),
    restartProbability: random.pick([0, 0, 0.3]),
    backupLatencyMs: random.pick([5, 200, 600]),
    overtakesBackups: random.chance(0.25),
    hidesBackups: random.chance(0.2),
    refusesOnlyReads: random.chance(0.5),
    twin:
      cause !== 'lost entries' && secondCause === undefined && random.chance(0.3)
        ? random.pick<Twin>(['clone', 'original'])
        : undefined,
  };
}
