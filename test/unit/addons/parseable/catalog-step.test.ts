/** The meaning of catalog changes for Parseable. */
import { describe, expect, it } from 'vitest';
import { stepOf } from '../../../../src/addons/parseable/catalog-step.js';
import { purgeOf, streamOf } from '../../../support/parseable/fixtures.js';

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

  it('is emptied while its purge waits for confirmations', () => {
    const purge = purgeOf({ phase: 'VERIFYING', beginTimeMs: 2_000, emptiedRevision: 85 });
    expect(stepOf({ ...record, state: 'PURGING', drainRevision: 80, purge })).toEqual({
      kind: 'emptied',
      tombstone,
      revision: 85,
    });
  });

  it('is purged with the time of its delete, also after a sweep', () => {
    const purged = streamOf({ ...record, state: 'PURGED', drainRevision: 80, deleteTimeMs: 5_000 });
    expect(stepOf(purged)).toEqual({ kind: 'purged', tombstone, deletedMs: 5_000 });
    expect(stepOf(purged, { type: 'RESIDUE_SWEPT', revision: 95 })).toEqual(stepOf(purged));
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
