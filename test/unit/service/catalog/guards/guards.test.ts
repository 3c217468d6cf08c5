/** Holds, the policy, the budget and approvals, as apply decides them. */
import { describe, expect, it } from 'vitest';
import { purgeObstacleOf } from '../../../../../src/service/catalog/guards/rules.js';
import { readGuards } from '../../../../../src/service/catalog/guards/state.js';
import { COUNTED_PRINCIPALS_MAX } from '../../../../../src/service/catalog/limits.js';
import { firstDeadlineOf } from '../../../../../src/service/catalog/streams/milestones.js';
import type { Command, StreamRecord } from '../../../../../src/service/catalog/types.js';
import {
  adopt,
  approve,
  beginDrain,
  beginPurge,
  beginPurgeUndrained,
  create,
  hold,
  markDeleted,
  markPurged,
  progress,
  release,
  retryPurge,
  setPolicy,
  TestCatalog,
  undelete,
} from '../support/memory-catalog.js';

const MINUTE_MS = 60_000;
const HOUR_MS = 60 * MINUTE_MS;

function deleted(
  catalog: TestCatalog,
  name: string,
  fields: Parameters<typeof markDeleted>[1] = {},
): StreamRecord {
  catalog.stream(create(name));
  return catalog.stream(markDeleted(name, fields));
}

const graceOf = ({ purgeAfterMs, deleteTimeMs }: StreamRecord) => purgeAfterMs! - deleteTimeMs!;

describe('a hold', () => {
  it('refuses a delete, says who holds the stream and why, and keeps the etag', () => {
    const catalog = TestCatalog.guarded();
    const { revision } = catalog.streamIn('ACTIVE');
    expect(catalog.stream(hold('app', { by: 'legal' }))).toMatchObject({ revision, hold: { by: 'legal' } });
    expect(catalog.refusal(markDeleted('app', { allowMissing: true }))).toMatchObject({
      reason: 'STREAM_HELD',
      message:
        "stream 'app' is held since 2023-11-14T22:13:20.000Z by legal, until an admin releases it: case 17",
      metadata: { held_by: 'legal' },
    });
    catalog.stream(release('app'));
    expect(catalog.stream(markDeleted('app')).state).toBe('DELETED');
  });

  it('is not replaced by a second one, and outlasts an undelete', () => {
    const catalog = TestCatalog.guarded();
    catalog.streamIn('DELETED');
    catalog.stream(hold('app'));
    catalog.stream(hold('app', { reason: 'nothing important' }));
    expect(catalog.stream(undelete('app')).hold?.reason).toBe('case 17');
  });

  it.each<[Parameters<TestCatalog['streamIn']>[0], (stream: StreamRecord) => Command]>([
    ['DELETED', ({ incarnation }) => beginDrain(incarnation)],
    ['DELETED', ({ incarnation }) => beginPurgeUndrained(incarnation)],
    ['DRAINING', ({ incarnation, drainRevision }) => beginPurge(incarnation, drainRevision!)],
    ['DRAINING', () => retryPurge('app', { discardNewWrites: true })],
    ['PURGING', ({ incarnation }) => markPurged(incarnation)],
  ])('stops the next step from %s until it is released', (state, step) => {
    const catalog = TestCatalog.guarded();
    const stream = catalog.streamIn(state);
    expect(purgeObstacleOf(catalog.stream(hold('app')))).toBe('held');
    expect(catalog.refusal(step(stream)).reason).toBe('STREAM_HELD');
    catalog.stream(release('app'));
    expect(catalog.apply(step(stream))).toMatchObject({ ok: true, changed: true });
  });

  it('lets the purger record what is already gone', () => {
    const catalog = TestCatalog.guarded();
    const { incarnation } = catalog.streamIn('PURGING');
    catalog.stream(hold('app'));
    expect(catalog.stream(progress(incarnation, { objectsDeleted: 7 })).purge.objectsDeleted).toBe(7);
  });

  it('stops the clock of the grace period', () => {
    const catalog = TestCatalog.guarded();
    const { incarnation, purgeAfterMs } = deleted(catalog, 'app', { gracePeriodMs: HOUR_MS });
    catalog.nowMs += 20 * MINUTE_MS;
    catalog.stream(hold('app'));
    catalog.nowMs += 100 * HOUR_MS;
    const released = catalog.stream(release('app'));
    expect(released.purgeAfterMs).toBe(catalog.nowMs + 40 * MINUTE_MS);
    expect(firstDeadlineOf(released)).toBe(purgeAfterMs);
    expect(catalog.refusal(beginDrain(incarnation)).reason).toBe('PURGE_PENDING');
  });

  it.each(['', '  ', 'a\nb', 'x'.repeat(1025)])('needs a reason that can be shown', (reason) => {
    expect(TestCatalog.guarded().refusal(hold('app', { reason })).metadata).toEqual({ field: 'reason' });
  });
});

describe('the grace periods of the policy', () => {
  const policy = { minGracePeriodMs: HOUR_MS, defaultGracePeriodMs: 5 * HOUR_MS };

  it.each([
    [{ gracePeriodMs: 0 }, HOUR_MS, true],
    [{ gracePeriodMs: HOUR_MS }, HOUR_MS, undefined],
    [{ gracePeriodMs: 9 * HOUR_MS }, 9 * HOUR_MS, undefined],
    [{ gracePeriodMs: 0, usesDefaultGrace: true as const }, 5 * HOUR_MS, undefined],
  ])('give a delete or an adoption with %j a period of %i', (fields, graceMs, isRaised) => {
    const catalog = TestCatalog.guarded(policy);
    const adopted = catalog.stream(adopt('old', { state: 'DELETED', ...fields }));
    for (const stream of [deleted(catalog, 'app', fields), adopted])
      expect([graceOf(stream), stream.gracePeriodRaised]).toEqual([graceMs, isRaised]);
  });

  it("raise a node's default without blaming the caller", () => {
    const catalog = TestCatalog.guarded({ minGracePeriodMs: HOUR_MS });
    const stream = deleted(catalog, 'app', { gracePeriodMs: 5, usesDefaultGrace: true });
    expect([graceOf(stream), stream.gracePeriodRaised]).toEqual([HOUR_MS, undefined]);
  });

  it('begin again with a second delete', () => {
    const catalog = TestCatalog.guarded(policy);
    deleted(catalog, 'app');
    catalog.nowMs += 59 * MINUTE_MS;
    catalog.stream(undelete('app'));
    expect(catalog.stream(markDeleted('app')).purgeAfterMs).toBe(catalog.nowMs + HOUR_MS);
  });
});

describe('the budget', () => {
  const waits = (streams: readonly StreamRecord[]) =>
    streams.map(({ awaitsApproval }) => awaitsApproval ?? false);

  it('marks deletes and adoptions beyond it at once, under the name of their principal', () => {
    const catalog = TestCatalog.guarded({ purgesPerHourMax: 2 });
    const streams = ['a', 'b', 'c'].map((name) =>
      deleted(catalog, name, { by: 'ci', gracePeriodMs: HOUR_MS }),
    );
    streams.push(catalog.stream(adopt('d', { state: 'DELETED', by: 'ops' })));
    expect(waits(streams)).toEqual([false, false, true, true]);
    expect(readGuards(catalog.store).awaitingApproval).toEqual([
      { principal: 'ci', streams: 1 },
      { principal: 'ops', streams: 1 },
    ]);
  });

  it('keeps a waiting stream waiting, whatever happens to time and policy, until another principal approves', () => {
    const catalog = TestCatalog.guarded({ purgesPerHourMax: 0 });
    const { incarnation } = deleted(catalog, 'app', { by: 'root' });
    catalog.nowMs += 100 * HOUR_MS;
    catalog.apply(setPolicy(undefined, { by: 'root' }));
    expect(catalog.refusal(beginDrain(incarnation)).reason).toBe('PURGE_PENDING');
    expect(catalog.refusal(beginPurgeUndrained(incarnation)).reason).toBe('PURGE_PENDING');
    expect(catalog.refusal(approve('app', { by: 'root' })).reason).toBe('PERMISSION_DENIED');
    catalog.stream(approve('app', { by: 'second' }));
    expect(catalog.stream(beginDrain(incarnation)).state).toBe('PURGING');
  });

  it('lets anybody approve without access control, but not shorten the grace period', () => {
    const catalog = TestCatalog.guarded({ purgesPerHourMax: 0 });
    const { incarnation } = deleted(catalog, 'app', { gracePeriodMs: HOUR_MS });
    expect(purgeObstacleOf(catalog.stream(approve('app')))).toBeUndefined();
    expect(catalog.refusal(beginDrain(incarnation)).message).toContain('grace period');
  });

  it('does not carry an approval over to a second delete', () => {
    const catalog = TestCatalog.guarded({ purgesPerHourMax: 0 });
    const { revision } = deleted(catalog, 'app');
    catalog.stream(approve('app'));
    catalog.stream(undelete('app'));
    expect(catalog.stream(markDeleted('app')).awaitsApproval).toBe(true);
    expect(catalog.refusal(approve('app', { ifRevision: revision })).reason).toBe('ETAG_MISMATCH');
  });

  it('has room again after an undelete, and after an hour', () => {
    const catalog = TestCatalog.guarded({ purgesPerHourMax: 1 });
    deleted(catalog, 'a');
    catalog.stream(undelete('a'));
    const streams = [deleted(catalog, 'b'), deleted(catalog, 'c')];
    catalog.stream(undelete('c'));
    catalog.nowMs += HOUR_MS;
    streams.push(deleted(catalog, 'd'));
    catalog.nowMs += MINUTE_MS;
    expect(waits([...streams, deleted(catalog, 'e')])).toEqual([false, true, true, false]);
  });

  it('gets no room from the undelete of a stream that it never counted', () => {
    const catalog = TestCatalog.guarded();
    deleted(catalog, 'before');
    catalog.apply(setPolicy({ purgesPerHourMax: 1 }));
    deleted(catalog, 'a');
    catalog.stream(undelete('before'));
    expect(deleted(catalog, 'b').awaitsApproval).toBe(true);
  });

  it('stops deletes of different hours that become due together, and does not count approved ones', () => {
    const catalog = TestCatalog.guarded({ purgesPerHourMax: 1 });
    const streams = ['a', 'b', 'c'].map((name, at) => {
      catalog.nowMs += 2 * HOUR_MS;
      return deleted(catalog, name, { gracePeriodMs: (4 - 2 * at) * HOUR_MS });
    });
    expect(waits(streams)).toEqual([false, false, false]);
    catalog.stream(approve('a'));
    const due = streams.map(({ incarnation }) => catalog.stream(beginDrain(incarnation)));
    expect(due.map(({ state }) => state)).toEqual(['PURGING', 'PURGING', 'DELETED']);
    expect(waits(due)).toEqual([false, false, true]);
  });

  it('counts exactly when more principals delete than it can name', () => {
    const catalog = TestCatalog.guarded({ purgesPerHourMax: 0 });
    const names = Array.from({ length: COUNTED_PRINCIPALS_MAX + 2 }, (_, at) => `p${at}`);
    for (const name of names) deleted(catalog, name, { by: name });
    expect(readGuards(catalog.store).awaitingApproval.at(-1)).toEqual({ principal: '', streams: 2 });
    for (const name of names) catalog.stream(undelete(name));
    expect(readGuards(catalog.store).awaitingApproval).toEqual([]);
  });
});

describe('the policy', () => {
  it('records who set it, and is replaced only at the revision that the caller saw', () => {
    const catalog = TestCatalog.guarded();
    catalog.apply(setPolicy({ minGracePeriodMs: 1 }, { by: 'root' }));
    const revision = catalog.index;
    expect(catalog.apply(setPolicy({ minGracePeriodMs: 1 }))).toMatchObject({ changed: false });
    expect(readGuards(catalog.store).policy).toMatchObject({ by: 'root', timeMs: catalog.nowMs, revision });
    expect(catalog.refusal(setPolicy(undefined, { ifRevision: revision - 1 })).reason).toBe('ETAG_MISMATCH');
    catalog.apply(setPolicy(undefined, { ifRevision: revision }));
    expect(readGuards(catalog.store).policy).toBeUndefined();
  });

  it.each([
    [{ minGracePeriodMs: 2, defaultGracePeriodMs: 1 }, 'default_grace_period'],
    [{ minGracePeriodMs: -1 }, 'min_grace_period'],
    [{ purgesPerHourMax: 1.5 }, 'purges_per_hour_max'],
    [{ receiptRetentionMs: HOUR_MS }, 'receipt_retention'],
  ])('refuses %j', (policy, field) => {
    expect(TestCatalog.guarded().refusal(setPolicy(policy)).metadata).toEqual({ field });
  });
});

describe('below the feature level', () => {
  it.each([hold('app'), release('app'), approve('app'), setPolicy({})])('$kind is refused', (command) => {
    const catalog = new TestCatalog();
    catalog.streamIn('DELETED');
    expect(catalog.refusal(command).reason).toBe('FEATURE_NOT_ENABLED');
  });

  it('a prefix may contain a dot folder, and from the level on it may not', () => {
    expect(new TestCatalog().apply(create('a', { prefix: 'web/.stream/' })).ok).toBe(true);
    expect(TestCatalog.guarded().refusal(adopt('a', { prefix: 'web/.stream/' })).metadata).toEqual({
      field: 'prefix',
    });
  });
});
