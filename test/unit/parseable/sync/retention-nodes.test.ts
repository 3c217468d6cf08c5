/** When the helper asks for a suspension in the bucket instead of on a node. */
import { expect, it } from 'vitest';
import type { ParseableNode } from '../../../../src/parseable/parseable-node.js';
import { countedNodes, RetentionNodes } from '../../../../src/parseable/sync/retention-nodes.js';
import { systemClock } from '../../../../src/shared/clock.js';

it.each([
  [['released'], true],
  [['released', 'away'], true],
  [['released', 'up'], false],
  [[], false],
])('the nodes %j are all away: %s', (states: readonly string[], areAllAway) => {
  const nodes = states.map((state) => ({
    node: {} as ParseableNode,
    isUsable: state === 'up',
    isAway: state === 'away',
    isReleased: state === 'released',
  }));
  expect(new RetentionNodes(() => countedNodes(nodes), systemClock).areAllAway).toBe(areAllAway);
});
