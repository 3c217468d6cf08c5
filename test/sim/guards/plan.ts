/** What the seed determines about a guarded world before it begins. */
import { RECEIPT_RETENTION_MS_DEFAULT } from '../../../src/service/catalog/limits.js';
import type { Policy } from '../../../src/service/catalog/types.js';
import { type FaultKind, type Plan, planOf } from '../plan.js';
import { Prng } from '../prng.js';

export interface GuardedPlan extends Plan {
  /** Undefined: the run begins without one. An admin may set one later. */
  readonly policy: Policy | undefined;
  /** The cluster is lost, and a new one continues from an earlier backup. */
  readonly restores: boolean;
  /** The leader makes backups, and removes old ones. Undefined: it makes none. */
  readonly backups: { readonly everyMs: number; readonly keepCount: number } | undefined;
  /** Writers leave unfinished uploads. `only`: they finish none, so that no object shows that a prefix is in use. */
  readonly uploads: 'none' | 'some' | 'only';
  /** Principals try to adopt folders that are no residue. */
  readonly hasOccupiedFolders: boolean;
  /** The run begins with the faults of `failed-sync.ts`. */
  readonly failsSync: boolean;
  /** Principals mostly leave out the incarnation, as people do. */
  readonly callsByName: boolean;
  /** With a restore, a stream is undeleted after the backup. Without one, owners copy purged streams back. */
  readonly recovers: boolean;
  /** The run ends with long grace periods that admins cut short. `restore`: one of them after the backup that is restored. */
  readonly endsGrace: 'never' | 'calls' | 'restore';
}

/** Share of the seeds that are guarded worlds. */
const GUARDED_SHARE = 1 / 5;

/** Faults that need no operator. The other worlds have those that do. */
const FAULTS: readonly FaultKind[] = [
  'crash',
  'power loss',
  'pause',
  'partition',
  'leader cut off',
  'young leader',
  'lossy network',
  'transfer',
  'throttled store',
  'faulty store',
];

/** Longer than the fence of a prefix, so that a backup can contain a sweep that is still to come when the prefix is reused. */
const SWEEP_AFTER_REUSE_MS = 110_000;

export function isGuardedSeed(seed: number): boolean {
  return new Prng(seed).fork('guarded').chance(GUARDED_SHARE);
}

export function guardedPlanOf(seed: number): GuardedPlan {
  const random = new Prng(seed).fork('guarded plan');
  const restores = random.chance(0.35);
  return {
    ...planOf(seed, false),
    voters: 3,
    spares: 0,
    tickMs: 200,
    electionTicks: 10,
    wrongClock: false,
    // Late requests to the store must land before the restore, or be refused for their age.
    encore: false,
    faults: random.shuffle(FAULTS).slice(0, random.between(0, 3)),
    faultEveryMs: random.pick([1_500, 4_000]),
    safetyMs: random.between(6, 12) * 1_000,
    thinkMs: random.pick([300, 600]),
    diskSyncMs: random.pick([0.5, 3]),
    versioning: random.pick(['never', 'never', 'enabled']),
    ownPrefixes: restores || random.chance(0.5),
    sweepAfterMs: restores ? [SWEEP_AFTER_REUSE_MS] : [1_500, 5_000],
    policy: random.chance(0.75) ? drawPolicy(random) : undefined,
    restores,
    ...extrasOf(seed, restores),
  };
}

/** Each of them makes a run longer. Only some worlds therefore have it. */
function extrasOf(
  seed: number,
  restores: boolean,
): Pick<
  GuardedPlan,
  'backups' | 'uploads' | 'hasOccupiedFolders' | 'failsSync' | 'callsByName' | 'recovers' | 'endsGrace'
> {
  const random = new Prng(seed).fork('guarded extras');
  // A run with a restore lasts minutes.
  const backups = { everyMs: restores ? 12_000 : 1_500, keepCount: random.between(1, 3) };
  return {
    backups: random.chance(0.2) ? backups : undefined,
    uploads: random.chance(0.25) ? random.pick(['some', 'only']) : 'none',
    hasOccupiedFolders: random.chance(0.2),
    failsSync: random.chance(0.05),
    callsByName: random.chance(0.4),
    recovers: random.chance(0.3),
    endsGrace: restores || random.chance(0.6) ? 'never' : random.pick(['calls', 'calls', 'restore']),
  };
}

export function drawPolicy(random: Prng): Policy {
  const minGracePeriodMs = random.pick([0, 1_000, 2_500]);
  return {
    minGracePeriodMs,
    defaultGracePeriodMs: minGracePeriodMs + random.pick([0, 1_500]),
    purgesPerHourMax: random.chance(0.8) ? random.pick([0, 1, 3, 6]) : undefined,
    receiptRetentionMs: RECEIPT_RETENTION_MS_DEFAULT,
  };
}
