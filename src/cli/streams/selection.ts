/** How a command names the streams that it is about: one by its name, or many by flags. */
import type { Command } from 'commander';
import { variableOf } from '../flags/environment.js';
import { flag, onlyGiven } from '../flags/flag.js';
import { wholeNumber } from '../flags/parsers.js';
import { isFromVariable } from '../flags/target-variables.js';

export const incarnationFlag = (byDefault = 'the only one that the command can apply to') =>
  flag('--incarnation <number>', `incarnation of the stream; default: ${byDefault}`, {
    parse: wholeNumber(1, Number.MAX_SAFE_INTEGER),
  });

export const ETAG = flag(
  '--etag <etag>',
  "act only if the stream has not changed since 'sexton stream get NAME' showed this etag",
);
export const TENANT = flag(
  '--tenant <tenant>',
  "only this tenant; '' = streams without a tenant; default: all",
);
export const NAME_PREFIX = flag('--name-prefix <text>', 'only names that start with this text', {
  default: '',
});
export const DELETED_BY = flag(
  '--deleted-by <name>',
  "streams that this principal deleted, or this user of Parseable; '' = deleted without access control",
);

/** `text`: `tenant/name` or `name`. */
export function selectedStream(
  text: string,
  { incarnation, etag }: { readonly incarnation: number | undefined; readonly etag?: string | undefined },
) {
  return { ...parseStreamName(text), ...onlyGiven({ incarnation, etag }) };
}

/**
 * Ends the command unless it names either one stream or, by one of `selectors`, many. `filters` only narrow many. Only the command
 * line selects many: a variable that was set for a listing must never turn a command into one for many streams.
 */
export function requireOneOrMany(
  command: Command,
  name: string | undefined,
  selectors: readonly string[],
  filters: readonly string[],
): void {
  const flagsOf = (keys: readonly string[]): string[] =>
    command.options.filter((option) => keys.includes(option.attributeName())).map(({ long = '' }) => long);
  const given = (keys: readonly string[]): string[] =>
    flagsOf(keys.filter((key) => command.getOptionValueSource(key) === 'cli'));
  if (name === undefined && given(selectors).length === 0) {
    command.error(`error: name a stream, or select many with ${flagsOf(selectors).join(' or ')}`);
  }
  if (name === undefined) refuseFlags(command, ['incarnation', 'etag', 'requestId', 'wait'], 'without');
  else refuseFlags(command, [...selectors, ...filters], 'with');
}

/** Ends the command if a flag or its variable sets one of these options. */
export function refuseFlags(command: Command, keys: readonly string[], when: 'with' | 'without'): void {
  for (const option of command.options) {
    const key = option.attributeName();
    if (!keys.includes(key)) continue;
    const text = `cannot be used ${when} the name of a stream`;
    if (command.getOptionValueSource(key) === 'cli') command.error(`error: ${option.long} ${text}`);
    // A name has been compared with these two variables already.
    if (isFromVariable(command, option) && key !== 'tenant' && key !== 'namePrefix')
      command.error(`error: ${variableOf(option)} is set, and ${option.long} ${text}: unset the variable`);
  }
}

/** `tenant/name` or `name`. */
export function parseStreamName(text: string): { readonly tenant: string; readonly name: string } {
  const at = text.indexOf('/');
  return at < 0 ? { tenant: '', name: text } : { tenant: text.slice(0, at), name: text.slice(at + 1) };
}
