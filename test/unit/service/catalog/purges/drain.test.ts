/** P3: the step between the point of no return and the first delete, and the entries of older logs without that step. */
import { describe, expect, it } from 'vitest';
import { lifecycleStateOf } from '../../../../../src/service/catalog/lifecycle.js';
import { readSummary } from '../../../../../src/service/catalog/queries.js';
import {
  beginDrain,
  beginPurge,
  beginPurgeUndrained,
  create,
  markDeleted,
  markPurged,
  pause,
  progress,
  retryPurge,
  START_MS,
  TestCatalog,
  undelete,
} from '../support/memory-catalog.js';

describe('a drain', () => {
  it('begins once for an incarnation, at its entry and in committed time, and nothing is deleted yet', () => {
    const catalog = new TestCatalog();
    const { incarnation } = catalog.streamIn('DELETED');
    catalog.nowMs = START_MS + 5;
    const stream = catalog.stream(beginDrain(incarnation));
    expect(stream).toMatchObject({
      state: 'PURGING',
      revision: catalog.index,
      drainRevision: catalog.index,
      purge: { phase: 'DRAINING', drainTimeMs: START_MS + 5, beginTimeMs: undefined },
    });
    expect(catalog.last?.event?.kind).toBe('PURGE_STARTED');
    expect(readSummary(catalog.store)).toMatchObject({
      streams: { DELETED: 0, PURGING: 1 },
      purges: { DRAINING: 1, RUNNING: 0 },
    });
    catalog.nowMs = START_MS + 9;
    expect(catalog.apply(beginDrain(incarnation))).toEqual({ ok: true, stream, changed: false });
    expect(catalog.refusal(undelete('app'))).toMatchObject({
      reason: 'PURGE_STARTED',
      message: expect.stringContaining('past its grace period') as string,
    });
  });

  it('does not begin early for a stream that was undeleted and deleted again', () => {
    const catalog = new TestCatalog();
    const { incarnation } = catalog.streamIn('DELETED');
    catalog.stream(undelete('app'));
    catalog.nowMs = START_MS + 5;
    catalog.stream(markDeleted('app', { gracePeriodMs: 1000 }));
    // Proposed for the first tombstone. Its grace period is over, but not that of the second one.
    expect(catalog.refusal(beginDrain(incarnation)).reason).toBe('PURGE_PENDING');
  });

  it('ends in the step that allows the first delete request', () => {
    const catalog = new TestCatalog();
    const { incarnation, drainRevision } = catalog.streamIn('DRAINING');
    catalog.nowMs = START_MS + 7;
    const stream = catalog.stream(beginPurge(incarnation, drainRevision!));
    expect(stream).toMatchObject({
      state: 'PURGING',
      revision: catalog.index,
      drainRevision,
      purge: { phase: 'RUNNING', drainTimeMs: START_MS, beginTimeMs: START_MS + 7 },
    });
    expect(catalog.last?.event?.kind).toBe('DRAINED');
    expect(readSummary(catalog.store).purges).toMatchObject({ DRAINING: 0, RUNNING: 1 });
    // A late repetition changes nothing, whatever drain it names.
    expect(catalog.apply(beginPurge(incarnation, 1))).toMatchObject({ ok: true, changed: false });
  });

  it('cannot be ended for another drain, or without naming a drain', () => {
    const catalog = new TestCatalog();
    const { incarnation, drainRevision } = catalog.streamIn('DRAINING');
    for (const other of [0, drainRevision! - 1, drainRevision! + 1]) {
      expect(catalog.refusal(beginPurge(incarnation, other))).toMatchObject({
        reason: 'PURGE_PENDING',
        metadata: { drain_revision: String(drainRevision) },
      });
    }
  });

  it('P4: accepts neither markPurged nor progress from a purger', () => {
    const catalog = new TestCatalog();
    const { incarnation } = catalog.streamIn('DRAINING');
    for (const command of [progress(incarnation), markPurged(incarnation)]) {
      expect(catalog.refusal(command)).toMatchObject({
        reason: 'PURGE_PENDING',
        message: expect.stringContaining('draining') as string,
      });
    }
  });

  it('P10: does not advance while paused, and a pause does not change its age', () => {
    const catalog = new TestCatalog();
    const { incarnation, drainRevision, revision } = catalog.streamIn('DRAINING');
    expect(catalog.stream(pause('app', true))).toMatchObject({ revision, purge: { phase: 'DRAINING' } });
    expect(catalog.refusal(beginPurge(incarnation, drainRevision!)).metadata['paused']).toBe('stream');
    expect(readSummary(catalog.store).pausedStreams).toBe(1);
  });
});

describe('discarding new writes', () => {
  const discard = retryPurge('app', { discardNewWrites: true });

  it('is accepted while the stream drains, without ending the drain', () => {
    const catalog = new TestCatalog();
    const { incarnation, drainRevision } = catalog.streamIn('DRAINING');
    expect(catalog.stream(discard).purge).toMatchObject({ phase: 'DRAINING', discardNewWrites: true });
    expect(catalog.apply(discard)).toMatchObject({ ok: true, changed: false });
    expect(catalog.last?.event).toBeUndefined();
    expect(catalog.stream(beginPurge(incarnation, drainRevision!)).purge.discardNewWrites).toBe(true);
  });

  it('is accepted while the purge is retried, and a retry without it does not revoke it', () => {
    const catalog = new TestCatalog();
    const { incarnation } = catalog.streamIn('PURGING');
    catalog.stream(
      progress(incarnation, { phase: 'BLOCKED', blockedReason: 'STREAM_REBORN', lastError: 'recreated' }),
    );
    expect(catalog.stream(discard).purge).toMatchObject({ phase: 'RUNNING', discardNewWrites: true });
    expect(catalog.apply(retryPurge('app'))).toMatchObject({ ok: true, changed: false });
    expect(catalog.stream(progress(incarnation, { objectsDeleted: 1 })).purge.discardNewWrites).toBe(true);
  });

  it.each(['DELETED', 'PURGED'] as const)('is refused if there is nothing to discard: %s', (state) => {
    const catalog = new TestCatalog();
    catalog.streamIn(state);
    expect(catalog.refusal(discard)).toMatchObject({
      reason: 'PURGE_PENDING',
      message: expect.stringContaining('no new writes') as string,
    });
  });

  it('applies to one incarnation only', () => {
    const catalog = new TestCatalog();
    const first = catalog.streamIn('DRAINING').incarnation;
    catalog.stream(discard);
    expect(catalog.stream(create('app')).purge.discardNewWrites).toBe(false);
    expect(catalog.stream(retryPurge('app', { incarnation: first })).purge.discardNewWrites).toBe(true);
  });
});

describe('an entry of an older log', () => {
  it('begins a purge directly, without a drain', () => {
    const catalog = new TestCatalog();
    const { incarnation, tombstoneRevision } = catalog.streamIn('DELETED');
    const stream = catalog.stream(beginPurgeUndrained(incarnation, tombstoneRevision));
    expect(lifecycleStateOf(stream)).toBe('PURGING');
    expect(stream).toMatchObject({
      drainRevision: undefined,
      purge: { phase: 'RUNNING', drainTimeMs: undefined, beginTimeMs: START_MS },
    });
    expect(catalog.last?.event?.kind).toBe('PURGE_STARTED');
    expect(catalog.stream(markPurged(incarnation)).state).toBe('PURGED');
  });

  it('P3: is refused if another tombstone was drained', () => {
    const catalog = new TestCatalog();
    const { incarnation } = catalog.stream(create('app'));
    const first = catalog.stream(markDeleted('app')).tombstoneRevision;
    catalog.stream(undelete('app'));
    const second = catalog.stream(markDeleted('app')).tombstoneRevision;
    expect(catalog.refusal(beginPurgeUndrained(incarnation, first))).toMatchObject({
      reason: 'PURGE_PENDING',
      metadata: { tombstone_revision: String(second) },
    });
    expect(catalog.stream(beginPurgeUndrained(incarnation, second)).state).toBe('PURGING');
    // A late repetition does not stop a running purge, whatever tombstone it names.
    expect(catalog.apply(beginPurgeUndrained(incarnation, first))).toMatchObject({
      ok: true,
      changed: false,
    });
  });

  it('does not end a drain early', () => {
    const catalog = new TestCatalog();
    const { incarnation, tombstoneRevision } = catalog.streamIn('DRAINING');
    expect(catalog.refusal(beginPurgeUndrained(incarnation, tombstoneRevision)).reason).toBe('PURGE_PENDING');
  });
});
