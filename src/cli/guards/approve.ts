/** `sexton purge approve`: lets purges beyond the policy's budget begin, and ends the alarms about short grace periods. */
import type { SextonClient } from '../../client/index.js';
import { EXIT_STATUS } from '../../shared/fatal.js';
import { clientCommand, type ClientFlags } from '../client-command.js';
import { REQUEST_ID, VALIDATE_ONLY, writeOptions } from '../flags/common.js';
import { onlyGiven, switchFlag } from '../flags/flag.js';
import type { CliIo } from '../io.js';
import { asListed, changeEach, confirmMany, previewOf, selectStreams } from '../streams/many-streams.js';
import { printChange } from '../streams/other-incarnations.js';
import { DELETED_TABLE } from '../streams/render.js';
import {
  DELETED_BY,
  ETAG,
  incarnationFlag,
  NAME_PREFIX,
  requireOneOrMany,
  selectedStream,
  TENANT,
} from '../streams/selection.js';
import { counted } from '../terminal/format.js';

const HELP = `
With access control, the admin who approves must not be the one who deleted. An approval applies to one delete, and never shortens a grace period.
With --yes, --deleted-by means only the principal, because a deleter can note any user.

Examples:
  sexton purge approve web
  sexton purge approve --deleted-by ci`;

const APPROVE_FLAGS = [
  incarnationFlag(),
  ETAG,
  switchFlag('--all', "all that 'sexton stream list --awaits-approval' shows"),
  DELETED_BY,
  TENANT,
  NAME_PREFIX,
  switchFlag('-y, --yes', 'do not ask before approving many; required where there is no terminal'),
  REQUEST_ID,
  VALIDATE_ONLY,
];
type ApproveFlags = ClientFlags<typeof APPROVE_FLAGS>;

export const approveCommand = clientCommand({
  name: 'approve [stream]',
  description: "approve deletes over the policy's hourly budget, or with a short grace period; for admins",
  flags: APPROVE_FLAGS,
  help: HELP,
  validate: (command, _flags, name: string | undefined) =>
    requireOneOrMany(command, name, ['all', 'deletedBy'], ['tenant', 'namePrefix']),
  run: async (io, flags, client, name) => {
    if (name === undefined) return approveMany(io, flags, client);
    const stream = await client.guards.approve(selectedStream(name, flags), writeOptions(flags));
    await printChange(io, flags, client, stream);
    return EXIT_STATUS.OK;
  },
});

async function approveMany(io: CliIo, flags: ApproveFlags, client: SextonClient): Promise<number> {
  const { deletedBy, tenant, namePrefix, yes, validateOnly } = flags;
  const filter = {
    awaitsApproval: true,
    namePrefix,
    ...onlyGiven({ deletedBy, tenant }),
  };
  const { streams: found } = await selectStreams(client, filter, 'refuse');
  // A note must not get a delete into somebody else's approval unseen.
  const streams = yes && deletedBy ? found.filter((stream) => stream.deletedBy === deletedBy) : found;
  if (streams.length < found.length)
    io.stderr(
      `left out ${counted(found.length - streams.length, 'stream')} where only the note of the delete names this user: to approve those, run this on a terminal without --yes\n`,
    );
  if (!yes && !validateOnly && streams.length > 0) {
    const question = `Approve the purge of ${counted(streams.length, 'stream')}?`;
    const refused = await confirmMany(io, previewOf(io, streams, DELETED_TABLE), question);
    if (refused !== undefined) return refused;
  }
  return changeEach(io, flags, streams, 'approved', (stream) =>
    client.guards.approve(asListed(stream), { validateOnly }),
  );
}
