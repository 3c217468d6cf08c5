import { expect, it } from 'vitest';
import { findCapacity } from './capacity.js';

it.each([100, 2_900, 3_000, 50_000])(
  'finds a capacity of 3,000 within a tenth, from a guess of %i',
  async (guess) => {
    const found = await findCapacity(guess, (rate) => Promise.resolve(rate <= 3_000));
    expect(found).toBeLessThanOrEqual(3_000);
    expect(found).toBeGreaterThan(3_000 / 1.1);
  },
);

it('gives up on a system that answers nothing', async () => {
  await expect(findCapacity(1_000, () => Promise.resolve(false))).rejects.toThrow('not even 10 calls');
});
