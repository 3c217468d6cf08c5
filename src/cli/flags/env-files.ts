/** `--parseable-env` and `--member-env`: the variables of their files act as if the shell had exported them. */
import type { Command } from 'commander';
import { printable } from '../../shared/text.js';
import type { CliIo } from '../io.js';
import { variableFor } from './environment.js';
import { flag } from './flag.js';

const envFlag = <Syntax extends string>(flags: Syntax, what: string) =>
  flag(
    flags,
    `${what}, which overrides the environment; if repeated, a later file overrides an earlier one`,
    {
      add: (path: string, before: readonly string[] | undefined): readonly string[] => [
        ...(before ?? []),
        path,
      ],
    },
  );

export const PARSEABLE_ENV = envFlag('--parseable-env <path>', "Parseable's env file");
export const MEMBER_ENV = envFlag('--member-env <path>', "the env file of a member's service");

/**
 * Changes the environment itself and not a copy, because the SDKs of the clouds read `process.env`. Call it before the variables are
 * applied to the flags. Throws INVALID_ARGUMENT.
 */
export async function loadEnvFiles(command: Command, io: CliIo): Promise<void> {
  const option = command.options.find(({ flags }) =>
    [PARSEABLE_ENV.flags, MEMBER_ENV.flags].some((each) => each === flags),
  );
  if (option === undefined) return;
  const { readEnvFile, readMemberEnvFile } = await import('../../addons/parseable/run/env-file.js');
  const read = option.flags === MEMBER_ENV.flags ? readMemberEnvFile : readEnvFile;
  const inherited = io.env[variableFor(option.flags)];
  const given = command.getOptionValue(option.attributeName()) as readonly string[] | undefined;
  for (const path of given ?? (inherited ? [inherited] : [])) {
    for (const [name, value] of Object.entries(read(path))) {
      if (!name.startsWith('NODE_')) io.env[name] = value;
      else if (value !== (io.env[name] ?? ''))
        io.stderr(
          `warning: ${name} in ${printable(path)} is ignored, because Node reads it before Sexton starts: set it in the environment\n`,
        );
    }
  }
}
