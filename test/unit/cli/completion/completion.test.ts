/** Shell completion knows exactly the commands and options of the program. The script for bash is run where bash is installed. */
import { spawnSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { run } from '../run.js';

const hasBash = spawnSync('bash', ['--version']).status === 0;

it.skipIf(!hasBash)('bash completes commands, options and values', async () => {
  const { stdout: script } = await run(['completion', 'bash']);
  /** The last word is the one to complete. */
  const lines = [
    ['sexton', 'stream', 'de'],
    ['sexton', 'stream', 'delete', '--gr'],
    ['sexton', '--ver'],
    ['sexton', 'status', '-o', ''],
    ['sexton', 'status', '--output', '=', 'j'],
    ['sexton', 'status', '--output', '='],
    ['sexton', 'completion', 'b'],
  ];
  const calls = lines.map(
    (words) =>
      `COMP_WORDS=(${words.map((word) => `'${word}'`).join(' ')}); COMP_CWORD=${words.length - 1}; COMPREPLY=(); _sexton; echo "\${COMPREPLY[*]}"`,
  );
  const { stdout, stderr } = spawnSync('bash', ['--norc'], {
    input: `${script}\n${calls.join('\n')}\n`,
    encoding: 'utf8',
  });
  expect(stderr).toBe('');
  expect(stdout.split('\n')).toEqual([
    'delete',
    '--grace-period',
    '--version',
    'table json',
    'json',
    'table json',
    'bash',
    '',
  ]);
});

it.each(['bash', 'zsh', 'fish'])('%s has every subcommand and option', async (shell) => {
  const { stdout, status } = await run(['completion', shell]);
  expect(status).toBe(0);
  for (const command of [[], ['stream'], ['stream', 'delete'], ['serve']]) {
    const help = await run([...command, '--help'], { columns: 200 });
    const names = Array.from(
      help.stdout.matchAll(/^ {2}(?:-\w, --|--)?([a-z][a-z-]+)\b.* {2}/gm),
      ([, name]) => name,
    );
    expect(names.length).toBeGreaterThan(1);
    for (const name of names) expect(stdout).toContain(name);
  }
});
