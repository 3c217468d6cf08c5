/** The tables of the manual that repeat a list of the program. */
import { expect, it } from 'vitest';
import { NEWEST_LEVEL } from '../../../src/catalog/features.js';
import { SERVE_FLAGS } from '../../../src/cli/serve/flags.js';
import { readText } from '../deploy/deploy-files.js';

it('docs/configuration.md has every flag of `sexton serve`, as its help describes it', () => {
  const rows = SERVE_FLAGS.map(
    ({ flags, env, description, defaultText = 'required' }) =>
      `| \`${flags}\` | \`${env}\` | ${defaultText} | ${description} |`,
  );
  expect(readText('docs/configuration.md').match(/^\| `--.* \| `SEXTON_.*$/gm)).toEqual(rows);
});

it('docs/internals/catalog.md has a row for the newest feature level', () => {
  expect(readText('docs/internals/catalog.md')).toMatch(new RegExp(`^\\| ${NEWEST_LEVEL} +\\|`, 'm'));
});
