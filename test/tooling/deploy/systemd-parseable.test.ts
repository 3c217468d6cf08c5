/**
 * The units for Parseable: as restricted as the node's, with the settings of their commands, and always
 * restarted.
 */
import { Command } from 'commander';
import { describe, expect, it } from 'vitest';
import { variableOf } from '../../../src/cli/flags/environment.js';
import type { CliIo } from '../../../src/cli/io.js';
import { parseableCommands } from '../../../src/cli/parseable/parseable.js';
import { readText, readUnit } from './deploy-files.js';

const node = readUnit('deploy/systemd/sexton.service');

function optionsOf(name: string): readonly (string | undefined)[] {
  const program = new Command();
  parseableCommands(program, {} as CliIo, () => undefined);
  const command = program.commands[0]?.commands.find((candidate) => candidate.name() === name);
  return command?.options.map(variableOf) ?? [];
}

describe.each([
  ['deploy/systemd/sexton-parseable.service', 'sync'],
  ['deploy/systemd/sexton-parseable-gateway.service', 'gateway'],
])('%s', (file, command) => {
  const unit = readUnit(file);

  it('runs the command, and mentions only settings that it has', () => {
    expect(unit.get('Service.ExecStart')?.[0]).toContain(`/dist/cli/main.js parseable ${command}`);
    const named = [...readText(file).matchAll(/^# +(SEXTON_[A-Z_]+)=/gm)].map(([, name]) => name);
    expect(named.length).toBeGreaterThan(1);
    expect(optionsOf(command)).toEqual(expect.arrayContaining(named));
  });

  it('restarts after every failure', () => {
    expect(unit.get('Service.Restart')).toEqual(['always']);
    expect(unit.has('Service.RestartPreventExitStatus')).toBe(false);
  });

  it('is as restricted as the node, except for what only a node needs', () => {
    const own =
      /^Service\.(StateDirectory|LogsDirectory|UMask|Limit|Restart|Kill|Timeout|Exec|Environment|OOMPolicy|ProtectHome)/;
    expect(unit.get('Service.ProtectHome')).toEqual(['yes']);
    const expected = [...node.keys()].filter((key) => key.startsWith('Service.') && !own.test(key));
    for (const key of expected) expect([key, unit.get(key)]).toEqual([key, node.get(key)]);
  });
});
