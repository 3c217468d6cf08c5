/**
 * Every flag is also an environment variable: SEXTON_ and its name. The command line has priority over the variable,
 * and the variable over the default.
 *
 * This replaces commander's own `.env()` for three reasons. That function always reads the environment of the process,
 * even in tests. It treats an empty variable as a value (a compose file with `SEXTON_ADVERTISE=` sets one). And it
 * treats the value `false` of a switch as "on".
 */
import { type Command, InvalidArgumentError, type Option } from 'commander';

/** Returns SEXTON_DATA_DIR for `--data-dir`, and undefined for flags that only print something. */
export function variableOf(option: Option): string | undefined {
  const { long } = option;
  return long === undefined || long === '--help' || long === '--version' ? undefined : variableFor(long);
}

/** Also the variable of a second long name: SEXTON_DRY_RUN for `--dry-run, --validate-only`. */
export function variablesOf(option: Option): string[] {
  const second = option.short?.startsWith('--') === true ? [variableFor(option.short)] : [];
  return [...second, variableOf(option) ?? []].flat();
}

/** `flags`: a long flag, with or without its value. */
export function variableFor(flags: string): string {
  return `SEXTON_${flags.slice(2).replace(/ .*/, '').toUpperCase().replaceAll('-', '_')}`;
}

/**
 * Sets the options that the command line omits. An invalid value ends the command like an invalid flag, and names the
 * variable.
 */
export function applyEnvironment(command: Command, env: NodeJS.ProcessEnv): void {
  const pairs = command.options.flatMap((option) =>
    variablesOf(option).map((name) => [option, name] as const),
  );
  for (const [option, variable] of pairs) {
    const text = env[variable];
    if (text === undefined || text === '') continue;
    const key = option.attributeName();
    const source = command.getOptionValueSource(key);
    // Of the two variables of one switch, the one that turns it on wins.
    if (source === 'cli' || (source === 'env' && command.getOptionValue(key) === true)) continue;
    try {
      command.setOptionValueWithSource(key, valueOf(option, text), 'env');
    } catch (error) {
      if (!(error instanceof InvalidArgumentError)) throw error;
      command.error(
        `error: option '${option.flags}' value '${text}' from env '${variable}' is invalid. ${error.message}`,
        {
          code: error.code,
        },
      );
    }
  }
}

function valueOf(option: Option, text: string): unknown {
  if (option.isBoolean()) return booleanOf(text);
  if (option.parseArg === undefined && option.variadic)
    return text.split(/[\s,]+/).filter((word) => word !== '');
  return option.parseArg === undefined ? text : option.parseArg(text, option.defaultValue);
}

export function isSwitchedOn(text: string | undefined): boolean {
  return /^(true|1|yes|on)$/i.test(text ?? '');
}

export function isSwitchedOff(text: string | undefined): boolean {
  return /^(false|0|no|off|)$/i.test(text ?? '');
}

function booleanOf(text: string): boolean {
  if (isSwitchedOn(text)) return true;
  if (isSwitchedOff(text)) return false;
  throw new InvalidArgumentError('It must be true or false (or 1, yes, on, 0, no, off).');
}
