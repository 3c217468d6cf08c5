/** The meaning of catalog changes for Parseable, and the window in which a query node may be asked. */
import { describe, expect, it } from 'vitest';
import { stepOf } from '../../../src/parseable/catalog-step.js';
import { queryWindowEndMs } from '../../../src/parseable/sync/forget-permission.js';
import { purgeOf, streamOf } from '../../support/parseable/fixtures.js';

const record = streamOf({ name: 'web', incarnation: 40, revision: 90 });
const tombstone = { tenant: '', name: 'web', prefix: 'web/', incarnation: 40, drainRevision: 80 };

describe('a stream', () => {
  it.each(['ACTIVE', 'DELETED'] as const)('that is %s has an owner, and no node may forget it', (state) => {
    expect(stepOf({ ...record, state })).toEqual({
      kind: 'owned',
      prefix: 'web/',
      stream: { tenant: '', name: 'web', incarnation: 40, state },
    });
  });

  it('drains from the point of no return until its purge begins', () => {
    const draining = streamOf({ ...record, state: 'PURGING', drainRevision: 80 });
    const purge = purgeOf({ phase: 'DRAINING', drainTimeMs: 1_000 });
    expect(stepOf({ ...draining, purge })).toEqual({ kind: 'draining', tombstone });
    // The phase says where the leader stands; only the time of beginning is committed once and for all.
    expect(stepOf({ ...draining, purge: { ...purge, phase: 'PAUSED' } })).toEqual({
      kind: 'draining',
      tombstone,
    });
    expect(stepOf({ ...draining, purge: { ...purge, phase: 'RUNNING', beginTimeMs: 2_000 } })).toEqual({
      kind: 'purging',
      prefix: 'web/',
    });
    expect(stepOf({ ...draining, purge: { ...purge, phase: 'PAUSED', beginTimeMs: 2_000 } })).toEqual({
      kind: 'purging',
      prefix: 'web/',
    });
  });

  it('from a server that does not report the drain began to drain at the earliest two entries after its creation', () => {
    expect(stepOf({ ...record, state: 'PURGING' })).toMatchObject({
      kind: 'draining',
      tombstone: { drainRevision: 42 },
    });
  });

  it('that is purged leaves its prefix free after a certain time', () => {
    const purged = streamOf({ ...record, state: 'PURGED', drainRevision: 80, reusableAfterMs: 5_000 });
    expect(stepOf(purged)).toEqual({ kind: 'purged', tombstone, reusableAfterMs: 5_000 });
    expect(stepOf(purged, { type: 'PURGED', revision: 90 })).toMatchObject({ kind: 'purged' });
    expect(stepOf({ ...purged, reusableAfterMs: undefined })).toMatchObject({ reusableAfterMs: 0 });
  });

  it('is stale when a sweep has found data without metadata below its prefix', () => {
    const purged = streamOf({ ...record, state: 'PURGED', drainRevision: 80, reusableAfterMs: 5_000 });
    expect(stepOf(purged, { type: 'RESIDUE_SWEPT', revision: 95 })).toEqual({ kind: 'stale', tombstone });
  });

  it.each(['web/40/', 'other/', 'acme/web/', 'web/date=2026-01-01/'])(
    'under %s is nothing to Parseable',
    (prefix) => {
      expect(stepOf({ ...record, state: 'PURGING', prefix })).toBeUndefined();
    },
  );

  it.each([
    ['Größe', 'Gr%C3%B6%C3%9Fe/'],
    ['日志', '%E6%97%A5%E5%BF%97/'],
  ])(
    'of %s is Parseable’s under %s, as its store client encodes the name, and nowhere else',
    (name, prefix) => {
      expect(stepOf({ ...record, state: 'PURGING' as const, name, prefix })).toMatchObject({
        tombstone: { name },
      });
      expect(stepOf({ ...record, state: 'PURGING' as const, name, prefix: `${name}/` })).toBeUndefined();
      expect(
        stepOf({ ...record, state: 'PURGING' as const, name, prefix: prefix.toLowerCase() }),
      ).toBeUndefined();
    },
  );

  it('of a tenant lies below the tenant', () => {
    const ofTenant = streamOf({ name: 'web', tenant: 'acme', state: 'PURGING' });
    expect(stepOf(ofTenant)).toMatchObject({ tombstone: { tenant: 'acme', prefix: 'acme/web/' } });
  });

  it('is gone when its record is removed', () => {
    expect(stepOf({ ...record, state: 'PURGED' }, { type: 'FORGOTTEN', revision: 99 })).toEqual({
      kind: 'gone',
      prefix: 'web/',
      incarnation: 40,
    });
  });

  it('in an unknown state is ignored', () => {
    expect(stepOf({ ...record, state: 'UNKNOWN' })).toBeUndefined();
  });
});

describe('the window of a query node', () => {
  const window = {
    nowMs: 1_000,
    clusterTimeMs: 500_000,
    reportAgeMs: 0,
    reusableAfterMs: 560_000,
    callTimeoutMs: 10_000,
  };

  it('closes early enough for each call to end 5 s before another incarnation may own the prefix', () => {
    expect(queryWindowEndMs(window)).toBe(1_000 + 60_000 - 10_000 - 5_000);
  });

  it('closes earlier when the time that the cluster reported is old', () => {
    expect(queryWindowEndMs({ ...window, reportAgeMs: 20_000 })).toBe(1_000 + 60_000 - 20_000 - 15_000);
  });

  it('is closed while the time of the cluster is unknown', () => {
    expect(queryWindowEndMs({ ...window, clusterTimeMs: undefined })).toBe(-Infinity);
  });
});
