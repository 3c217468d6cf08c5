/** From level 45 on, the record of a stream with a chosen prefix says how the stream got it. */
import { createHash } from 'node:crypto';
import { expect, it } from 'vitest';
import { adopt, create, TestCatalog, undelete } from '../support/memory-catalog.js';

it.each([
  ['CREATED', create('app', { prefix: 'app/' })],
  ['CREATED_EMPTY', create('app', { prefix: 'app/', isPrefixEmpty: true })],
  ['ADOPTED', adopt('app')],
  [undefined, create('app')],
])('a stream has the origin %s', (origin, command) => {
  expect(TestCatalog.guarded().stream(command).origin).toBe(origin);
});

it.each([
  [45, undefined],
  [46, 'CREATED_EMPTY'],
])('at level %i, a default prefix that was seen empty has the origin %s', (level, origin) => {
  const catalog = new TestCatalog();
  catalog.apply({ kind: 'raiseFeatureLevel', level, programVersion: '0.0.0' });
  expect(catalog.stream(create('app', { isPrefixEmpty: true })).origin).toBe(origin);
});

it('an undelete keeps the origin', () => {
  const catalog = TestCatalog.guarded();
  catalog.stream(adopt('app', { state: 'DELETED' }));
  expect(catalog.stream(undelete('app')).origin).toBe('ADOPTED');
});

it('a repeated create finds its stream, although the prefix is no longer empty', () => {
  const catalog = TestCatalog.guarded();
  const requestId = '3f2b8c1e-5a47-4d09-9c61-7e0a2b4d6f88';
  catalog.apply(create('app', { prefix: 'app/', isPrefixEmpty: true }), requestId);
  expect(catalog.apply(create('app', { prefix: 'app/' }), requestId)).toMatchObject({
    stream: { origin: 'CREATED_EMPTY' },
  });
});

it('below level 45, the catalog has the bytes that version 1.7.1 writes', () => {
  const catalog = new TestCatalog();
  catalog.nowMs = 1e12;
  catalog.apply({ kind: 'raiseFeatureLevel', level: 44, programVersion: '1.7.1' });
  catalog.stream(create('a', { prefix: 'a/' }));
  catalog.stream(adopt('b'));
  catalog.stream(adopt('c', { state: 'DELETED' }));
  // The build of 1.7.1 has computed this from the same entries.
  expect(createHash('sha256').update(catalog.store.dump()).digest('hex')).toBe(
    '6862232477cd686571b565f6efa3298478efbccc6965268f0043cca498b92b39',
  );
});
