/** `npm run test:page`: apart from `npm test`, because a browser costs more than all unit tests of the page. */
import { defineConfig } from 'vitest/config';
import { EXPECT } from '../../support/suite/patience.js';

export default defineConfig({
  test: {
    include: ['test/system/page/*.test.ts'],
    // Each file has a browser of its own.
    fileParallelism: false,
    expect: EXPECT,
    testTimeout: 240_000,
    hookTimeout: 90_000,
  },
});
