/** The helper asks for a suspension in the bucket while all nodes that count are away. */
import { expect, it } from 'vitest';
import { countedNodes } from '../../../../../src/addons/parseable/sync/retention-nodes.js';

const RELEASED = { isAway: false, isReleased: true };
const UP = { isAway: false, isReleased: false };

it('a released node counts as away if there is no other', () => {
  expect(countedNodes([RELEASED])).toEqual([{ ...RELEASED, isAway: true }]);
});

it('a released node does not count beside another one', () => {
  expect(countedNodes([RELEASED, UP])).toEqual([UP]);
});
