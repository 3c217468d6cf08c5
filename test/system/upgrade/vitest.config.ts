/** `npm run test:upgrade`: apart from `npm test`, because it needs the history of the repository, and starts many nodes. */
import { defineConfig } from 'vitest/config';
import { EXPECT } from '../../support/suite/patience.js';

export default defineConfig({ test: { include: ['test/system/upgrade/*.test.ts'], expect: EXPECT } });
