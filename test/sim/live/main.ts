/** `npm run sim:check -- [SEEDS [FIRST]]` runs worlds for the check of live streams. The default is 10,000 from `SEXTON_TEST_SEED`. */
import { SEED } from '../../support/suite/random-cases.js';
import { runWorld } from './world.js';

const [seeds = 10_000, first = SEED] = process.argv.slice(2).map(Number);
if (!Number.isSafeInteger(seeds) || !Number.isSafeInteger(first) || seeds < 1)
  throw new Error('usage: npm run sim:check -- [SEEDS [FIRST]]');

const counts = new Map<string, number>();
const count = (name: string): unknown => counts.set(name, (counts.get(name) ?? 0) + 1);
const say = (line: string): unknown => process.stdout.write(`${line}\n`);
const startedMs = performance.now();
let failed = 0;
for (let seed = first; seed < first + seeds; seed++) {
  const { violations, checks } = await runWorld(seed);
  if (violations.length > 0 && ++failed <= 20) say(`seed ${seed}: ${violations.join('; ')}`);
  for (const { findings, complete, leftOut } of checks) {
    count('checks');
    if (!complete) count('checks that were incomplete');
    if (leftOut.youngFiles + leftOut.days > 0) count('checks that left something out');
    for (const { kind } of findings) count(kind);
  }
}
for (const [name, number] of [...counts].sort(([, one], [, other]) => other - one))
  say(`${String(number).padStart(8)}  ${name}`);
say(`${seeds} seeds in ${((performance.now() - startedMs) / 1000).toFixed(1)} s, ${failed} failed`);
process.exitCode = failed === 0 ? 0 : 1;
