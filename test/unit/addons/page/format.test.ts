import { expect, it } from 'vitest';
import { packagePath } from '../../../../src/shared/package-path.js';

// The browser's modules have no declarations.
const { offset } = (await import(packagePath('src/addons/page/browser/format.js'))) as {
  offset: (ms: number) => string;
};

it('gives no sign to an offset that rounds to zero', () => {
  expect([-0.06, -0.04, 0, 12].map((ms) => offset(ms))).toEqual(['−0.1 ms', '0.0 ms', '0.0 ms', '+12 ms']);
});
