/** The tables of the manual that repeat a list of the program. */
import { expect, it } from 'vitest';
import { NEWEST_LEVEL } from '../../../src/service/catalog/features.js';
import { SERVE_FLAGS } from '../../../src/cli/serve/flags.js';
import { ALARMS } from '../../../src/shared/vocabulary/alarm-table.js';
import { EXIT_STATUS } from '../../../src/shared/fatal.js';
import { run } from '../../unit/cli/run.js';
import { readText, readUnit } from '../deploy/deploy-files.js';

it('the help of `sexton serve`, to which the manual refers, has every flag with its default and its variable', async () => {
  const help = (await run(['serve', '--help'])).stdout.replaceAll(/\s+/g, ' ');
  const entries = SERVE_FLAGS.map(({ flags, env, description, defaultText }) =>
    [
      flags,
      description,
      ...(defaultText === undefined ? [] : [`(default: ${defaultText})`]),
      `[${env}]`,
    ].join(' '),
  );
  expect(entries.filter((entry) => !help.includes(entry))).toEqual([]);
});

it('docs/internals/catalog.md has a row for the newest feature level', () => {
  expect(readText('docs/internals/catalog.md')).toMatch(new RegExp(`^\\| ${NEWEST_LEVEL} +\\|`, 'm'));
});

it('docs/operating/troubleshooting.md has every exit status, and says whether systemd restarts after it', () => {
  const [final = ''] =
    readUnit('deploy/systemd/sexton.service').get('Service.RestartPreventExitStatus') ?? [];
  const isFinal = (status: number) => status === 0 || final.split(' ').includes(String(status));
  const rows = [...readText('docs/operating/troubleshooting.md').matchAll(/^\| (\d+) \|.*\| (yes|no) \|$/gm)];
  expect(rows.map(([, status, restarts]) => [Number(status), restarts])).toEqual(
    Object.values(EXIT_STATUS).map((status) => [status, isFinal(status) ? 'no' : 'yes']),
  );
});

it('the manual has one entry for each alarm, with the severity of the table', () => {
  const entries = ['docs/operating/troubleshooting.md', 'docs/parseable/alarms.md']
    .flatMap((page) => /^## Alarms\n([^]*?)^## /m.exec(readText(page))?.[1]?.match(/^\|.*/gm) ?? [])
    .map((row) => row.split(' | '))
    .flatMap(([kinds = '', severity]) =>
      (kinds.match(/[A-Z_]{4,}/g) ?? []).map((kind) => `${kind} ${severity}`),
    );
  const table = Object.entries(ALARMS).map(([kind, { severity }]) => `${kind} ${severity}`);
  expect(entries.toSorted()).toEqual(table.toSorted());
});
