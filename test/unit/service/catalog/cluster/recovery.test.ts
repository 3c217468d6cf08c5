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
