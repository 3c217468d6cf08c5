/** The end of a grace period by an admin, as apply decides it. */
import { describe, expect, it } from 'vitest';
import { levelOf } from '../../../../../src/service/catalog/features.js';
import { readReceiptOf } from '../../../../../src/service/catalog/purges/receipts.js';
import { firstDeadlineOf } from '../../../../../src/service/catalog/streams/milestones.js';
import { DAY_MS, HOUR_MS } from '../../../../../src/shared/time-units.js';
import {
  adopt,
  beginDrain,
  beginPurge,
  create,
  endGrace,
  hold,
  markDeleted,
  markPurged,
  pause,
  release,
  setPolicy,
  TestCatalog,
  undelete,
} from '../support/memory-catalog.js';

function withDeleted(policy: Parameters<typeof setPolicy>[0] = {}) {
  const catalog = TestCatalog.guarded();
  catalog.apply(setPolicy({ minGracePeriodMs: DAY_MS, ...policy }));
  catalog.stream(create('app'));
  return { catalog, deleted: catalog.stream(markDeleted('app', { by: 'bob' })) };
}

describe('the end of a grace period', () => {
  it('lets the purge begin before the minimum, and is named in the receipt', () => {
    const { catalog, deleted } = withDeleted();
    const { incarnation, revision } = deleted;
    catalog.nowMs += HOUR_MS;
    expect(catalog.refusal(beginDrain(incarnation)).reason).toBe('PURGE_PENDING');
    const graceEnd = { by: 'root', timeMs: catalog.nowMs };
    catalog.stream(endGrace('app', { by: 'root', ifRevision: revision }));
    catalog.nowMs += 5;
    expect(catalog.apply(endGrace('app', { by: 'second' }))).toMatchObject({ changed: false });
    catalog.stream(beginPurge(incarnation, catalog.stream(beginDrain(incarnation)).drainRevision!));
    const receipt = readReceiptOf(catalog.store, catalog.stream(markPurged(incarnation)));
    expect(receipt).toMatchObject({ deletedBy: 'bob', graceEnd, gracePeriodMs: HOUR_MS });
  });

  it('applies to residue that was adopted as deleted', () => {
    const { catalog } = withDeleted();
    const { incarnation } = catalog.stream(adopt('old', { prefix: 'old/', state: 'DELETED' }));
    catalog.stream(endGrace('old'));
    expect(catalog.stream(beginDrain(incarnation)).state).toBe('PURGING');
  });

  it('is refused for the principal that deleted, and under a hold', () => {
    const { catalog } = withDeleted();
    expect(catalog.refusal(endGrace('app', { by: 'bob' }))).toMatchObject({
      reason: 'PERMISSION_DENIED',
      message: "bob deleted stream 'app', so another admin must end its grace period",
    });
    catalog.stream(hold('app'));
    expect(catalog.refusal(endGrace('app', { by: 'root' })).reason).toBe('STREAM_HELD');
  });

  it('is about one delete: an undelete clears it, and its etag fits no later one', () => {
    const { catalog, deleted } = withDeleted();
    const seen = endGrace('app', { ifRevision: deleted.revision });
    catalog.stream(seen);
    catalog.stream(undelete('app'));
    expect(catalog.stream(markDeleted('app')).graceEnd).toBeUndefined();
    expect(catalog.refusal(seen).reason).toBe('ETAG_MISMATCH');
    expect(catalog.refusal(beginDrain(deleted.incarnation)).message).toContain('still in its grace period');
    catalog.stream(create('app'));
    catalog.stream(markDeleted('app'));
    expect(catalog.refusal(seen).reason).toBe('ETAG_MISMATCH');
  });

  it('lifts neither a pause nor the budget', () => {
    const { catalog, deleted } = withDeleted({ purgesPerHourMax: 0 });
    catalog.stream(pause('app', true));
    catalog.stream(endGrace('app'));
    expect(catalog.refusal(beginDrain(deleted.incarnation)).message).toContain('paused');
    catalog.stream(pause('app', false));
    expect(catalog.refusal(beginDrain(deleted.incarnation)).message).toContain('waits for approval');
  });

  it.each([
    [HOUR_MS, HOUR_MS],
    [3 * DAY_MS, DAY_MS],
  ])('after a hold of %i ms leaves the first deadline at %i ms', (heldMs, firstMs) => {
    const { catalog, deleted } = withDeleted();
    catalog.stream(hold('app'));
    catalog.nowMs += heldMs;
    catalog.stream(release('app'));
    expect(firstDeadlineOf(catalog.stream(endGrace('app'))) - deleted.deleteTimeMs!).toBe(firstMs);
  });

  it('is recorded once after the deadline, which stays, and not for the principal that deleted', () => {
    const { catalog, deleted } = withDeleted();
    catalog.nowMs = deleted.purgeAfterMs! + HOUR_MS;
    expect(catalog.apply(endGrace('app', { by: 'bob' }))).toMatchObject({ ok: true, changed: false });
    expect(catalog.stream(endGrace('app', { by: 'root' }))).toMatchObject({
      purgeAfterMs: deleted.purgeAfterMs,
      graceEnd: { by: 'root', timeMs: catalog.nowMs },
    });
    expect(catalog.apply(endGrace('app', { by: 'second' }))).toMatchObject({ ok: true, changed: false });
  });

  it('changes nothing after the deadline below the level for that', () => {
    const catalog = new TestCatalog();
    catalog.apply({ kind: 'raiseFeatureLevel', level: levelOf('lateGraceEnd') - 1, programVersion: '0.0.0' });
    catalog.stream(create('app'));
    catalog.nowMs = catalog.stream(markDeleted('app', { gracePeriodMs: HOUR_MS })).purgeAfterMs!;
    expect(catalog.apply(endGrace('app'))).toMatchObject({ ok: true, changed: false });
  });

  it('is refused below its feature level', () => {
    const catalog = new TestCatalog();
    catalog.apply({
      kind: 'raiseFeatureLevel',
      level: levelOf('endGracePeriod') - 1,
      programVersion: '0.0.0',
    });
    catalog.streamIn('DELETED');
    expect(catalog.refusal(endGrace('app'))).toMatchObject({
      reason: 'FEATURE_NOT_ENABLED',
      metadata: { feature_level: '32' },
    });
  });
});
