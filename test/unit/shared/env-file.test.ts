import { expect, it } from 'vitest';
import { parseVariables } from '../../../src/shared/env-file.js';

it('begins no line at a lone CR, so a run of them is read only once', () => {
  expect(parseVariables(`# note\rA=1\n${'\r'.repeat(1_000_000)}\nB=2`, () => true)).toEqual({ B: '2' });
});

it('refuses a file whose lines it would read again and again', () => {
  expect(() => parseVariables('A=""x\\\n'.repeat(5_000), () => false)).toThrow(
    'too many values that continue',
  );
});
