/** The uid of a cluster: assigned once, part of every state, and replaced by a restore. */
import { describe, expect, it } from 'vitest';
import { clusterUidWrite, readClusterUid } from '../../../../../src/service/catalog/cluster/identity.js';
import { DecodeError } from '../../../../../src/shared/binary.js';
import { create, TestCatalog } from '../support/memory-catalog.js';

const ONE = '1'.repeat(32);
const TWO = '2'.repeat(32);

describe('the uid of a cluster', () => {
  it('is assigned once: the first one is kept', () => {
    const catalog = new TestCatalog();
    expect(readClusterUid(catalog.store)).toBeUndefined();
    expect(catalog.apply({ kind: 'assignClusterUid', clusterUid: ONE })).toMatchObject({ changed: true });
    expect(catalog.apply({ kind: 'assignClusterUid', clusterUid: TWO })).toMatchObject({ changed: false });
    catalog.apply(create('web'));
    expect(readClusterUid(catalog.store)).toBe(ONE);
  });

  it('must have the right format', () => {
    const result = new TestCatalog().apply({ kind: 'assignClusterUid', clusterUid: 'mine' });
    expect(result).toMatchObject({ ok: false, refusal: { reason: 'INVALID_ARGUMENT' } });
  });

  it('with an unknown version is damage', () => {
    const { key } = clusterUidWrite(ONE);
    const reader = { get: (asked: Uint8Array) => (asked === key ? Uint8Array.of(9) : undefined) };
    expect(() => readClusterUid(reader)).toThrow(DecodeError);
  });
});
