import { expect, it } from 'vitest';
import { onClosedPipe } from '../../../src/cli/closed-pipe.js';

it.each([
  ['stream undelete --deleted-by bob', 'finish'],
  ['stream delete list', 'finish'],
  ['adopt --all --yes', 'finish'],
  ['audit', 'finish'],
  ['check', 'finish'],
  ['parseable gateway', 'finish'],
  ['parseable run', 'finish'],
  ['stream list', 'end'],
  ['purge list --watch', 'end'],
  ['backup save -', 'fail'],
  ['backup save nightly.backup', 'finish'],
])('what "sexton %s" does without a reader: %s', (line, expected) => {
  expect(onClosedPipe(line.split(' '))).toBe(expected);
});
