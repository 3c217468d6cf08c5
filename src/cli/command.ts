/** How a command is declared. A command that calls a cluster uses `clientCommand` instead of `localCommand`. */
import type { Argument, Command } from 'commander';
import { EXIT_STATUS } from '../shared/fatal.js';
import { recordValues, reportDroppedValues } from './flags/dropped-values.js';
import { addsUp, type Flag, type FlagValues, optionOf } from './flags/flag.js';
import { type Effect, validateTargetVariables } from './flags/target-variables.js';
import type { CliIo } from './io.js';

/** Adds a command to its parent. The command reports its exit status through `exit`. */
export type AddCommand = (parent: Command, io: CliIo, exit: (status: number) => void) => void;

export interface CommandSyntax<Table extends readonly Flag[]> {
  /** With the arguments that need no description: `retry <stream>`. */
  readonly name: string;
  readonly description: string;
  readonly argument?: Argument;
  /** Decides which variables and values are refused (`flags/target-variables.ts`, `flags/dropped-values.ts`). Default: 'changes'. */
  readonly effect?: Effect;
  /** It also runs when its group is named without a command. */
  readonly isDefault?: true;
  /** Only Sexton itself runs it. */
  readonly isHidden?: true;
  readonly flags?: Table;
  /** Follows the flags in --help. */
  readonly help?: string;
}

/** The exit status; nothing = success. */
export type Outcome = Promise<number | void>;

interface LocalCommand<Table extends readonly Flag[], Arg> extends CommandSyntax<Table> {
  /** `command` knows where each value comes from, and ends with an error for invalid input. */
  readonly run: (io: CliIo, flags: FlagValues<Table>, argument: Arg, command: Command) => Outcome;
}

/** A command that needs no client, or makes its own. */
export function localCommand<Table extends readonly Flag[] = [], Arg = undefined>({
  name,
  description,
  argument,
  effect = 'changes',
  isDefault,
  isHidden,
  flags,
  help,
  run,
}: LocalCommand<Table, Arg>): AddCommand {
  return (parent, io, exit) => {
    const command = parent
      .command(name, { isDefault: isDefault === true, hidden: isHidden === true })
      .description(description);
    if (argument !== undefined) command.addArgument(argument);
    const given = (flags ?? []).map((row) => {
      const option = optionOf(row);
      command.addOption(option);
      return recordValues(command, option, addsUp(row));
    });
    if (help !== undefined) command.addHelpText('after', help);
    command.action(async () => {
      reportDroppedValues(command, effect, given, io);
      validateTargetVariables(command, effect, io);
      const status = await run(
        io,
        command.opts<FlagValues<Table>>(),
        command.processedArgs[0] as Arg,
        command,
      );
      exit(status ?? EXIT_STATUS.OK);
    });
  };
}

/** A command that only has subcommands. The help lists them in this order. */
export function commandGroup(name: string, description: string, commands: readonly AddCommand[]): AddCommand {
  return (parent, io, exit) => {
    const group = parent.command(name).description(description);
    for (const add of commands) add(group, io, exit);
  };
}
