/** `--parseable-env`: the variables of its files act as if the shell had exported them. */
import type { Command } from 'commander';
import { printable } from '../../shared/text.js';
import type { CliIo } from '../io.js';
import { variableFor } from './environment.js';
import { flag } from './flag.js';

export const PARSEABLE_ENV = flag(
  '--parseable-env <path>',
  "Parseable's env file, which overrides the environment; if repeated, a later file overrides an earlier one",
  {
    add: (path: string, before: readonly string[] | undefined): readonly string[] => [
      ...(before ?? []),
      path,
    ],
  },
);

/**
 * Changes the environment itself and not a copy, because the SDKs of the clouds read `process.env`. Call it before the variables are
 * applied to the flags. Throws INVALID_ARGUMENT.
 */
export async function loadEnvFiles(command: Command, io: CliIo): Promise<void> {
  if (!command.options.some(({ flags }) => flags === PARSEABLE_ENV.flags)) return;
  const { readEnvFile } = await import('../../parseable/run/env-file.js');
  const inherited = io.env[variableFor(PARSEABLE_ENV.flags)];
  const { parseableEnv: paths = inherited ? [inherited] : [] } = command.opts<{
    parseableEnv?: readonly string[];
  }>();
  for (const path of paths) {
    for (const [name, value] of Object.entries(readEnvFile(path))) {
      if (!name.startsWith('NODE_')) io.env[name] = value;
      else if (value !== (io.env[name] ?? ''))
        io.stderr(
          `warning: ${name} in ${printable(path)} is ignored, because Node reads it before Sexton starts: set it in the environment\n`,
        );
    }
  }
}
