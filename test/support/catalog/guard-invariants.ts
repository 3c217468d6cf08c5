/** The invariants of the guards (C7) and of receipts (C8), computed again from the records alone. See `invariants.ts`. */
import { hasUnapprovedShortGrace, type PrincipalCount } from '../../../src/service/catalog/guards/state.js';
import type { CatalogImage } from '../../../src/service/catalog/image.js';
import { lifecycleStateOf } from '../../../src/service/catalog/lifecycle.js';
import type { StreamRecord } from '../../../src/service/catalog/types.js';

export function checkGuards({ guards, streams }: CatalogImage): string[] {
  const violations: string[] = [];
  const all = [...streams.values()];
  for (const stream of all) {
    const { incarnation, state, hold, awaitsApproval, approval, gracePeriodRaised, deletedBy } = stream;
    const expect = (holds: boolean, what: string): void => {
      if (!holds) violations.push(`C7: ${incarnation} (${state}) ${what}`);
    };
    expect(hold === undefined || state !== 'PURGED', 'is held');
    expect(!awaitsApproval || (state === 'DELETED' && approval === undefined), 'awaits approval');
    expect(
      state !== 'ACTIVE' ||
        (approval ?? gracePeriodRaised ?? stream.postponedMs ?? stream.graceEnd) === undefined,
      'keeps a part of a delete',
    );
    expect(approval?.by === undefined || approval.by !== deletedBy, 'was approved by its deleter');
    expect(
      deletedBy === undefined || stream.graceEnd?.by !== deletedBy,
      'was brought forward by its deleter',
    );
  }
  const held = all.filter(({ hold }) => hold !== undefined).length;
  if (guards.heldStreams !== held) violations.push(`counter: ${guards.heldStreams} held, not ${held}`);
  const waiting = all.filter(({ awaitsApproval }) => awaitsApproval);
  return [
    ...violations,
    ...checkCounts('await approval', guards.awaitingApproval, waiting),
    ...checkCounts(
      'have a raised grace period',
      guards.gracePeriodRaised,
      all.filter(hasUnapprovedShortGrace),
    ),
  ];
}

function checkCounts(
  what: string,
  counts: readonly PrincipalCount[],
  streams: readonly StreamRecord[],
): string[] {
  const total = counts.reduce((sum, count) => sum + count.streams, 0);
  const blamed = counts.filter(
    ({ principal, streams: count }) =>
      principal !== '' && count > streams.filter(({ deletedBy }) => deletedBy === principal).length,
  );
  if (total === streams.length && blamed.length === 0) return [];
  return [`counter: ${streams.length} streams ${what}, not ${JSON.stringify(counts)}`];
}

export function checkReceipts({ receiptNumbers: { first, end }, receipts, streams }: CatalogImage): string[] {
  const violations: string[] = [];
  let expected = first;
  let lastTimeMs = 0;
  for (const [number, { purgeTimeMs }] of receipts) {
    if (number !== expected++) violations.push(`C8: receipt ${number} is out of sequence`);
    if (purgeTimeMs < lastTimeMs) violations.push(`C3: time runs backwards at receipt ${number}`);
    lastTimeMs = purgeTimeMs;
  }
  if (expected !== end) violations.push(`C8: the receipts end at ${expected}, not ${end}`);
  for (const { incarnation, receiptNumber, purge, sweep } of streams.values()) {
    if (receiptNumber === undefined || receiptNumber < first) continue;
    const receipt = receipts.get(receiptNumber);
    const recorded = JSON.stringify([receipt?.incarnation, receipt?.objectsDeleted, receipt?.sweep]);
    // A receipt does not count skipped sweeps.
    const doneMax = sweep.done - (receipt?.mayRemain.includes('LATE_OBJECTS_NOT_CHECKED') === true ? 1 : 0);
    const done = Math.min(receipt?.sweep.done ?? 0, doneMax);
    if (recorded !== JSON.stringify([incarnation, purge.objectsDeleted, { ...sweep, done }]))
      violations.push(`C8: receipt ${receiptNumber} differs from the record of ${incarnation}`);
  }
  return violations;
}

/** Between a state and its successor after a single entry. */
export function checkGuardStep(before: CatalogImage, after: CatalogImage): string[] {
  const violations: string[] = [];
  for (const [incarnation, now] of after.streams) {
    const old = before.streams.get(incarnation);
    const expect = (holds: boolean, what: string): void => {
      if (!holds)
        violations.push(
          `${what}: ${incarnation} went from ${lifecycleStateOf(old)} to ${lifecycleStateOf(now)}`,
        );
    };
    if (lifecycleStateOf(old) === lifecycleStateOf(now) || now.state === 'ACTIVE') continue;
    expect(old?.hold === undefined, 'C7: held');
    expect(old?.awaitsApproval === undefined, 'C7: not approved');
    const graceMs = (now.purgeAfterMs ?? 0) - (now.deleteTimeMs ?? 0);
    const minMs = before.guards.policy?.minGracePeriodMs ?? 0;
    expect(now.state !== 'DELETED' || graceMs >= minMs, 'C7: below the minimum grace period');
    const needsReceipt = now.state === 'PURGED' && before.meta.hasGuards;
    expect(needsReceipt === (now.receiptNumber !== undefined), 'C8: a receipt does not fit');
  }
  return violations;
}
