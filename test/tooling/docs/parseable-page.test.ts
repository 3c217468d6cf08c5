/** docs/parseable-setup.md: its commands, settings, alerts and files exist. */
import { existsSync } from 'node:fs';
import path from 'node:path';
import { Command } from 'commander';
import { expect, it } from 'vitest';
import { addParseable } from '../../../src/cli/commands/parseable.js';
import { variableOf } from '../../../src/cli/environment.js';
import type { CliIo } from '../../../src/cli/io.js';
import { SERVE_FLAGS } from '../../../src/cli/serve/flags.js';
import { run } from '../../unit/cli/run.js';
import { readText, root } from '../deploy/deploy-files.js';
import { refusedCommands } from '../deploy/documented-commands.js';

const text = readText('docs/parseable-setup.md');

function variablesOf(name: string): readonly (string | undefined)[] {
  const program = new Command();
  addParseable(program, {} as CliIo, () => undefined);
  const command = program.commands[0]?.commands.find((candidate) => candidate.name() === name);
  return command?.options.map(variableOf) ?? [];
}

it('gives only commands that the program accepts', async () => {
  // These need no node, and therefore do not fail like the others.
  const withNodes = text.replace(/^sexton (token create|backup verify) .*$/gm, '');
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
  const [, settings = ''] = text.split(new RegExp(`cat >/etc/sexton/${file} <<END\n`));
  const [block = ''] = settings.split('\nEND\n');
  const standalone = [...text.matchAll(/^(SEXTON_[A-Z_]+)=\S+ +# in (\S+)$/gm)].filter(
    ([, , to]) => to === file,
  );
  const names = [...block.matchAll(/^(SEXTON_[A-Z_]+)=/gm), ...standalone].map(([, name]) => name);
  expect(names.length).toBeGreaterThan(4);
  expect(names.filter((name) => !known.includes(name))).toEqual([]);
});

it('names alerts and files that exist', () => {
  const alerts = readText('deploy/prometheus/alerts.yaml');
  const named = [...text.matchAll(/^\| `(Sexton\w+)`/gm)].map(([, name = '']) => name);
  expect(named.length).toBeGreaterThan(3);
  for (const name of named) expect(alerts).toContain(`alert: ${name}\n`);
  const files = [...text.matchAll(/\]\(([^)#:]+)[^)]*\)/g)].map(([, file = '']) => file);
  for (const file of files) expect(existsSync(path.join(root, 'docs', file)), file).toBe(true);
});
