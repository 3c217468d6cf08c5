/** A flag is declared once, in the table of its command. The help, the parser and the type of the value all follow from that row. */
import { InvalidArgumentError, Option } from 'commander';
import { duration, wholeNumber } from './parsers.js';

/** Both functions throw InvalidArgumentError. */
interface Settings<Value, Before> {
  /** For a flag whose last value counts. */
  readonly parse?: (text: string) => Value;
  /** For a flag whose repeats add up. `before` is the value so far, which begins as the default. */
  readonly add?: (text: string, before: Before) => Value;
  readonly choices?: readonly (Value & string)[];
  /** How the help shows the default. */
  readonly defaultText?: string | undefined;
  /** The text that counts if the flag is given without its optional value. */
  readonly preset?: string;
  /** The name of the value of another flag that must not be given with this one. */
  readonly conflicts?: string;
}

/** Commander keeps one parser for each flag, and `choices` is a parser too. */
type OneParser = { readonly add?: never } | { readonly parse?: never; readonly choices?: never };

export interface Flag<Syntax extends string = string, Value = unknown> extends Settings<Value, never> {
  /** As the help shows it: `-w, --watch` or `--data-dir <path>`. */
  readonly flags: Syntax;
  readonly description: string;
  readonly default?: Value;
  readonly isRequired?: true;
}

/** The parsed flags of a table. The value of `--data-dir <path>` is `dataDir`. */
export type FlagValues<Table extends readonly Flag[]> = {
  readonly [Row in Table[number] as NameOf<Row['flags']>]: Row extends Flag<string, infer Value>
    ? Value
    : never;
};

/** Commander's rule for the name of a value: of two names, the second counts. */
type NameOf<Syntax> = Syntax extends `${string}, ${infer Second}`
  ? NameOf<Second>
  : Syntax extends `${string}--no-${infer Long}`
    ? CamelCase<Long>
    : Syntax extends `${string}--${infer Long}`
      ? CamelCase<FirstWord<Long>>
      : never;
type FirstWord<Text> = Text extends `${infer Word} ${string}` ? Word : Text;
type CamelCase<Text> = Text extends `${infer Head}-${infer Rest}`
  ? `${Head}${Capitalize<CamelCase<Rest>>}`
  : Text & string;

/** The value of a flag without a parser. */
type Unparsed<Syntax> = Syntax extends `${string}...>`
  ? readonly string[]
  : Syntax extends `${string}>`
    ? string
    : boolean;

/** The value may be undefined, unless the flag has a default or is required. */
export function flag<Syntax extends string, Value = Unparsed<Syntax>>(
  flags: Syntax,
  description: string,
  settings: OneParser &
    Settings<Value, Value> &
    ({ readonly default: NoInfer<Value> } | { readonly isRequired: true; readonly add?: never }),
): Flag<Syntax, NoInfer<Value>>;
export function flag<Syntax extends string, Value = Unparsed<Syntax>>(
  flags: Syntax,
  description: string,
  settings?: OneParser & Settings<Value, Value | undefined>,
): Flag<Syntax, NoInfer<Value> | undefined>;
export function flag(flags: string, description: string, settings: Settings<unknown, never> = {}): Flag {
  return { flags, description, ...settings };
}

/** A flag without a value, which is off by default. */
export function switchFlag<Syntax extends string>(flags: Syntax, description: string): Flag<Syntax, boolean> {
  return { flags, description, default: false };
}

/** A whole number from `min` to `max`. */
export function numberFlag<Syntax extends string>(
  flags: Syntax,
  description: string,
  byDefault: number,
  min: number,
  max: number,
): Flag<Syntax, number> {
  return { flags, description, parse: wholeNumber(min, max), default: byDefault };
}

/** The value is in milliseconds. `defaultText`: as a user would write it. */
export function durationFlag<Syntax extends string>(
  flags: Syntax,
  description: string,
  defaultText: string,
  minMs: number,
  maxMs: number,
): Flag<Syntax, number> {
  const parse = duration(minMs, maxMs);
  return { flags, description, parse, default: parse(defaultText), defaultText };
}

/**
 * One or more of `choices`, separated by commas or with the flag repeated, in upper or lower case. The default is an empty list.
 * `shownAs`: the word for a choice that tables do not call by its own name. Both are accepted.
 */
export function listFlag<Syntax extends string, Choice extends string>(
  flags: Syntax,
  description: string,
  choices: readonly Choice[],
  defaultText: string,
  shownAs: (choice: Choice) => string = (choice) => choice,
): Flag<Syntax, readonly Choice[]> {
  const words = choices.map(shownAs).join(', ');
  const choiceOf = (part: string): Choice => {
    const found = choices.find((choice) => [choice, shownAs(choice)].includes(part.trim().toUpperCase()));
    if (found === undefined)
      throw new InvalidArgumentError(`'${part}' is not valid; use one or more of ${words}.`);
    return found;
  };
  return {
    flags,
    description: `${description}, separated by commas: ${words}`,
    add: (text, before: readonly Choice[]) => [...before, ...text.split(',').map(choiceOf)],
    default: [],
    defaultText,
  };
}

/** Whether a repeat adds to the value. Commander itself collects the values of a flag that takes several words. */
export function addsUp({ flags, add }: Flag): boolean {
  return add !== undefined || flags.endsWith('...>');
}

export function optionOf(row: Flag): Option {
  // Commander shows only a default that has a value.
  const isDefaultInWords = row.default === undefined && row.defaultText !== undefined;
  const description = isDefaultInWords ? `${row.description} (default: ${row.defaultText})` : row.description;
  const option = new Option(row.flags, description).makeOptionMandatory(row.isRequired === true);
  const { parse, add } = row;
  // Commander always passes the value so far, which a parser could take for an optional parameter of its own.
  if (parse !== undefined && !option.isBoolean()) option.argParser((text) => parse(text));
  if (add !== undefined) option.argParser((text, before) => add(text, before as never));
  if (row.choices !== undefined) option.choices(row.choices);
  if (row.default !== undefined) option.default(row.default, row.defaultText);
  if (row.preset !== undefined) option.preset(row.preset);
  if (row.conflicts !== undefined) option.conflicts(row.conflicts);
  return option;
}

/** Leaves out the fields whose flag was not given. The client's inputs have absent fields, never undefined ones. */
export function onlyGiven<Fields extends object>(
  fields: Fields,
): { [Key in keyof Fields]?: Exclude<Fields[Key], undefined> } {
  return Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined)) as ReturnType<
    typeof onlyGiven<Fields>
  >;
}
