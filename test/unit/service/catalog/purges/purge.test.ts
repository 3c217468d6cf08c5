/** The commands of a purge, as the catalog applies them. */
import { describe, expect, it } from 'vitest';
import { readSummary } from '../../../../../src/service/catalog/queries.js';
import {
  beginDrain,
  beginPurge,
  markDeleted,
  markPurged,
  pause,
  progress,
  retryPurge,
  START_MS,
  TestCatalog,
  undelete,
} from '../support/memory-catalog.js';

describe('a purge', () => {
  it('records why it is blocked and since when, until this changes', () => {
    const catalog = new TestCatalog();
    const { incarnation } = catalog.streamIn('PURGING');
    const blocked = catalog.stream(
      progress(incarnation, {
        phase: 'BLOCKED',
        blockedReason: 'OBJECT_LOCKED',
        uploadsAborted: 3,
        lastError: 'locked',
        nextAttemptTimeMs: 9,
      }),
    );
    expect(blocked.purge).toMatchObject({
      blockedReason: 'OBJECT_LOCKED',
      uploadsAborted: 3,
      lastErrorTimeMs: START_MS,
    });
    const paused = catalog.stream(pause(blocked.name, true));
    expect(paused.purge).toMatchObject({ pauseTimeMs: START_MS, blockedReason: 'OBJECT_LOCKED' });
    expect(readSummary(catalog.store).pausedStreams).toBe(1);
    expect(catalog.stream(pause(blocked.name, false)).purge.pauseTimeMs).toBeUndefined();
    expect(readSummary(catalog.store).pausedStreams).toBe(0);
    const going = catalog.stream(progress(incarnation, { uploadsAborted: 2 }));
    expect(going.purge).toMatchObject({
      blockedReason: 'NONE',
      lastErrorTimeMs: undefined,
      uploadsAborted: 3,
    });
  });

  it('refuses a blocked reason without the phase BLOCKED', () => {
    const catalog = new TestCatalog();
    const { incarnation } = catalog.streamIn('PURGING');
    const result = catalog.apply(progress(incarnation, { blockedReason: 'ACCESS_DENIED' }));
    expect(result).toMatchObject({ ok: false, refusal: { violations: [{ field: 'blocked_reason' }] } });
  });

  it('is counted by phase and in totals that never shrink', () => {
    const catalog = new TestCatalog();
    const { incarnation } = catalog.streamIn('PURGING');
    expect(readSummary(catalog.store).purges).toEqual({
      DRAINING: 0,
      RUNNING: 1,
      RETRYING: 0,
      BLOCKED: 0,
    });
    catalog.stream(
      progress(incarnation, {
        phase: 'RETRYING',
        objectsDeleted: 10,
        bytesDeleted: 100,
        nextAttemptTimeMs: 9,
      }),
    );
    expect(readSummary(catalog.store)).toMatchObject({
      purges: { DRAINING: 0, RUNNING: 0, RETRYING: 1, BLOCKED: 0 },
      objectsDeletedTotal: 10,
      bytesDeletedTotal: 100,
    });
    const behind = catalog.stream(
      progress(incarnation, { objectsDeleted: 4, bytesDeleted: 200, attempts: 0, nextAttemptTimeMs: 9 }),
    );
    expect(behind.purge).toEqual({
      phase: 'RUNNING',
      blockedReason: 'NONE',
      objectsDeleted: 10,
      bytesDeleted: 200,
      uploadsAborted: 0,
      attempts: 1,
      lastError: undefined,
      lastErrorTimeMs: undefined,
      nextAttemptTimeMs: undefined,
      drainTimeMs: START_MS,
      beginTimeMs: START_MS,
      discardNewWrites: false,
      paused: false,
      pauseTimeMs: undefined,
    });
    const purged = catalog.stream(markPurged(incarnation, { objectsDeleted: 12, bytesDeleted: 200 }));
    expect(purged).toMatchObject({ purgeTimeMs: START_MS, purge: { phase: 'DONE', objectsDeleted: 12 } });
    expect(readSummary(catalog.store)).toMatchObject({
      streams: { ACTIVE: 0, DELETED: 0, PURGING: 0, PURGED: 1 },
      purges: { DRAINING: 0, RUNNING: 0, RETRYING: 0, BLOCKED: 0 },
      objectsDeletedTotal: 12,
      bytesDeletedTotal: 200,
    });
  });

  it('saturates the totals at the largest number', () => {
    const catalog = new TestCatalog();
    for (const name of ['a', 'b']) {
      const { incarnation } = catalog.streamIn('PURGING', name);
      catalog.stream(markPurged(incarnation, { bytesDeleted: Number.MAX_SAFE_INTEGER - 1 }));
    }
    expect(readSummary(catalog.store).bytesDeletedTotal).toBe(Number.MAX_SAFE_INTEGER);
  });

  it('can be retried at once by an operator, and keeps its last error until then', () => {
    const catalog = new TestCatalog();
    const { incarnation } = catalog.streamIn('PURGING');
    for (const phase of ['RETRYING', 'BLOCKED'] as const) {
      catalog.stream(progress(incarnation, { phase, lastError: 'denied', nextAttemptTimeMs: START_MS + 5 }));
      expect(catalog.stream(retryPurge('app')).purge).toMatchObject({
        phase: 'RUNNING',
        nextAttemptTimeMs: undefined,
        lastError: 'denied',
      });
    }
  });

  it('repeated progress changes nothing', () => {
    const catalog = new TestCatalog();
    const { incarnation } = catalog.streamIn('PURGING');
    catalog.stream(progress(incarnation, { objectsDeleted: 3 }));
    expect(catalog.apply(progress(incarnation, { objectsDeleted: 3 }))).toMatchObject({
      ok: true,
      changed: false,
    });
  });

  it.each(['DELETED', 'DRAINING'] as const)(
    'P10: does not advance from %s while paused, by name or for the cluster',
    (state) => {
      const catalog = new TestCatalog();
      const { incarnation, drainRevision } = catalog.streamIn(state);
      const next = state === 'DELETED' ? beginDrain(incarnation) : beginPurge(incarnation, drainRevision!);
      catalog.apply(pause(undefined, true));
      expect(readSummary(catalog.store).purgesPaused).toBe(true);
      expect(catalog.refusal(next)).toMatchObject({
        reason: 'PURGE_PENDING',
        metadata: { paused: 'cluster' },
      });
      expect(catalog.apply(pause(undefined, true))).toMatchObject({ ok: true, changed: false });
      catalog.stream(pause('app', true));
      catalog.apply(pause(undefined, false));
      expect(catalog.refusal(next).metadata['paused']).toBe('stream');
      catalog.stream(pause('app', false));
      expect(catalog.stream(next).state).toBe('PURGING');
    },
  );

  it('P10: can end while paused, once it has begun', () => {
    const catalog = new TestCatalog();
    const { incarnation } = catalog.streamIn('PURGING');
    catalog.apply(pause(undefined, true));
    expect(catalog.stream(markPurged(incarnation)).state).toBe('PURGED');
  });

  it('starts from nothing after an undelete and another delete', () => {
    const catalog = new TestCatalog();
    catalog.streamIn('DELETED');
    catalog.stream(pause('app', true));
    expect(catalog.stream(undelete('app'))).toMatchObject({
      state: 'ACTIVE',
      deleteTimeMs: undefined,
      purgeAfterMs: undefined,
      tombstoneRevision: undefined,
      purge: { phase: 'NONE', paused: false },
    });
    expect(catalog.stream(markDeleted('app')).purge).toMatchObject({ phase: 'WAITING', paused: false });
  });
});
