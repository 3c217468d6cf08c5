/**
 * Flags that several commands have. Each has one name, one description and one parser. Each call returns a new option, because commander
 * changes it.
 */
import { type Command, Option } from 'commander';
import { HOUR_MS } from '../../shared/time-units.js';
import { type DurationBounds, parseDuration } from '../duration.js';
import { variableOf } from './environment.js';
import { labelFlag, parseStreamName, timeFlag, wholeNumberFlag } from './parsers.js';
import { isFromVariable } from './target-variables.js';

export const TEN_YEARS_MS = 3_650 * 24 * HOUR_MS;

/** The stream that a command is about: its name, and what these flags add. */
export interface StreamSelectionFlags {
  readonly incarnation?: number;
  readonly etag?: string;
}

export const incarnationOption = (byDefault = 'the only one that the command can apply to'): Option =>
  new Option('--incarnation <number>', `incarnation of the stream; default: ${byDefault}`).argParser(
    wholeNumberFlag(1, Number.MAX_SAFE_INTEGER),
  );

export const etagOption = (): Option =>
  new Option('--etag <etag>', 'only if the stream still has this etag, that is, has not changed');

/** `text`: `tenant/name` or `name`. */
export function selectedStream(text: string, { incarnation, etag }: StreamSelectionFlags) {
  return {
    ...parseStreamName(text),
    ...(incarnation === undefined ? {} : { incarnation }),
    ...(etag === undefined ? {} : { etag }),
  };
}

export interface RequestIdFlag {
  readonly requestId?: string;
}

export const requestIdOption = (): Option =>
  new Option(
    '--request-id <uuid>',
    'repeat the command with the same id to execute it only once; default: new',
  );

/** The client's options for a write. */
export function writeOptions({ requestId }: RequestIdFlag) {
  return requestId === undefined ? {} : { requestId };
}

export const validateOnlyOption = (): Option =>
  new Option('--validate-only', 'check the request, but change nothing').default(false);

export const localOption = (): Option =>
  new Option(
    '--local',
    'read the local state of a node, which may be old, without asking the leader',
  ).default(false);

export const tenantOption = (): Option =>
  new Option('--tenant <tenant>', "only this tenant; '' = streams without a tenant; default: all");

export const namePrefixOption = (): Option =>
  new Option('--name-prefix <text>', 'only names that start with this text').default('');

export const deletedByOption = (): Option =>
  new Option(
    '--deleted-by <principal>',
    "streams that this principal deleted; '' = deleted without access control",
  );

/** The value is in milliseconds since the epoch. */
export const timeOption = (flag: string, description: string): Option =>
  new Option(
    `${flag} <time>`,
    `${description}: a time such as 2026-03-01T14:00Z, or a duration ago, such as 2h`,
  ).argParser((text) => timeFlag(text, Date.now()));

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

export const limitOption = (byDefault: number): Option =>
  numberOption('--limit <number>', 'show at most this many', byDefault, 1, 100_000);

export const labelOption = (): Option =>
  new Option('--label <key=value>', 'label of the stream; may be repeated')
    .argParser(labelFlag)
    .default({}, 'none');

/** The minimum bounds the load on the cluster, and the flicker. */
export const intervalOption = (): Option =>
  durationOption('--interval <duration>', 'time between updates, with --watch', '1s', 100, 3_600_000);

/** `condition`: when the flag applies, as the beginning of its description. */
export const gracePeriodOption = (condition = ''): Option =>
  new Option(
    '--grace-period <duration>',
    `${condition}how long the stream can be undeleted; default: the cluster's grace period`,
  ).argParser(durationParser({ minMs: 0, maxMs: TEN_YEARS_MS }));

export const minimumAgeOption = (description: string): Option =>
  new Option('--minimum-age <duration>', description).argParser(
    durationParser({ minMs: HOUR_MS, maxMs: TEN_YEARS_MS }),
  );

export const basePortOption = (byDefault: number): Option =>
  numberOption(
    '--base-port <port>',
    'first gRPC port; HTTP ports are 10 higher; 0 = any free ports',
    byDefault,
    0,
    65_000,
  );

export const caFileOption = (): Option =>
  new Option(
    '--ca-file <path>',
    'PEM file with certificates to trust for https, in addition to those of Node',
  );

/** A whole number from `min` to `max`. */
export function numberOption(
  flags: string,
  description: string,
  byDefault: number,
  min: number,
  max: number,
): Option {
  return new Option(flags, description).default(byDefault).argParser(wholeNumberFlag(min, max));
}

/** `byDefault`: as a user would write it. */
export function durationOption(
  flags: string,
  description: string,
  byDefault: string,
  minMs: number,
  maxMs: number,
): Option {
  const parse = durationParser({ minMs, maxMs });
  return new Option(flags, description).default(parse(byDefault), byDefault).argParser(parse);
}

function durationParser(bounds: DurationBounds): (text: string) => number {
  return (text) => parseDuration(text, bounds);
}
