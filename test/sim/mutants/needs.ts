/**
 * What a world needs in order to show a rare bug. A hunt passes over the seeds whose plans lack it. Unlike a recorded seed, such a
 * condition stays true when the product or the simulator changes.
 */
import { absencePlanOf, type AbsencePlan } from '../absences/plan.js';
import { gatewayPlanOf } from '../gateway/plan.js';
import { guardedPlanOf } from '../guards/plan.js';
import { planOf, type FaultKind, type Plan } from '../plan.js';
import { recoveryPlanOf } from '../recovery/plan.js';
import { storyOf } from '../scenes/world.js';

type Need = (seed: number) => boolean;

/** Drawing this many plans takes some seconds. */
const SEEDS_SKIPPED_MAX = 1_000_000;

const needsIn =
  <Drawn>(draw: (seed: number) => Drawn) =>
  (fits: (plan: Drawn) => boolean): Need =>
  (seed) =>
    fits(draw(seed));

const cluster = needsIn((seed) => planOf(seed, false));
const parseable = needsIn((seed) => planOf(seed, true).parseable!);
const guarded = needsIn(guardedPlanOf);
const gateway = needsIn(gatewayPlanOf);
const absences = needsIn(absencePlanOf);
const recovery = needsIn(recoveryPlanOf);
const scene = needsIn((seed) => storyOf(seed)[0]);

/** The world has these faults and no others, at the highest rate. */
function isStormOf({ faults, faultEveryMs }: Plan, ...kinds: FaultKind[]): boolean {
  return (
    faultEveryMs <= 200 && faults.length === kinds.length && kinds.every((kind) => faults.includes(kind))
  );
}

/** A call can then meet a purge that is still running. */
function hasLongPurges({ faults, faultEveryMs, purgePageKeys, thinkMs }: Plan): boolean {
  return faults.join() === 'throttled store' && faultEveryMs <= 1_500 && purgePageKeys <= 2 && thinkMs <= 300;
}

const beginsWith = ({ absences: [first] }: AbsencePlan, absence: string): boolean =>
  `${first?.part} ${first?.how} at ${first?.step}` === absence;

const DAMAGED_DISKS = cluster((plan) => isStormOf(plan, 'bit flip') && plan.voters === 3);
const LOST_UPLOADS = guarded((plan) => plan.restores && plan.uploads === 'only');
const HIDDEN_BACKUPS = recovery(
  (plan) => plan.cause === 'rollback' && plan.snapshot === 'disks' && plan.hidesBackups && plan.members === 3,
);
const WRONG_CLOCK = scene((title) => title.includes('clock'));
const DISCARD_WHILE_AWAY = gateway((plan) => plan.lateEvent === 'discard while away');
const PREDECESSOR = recovery((plan) => plan.secondCause === 'predecessor');
const RELEASE = absences((plan) => plan.twist === 'release');
const OLD_ANSWER = absences(
  (plan) => beginsWith(plan, 'writer frozen at deleted') && plan.gracePeriodMs > 60_000,
);

export const NEEDS: Readonly<Record<string, Need>> = {
  'vote-for-a-shorter-log': cluster((plan) => plan.faults.includes('young leader')),
  'read-without-a-round': cluster(
    (plan) => plan.faults.includes('leader cut off') && plan.faults.length <= 2,
  ),
  'snapshot-forgets-membership': cluster(
    (plan) => isStormOf(plan, 'membership') && plan.snapshotEntries <= 8 && plan.keepEntries <= 2,
  ),
  'membership-before-the-no-op': cluster(
    (plan) =>
      plan.faults.includes('membership') && plan.faults.includes('young leader') && plan.diskSyncMs >= 30,
  ),
  'unknown-outcome-told-as-failure': cluster((plan) => isStormOf(plan, 'young leader') && !plan.encore),
  'journal-record-written-once': DAMAGED_DISKS,
  'journal-copies-side-by-side': DAMAGED_DISKS,
  'journal-length-not-checked': DAMAGED_DISKS,
  // In a storm the damage comes before the journal has overwritten anything.
  'lost-log-accepted-without-proof': cluster(
    (plan) =>
      plan.faults.join() === 'bit flip' &&
      plan.faultEveryMs >= 1_500 &&
      plan.thinkMs <= 60 &&
      plan.voters >= 3,
  ),
  'chain-not-checked': DAMAGED_DISKS,
  'log-cut-before-its-effects-are-stored': cluster(
    (plan) => isStormOf(plan, 'power loss') && plan.snapshotEntries <= 8,
  ),
  'wiped-disk-votes-again': cluster((plan) => plan.faults.includes('wiped disk')),
  'unaccounted-keys-taken-as-deleted': cluster((plan) => plan.faults.includes('faulty store')),
  'unknown-upload-taken-as-settled': cluster(
    (plan) => plan.faults.includes('faulty store') && plan.sessions && plan.names === 2 && !plan.encore,
  ),
  'lease-that-is-not-sure': cluster(
    (plan) => plan.faults.join() === 'ingest node' && plan.sessions && plan.uploaders === 3 && !plan.encore,
  ),
  'old-tombstone-discards': cluster(
    (plan) =>
      plan.sessions &&
      !plan.simpleWriters &&
      plan.uploaders === 3 &&
      plan.names === 2 &&
      plan.thinkMs < 50 &&
      plan.faults.includes('slow link') &&
      plan.followerApplyIntervalMs > 100 &&
      !plan.encore,
  ),
  'shared-call-without-its-request-id': cluster(
    (plan) => plan.sharedCalls && plan.faults.includes('young leader'),
  ),
  'sent-call-taken-as-unsent': cluster(
    (plan) => isStormOf(plan, 'crash') && plan.sharedCalls && plan.callsPerClient > 100,
  ),
  'simple-writer-pins-after-the-read': cluster(
    (plan) => plan.sessions && plan.simpleWriters && plan.uploaders === 3 && plan.faults.length === 0,
  ),
  'simple-writer-reads-locally': cluster(
    (plan) => plan.sessions && plan.simpleWriters && plan.names === 2 && plan.callsPerClient > 100,
  ),

  'last-record-not-written-again': guarded((plan) => plan.failsSync),
  'hold-by-name-takes-the-current-incarnation': guarded((plan) => plan.callsByName && !plan.ownPrefixes),
  'new-writes-discarded-by-an-operator': guarded(
    (plan) => hasLongPurges(plan) && !plan.restores && plan.policy !== undefined,
  ),
  'purge-ignores-a-hold': guarded(
    (plan) => hasLongPurges(plan) && !plan.restores && plan.policy === undefined,
  ),
  'purge-aborts-without-the-gate': guarded(
    (plan) => plan.uploads === 'only' && !plan.restores && plan.policy === undefined,
  ),
  'sweep-aborts-without-the-gate': LOST_UPLOADS,
  'upload-of-a-lost-incarnation': LOST_UPLOADS,
  'lost-undelete-with-only-uploads': guarded(
    (plan) => plan.restores && plan.recovers && plan.uploads === 'only',
  ),
  'lost-undelete-only-after-the-deadline': guarded((plan) => plan.restores && plan.recovers),
  'purge-of-a-lost-incarnation': guarded(
    (plan) =>
      plan.faults.includes('faulty store') &&
      plan.restores &&
      plan.policy === undefined &&
      plan.thinkMs <= 300,
  ),
  'recovered-objects-swept': guarded(
    (plan) => plan.recovers && !plan.restores && plan.uploads === 'none' && plan.safetyMs > 10_000,
  ),
  'backup-pruned-during-a-pause': guarded((plan) => plan.backups !== undefined),

  'overtaken-backup-ignored': recovery(
    (plan) => plan.cause === 'rollback' && plan.overtakesBackups && plan.hidesBackups,
  ),
  'successor-ignored': PREDECESSOR,
  'reinstall-leaves-the-old-uid': PREDECESSOR,
  'bucket-taken-back-unnoticed': PREDECESSOR,
  'all-is-well-before-the-check': PREDECESSOR,
  // Only a purge that has begun is due before the next regular rollback check.
  'purger-does-not-wait-for-a-look': recovery(
    (plan) =>
      plan.cause === 'rollback' &&
      plan.snapshot === 'memory and clocks' &&
      plan.fates.some(({ name }) => name.endsWith('purging')),
  ),
  'clock-jump-ignored': recovery((plan) => plan.cause === 'rollback' && plan.snapshot === 'memory'),
  'uploads-continue-beside-a-twin': recovery((plan) => plan.twin === 'original'),
  'default-prefix-repeats': recovery((plan) => plan.twin === 'clone'),
  'unreadable-backups-count-as-compared': HIDDEN_BACKUPS,
  'follower-answers-before-the-check': HIDDEN_BACKUPS,
  'helper-deletes-before-the-check': recovery(
    (plan) => plan.cause === 'rollback' && plan.parseableFate?.name === 'held-while-draining',
  ),
  'second-restore-hides-a-backup': recovery(
    (plan) => plan.cause === 'restore' && plan.secondCause === 'restore',
  ),
  'finish-without-the-absent-member': recovery(
    (plan) => plan.cause === 'lost entries' && plan.secondCause === undefined,
  ),
  'finish-with-an-inherited-discard': recovery((plan) =>
    plan.fates.some(({ name }) => name === 'discarding'),
  ),
  'inherited-sweep-runs': recovery((plan) => plan.fates.some(({ name }) => name === 'to-be-swept')),

  'grace-period-begins-by-one-clock': WRONG_CLOCK,
  'grace-period-by-one-clock': WRONG_CLOCK,
  'discard-overrides-the-clock': WRONG_CLOCK,
  'look-at-the-first-range': scene((title) => /stays in use|beside Parseable/.test(title)),

  'helper-ignores-the-cluster-pause': parseable((plan) => plan.guardFaults.includes('cluster pause')),
  'helper-ignores-the-stream-pause': parseable((plan) => plan.guardFaults.includes('stream pause')),
  'background-delete-counts-as-done': parseable((plan) => plan.deletesInBackground),
  'marker-ignored-after-the-confirmations': parseable(
    (plan) => plan.ingestNodes > 0 && plan.deletesInBackground,
  ),
  'accepted-delete-counts-as-not-held': parseable((plan) => plan.ingestNodes > 0 && plan.deletesInBackground),
  'ingest-node-not-asked-again': parseable((plan) => plan.ingestNodes > 0 && plan.drainFault === 'restart'),
  'receipt-without-what-a-node-deleted': parseable((plan) => plan.ingestNodes === 0),
  'receipt-without-staged-events': parseable((plan) => plan.ingestNodes > 0 && plan.drainFault === 'give up'),

  'gateway-takes-any-404-as-permission': gateway(
    (plan) => plan.ingressFailure > 0.1 && plan.outage === undefined,
  ),
  'gateway-ignores-stale-after': gateway((plan) => plan.hasStrictGateway && plan.outage !== undefined),
  'gateway-records-events-after-its-answer': gateway((plan) => plan.lateEvent === 'cut off'),
  'gateway-trusts-the-record-of-an-earlier-delete': gateway((plan) => plan.lateEvent === 'second delete'),
  'gateway-forgets-events-after-a-missed-delete': gateway((plan) => plan.lateEvent === 'missed delete'),
  'drain-does-not-wait-for-the-gateway': gateway((plan) => plan.lateEvent === 'missed delete'),
  'gateway-counts-requests-from-before-the-delete': gateway((plan) => plan.lateEvent === 'earlier request'),
  'drain-overtakes-the-record-of-events': gateway((plan) => plan.lateEvent === 'race'),
  'undelete-keeps-the-record-of-events': gateway((plan) => plan.lateEvent === 'second delete'),
  'gateway-trusts-an-old-grace-period': gateway((plan) => plan.outage !== undefined),
  'gateway-reports-deletes-as-drained': gateway((plan) => plan.lateEvent === 'discard in flight'),
  'gateway-does-not-wait-for-events': DISCARD_WHILE_AWAY,
  'gateway-does-not-wait-for-unchecked-events': DISCARD_WHILE_AWAY,
  'gateway-misses-a-discard': gateway((plan) => plan.lateEvent === 'discard'),
  'gateway-ends-a-fence-early-without-the-catalog': gateway((plan) => plan.outage !== undefined),

  'old-answer-is-consent': OLD_ANSWER,
  'silence-is-consent': OLD_ANSWER,
  'new-helper-is-sure': absences(
    (plan) => plan.twist === 'slow delete' && beginsWith(plan, 'helper killed at a query node gets a delete'),
  ),
  'frozen-ingest-node-stays-confirmed': absences(
    (plan) =>
      plan.twist === 'slow delete' && beginsWith(plan, 'writer frozen at an ingest node gets another delete'),
  ),
  'release-forgotten': RELEASE,
  'released-node-gets-events': RELEASE,
  'release-never-ends': RELEASE,
  'returned-stream-purged-again': absences((plan) => plan.twist === 'put back'),
};

/** The first `count` seeds from `from` on whose worlds have what this mutant needs. */
export function* seedsFor(name: string, from: number, count: number): Generator<number> {
  const fits = NEEDS[name] ?? (() => true);
  let seed = from;
  for (let left = count; left > 0; left--) {
    const lastSeed = seed + SEEDS_SKIPPED_MAX;
    while (!fits(seed)) if (++seed > lastSeed) throw new Error(`no plan has what ${name} needs`);
    yield seed++;
  }
}
