/** The imports read the pages. An edit that `npm run test:runbooks` cannot follow therefore fails here, and not only at night. */
import { expect, it } from 'vitest';
import { Prng } from '../../sim/prng.js';
import { caseSeeds } from '../../support/suite/random-cases.js';
import { changesVersion, PROCEDURES, seededOrder } from './order.js';
import { adapt, steps } from './page.js';
import './workload.js';

it('each seed has all procedures in an order of its own, and alternates the versions', () => {
  const orders = caseSeeds(3, { atLeast: 2 }).map((seed) => seededOrder(new Prng(seed)));
  expect(orders[0]).not.toEqual(orders[1]);
  for (const order of orders) {
    expect(new Set(order)).toEqual(new Set(PROCEDURES));
    expect(
      order
        .filter(changesVersion)
        .map(({ name }) => name)
        .join(),
    ).toBe('upgrade,goBack,upgrade,goBack,upgradeForGood');
  }
});

it('notices a step that nobody runs, and an example that has gone', () => {
  expect(() => steps('1. Run `a b`.\n2. Run `c d`.', 'first')).toThrow('expected the parts first');
  expect(() => adapt('remove 2', { 3: '5' })).toThrow('"3" is not in');
  expect(adapt('eu-1 eu-2', { 'eu-1': 'eu-2', 'eu-2': 'eu-3' })).toBe('eu-2 eu-3');
});
