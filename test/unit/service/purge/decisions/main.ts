/** Prints one line for each decision, so that `diff` can compare two commits. The argument is the number of seeds for each theme. */
import { decide } from './decide.js';
import { Listing, STAGES, THEME_NAMES } from './listings.js';

const seeds = Number(process.argv[2]);
if (!Number.isSafeInteger(seeds) || seeds < 1) throw new Error('expected a number of seeds, such as 200');
for (let seed = 0; seed < seeds; seed++)
  for (const stage of STAGES)
    for (const theme of THEME_NAMES) {
      const { verdict, details } = await decide(new Listing(stage, theme, seed));
      process.stdout.write(`${stage}, ${theme}, ${seed}: ${verdict} ${details}\n`);
    }
