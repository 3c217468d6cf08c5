/** How long writers wait for the leader's look at the bucket and the backups. */
import { expect, it } from 'vitest';
import { EMPTY_META } from '../../../../src/catalog/record-codec.js';
import { CatalogCheck } from '../../../../src/server/process/catalog-check.js';
import { systemClock } from '../../../../src/shared/clock.js';

function leader(hasBackups: boolean, bucketId?: string) {
  const state = { nowMs: 0, term: 1, bucketId, streams: EMPTY_META.streams };
  const clock = { ...systemClock, monotonicMs: () => state.nowMs };
  const check = new CatalogCheck({
    clock,
    hasBackups,
    summary: () => state,
    leadingTerm: () => state.term,
    arePurgesRunning: () => false,
  });
  return { state, check };
}

it('an empty catalog waits for its bucket without a limit', () => {
  const { state, check } = leader(false);
  expect(check.isPending).toBe(true);
  state.nowMs = 1e9;
  expect(check.isPending).toBe(true);
  state.bucketId = 'b';
  expect(check.isPending).toBe(false);
});

it('each term waits for the backups, but only five seconds', () => {
  const { state, check } = leader(true, 'b');
  expect(check.isPending).toBe(true);
  check.backupsChecked(1);
  expect(check.isPending).toBe(false);
  state.term = 2;
  expect(check.isPending).toBe(true);
  state.nowMs = 5_000;
  expect(check.isPending).toBe(false);
});

it('uploads wait only for the revisions of the backups, and discards for the whole check', () => {
  const { check } = leader(true, 'b');
  check.revisionsCompared(1);
  expect([check.isPending, check.isOver]).toEqual([false, false]);
  check.backupsChecked(1);
  check.revisionsCompared(1);
  expect(check.isOver).toBe(true);
});
