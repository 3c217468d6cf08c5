/** `npm run test:upgrade`: apart from `npm test`, because it needs the history of the repository, and starts many nodes. */
import { defineConfig } from 'vitest/config';

export default defineConfig({ test: { include: ['test/system/upgrade/*.test.ts'] } });
