import { expect, it } from 'vitest';
import { FLOOR_LEVEL, NEWEST_LEVEL } from '../../../../src/service/catalog/features.js';
import { RELEASES } from '../../../released/releases.js';

it('has the level of the last release as its floor', () => {
  const [beforeLast, last] = RELEASES.slice(-2).map(({ featureLevel }) => featureLevel);
  // A release lists itself. Its floor stays until the next release adds a level.
  expect(NEWEST_LEVEL === last ? [beforeLast, last] : [last]).toContain(FLOOR_LEVEL);
});

it('adds at most one level to the last release', () => {
  expect(NEWEST_LEVEL - RELEASES.at(-1)!.featureLevel!).toBeOneOf([0, 1]);
});
