/** `npm run test:slow`: the files with `slow` in their names. They would double the time of `npm test`. `.ci/run` runs both. */
import { availableParallelism } from 'node:os';
import { defineConfig } from 'vitest/config';

export default defineConfig({
  test: {
    include: ['test/**/*.slow.test.ts'],
    maxWorkers: Math.max(3, availableParallelism()),
    // The search for a mutant takes minutes if its seed has moved. A world that does not end fails by its count of events.
    testTimeout: 3_600_000,
    hookTimeout: 3_600_000,
    maxConcurrency: Math.ceil(availableParallelism() / 2),
  },
});
