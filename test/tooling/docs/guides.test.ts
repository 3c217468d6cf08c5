/** The guides: their commands, settings, alerts and metrics exist. `test/unit/cli/advice.slow.test.ts` tries the commands of every page. */
import path from 'node:path';
import { Command } from 'commander';
import { expect, it } from 'vitest';
import { variableOf } from '../../../src/cli/flags/environment.js';
import type { CliIo } from '../../../src/cli/io.js';
import { parseableCommands } from '../../../src/cli/parseable/parseable.js';
import { SERVE_FLAGS } from '../../../src/cli/serve/flags.js';
import { checkoutFiles } from '../../support/checkout-files.js';
import { run } from '../../unit/cli/run.js';
import { readText, root } from '../deploy/deploy-files.js';
import { refusedCommands } from '../deploy/documented-commands.js';
import { exportedSeries } from '../deploy/exported-metrics.js';

const guides = ['operating/deploy.md', 'operating/by-hand.md', 'parseable/setup.md']
  .map((page) => readText(`docs/${page}`))
  .join('');

/** The text of all files below `folder` whose names end in `ending`. */
const textOf = (folder: string, ending: string): string =>
  checkoutFiles(path.join(root, folder))
    .filter((name) => name.endsWith(ending))
    .map((name) => readText(path.join(folder, name)))
    .join('\n');

function variablesOf(name: string): readonly (string | undefined)[] {
  const program = new Command();
  parseableCommands(program, {} as CliIo, () => undefined);
  const command = program.commands[0]?.commands.find((candidate) => candidate.name() === name);
  return command?.options.map(variableOf) ?? [];
}

it('give only commands that the program accepts', async () => {
  const text = guides + readText('docs/operating/members.md');
  // These need no node, or need Parseable, and therefore do not fail like the others.
  const withNodes = text.replace(
    /^sexton (token|cluster|backup (verify|list)|restore|parseable run) .*$| --unregister-at \S+|`sexton (permissions|cluster|doctor --object-store)[^`]*`/gm,
    '',
  );
  expect(await refusedCommands(withNodes)).toEqual([]);
  const created = [...text.matchAll(/^sexton (token create .*?) --token-to \S+ --entry-to \S+$/gm)];
  expect(created.length).toBeGreaterThan(1);
  for (const [, command = ''] of created) expect((await run(command.split(' '))).status).toBe(0);
});

it.each([
  ['sexton.env', SERVE_FLAGS.map(({ env }) => env)],
  ['parseable.env', variablesOf('sync')],
  ['parseable-gateway.env', variablesOf('gateway')],
])('%s has only settings of its command', (file, known) => {
  const [, settings = ''] = guides.split(new RegExp(`cat >/etc/sexton/${file} <<END\n`));
  const [block = ''] = settings.split('\nEND\n');
  const standalone = guides.matchAll(new RegExp(`^\\| \`${file}\` \\| \`(SEXTON_[A-Z_]+)=`, 'gm'));
  const names = [...block.matchAll(/^(SEXTON_[A-Z_]+)=/gm), ...standalone].map(([, name]) => name);
  expect(names.length).toBeGreaterThan(4);
  expect(names.filter((name) => !known.includes(name))).toEqual([]);
});

it('copy the access file to the nodes in every section that changes it', () => {
  const sections = guides.split(/^## /m).filter((text) => text.includes('--entry-to access.json'));
  expect(sections).not.toEqual([]);
  for (const text of sections)
    expect(text.split('--entry-to').at(-1)).toMatch(/scp .*access\.json root@\$host/);
});

/** The first group of every match in `pages`. */
function namesIn(pages: string, pattern: RegExp): readonly string[] {
  const names = [...pages.matchAll(pattern)].map(([, name = '']) => name);
  expect(names.length).toBeGreaterThan(3);
  return names;
}

const manual = textOf('docs', '.md');

it('no setting has a comment after its value, which systemd and Docker would read as part of it', () => {
  const text = [manual, textOf('deploy', '.service'), textOf('deploy', '.example')].join('\n');
  expect(text.match(/^[# ]*[A-Z][A-Z0-9_]*=\S*[ \t]+#.*/gm)).toBeNull();
});

it('no command for pasting has a comment, which an interactive zsh would read as arguments or as a command', () => {
  const pages = [
    manual,
    readText('README.md'),
    ...['.github', 'deploy', 'proto', 'src', 'test'].map((folder) => textOf(folder, '.md')),
  ].join('\n');
  const commands = [
    ...namesIn(pages, /^ *```(?:sh|bash|shell)\n([^]*?)```/gm).flatMap((block) => block.split('\n')),
    ...namesIn(pages, /^ *\$ (.*)/gm),
    // The files for deployment give their commands as indented lines of a comment.
    ...namesIn(textOf('deploy', ''), /^# {3,}(.*)/gm),
  ];
  expect(commands.filter((command) => /(^|\s)#/.test(command))).toEqual([]);
});

it('the manual names only alerts that exist', () => {
  const alerts = readText('deploy/prometheus/alerts.yaml');
  const named = namesIn(manual, /`(Sexton(?!Client\b|Error\b)[A-Z]\w+)`/g);
  expect(named.filter((name) => !alerts.includes(`alert: ${name}\n`))).toEqual([]);
});

it('the manual names only metrics that a node exports', async () => {
  const exported = (await exportedSeries()).map(({ metric }) => metric.replace(/_count$/, ''));
  expect(namesIn(manual, /`(sexton_\w+)`/g).filter((name) => !exported.includes(name))).toEqual([]);
});

it('the manual names only flags that exist', () => {
  // The benchmarks and the simulator have flags of their own.
  const code = ['src/cli', 'test/bench', 'test/sim'].map((folder) => textOf(folder, '.ts')).join('\n');
  const named = namesIn(manual, /`(--[a-z][a-z-]+)/g);
  expect(named.filter((flag) => !new RegExp(`${flag}(?![\\w-])`).test(code))).toEqual([]);
});
