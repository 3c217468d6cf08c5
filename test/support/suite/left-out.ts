/**
 * Prints, at the end of `npm test`, the tests that it has not run. This is a global teardown and not a reporter, because a
 * `--reporter` flag replaces the reporters of the configuration.
 */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { checkoutFiles } from '../checkout-files.js';

const TESTS = path.join(import.meta.dirname, '..', '..');
const SLOW_ENDING = '.slow.test.ts';
/** These scripts run a part of `npm test`, or the slow files, which are listed by name. */
const LISTED_OTHERWISE = new Set(['test:unit', 'test:paused-leader', 'test:slow']);

/** One line for each folder that has slow files. */
function slowFileLines(files: readonly string[]): string[] {
  const folders = [...new Set(files.map((file) => path.dirname(file)))].sort();
  return folders.map((folder) => {
    const names = files
      .filter((file) => path.dirname(file) === folder)
      .map((file) => path.basename(file, SLOW_ENDING));
    return `  ${path.join('test', folder)}: ${names.sort().join(', ')}`;
  });
}

function otherScripts(): string[] {
  const manifest = readFileSync(path.join(TESTS, '..', 'package.json'), 'utf8');
  const { scripts } = JSON.parse(manifest) as { scripts: Record<string, string> };
  return Object.keys(scripts).filter((name) => /^(test:|sim\b)/.test(name) && !LISTED_OTHERWISE.has(name));
}

export function teardown(): void {
  // Other scripts use the same configuration, and nobody expects them to run everything.
  if (process.env['npm_lifecycle_event'] !== 'test') return;
  const slowFiles = checkoutFiles(TESTS).filter((file) => file.endsWith(SLOW_ENDING));
  const lines = [
    `\`npm test\` has left out ${slowFiles.length} slow files. \`npm run test:slow\` runs them:`,
    ...slowFileLines(slowFiles),
    'It has also left out these scripts, which take long or need other programs (see docs/internals/testing.md):',
    `  ${otherScripts().join(', ')}`,
  ];
  process.stdout.write(`${lines.join('\n')}\n`);
}
