/**
 * What the purger deletes and keeps must not change by accident. `recorded.txt` has its verdicts for generated listings, and a digest of
 * the messages, commands and remaining keys. If a line changes, run `main.ts` on both commits to see why. The flag `-u` records again.
 */
import { createHash } from 'node:crypto';
import { expect, it } from 'vitest';
import { decide } from './decide.js';
import { Listing, STAGES, THEME_NAMES } from './listings.js';

/** Below, on and above the edge: first alone, and then mixed with other themes. Last, below and above it after a discard. */
const SEEDS = [0, 4, 2, 3, 1, 5, 6, 8];

it('decides about generated listings as recorded', { timeout: 120_000 }, async () => {
  let text = '';
  for (const theme of THEME_NAMES) {
    text += `${theme}\n`;
    for (const stage of STAGES) {
      const digest = createHash('sha256');
      const verdicts: string[] = [];
      for (const seed of SEEDS) {
        const { verdict, details } = await decide(new Listing(stage, theme, seed));
        verdicts.push(verdict);
        digest.update(details);
      }
      text += `  ${stage.padEnd(10)} ${digest.digest('hex').slice(0, 8)} ${verdicts.join(' ')}\n`;
    }
  }
  await expect(text).toMatchFileSnapshot('recorded.txt');
});
