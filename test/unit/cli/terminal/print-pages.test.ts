/** Long lists need memory for only one page: a page is written before the next one is requested. */
import { expect, it } from 'vitest';
import { printPages } from '../../../../src/cli/terminal/print.js';
import { testIo } from '../run.js';

const LOOK = { columns: [{ title: 'NAME' }], row: (name: string): string[] => [name] };

it.each([
  ['table', ['NAME\na\nb\n', 'c\n']],
  ['json', ['"a"\n', '"b"\n', '"c"\n']],
] as const)('prints a list as %s page by page, as fast as its reader reads', async (output, printed) => {
  const steps: string[] = [];
  const io = testIo({
    stdout: (text) => void steps.push(text),
    drained: async () => {
      await new Promise((resolve) => setImmediate(resolve));
      steps.push('drained');
    },
  });
  async function* pages(): AsyncGenerator<readonly string[]> {
    steps.push('first');
    yield ['a', 'b'];
    steps.push('second');
    yield ['c'];
  }
  await printPages(io, output, pages(), LOOK);
  const last = printed.length - 1;
  expect(steps).toEqual([
    'first',
    ...printed.slice(0, last),
    'drained',
    'second',
    ...printed.slice(last),
    'drained',
  ]);
});

it.each([
  [[[], ['checkout']], 'NAME      STATE\ncheckout  ACTIVE\n'],
  [[[], []], 'NAME  STATE\n'],
])('aligns the titles with the first rows, whatever empty pages come before: %j', async (lists, expected) => {
  let printed = '';
  async function* pages(): AsyncGenerator<readonly string[]> {
    yield* lists;
  }
  await printPages(testIo({ stdout: (text) => void (printed += text) }), 'table', pages(), {
    columns: [{ title: 'NAME' }, { title: 'STATE' }],
    row: (name) => [name, 'ACTIVE'],
  });
  expect(printed).toBe(expected);
});
