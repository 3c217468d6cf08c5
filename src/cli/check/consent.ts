/** Asks before `sexton check` writes anything. */
import { EXIT_STATUS } from '../../shared/fatal.js';
import type { OutputFormat } from '../client-command.js';
import type { CliIo } from '../io.js';
import { isYes } from '../streams/many-streams.js';

export type WriteFlags = Readonly<{ output: OutputFormat; yes: boolean; validateOnly: boolean }>;

/** `action` continues "Use --yes to". Without consent, it returns an exit status, or undefined if that of the check stands. */
export async function consent(
  io: CliIo,
  { yes, validateOnly }: WriteFlags,
  action: string,
  question: string,
): Promise<'given' | number | undefined> {
  if (validateOnly || (!yes && io.ask === undefined)) {
    io.stderr(`\nNothing was changed. Use --yes${validateOnly ? ' without --dry-run' : ''} to ${action}.\n`);
    return undefined;
  }
  if (yes || isYes((await io.ask?.(`\n${question} [y/N] `)) ?? '')) return 'given';
  io.stderr('Nothing was changed.\n');
  return EXIT_STATUS.INTERRUPTED;
}
