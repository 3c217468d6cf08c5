/** What the seed determines about a world with Parseable's gateway before it begins. */
import { guardedPlanOf, type GuardedPlan } from '../guards/plan.js';
import { Prng } from '../prng.js';

export interface GatewayPlan extends GuardedPlan {
  readonly hasTenants: boolean;
  /** `--trust-tenant-header`. With tenants, a proxy then replaces that header by the tenant of the caller, or removes it. */
  readonly trustsTenantHeader: boolean;
  readonly gracePeriodMs: number | undefined;
  /** The share of requests to Parseable that an ingress without endpoints answers with 404, until the faults end. */
  readonly ingressFailure: number;
  /** The second gateway has an explicit `--stale-after`. */
  readonly hasStrictGateway: boolean;
  /** Follows the other faults. */
  readonly outage: OutagePlan | undefined;
  readonly lateEvent: LateEventStory | undefined;
}

/** See `late-event.ts`. */
const LATE_EVENT_STORIES = [
  'race',
  'cut off',
  'second delete',
  'missed delete',
  'earlier request',
  'discard',
  'discard in flight',
  'discard while away',
] as const;
export type LateEventStory = (typeof LATE_EVENT_STORIES)[number];

export interface OutagePlan {
  /** `cut off`: the cluster continues without the gateways. */
  readonly kind: 'no majority' | 'cut off';
  readonly lengthMs: number;
}

/** The gateway's session outlasts the first one, and expires in the second. The last one is longer than twice the fence of a prefix. */
const OUTAGES: readonly OutagePlan[] = [
  { kind: 'cut off', lengthMs: 12_000 },
  { kind: 'cut off', lengthMs: 35_000 },
  { kind: 'no majority', lengthMs: 30_000 },
  { kind: 'no majority', lengthMs: 200_000 },
];

export function gatewayPlanOf(seed: number): GatewayPlan {
  const random = new Prng(seed).fork('gateway plan');
  const hasTenants = random.chance(0.4);
  return {
    ...guardedPlanOf(seed),
    restores: false,
    policy: undefined,
    ownPrefixes: true,
    sweepAfterMs: undefined,
    hasTenants,
    trustsTenantHeader: random.chance(hasTenants ? 0.6 : 0.2),
    gracePeriodMs: random.chance(0.3) ? undefined : random.pick([0, 3_000]),
    ingressFailure: random.pick([0, 0.05, 0.2]),
    hasStrictGateway: random.chance(0.3),
    outage: random.chance(0.5) ? random.pick(OUTAGES) : undefined,
    lateEvent: random.chance(0.4) ? random.pick(LATE_EVENT_STORIES) : undefined,
  };
}
