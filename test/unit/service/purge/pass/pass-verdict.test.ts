import { expect, it } from 'vitest';
import { PASSES_MAX, verdictOf } from '../../../../../src/service/purge/pass/delete-part.js';

const PASS = { number: 2, found: 10, deleted: 10, blocked: 0, isWhole: true, madeProgress: true };

it.each([
  ['a whole listing without keys', { found: 0, deleted: 0 }, false, 'empty'],
  ['the same in the last pass', { found: 0, deleted: 0, number: PASSES_MAX }, false, 'empty'],
  ['a listing in ranges without keys', { found: 0, deleted: 0, isWhole: false }, false, 'again'],
  ['confirmed keys', {}, false, 'again'],
  ['confirmed keys, where a proof follows', {}, true, 'confirmed'],
  ['an unconfirmed key, where a proof follows', { deleted: 9 }, true, 'again'],
  ['only blocked keys', { deleted: 0, blocked: 10 }, false, 'blocked'],
  ['blocked keys beside others', { deleted: 5, blocked: 2 }, false, 'again'],
  ['blocked keys, and no progress', { deleted: 5, blocked: 2, madeProgress: false }, false, 'blocked'],
  ['no progress', { madeProgress: false }, false, 'retry-later'],
  ['progress in the last pass', { number: PASSES_MAX }, false, 'retry-later'],
  [
    'blocked keys beside others in the last pass',
    { deleted: 5, blocked: 2, number: PASSES_MAX },
    false,
    'retry-later',
  ],
])('judges %s', (_, facts, trustAnswers, verdict) => {
  expect(verdictOf({ ...PASS, ...facts }, trustAnswers)).toBe(verdict);
});
