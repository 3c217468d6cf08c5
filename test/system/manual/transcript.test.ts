/** The comparison of a page's examples with real output. */
import { expect, it } from 'vitest';
import { stepsOf, withOutputs } from './transcript.js';

const pageWith = (output: string) => `Text.\n\n\`\`\`console checked\n$ sexton x\n${output}\`\`\`\n`;
const TABLE = 'NAME  INCARNATION  OBJECTS  CREATED\nweb             4       12  2026-01-05T09:12:44Z\n';

it('finds the commands of marked blocks only', () => {
  const page = `${pageWith('a\n$ sexton y\n')}\n\`\`\`console\n$ sexton z\n\`\`\`\n`;
  expect(stepsOf(page)).toEqual([
    { command: 'sexton x', shown: 'a\n' },
    { command: 'sexton y', shown: '' },
  ]);
});

it.each([
  [TABLE, TABLE.replace(' 4', '17').replace('01-05', '02-06')],
  ['purged in 23h 59m, prefix web/4/\n', 'purged in 1d, prefix web/12/\n'],
  ['a\n...\nd\n', 'a\nb\nc\nd\n'],
])('keeps %j for the output %j', (shown, output) => {
  expect(withOutputs(pageWith(shown), [output])).toBe(pageWith(shown));
});

it.each([
  [TABLE, TABLE.replace('12 ', '13 ')],
  ['a\n', 'a\nb\n'],
  ['a\n...\nd\n', 'a\nb\n'],
  ['', 'error: $& is not valid\n'],
])('replaces %j with the output %j', (shown, output) => {
  expect(withOutputs(pageWith(shown), [output])).toBe(pageWith(output));
});
