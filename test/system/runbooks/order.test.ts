/** The imports read the pages. An edit that `npm run test:runbooks` cannot follow therefore fails here, and not only at night. */
import { expect, it } from 'vitest';
import { Prng } from '../../sim/prng.js';
import { caseSeeds } from '../../support/suite/random-cases.js';
import type { Three } from './cluster.js';
import { Operator } from './operator.js';
import { changesVersion, PROCEDURES, seededOrder } from './order.js';
import { adapt, steps } from './page.js';
import { nameOf, seededSlips, slipNamed, SLIPS } from './slips.js';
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

it('a seed chooses among the slips of the named procedures, and begins with the upgrade', () => {
  expect(SLIPS.map((slip) => slipNamed(nameOf(slip)))).toEqual(SLIPS);
  for (const seed of caseSeeds(3, { atLeast: 2 })) {
    const slips = seededSlips(new Prng(seed), 99, ['withdrawToken', 'upgradeForGood']);
    expect(slips.map(({ procedure }) => procedure.name).join()).toBe(
      'upgradeForGood,withdrawToken,withdrawToken',
    );
  }
});

it.each([
  ['copy@one', '1,2,check,judged,3'],
  ['copy', 'judged after check,1,2,3,check'],
])('an operator who forgets %s does it after the judgement', async (omitted, expected) => {
  const done: (string | number)[] = [];
  const operator = new Operator([omitted], (failedStep) => {
    done.push(failedStep === undefined ? 'judged' : `judged after ${failedStep}`);
    return Promise.resolve();
  });
  await operator.onEach('copy', [{ id: 1 }, { id: 2 }, { id: 3 }] as Three, ({ id }) => done.push(id));
  await operator.step('check', () => {
    if (!done.includes(1)) throw new Error('no member has the file');
    done.push('check');
  });
  await operator.finish();
  expect(done.join()).toBe(expected);
});

it('notices a step that nobody runs, and an example that has gone', () => {
  expect(() => steps('1. Run `a b`.\n2. Run `c d`.', 'first')).toThrow('expected the parts first');
  expect(() => adapt('remove 2', { 3: '5' })).toThrow('"3" is not in');
  expect(adapt('eu-1 eu-2', { 'eu-1': 'eu-2', 'eu-2': 'eu-3' })).toBe('eu-2 eu-3');
});
