/** `sexton stream hold` and `release`. */
import type { Command } from 'commander';
import type { Stream } from '../../client/index.js';
import { invalidArgument } from '../../shared/errors.js';
import { printable } from '../../shared/printable.js';
import { addClientOptions, type ClientFlags, withClient } from '../client-options.js';
import type { CliIo } from '../io.js';
import { printChange } from '../other-incarnations.js';
import { bytes, counted, qualifiedName } from '../render/cluster.js';
import {
  incarnationOption,
  type RequestIdFlag,
  requestIdOption,
  selectedStream,
  type StreamSelectionFlags,
  writeOptions,
} from './flags.js';
import { warnOfRetention } from './retention-warning.js';

interface HoldFlags extends ClientFlags, StreamSelectionFlags, RequestIdFlag {
  readonly reason?: string;
}

const HOLD_HELP = `
A held stream cannot be deleted. The grace period of a deleted one stops running, and the deletes of a purge stop.
The hold covers every incarnation of the name that still has data, also a deleted one whose name is in use again.
A hold does not stop Parseable's retention. The command warns if the stream has one.

Example:
  sexton stream hold web --reason case-2041`;

export function addStreamHold(stream: Command, io: CliIo, exit: (status: number) => void): void {
  addClientOptions(
    stream.command('hold <stream>').description('keep a stream and its data until an admin releases it'),
  )
    .option('--reason <text>', 'why it is held; required')
    .addOption(incarnationOption('all that still have data'))
    .addOption(requestIdOption())
    .addHelpText('after', HOLD_HELP)
    .action(async (name: string, flags: HoldFlags) => {
      exit(
        await withClient(io, flags, async (client) => {
          const { reason } = flags;
          if (reason === undefined) throw invalidArgument('--reason', 'is required');
          const held = await client.guards.hold(
            { ...selectedStream(name, flags), reason },
            writeOptions(flags),
          );
          const others = await printChange(io, flags, client, held);
          for (const each of [held, ...others]) warnOfBegunPurge(io, each);
          await warnOfRetention(io, client, held);
        }),
      );
    });

  addClientOptions(stream.command('release <stream>').description('end the hold of a stream; for admins'))
    .addOption(incarnationOption())
    .addOption(requestIdOption())
    .action(async (name: string, flags: HoldFlags) => {
      exit(
        await withClient(io, flags, async (client) => {
          await printChange(
            io,
            flags,
            client,
            await client.guards.release(selectedStream(name, flags), writeOptions(flags)),
          );
        }),
      );
    });
}

function warnOfBegunPurge(io: CliIo, stream: Stream): void {
  const { hold, purge, incarnation } = stream;
  if (hold === undefined || purge?.beginTimeMs === undefined) return;
  const gone = `${counted(purge.objectsDeleted, 'object')}, ${bytes(purge.bytesDeleted)}`;
  const get = printable(`sexton stream get ${qualifiedName(stream)} --incarnation ${incarnation}`);
  io.stderr(
    `the purge had begun, and has stopped. Already gone: at least ${gone}; '${get}' shows the final count in a moment\n`,
  );
}
