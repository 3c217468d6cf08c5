/** The two steps out of an outdated catalog (P10). */
import { expect, it } from 'vitest';
import {
  mayHaveLostUndelete,
  readLostRevisions,
} from '../../../../../src/service/catalog/cluster/after-restore.js';
import {
  markOutdated,
  readRecovery,
  withRecoveryPause,
} from '../../../../../src/service/catalog/cluster/recovery.js';
import { pauseCauseOf } from '../../../../../src/service/catalog/purges/pauses.js';
import { encodeStream } from '../../../../../src/service/catalog/record-codec.js';
import type { SetPurgePaused } from '../../../../../src/service/catalog/types.js';
import {
  adopt,
  beginDrain,
  beginPurge,
  beginSweep,
  create,
  endGrace,
  markDeleted,
  markPurged,
  pause,
  RAISE_LEVEL,
  TestCatalog,
  undelete,
} from '../support/memory-catalog.js';

const RESUME = pause(undefined, false);

/** Returns the command that finishes this recovery. */
function resumeOutdated(catalog: TestCatalog) {
  catalog.apply(markOutdated('a backup is newer'));
  catalog.apply(RESUME);
  return { kind: 'finishRecovery', inheritedUpTo: catalog.index } as const;
}

it('refuses every step of an inherited delete until the finish, however often it is resumed', () => {
  const catalog = TestCatalog.guarded();
  const deleted = catalog.streamIn('DELETED', 'a');
  const draining = catalog.streamIn('DRAINING', 'b');
  const purged = catalog.stream(
    markPurged(catalog.streamIn('PURGING', 'c').incarnation, { nextSweepTimeMs: 1 }),
  );
  const finish = resumeOutdated(catalog);
  catalog.apply(RESUME);
  const steps = [
    endGrace('a'),
    pause('a', false),
    beginDrain(deleted.incarnation),
    beginPurge(draining.incarnation, draining.drainRevision!),
    beginSweep(purged.incarnation),
  ];
  const shownPaused = () =>
    [deleted, draining, purged].filter((each) => withRecoveryPause(catalog.store, each).purge.paused);
  for (const step of steps) expect(catalog.refusal(step).message).toContain('finish-recovery');
  expect(shownPaused()).toHaveLength(3);
  catalog.apply(finish);
  expect(shownPaused()).toEqual([]);
  expect(mayHaveLostUndelete(deleted, readLostRevisions(catalog.store))).toBe(true);
  for (const step of steps) expect(catalog.apply(step).ok).toBe(true);
});

it('pauses a delete after the resume until a person confirms it', () => {
  const catalog = TestCatalog.guarded();
  catalog.streamIn('ACTIVE');
  const finish = resumeOutdated(catalog);
  const { incarnation } = catalog.stream(markDeleted('app'));
  catalog.apply(finish);
  expect(catalog.refusal(beginDrain(incarnation)).message).toContain('purges are paused');
  catalog.apply(pause('app', false));
  expect(catalog.purging(incarnation).state).toBe('PURGING');
});

const LEGAL_REVIEW = { ...pause('app', true), reason: 'legal review' } as SetPurgePaused;

function raise(catalog: TestCatalog, level: number): void {
  catalog.apply({ kind: 'raiseFeatureLevel', level, programVersion: '0.0.0' });
}

function deletedInRecovery(level: number) {
  const catalog = new TestCatalog();
  raise(catalog, level);
  catalog.streamIn('ACTIVE');
  const finish = resumeOutdated(catalog);
  const deleted = catalog.stream(markDeleted('app'));
  catalog.apply(finish);
  return { catalog, deleted };
}

it.each([46, 47])("a person's pause outlasts the resume of a recovery's pause from level %d", (level) => {
  const { catalog, deleted } = deletedInRecovery(level);
  raise(catalog, 47);
  expect(pauseCauseOf(catalog.stream(LEGAL_REVIEW))).toBe('DELETED_IN_RECOVERY');
  catalog.apply({ ...LEGAL_REVIEW, reason: 'a second person' });
  const resumed = catalog.stream(pause('app', false));
  expect([pauseCauseOf(resumed), resumed.purge.pause?.reason]).toEqual(['PERSON', 'legal review']);
  expect(catalog.refusal(beginDrain(deleted.incarnation)).message).toContain('purges are paused');
  catalog.apply(pause('app', false));
  expect(catalog.purging(deleted.incarnation).state).toBe('PURGING');
});

it('at level 46, a pause has the old bytes, and a second one changes nothing', () => {
  const { catalog, deleted } = deletedInRecovery(46);
  expect(encodeStream(deleted)[0]).toBeLessThan(16);
  expect(catalog.apply(LEGAL_REVIEW)).toMatchObject({ ok: true, changed: false });
});

it.each([46, 47])("a person's pause with the words of a recovery stays a person's at level %d", (level) => {
  const { catalog, deleted } = deletedInRecovery(level);
  catalog.apply(pause('app', false));
  catalog.nowMs += 1;
  const paused = catalog.stream({ ...LEGAL_REVIEW, reason: deleted.purge.pause!.reason });
  expect(pauseCauseOf(paused)).toBe('PERSON');
});

it.each([
  [43, false],
  [44, true],
])('at level %i, the pause for streams from after the resume is %s', (level, isPaused) => {
  const catalog = new TestCatalog();
  catalog.apply({ kind: 'raiseFeatureLevel', level, programVersion: '1.1.0' });
  catalog.apply(create('earlier'));
  catalog.apply(markOutdated('rollback'));
  expect(catalog.stream(adopt('early', { state: 'DELETED' })).purge.paused).toBe(isPaused);
  const finish = resumeOutdated(catalog);
  for (const command of [adopt('adopted'), create('created'), create('kept')]) catalog.apply(command);
  for (const command of [
    markDeleted('adopted'),
    markDeleted('created'),
    adopt('residue', { state: 'DELETED' }),
  ])
    expect(catalog.stream(command).purge.paused).toBe(isPaused);
  expect(catalog.stream(markDeleted('earlier')).purge.paused).toBe(true);
  catalog.apply(finish);
  expect(catalog.stream(markDeleted('kept')).purge.paused).toBe(false);
});

it('pauses a delete before the resume too, because a lost successor may have had the same prefix', () => {
  const catalog = TestCatalog.guarded();
  catalog.streamIn('ACTIVE');
  catalog.apply(markOutdated('rollback'));
  const { incarnation } = catalog.stream(markDeleted('app'));
  catalog.apply(resumeOutdated(catalog));
  expect(catalog.refusal(beginDrain(incarnation)).message).toContain('purges are paused');
  catalog.apply(pause('app', false));
  expect(catalog.purging(incarnation).state).toBe('PURGING');
});

it('purges a stream that was deleted again after the resume below level 43', () => {
  const catalog = new TestCatalog();
  catalog.apply({ kind: 'raiseFeatureLevel', level: 42, programVersion: '1.0.0' });
  catalog.streamIn('DELETED');
  resumeOutdated(catalog);
  catalog.apply(undelete('app'));
  expect(catalog.purging(catalog.stream(markDeleted('app')).incarnation).state).toBe('PURGING');
});

it("keeps a person's pause of an inherited delete beyond the finish", () => {
  const catalog = TestCatalog.guarded();
  const { incarnation } = catalog.streamIn('DELETED');
  const finish = resumeOutdated(catalog);
  catalog.apply(pause('app', true));
  catalog.apply(finish);
  expect(catalog.refusal(beginDrain(incarnation)).message).toContain('purges are paused');
});

it('does not let a finish end a later recovery', () => {
  const catalog = TestCatalog.guarded();
  const finish = resumeOutdated(catalog);
  catalog.apply(markOutdated('entries were lost'));
  expect(catalog.refusal(finish).reason).toBe('ETAG_MISMATCH');
  catalog.apply(RESUME);
  expect(catalog.refusal(finish).reason).toBe('ETAG_MISMATCH');
});

it('does not reopen a recovery that a resume has ended below level 42', () => {
  const catalog = new TestCatalog();
  catalog.apply({ kind: 'raiseFeatureLevel', level: 41, programVersion: '0.6.0' });
  const { incarnation } = catalog.streamIn('DELETED');
  resumeOutdated(catalog);
  expect(readLostRevisions(catalog.store)).toEqual([]);
  catalog.apply(RAISE_LEVEL);
  expect(readRecovery(catalog.store).phase).toBe('none');
  expect(catalog.purging(incarnation).state).toBe('PURGING');
});
