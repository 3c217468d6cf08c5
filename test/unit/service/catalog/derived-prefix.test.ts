/** Two members may derive different prefixes for the tries of one create. */
import { expect, it } from 'vitest';
import { create, TestCatalog } from './support/memory-catalog.js';

const ID = '3f2b8c1e-5a47-4d09-9c61-7e0a2b4d6f88';
const TRIES = {
  default: create('web'),
  derived: create('web', { prefix: 'web/', isPrefixDerived: true }),
  named: create('web', { prefix: 'web/' }),
};

it.each([
  ['derived', 'default', true],
  ['default', 'derived', true],
  ['derived', 'derived', true],
  // Below level 44, a derived prefix is proposed like a named one.
  ['named', 'derived', true],
  ['named', 'default', false],
  ['default', 'named', false],
] as const)('a %s prefix and then a %s one are the same request: %s', (first, second, isSame) => {
  const catalog = TestCatalog.guarded();
  const created = catalog.apply(TRIES[first], ID);
  expect(catalog.apply(TRIES[second], ID)).toMatchObject(
    isSame ? { ok: true, stream: created.ok && created.stream } : { refusal: { reason: 'INVALID_ARGUMENT' } },
  );
});
