/** `sexton purge approve`: lets purges beyond the policy's budget begin. */
import type { Command } from 'commander';
import type { SextonClient } from '../../client/index.js';
import { EXIT_STATUS } from '../../shared/fatal.js';
import { addClientOptions, type ClientFlags, withClient } from '../client-command.js';
import {
  deletedByOption,
  etagOption,
  incarnationOption,
  namePrefixOption,
  type RequestIdFlag,
  requestIdOption,
  requireOneOrMany,
  selectedStream,
  type StreamSelectionFlags,
  tenantOption,
  validateOnlyOption,
  writeOptions,
} from '../flags/common.js';
import type { CliIo } from '../io.js';
import { asListed, changeEach, confirmMany, previewOf, selectStreams } from '../streams/many-streams.js';
import { printChange } from '../streams/other-incarnations.js';
import { counted } from '../terminal/format.js';

interface ApproveFlags extends ClientFlags, StreamSelectionFlags, RequestIdFlag {
  readonly deletedBy?: string;
  readonly tenant?: string;
  readonly namePrefix: string;
  readonly yes: boolean;
  readonly validateOnly: boolean;
}

const HELP = `
With access control, the admin who approves must not be the one who deleted. An approval never shortens a grace period.

Examples:
  sexton purge approve web
  sexton purge approve --deleted-by ci`;

export function addPurgeApprove(purge: Command, io: CliIo, exit: (status: number) => void): void {
  addClientOptions(
    purge.command('approve [stream]').description("let purges beyond the policy's budget begin; for admins"),
  )
    .addOption(incarnationOption())
    .addOption(etagOption())
    .option('--all', 'all purges that wait for approval', false)
    .addOption(deletedByOption())
    .addOption(tenantOption())
    .addOption(namePrefixOption())
    .option('--yes', 'do not ask before approving many; required where there is no terminal', false)
    .addOption(requestIdOption())
    .addOption(validateOnlyOption())
    .addHelpText('after', HELP)
    .action(async (name: string | undefined, flags: ApproveFlags, command: Command) => {
      requireOneOrMany(command, name, ['all', 'deletedBy'], ['tenant', 'namePrefix']);
      exit(
        await withClient(io, flags, async (client) => {
          if (name === undefined) return approveMany(io, flags, client);
          const options = { ...writeOptions(flags), validateOnly: flags.validateOnly };
          await printChange(
            io,
            flags,
            client,
            await client.guards.approve(selectedStream(name, flags), options),
          );
          return EXIT_STATUS.OK;
        }),
      );
    });
}

async function approveMany(io: CliIo, flags: ApproveFlags, client: SextonClient): Promise<number> {
  const { deletedBy, tenant, namePrefix, yes, validateOnly } = flags;
  const filter = {
    awaitsApproval: true,
    namePrefix,
    ...(deletedBy === undefined ? {} : { deletedBy }),
    ...(tenant === undefined ? {} : { tenant }),
  };
  const { streams } = await selectStreams(client, filter, 'refuse');
  if (!yes && !validateOnly && streams.length > 0) {
    const question = `Approve the purge of ${counted(streams.length, 'stream')}?`;
    const refused = await confirmMany(io, previewOf(io, streams), question);
    if (refused !== undefined) return refused;
  }
  return changeEach(io, flags, streams, 'approved', (stream) =>
    client.guards.approve(asListed(stream), { validateOnly }),
  );
}
