/** Every flag is also a variable. The command line has priority, and the error for an invalid value names the variable. */
import { Command, Option } from 'commander';
import { describe, expect, it } from 'vitest';
import { applyEnvironment, variableOf } from '../../../../src/cli/flags/environment.js';
import { wholeNumber } from '../../../../src/cli/flags/parsers.js';
import { run } from '../run.js';

interface Flags {
  readonly dataDir: string;
  readonly count: number;
  readonly keep: boolean;
}

function flagsFrom(args: readonly string[], env: NodeJS.ProcessEnv): Flags {
  let flags: Flags | undefined;
  new Command()
    .exitOverride()
    .configureOutput({ writeErr: () => undefined })
    .option('--data-dir <path>', '', './data')
    .addOption(new Option('--count <number>').default(3).argParser(wholeNumber(1, 9)))
    .option('--keep', '', false)
    .hook('preAction', (_program, command) => {
      applyEnvironment(command, env);
    })
    .action((given: Flags) => {
      flags = given;
    })
    .parse([...args], { from: 'user' });
  if (flags === undefined) throw new Error('not parsed');
  return flags;
}

describe('variables', () => {
  it('replace missing flags, and are parsed in the same way', () => {
    const env = { SEXTON_DATA_DIR: '/d', SEXTON_COUNT: '7', SEXTON_KEEP: 'true' };
    expect(flagsFrom([], env)).toEqual({ dataDir: '/d', count: 7, keep: true });
    expect(flagsFrom(['--count=2', '--data-dir=/x'], env)).toEqual({ dataDir: '/x', count: 2, keep: true });
  });

  it('count as not set if they are empty, as a compose file may have them', () => {
    expect(flagsFrom([], { SEXTON_DATA_DIR: '', SEXTON_COUNT: '' })).toMatchObject({
      dataDir: './data',
      count: 3,
    });
  });

  it.each([
    ['false', false],
    ['0', false],
    ['no', false],
    ['TRUE', true],
    ['on', true],
  ])('accept %s as the value of a switch', (text, expected) => {
    expect(flagsFrom([], { SEXTON_KEEP: text }).keep).toBe(expected);
  });

  it('cause an error that names the variable, the flag and the valid values, if their value is invalid', () => {
    expect(() => flagsFrom([], { SEXTON_COUNT: '12' })).toThrow(
      "option '--count <number>' value '12' from env 'SEXTON_COUNT' is invalid. It must be a whole number from 1 to 9.",
    );
    expect(() => flagsFrom([], { SEXTON_KEEP: 'maybe' })).toThrow(/SEXTON_KEEP.*true or false/);
  });

  it('show a carriage return in a refused value', async () => {
    const { stderr } = await run(['stream', 'list'], { env: { SEXTON_OUTPUT: 'json\r' } });
    expect(stderr).toContain(String.raw`value 'json\x0d' from env`);
  });

  it('do not exist for flags that only print something', () => {
    expect(variableOf(new Option('--help'))).toBeUndefined();
    expect(variableOf(new Option('-n, --name-prefix <text>'))).toBe('SEXTON_NAME_PREFIX');
  });

  it.each([
    ['serve'],
    ['dev'],
    ['demo'],
    ['status'],
    ['stream', 'delete'],
    ['purge', 'list'],
    ['leader', 'transfer'],
  ])('are in the help of %s, one for each flag', async (...command) => {
    const { stdout, status } = await run([...command, '--help'], { columns: 200 });
    expect(status).toBe(0);
    const flags = stdout.match(/^ {2}(?:-\w, )?--[a-z-]+/gm) ?? [];
    const variables = stdout.match(/SEXTON_[A-Z_]+\]/g) ?? [];
    expect(flags.length).toBeGreaterThan(1);
    expect(variables).toHaveLength(flags.length - 1);
  });
});
