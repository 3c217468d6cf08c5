import { expect, it } from 'vitest';
import type { BenchResult } from './results.js';
import { formatNumber, formatResult, formatTable } from './table.js';

it('numbers have three significant digits, and thousands are grouped', () => {
  const numbers = [12_345.6, 99.94, 9.996, 0.1234, 0, NaN, Infinity];
  expect(numbers.map(formatNumber)).toEqual(['12,346', '99.9', '10.0', '0.123', '0', '-', '-']);
});

it('text is aligned to the left, numbers to the right', () => {
  const rows = [
    ['name', 'value'],
    ['a', '1'],
    ['longer', '1,000'],
  ];
  expect(formatTable(rows, 1)).toBe('name    value\na           1\nlonger  1,000');
});

const RESULT: BenchResult = {
  name: 'write-1',
  summary: 'single writes',
  rounds: 3,
  contestants: ['Sexton', 'etcd'],
  missing: [],
  failures: [],
  measures: [
    {
      measure: 'per second',
      better: 'higher',
      outcomes: [
        { contestant: 'Sexton', value: 200, min: 100, max: 300, values: [200, 100, 300] },
        { contestant: 'etcd', value: 400, min: 400, max: 400, values: [400, 400, 400] },
      ],
      ratios: [{ to: 'etcd', value: 0.5, min: 0.25, max: 0.75 }],
    },
  ],
};

it('a result has a column for each contestant and each ratio', () => {
  expect(formatResult(RESULT)).toBe(
    [
      'write-1: single writes',
      'median of 3 rounds (lowest to highest)',
      '',
      '            better            Sexton  etcd           Sexton / etcd',
      'per second  higher  200 (100 to 300)   400  0.500 (0.250 to 0.750)',
    ].join('\n'),
  );
});

it('a peer that was not measured is named', () => {
  const alone = { ...RESULT, contestants: ['Sexton'], missing: ['etcd'] };
  expect(formatResult(alone)).toContain('WITHOUT ETCD, which was not found: only Sexton was measured');
  expect(formatResult(alone)).not.toContain('400');
});

it('only a contestant above the limit of a measure is marked', () => {
  const measures = RESULT.measures.map((each) => ({ ...each, warning: { above: 300, text: 'TOO HIGH' } }));
  const marks = formatResult({ ...RESULT, measures }).match(/^TOO HIGH.*/gm);
  expect(marks).toEqual(['TOO HIGH for etcd (per second: 400)']);
});
