/** `npm run test:slow`: apart from `npm test`, because it keeps all cores busy for a minute. `.ci/run` runs both. */
import { availableParallelism } from 'node:os';
import { defineConfig } from 'vitest/config';

export default defineConfig({
  test: {
    include: ['test/sim/mutants/hunts.slow.test.ts'],
    // A search takes minutes if its seed has moved. A world that does not end fails by its count of events.
    testTimeout: 3_600_000,
    hookTimeout: 3_600_000,
    maxConcurrency: availableParallelism(),
  },
});
