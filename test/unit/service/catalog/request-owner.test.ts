/** A request id belongs to the principal that used it. */
import { describe, expect, it } from 'vitest';
import { findRequest } from '../../../../src/service/catalog/idempotency.js';
import { REQUEST_RETENTION_MS } from '../../../../src/service/catalog/limits.js';
import { closeSession, create, RAISE_LEVEL, TestCatalog, uuid } from './support/memory-catalog.js';

const ID = uuid(1);
const REPEATED = { ok: true, changed: false };

describe('the same request id', () => {
  it('is executed once for each principal', () => {
    const catalog = TestCatalog.guarded();
    for (const changed of [true, false]) {
      for (const by of ['a', 'b', 'c'])
        expect(catalog.apply(create(by, { by }), ID)).toMatchObject({ changed, stream: { name: by } });
    }
    expect(catalog.refusal(create('other', { by: 'b' }), ID).metadata).toEqual({ field: 'request_id' });
  });

  it('belongs to an operator too, which closes sessions without being their owner', () => {
    const catalog = TestCatalog.guarded();
    catalog.apply({ kind: 'closeSession', sessionId: 7, settled: true, operator: 'root' }, ID);
    expect(catalog.apply(create('app', { by: 'a' }), ID)).toMatchObject({ changed: true });
    expect(catalog.apply(closeSession(7, true), ID)).toMatchObject(REPEATED);
  });

  it("never answers with another principal's result", () => {
    const catalog = TestCatalog.guarded();
    catalog.apply(create('app', { by: 'a' }), ID);
    expect(catalog.refusal(create('app', { by: 'b' }), ID).reason).toBe('STREAM_EXISTS');
    catalog.apply(create('app', { by: 'a' }), findRequest(catalog.store, ID, 'c').id);
    expect(catalog.refusal(create('app', { by: 'c' }), ID).metadata).toEqual({ field: 'request_id' });
  });

  it("is remembered for the second principal after the first one's request is forgotten", () => {
    const catalog = TestCatalog.guarded();
    catalog.apply(create('a', { by: 'a' }), ID);
    catalog.nowMs += REQUEST_RETENTION_MS;
    catalog.apply(create('b', { by: 'b' }), ID);
    catalog.nowMs += 1;
    catalog.apply(create('c'));
    expect(catalog.apply(create('b', { by: 'b' }), ID)).toMatchObject(REPEATED);
  });

  it('is recognised across the raise of the feature level, and from a member that leaves the name out', () => {
    const catalog = new TestCatalog();
    catalog.apply(create('before', { by: 'a' }), ID);
    catalog.apply(RAISE_LEVEL);
    catalog.apply(create('after', { by: 'a' }), uuid(2));
    expect(catalog.apply(create('before', { by: 'a' }), ID)).toMatchObject(REPEATED);
    expect(catalog.apply(create('after'), uuid(2))).toMatchObject(REPEATED);
  });
});
