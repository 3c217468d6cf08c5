/** A principal with limits cannot use up the sessions of a cluster. */
import { expect, it } from 'vitest';
import { applyEntry } from '../../../../../src/service/catalog/apply.js';
import { META_KEY } from '../../../../../src/service/catalog/keys.js';
import { SESSIONS_MAX } from '../../../../../src/service/catalog/limits.js';
import { readMeta } from '../../../../../src/service/catalog/queries.js';
import { encodeMeta, encodeMetaBody } from '../../../../../src/service/catalog/record-codec.js';
import type { Command } from '../../../../../src/service/catalog/types.js';
import { closeSession, envelope, openSession, TestCatalog } from '../support/memory-catalog.js';

const limited = (by: string) => openSession('node', { by, scope: { tenants: [by] } });

it('lets a limited principal open a session only while it holds fewer than are free', () => {
  const catalog = TestCatalog.guarded();
  const [gone] = [1, 2, 3].map(() => catalog.session(limited('acme')));
  catalog.session(closeSession(gone!.id, false));
  catalog.session(closeSession(gone!.id, true));
  const { store, index } = catalog;
  const answerWith = (free: number, command: Command) => {
    const meta = { ...readMeta(store), sessions: { OPEN: SESSIONS_MAX - free, EXPIRED: 0 } };
    store.write([{ key: META_KEY, value: encodeMeta(encodeMetaBody(meta), meta.digest) }]);
    const { result } = applyEntry(store, envelope(command), index + 1);
    return result.ok || result.refusal.reason;
  };
  expect(answerWith(3, limited('acme'))).toBe(true);
  expect(answerWith(2, limited('acme'))).toBe('TOO_MANY_REQUESTS');
  expect(answerWith(1, limited('globex'))).toBe(true);
  expect(answerWith(1, openSession('node', { by: 'acme' }))).toBe(true);
});
