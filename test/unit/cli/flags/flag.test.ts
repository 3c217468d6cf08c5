/** A flag adds up if it declares `add`, whatever parameters its functions have. */
import { Command } from 'commander';
import { expect, it } from 'vitest';
import { addsUp, type Flag, flag, optionOf } from '../../../../src/cli/flags/flag.js';

function givenTwice(row: Flag) {
  const command = new Command().addOption(optionOf(row)).parse(['--x=10', '--x=11'], { from: 'user' });
  return { addsUp: addsUp(row), value: command.getOptionValue('x') as unknown };
}

it('adds up also if the value so far has a default argument', () => {
  const add = (text: string, before: readonly string[] = []): readonly string[] => [...before, text];
  expect(givenTwice(flag('--x <text>', '', { add }))).toEqual({ addsUp: true, value: ['10', '11'] });
});

it('never passes the earlier value to an optional parameter of a parser', () => {
  const parse = (text: string, radix?: number): number => Number.parseInt(text, radix ?? 16);
  expect(givenTwice(flag('--x <number>', '', { parse }))).toEqual({ addsUp: false, value: 0x11 });
});

/** The type check is the test of these declarations. */
export function wrongDeclarations(add: (text: string, before: string) => string): Flag[] {
  return [
    // @ts-expect-error: a parser does not get the value so far
    flag('--x <text>', '', { parse: add, default: '' }),
    // @ts-expect-error: without a default, the first call has no value so far
    flag('--x <text>', '', { add }),
    // @ts-expect-error: a required flag has no default either
    flag('--x <text>', '', { add, isRequired: true }),
    // @ts-expect-error: one of the two parsers would be ignored
    flag('--x <text>', '', { add, parse: String, default: '' }),
    // @ts-expect-error: the choices would replace the parser
    flag('--x <text>', '', { add, choices: ['a'], default: '' }),
  ];
}
