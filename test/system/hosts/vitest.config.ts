/** Only main.ts can use this, because the tests need its namespaces. They share the addresses of the hosts, and run one by one. */
import { defineConfig } from 'vitest/config';
import { MINUTE_MS } from '../../../src/shared/time-units.js';
import { EXPECT } from '../../support/suite/patience.js';

export default defineConfig({
  test: {
    include: ['test/system/hosts/*.test.ts'],
    fileParallelism: false,
    reporters: ['verbose'],
    expect: EXPECT,
    testTimeout: 30 * MINUTE_MS,
    hookTimeout: 3 * MINUTE_MS,
  },
});
