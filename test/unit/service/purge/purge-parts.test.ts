/** Unit tests of the small parts: options, messages, dueTimeOf, the window, counts, the fence. */
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { TIME_MS_MAX } from '../../../../src/service/catalog/limits.js';
import type { PurgeProgress, StreamRecord } from '../../../../src/service/catalog/types.js';
import type { Capabilities } from '../../../../src/service/objectstore/object-store.js';
import { needOf } from '../../../../src/service/node/leader/purge-waits.js';
import { cutText, failureOf } from '../../../../src/service/purge/failure.js';
import { resolvePurgeOptions } from '../../../../src/service/purge/options.js';
import { ProgressCount } from '../../../../src/service/purge/pass/progress.js';
import { ReuseFence, sendsConditions } from '../../../../src/service/purge/pass/reuse-fence.js';
import { dueTimeOf, type DueTimeContext } from '../../../../src/service/purge/streams/due-time.js';
import { DueWindow } from '../../../../src/service/purge/streams/due-window.js';
import { SextonError } from '../../../../src/shared/errors.js';
import { VirtualClock } from '../../../support/clocks.js';
import { storeError } from '../../../support/memory-object-store.js';

const PROGRESS: PurgeProgress = {
  phase: 'RUNNING',
  blockedReason: 'NONE',
  objectsDeleted: 0,
  bytesDeleted: 0,
  uploadsAborted: 0,
  attempts: 0,
  lastError: undefined,
  lastErrorTimeMs: undefined,
  nextAttemptTimeMs: undefined,
  drainTimeMs: undefined,
  beginTimeMs: undefined,
  discardNewWrites: false,
  paused: false,
  pauseTimeMs: undefined,
};

function record(change: Partial<StreamRecord> = {}, purge: Partial<PurgeProgress> = {}): StreamRecord {
  return {
    tenant: '',
    name: 'app',
    incarnation: 7,
    state: 'PURGING',
    prefix: 'app/7/',
    prefixReusable: false,
    labels: [],
    revision: 9,
    createTimeMs: 1,
    deleteTimeMs: 100,
    purgeAfterMs: 1_000,
    tombstoneRevision: 8,
    drainRevision: 9,
    purgeTimeMs: undefined,
    reusableAfterMs: undefined,
    sweep: { done: 0, nextTimeMs: undefined, objectsFound: 0, bytesFound: 0, newestWriteMs: undefined },
    ...change,
    purge: { ...PROGRESS, ...purge },
  };
}

describe('resolvePurgeOptions', () => {
  it('fills in the defaults', () => {
    expect(resolvePurgeOptions()).toMatchObject({
      streamConcurrency: 32,
      requestConcurrencyMax: 32,
      progressObjects: 50_000,
    });
  });

  it('lowers the initial concurrency to a smaller maximum', () => {
    expect(resolvePurgeOptions({ requestConcurrencyMax: 1 }).requestConcurrencyInitial).toBe(1);
  });

  it('names every value out of bounds, and the allowed range', () => {
    const bad = {
      streamConcurrency: 0,
      deleteBatchMax: 1_001,
      quietInitialMs: 5_000,
      quietMaxMs: 10,
      progressIntervalMs: NaN,
    };
    try {
      resolvePurgeOptions(bad);
      expect.unreachable();
    } catch (error) {
      expect(error).toBeInstanceOf(SextonError);
      const { reason, violations } = error as SextonError;
      expect(reason).toBe('INVALID_ARGUMENT');
      expect(violations.map(({ field }) => field)).toEqual([
        'purge.streamConcurrency',
        'purge.deleteBatchMax',
        'purge.progressIntervalMs',
        'purge.quietInitialMs',
      ]);
      expect(violations[0]?.description).toBe('must be a whole number from 1 to 64 (default 32), not 0');
    }
  });
});

describe('messages', () => {
  it('are cut to whole characters within the bound', async () => {
    await fc.assert(
      fc.property(
        fc.string({ unit: 'grapheme', maxLength: 600 }),
        fc.integer({ min: 3, max: 1_024 }),
        (text, max) => {
          const cut = cutText(text, max);
          expect(Buffer.byteLength(cut)).toBeLessThanOrEqual(max);
          expect(Buffer.from(cut).toString()).toBe(cut);
          if (Buffer.byteLength(text) <= max) expect(cut).toBe(Buffer.from(text).toString());
        },
      ),
    );
  });

  it('begin with what an operator can do', () => {
    const work = {
      env: { store: { description: 'bucket x' } },
      stream: { tenant: '', name: 'web', incarnation: 7 },
    };
    const failure = failureOf(
      storeError('OBJECT_LOCKED', 'AccessDenied', 'WORM'),
      'deleteObjects',
      '"a/b"',
      work,
    );
    expect(failure.message).toMatch(/^object lock: wait for the retention to end or lift the legal hold/);
    expect(failure.message).toContain('bucket x');
    expect(failure.message).toContain('`sexton purge retry web --incarnation 7`');
    expect(failure).toMatchObject({ outcome: 'blocked', storeWide: false });
    expect(failureOf(storeError('BAD_CREDENTIALS'), 'listObjects', 'a/', work).storeWide).toBe(true);
    expect(failureOf(storeError('INVALID'), 'listObjects', 'a/', work).outcome).toBe('retrying');
  });
});

describe('dueTimeOf', () => {
  const context: DueTimeContext = {
    nowMs: 5_000,
    noteSessionWait: () => false,
    barrierPollMs: 10,
    longestBackoffMs: 60_000,
  };

  it('depends on state, phase, pause, time and the barrier', () => {
    const cases: [StreamRecord, object][] = [
      [record({ state: 'ACTIVE' }), { kind: 'never' }],
      [record({ state: 'PURGED' }), { kind: 'never' }],
      [record({}, { paused: true }), { kind: 'never' }],
      [record({ state: 'DELETED', purgeAfterMs: 5_001 }), { kind: 'at', timeMs: 5_001 }],
      [record({ state: 'DELETED', purgeAfterMs: 5_000 }), { kind: 'now', lane: 'fresh' }],
      [record({}, { phase: 'DRAINING' }), { kind: 'now', lane: 'fresh' }],
      [record({}, { phase: 'DRAINING', paused: true }), { kind: 'never' }],
      [record(), { kind: 'now', lane: 'fresh' }],
      [record({}, { phase: 'RETRYING', nextAttemptTimeMs: 6_000 }), { kind: 'at', timeMs: 6_000 }],
      [record({}, { phase: 'RETRYING', nextAttemptTimeMs: 5_000 }), { kind: 'now', lane: 'retry' }],
      [record({}, { phase: 'BLOCKED', nextAttemptTimeMs: 9_000 }), { kind: 'at', timeMs: 9_000 }],
      // Further away than any backoff: stamped by a clock that ran ahead.
      [record({}, { phase: 'BLOCKED', nextAttemptTimeMs: 500_000 }), { kind: 'now', lane: 'retry' }],
    ];
    for (const [stream, expected] of cases) expect(dueTimeOf(stream, context)).toEqual(expected);
    const barred = { ...context, noteSessionWait: (stream: StreamRecord) => needOf(stream) === 'drain' };
    expect(dueTimeOf(record({}, { phase: 'DRAINING' }), barred)).toEqual({ kind: 'at', timeMs: 5_010 });
    // The barrier applies only between the drain and the purge. If the drain itself waited, it could never end.
    expect(dueTimeOf(record({ state: 'DELETED' }), barred)).toEqual({ kind: 'now', lane: 'fresh' });
    expect(dueTimeOf(record(), barred)).toEqual({ kind: 'now', lane: 'fresh' });
  });
});

describe('DueWindow', () => {
  it('keeps the first ones in (purge_after, incarnation) order, whatever order they come in', async () => {
    const stream = fc.record({
      incarnation: fc.integer({ min: 1, max: 30 }),
      purgeAfterMs: fc.integer({ min: 0, max: 5 }),
    });
    const distinct = fc.uniqueArray(stream, { selector: ({ incarnation }) => incarnation, maxLength: 30 });
    await fc.assert(
      fc.property(distinct, (streams) => {
        const window = new DueWindow(5);
        for (const one of [...streams, ...streams.slice(0, 3)]) window.offer(record(one));
        const sorted = [...streams].sort(
          (a, b) => a.purgeAfterMs - b.purgeAfterMs || a.incarnation - b.incarnation,
        );
        const taken = [...window.values()].map(({ incarnation }) => incarnation);
        expect(taken).toEqual(sorted.slice(0, 5).map(({ incarnation }) => incarnation));
        if (streams.length > 5) expect(window.overflowed).toBe(true);
      }),
    );
  });
});

describe('ProgressCount', () => {
  it('is due by time or by objects, and only when something changed', async () => {
    const clock = new VirtualClock();
    const progress = new ProgressCount(PROGRESS, clock, { intervalMs: 10_000, everyObjects: 5_000 });
    await clock.advance(60_000);
    expect(progress.commitIsDue).toBe(false);
    progress.add(1, 10);
    expect(progress.commitIsDue).toBe(true);
    progress.committed(progress.removals);
    progress.add(4_999, 10);
    expect(progress.commitIsDue).toBe(false);
    progress.add(1, 10);
    expect(progress.commitIsDue).toBe(true);
    expect(progress.hasUncommitted).toBe(true);
  });

  it('continues from the record and measures the last ten seconds', async () => {
    const clock = new VirtualClock();
    const before = { ...PROGRESS, objectsDeleted: 500, bytesDeleted: 7 };
    const progress = new ProgressCount(before, clock, { intervalMs: 10_000, everyObjects: 5_000 });
    for (let second = 0; second < 30; second++) {
      progress.add(100, 1);
      await clock.advance(1_000);
    }
    expect(progress).toMatchObject({
      totals: { objectsDeleted: 3_500, bytesDeleted: 37 },
      removalsThisTry: 3_000,
    });
    expect(progress.objectsPerSecond()).toBeGreaterThanOrEqual(90);
    expect(progress.objectsPerSecond()).toBeLessThanOrEqual(100);
    await clock.advance(60_000);
    expect(progress.objectsPerSecond()).toBe(0);
  });
});

describe('ReuseFence (P11)', () => {
  const capabilities = (change: Partial<Capabilities> = {}): Capabilities => ({
    versioning: 'never',
    conditionalDelete: false,
    conditionalBatches: false,
    conditionalCreate: true,
    requestExpiry: true,
    deleteBatchMax: 1_000,
    multipartUploads: true,
    clockOffsetMs: undefined,
    ...change,
  });
  const reusableAfterMs = (fence: ReuseFence, nowMs: number, change: Partial<Capabilities> = {}): number =>
    fence.reusableAfterMs({
      nowMs,
      capabilities: capabilities(change),
      storeOffsetMs: change.clockOffsetMs ?? 0,
      marginMs: 10,
      prefixReusable: true,
    });

  it('lies after the expiry of every request of this leader and earlier ones, plus the difference of the clocks', () => {
    const fence = new ReuseFence();
    // This leader has sent nothing, but an earlier one may have sent until its term ended.
    expect(reusableAfterMs(fence, 1_000)).toBe(61_010);
    fence.prepared(500_000, 440_000);
    expect(reusableAfterMs(fence, 441_000, { clockOffsetMs: -250 })).toBe(501_260);
    fence.prepared(600_000, 500_000);
    expect(reusableAfterMs(fence, 700_000, { clockOffsetMs: 250 })).toBe(800_260);
  });

  it.each<[string, Partial<Capabilities>, boolean]>([
    ['expiry', {}, true],
    ['a condition', { requestExpiry: false, conditionalDelete: true }, true],
    ['versions', { requestExpiry: false, versioning: 'enabled' }, true],
    ['suspended versions', { requestExpiry: false, versioning: 'suspended' }, false],
    ['nothing', { requestExpiry: false }, false],
  ])(
    'with %s as the fence of the store, a caller-chosen prefix is reusable or not',
    (_name, change, isReusable) => {
      const after = reusableAfterMs(new ReuseFence(), 1_000, change);
      expect(after).toBe(isReusable ? 61_010 : TIME_MS_MAX);
    },
  );

  it('does end if the prefix contains an incarnation', () => {
    const fence = new ReuseFence();
    const question = { nowMs: 1_000, capabilities: capabilities({ requestExpiry: false }) };
    expect(
      fence.reusableAfterMs({ ...question, storeOffsetMs: 0, marginMs: 10, prefixReusable: false }),
    ).toBe(61_010);
  });

  it('sends conditions if they cost nothing or are the only fence', () => {
    const conditional = { conditionalDelete: true };
    expect(sendsConditions(capabilities())).toBe(false);
    expect(sendsConditions(capabilities({ ...conditional, conditionalBatches: true }))).toBe(true);
    expect(sendsConditions(capabilities(conditional))).toBe(false);
    expect(sendsConditions(capabilities({ ...conditional, requestExpiry: false }))).toBe(true);
  });
});
