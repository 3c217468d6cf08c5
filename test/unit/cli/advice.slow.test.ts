/**
 * Holds the commands that messages, the status page, alerts and documents recommend to the real command line: an operator who copies one must not
 * get a usage error. Words in capital letters stand for values.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Command, CommanderError } from 'commander';
import { expect, it } from 'vitest';
import { createProgram } from '../../../src/cli/run-cli.js';
import { EXIT_STATUS } from '../../../src/shared/fatal.js';
import { checkoutFiles } from '../../support/checkout-files.js';
import { run, testIo } from './run.js';

/** These commands run until they are stopped, or read or write a file. They are only parsed. */
const NOT_RUN =
  /^(serve|dev|demo|cluster|restore|inspect|backup (verify|list)|token|parseable (run|sync|gateway))\b/;

/** `restore` is named to be repeated as it was typed, and `cluster` as the name of its commands. */
const ONLY_NAMED = ['restore', 'cluster'];

const FILES = ['README.md', 'CHANGELOG.md'].concat(
  ['src', 'docs', 'deploy', 'proto'].flatMap((folder) =>
    checkoutFiles(folder)
      .filter((path) => /\.(ts|js|html|md|yaml|example|proto)$/.test(path) && !path.startsWith('generated'))
      .map((path) => join(folder, path)),
  ),
);

const isCode = (path: string): boolean => /\.(ts|js|html)$/.test(path);

/**
 * Removes comments, joins the parts of strings that are split over several lines, resolves escapes, and replaces expressions
 * in templates with a simple name.
 */
function messagesOf(source: string): string {
  return source
    .replaceAll(/^\s*(\/?\*|\/\/).*$/gm, '')
    .replaceAll(/['"`] \+\n\s*['"`]/g, '')
    .replaceAll(/\$\{(?!\w+\})[^{}]*\}/g, '${value}')
    .replaceAll('\\`', '`')
    .replaceAll('\\n', '\n');
}

/** Commands in quotes. A document may mention a command by its name, but a message must say exactly what to run. */
const IN_QUOTES = /['`]sexton ([a-z][^'`]*)['`]/g;
/** Commands that fill a line, as in examples. */
const ON_A_LINE =
  /(?:^#? *(?:SEXTON_\w+=\S+ )*|&& |until | -- )(?:npx )?sexton ([a-z].*?)(?= +(?:#|\||>|&&|\\|\.\.\.)|; |['`]|$)/gm;
/** In messages: commands up to the end of the string, after a colon or spaces. */
const AT_THE_END = /(?:['"`] +|: +(?:npx )?)sexton ([a-z][^'"`\n]*)['"`\n]/g;
/** The output of a command as the input of another one. */
const IN_PARENTHESES = /\((?:npx )?sexton ([a-z][^()|]*)[)|]/g;
const ANY_COMMAND =
  /\bsexton (serve|dev|demo|status|doctor|health|leader|member|stream|purge|audit|adopt|session|parseable|completion|backup|restore|policy|check|usage|token|permissions|conformance)\b.*/g;

function proseOf(path: string): string {
  const text = readFileSync(path, 'utf8');
  // A value in quotes becomes one word.
  const unquoted = (_: string, flag: string, value: string): string =>
    flag + value.slice(1, -1).replaceAll(' ', '_');
  return isCode(path) ? messagesOf(text) : text.replaceAll(/(--[a-z-]+ )('[^'\n`]*'|"[^"\n`]*")/g, unquoted);
}

function commandsIn(path: string): readonly string[] {
  const isDocument = !isCode(path);
  const prose = proseOf(path);
  const found = (pattern: RegExp): string[] =>
    Array.from(prose.matchAll(pattern), ([, command = '']) => command.replaceAll(/\s+/g, ' ').trim());
  const quoted = found(IN_QUOTES).filter((command) => !isDocument || /[^a-z\s]/.test(command));
  return [...quoted, ...found(ON_A_LINE), ...found(IN_PARENTHESES), ...(isDocument ? [] : found(AT_THE_END))];
}

function withValues(command: string): readonly string[] {
  return command
    .replaceAll(/(--address|--advertise) (\$\{[^}]*\}|HOST:PORT)/g, '$1 host:7401')
    .replaceAll(/\$\{endpoints\}|--endpoints \$\{[^}]*\}/g, '--endpoints host:7401')
    .replaceAll(/--members \$\{[^}]*\}\S*/g, '--members 4=host:7401')
    .replaceAll(/--since \$\{[^}]*\}/g, '--since 2027-01-01T00:00:00Z')
    .replaceAll(/--kms-key \S+/g, '--kms-key arn:aws:kms:eu-central-1:111122223333:key/1')
    .replaceAll('"${settings[@]}"', '--member-env FILE')
    .replaceAll('URL', 'http://host:8000')
    .replaceAll('${verb}', 'pause')
    .replaceAll('${role}', 'admin')
    .replaceAll(/\$\{[^}]*\}|\$\w+|\b(NEW|ID)\b/g, '4')
    .split(' ');
}

const advised = new Map(
  FILES.flatMap((path) =>
    commandsIn(path).map((command): [string, string] => [`${path}: sexton ${command}`, command]),
  ),
);

it('finds every command in the messages of the program', () => {
  expect([...advised.values()]).toEqual(expect.arrayContaining(['purge resume --all', 'member list']));
  const missed = FILES.filter(isCode).flatMap((path) => {
    const rest = [IN_QUOTES, ON_A_LINE, AT_THE_END, IN_PARENTHESES].reduce(
      (prose, pattern) => prose.replaceAll(pattern, ''),
      proseOf(path),
    );
    return Array.from(rest.matchAll(ANY_COMMAND), ([text]) => `${path}: ${text}`);
  });
  expect(missed).toEqual([]);
});

it.each([...advised])('%s', async (_where, command) => {
  const args = withValues(command);
  // The guide for Amazon sets the store in the environment.
  const env = args[0] === 'permissions' ? { SEXTON_OBJECT_STORE: 's3://logs?region=eu-central-1' } : {};
  // An interrupted command checks its arguments, but calls no node.
  const { status, stderr } = NOT_RUN.test(command)
    ? await parse(ONLY_NAMED.includes(command) ? [...args, '--help'] : args)
    : await run(args, { env, interrupt: AbortSignal.abort(), ask: () => Promise.resolve('') });
  expect(stderr).toBe('');
  expect(status).not.toBe(EXIT_STATUS.INVALID_INPUT);
});

/** Parses the command, its flags and their values, and stops before the command begins. */
async function parse(args: readonly string[]): Promise<{ status: number; stderr: string }> {
  let stderr = '';
  const io = testIo({ stderr: (text) => (stderr += text) });
  const program = createProgram(io, () => undefined).hook('preAction', () => {
    throw new CommanderError(EXIT_STATUS.OK, 'parsed', 'the command is valid');
  });
  const error: unknown = await program.parseAsync([...args], { from: 'user' }).catch((end: unknown) => end);
  if (!(error instanceof CommanderError)) throw error;
  return { status: error.exitCode === 0 ? EXIT_STATUS.OK : EXIT_STATUS.INVALID_INPUT, stderr };
}

const withSubcommands = (command: Command): readonly Command[] => [
  command,
  ...command.commands.flatMap(withSubcommands),
];

it('a flag that is named with a number, but without its command, accepts that number', () => {
  const program = createProgram(testIo(), () => undefined);
  const options = withSubcommands(program).flatMap((command) => command.options);
  const named = FILES.flatMap((path) =>
    Array.from(proseOf(path).matchAll(/(?<![\w-])(--[a-z-]+)[ =](\d[\d.]*[a-zA-Z]*)(?<!\.)(?![\w=:-]|\.\d)/g))
      .map(([, flag = '', value = '']) => ({ path, flag, value }))
      // Other programs, such as the benchmarks, have flags of their own.
      .filter(({ flag }) => options.some(({ long }) => long === flag)),
  );
  const refused = named.filter(({ flag, value }) =>
    options.every(({ long, parseArg, defaultValue }) => {
      try {
        if (long === flag) parseArg?.(value, defaultValue);
        return long !== flag;
      } catch (error) {
        if (error instanceof CommanderError) return true;
        throw error;
      }
    }),
  );
  expect(named.length).toBeGreaterThan(20);
  expect(refused).toEqual([]);
});
