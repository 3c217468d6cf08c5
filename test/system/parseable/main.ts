/**
 * Scenarios beside a real Parseable: `npm run test:parseable`. This file starts `run.ts` in namespaces of its own.
 *
 *   SEXTON_TEST_PARSEABLE=/path/to/parseable          the program under test
 *   SEXTON_TEST_PARSEABLE_SCENARIOS=undelete,reborn   only these
 *
 * An argument chooses one part: shared, distributed, standalone or random.
 */
import { accessSync, constants, existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { runInNamespaces, whatIsMissing } from './namespaces.js';
import { choose, partOf } from './plan.js';
import { failuresFile } from './report.js';
import type { RunOptions } from './run.js';
import { SCENARIOS } from './scenarios/all.js';

/** A part leaves one of two cores to another step. */
const LANES = { all: 6, part: 3 };

async function main(): Promise<number> {
  const { SEXTON_TEST_PARSEABLE: parseable = '', SEXTON_TEST_PARSEABLE_SCENARIOS: list = '' } = process.env;
  const [part] = process.argv.slice(2);
  const names = choose(SCENARIOS, list)
    .filter((scenario) => part === undefined || partOf(scenario) === part)
    .map(({ name }) => name);
  if (names.length === 0) throw new Error(`no chosen scenario is in the part '${part}'`);
  const missing = whatIsMissing(parseable, ['curl', 'faketime', 'jq', 'nginx']);
  if (missing.length > 0) {
    process.stdout.write(`SKIPPED: the scenarios beside a real Parseable need ${missing.join(', ')}\n`);
    return 0;
  }
  accessSync(parseable, constants.X_OK);
  const directory = mkdtempSync(resolve(tmpdir(), 'sexton-parseable-'));
  const lanes = part === undefined ? LANES.all : LANES.part;
  const options: RunOptions = { parseable: resolve(parseable), directory, names, lanes };
  const end = await runInNamespaces(join(import.meta.dirname, 'run.ts'), options);
  if (end === 'failed' || existsSync(failuresFile(directory))) {
    process.stdout.write(`The logs and the buckets of the failures are kept in ${directory}\n`);
    return 1;
  }
  // After an interruption, the kernel may still be ending processes that write there.
  rmSync(directory, { recursive: true, maxRetries: 5 });
  return end === 'passed' ? 0 : 1;
}

process.exitCode = await main();
