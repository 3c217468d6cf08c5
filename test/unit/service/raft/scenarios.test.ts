/**
 * Each file in scenarios/ is a conversation between cores, compared line by line. If one fails, read the difference:
 * it shows what changed in the protocol. `npx vitest run -u test/unit/service/raft/scenarios` rewrites the files. Commit that
 * only if you can explain it.
 */
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { checkoutFiles } from '../../../support/checkout-files.js';
import { Scenario } from './scenario.js';

const FOLDER = fileURLToPath(new URL('scenarios/', import.meta.url));

describe('scenarios', () => {
  for (const file of checkoutFiles(FOLDER)) {
    it(file.replace(/\.txt$/, '').replaceAll('-', ' '), async () => {
      const text = readFileSync(FOLDER + file, 'utf8');
      await expect(new Scenario().run(text)).toMatchFileSnapshot(FOLDER + file);
    });
  }
});
