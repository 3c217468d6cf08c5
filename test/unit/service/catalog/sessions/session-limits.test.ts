/** Expired sessions have a limit of their own, so writers in a crash loop do not lock out the others. */
import { describe, expect, it } from 'vitest';
import { applyEntry } from '../../../../../src/service/catalog/apply.js';
import { META_KEY, sessionCountKey } from '../../../../../src/service/catalog/keys.js';
import { EXPIRED_SESSIONS_MAX, SESSIONS_MAX } from '../../../../../src/service/catalog/limits.js';
import { readMeta } from '../../../../../src/service/catalog/queries.js';
import { encodeMeta, encodeMetaBody } from '../../../../../src/service/catalog/record-codec.js';
import { isSessionLimit } from '../../../../../src/service/catalog/refusals.js';
import { SESSION_COUNT } from '../../../../../src/service/catalog/sessions/commands.js';
import { envelope, openSession, TestCatalog } from '../support/memory-catalog.js';

/** 'opened', or the message of the refusal. `held`: the sessions of the limited principal that asks. */
function answer(level: number, OPEN: number, EXPIRED: number, held?: number): string {
  const catalog = new TestCatalog();
  catalog.apply({ kind: 'raiseFeatureLevel', level, programVersion: '1.2.3' });
  const { store, index } = catalog;
  const meta = { ...readMeta(store), sessions: { OPEN, EXPIRED } };
  store.write([
    { key: META_KEY, value: encodeMeta(encodeMetaBody(meta), meta.digest) },
    {
      key: sessionCountKey('acme'),
      value: held === undefined ? undefined : SESSION_COUNT.encode({ count: held }),
    },
  ]);
  const command = openSession('node', held === undefined ? {} : { by: 'acme', scope: { tenants: ['acme'] } });
  const { result } = applyEntry(store, envelope(command), index + 1);
  if (result.ok) return 'opened';
  expect(isSessionLimit(result.refusal.metadata)).toBe(true);
  return result.refusal.message;
}

describe('from level 46 on', () => {
  it('each state has its own limit', () => {
    expect(answer(46, SESSIONS_MAX - 1, EXPIRED_SESSIONS_MAX - 1)).toBe('opened');
    expect(answer(46, SESSIONS_MAX, 0)).toContain('there are 10000 sessions');
    expect(answer(46, 0, EXPIRED_SESSIONS_MAX)).toContain('70000 expired sessions');
  });

  it('the expired sessions of a limited principal do not lock out its healthy nodes', () => {
    expect(answer(46, 1_650, 33_000, 34_650)).toBe('opened');
  });

  it('a limited principal gets half of each limit, and leaves the rest to others', () => {
    expect(answer(46, 5_000, 0, 5_000)).toContain('it has 5000, and 5000 are free');
    expect(answer(46, 0, 35_000, 35_000)).toContain('it has 35000, and 35000 are free');
    expect(answer(46, 5_000, 35_000, 1)).toBe('opened');
  });
});

it('below level 46, the answers are those of version 2.0.0', () => {
  expect(answer(45, 1, SESSIONS_MAX - 2)).toBe('opened');
  expect(answer(45, 1, SESSIONS_MAX - 1)).toBe(
    'there are 10000 sessions, and no more are allowed: close some, or wait for leases to run out',
  );
  expect(answer(45, 1_000, 5_000, 4_000)).toContain('it has 4000, and 4000 are free');
});
