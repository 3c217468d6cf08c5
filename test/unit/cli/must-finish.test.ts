import { expect, it } from 'vitest';
import { mustFinish } from '../../../src/cli/must-finish.js';

it.each([
  ['stream undelete --deleted-by bob', true],
  ['stream delete --name-prefix test- --yes', true],
  ['purge approve --all', true],
  ['adopt --all --yes', true],
  ['check', true],
  ['doctor', true],
  ['stream list', false],
  ['stream watch', false],
  ['stream delete list', true],
  ['purge list --watch', false],
])('whether "sexton %s" continues without a reader: %s', (line, expected) => {
  expect(mustFinish(line.split(' '))).toBe(expected);
});
