/** The dry run in the comment of a unit must give the program what the unit gives it. */
import { expect, it } from 'vitest';
import { readText } from '../deploy/deploy-files.js';

it.each(['run', 'gateway'])(
  'the dry run of %s has the user, the directory and the settings of its unit',
  (name) => {
    const unit = readText(`deploy/systemd/sexton-parseable-${name}.service`);
    const lines = unit.replace(/^# */gm, '').replaceAll('\\\n', '').split('\n');
    const words = (pattern: RegExp, flag: string): string[] =>
      (unit.match(pattern) ?? []).map((value) => `${flag} ${value}`);
    const command = [
      'systemd-run --pipe --collect',
      ...words(/(?<=^User=).*/gm, '--uid'),
      ...words(/(?<=^WorkingDirectory=).*/gm, '--working-directory'),
      ...words(/(?<=^Environment=)(?!NODE_).*/gm, '-E'),
      ...words(/^EnvironmentFile=.*/gm, '-p'),
      /^ExecStart=(.*?)( --output json)?$/m.exec(unit)?.[1],
      '--dry-run',
    ];
    expect(lines.filter((line) => line.endsWith(`parseable ${name} --dry-run`))).toEqual([command.join(' ')]);
  },
);
