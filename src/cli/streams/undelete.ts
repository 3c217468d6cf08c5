/** `sexton stream undelete`: restores one stream, or all that one principal has deleted. */
import type { ProtectOptions, SextonClient, Stream } from '../../client/index.js';
import { SextonError } from '../../shared/errors.js';
import { EXIT_STATUS } from '../../shared/fatal.js';
import { clientCommand, type ClientFlags } from '../client-command.js';
import { REQUEST_ID, timeFlag, VALIDATE_ONLY, writeOptions } from '../flags/common.js';
import { onlyGiven } from '../flags/flag.js';
import { warnAfterUndelete } from '../guards/parseable-warnings.js';
import type { CliIo } from '../io.js';
import { qualifiedName } from '../terminal/format.js';
import { asListed, changeEach, selectStreams } from './many-streams.js';
import { othersWithData, printChange } from './other-incarnations.js';
import {
  DELETED_BY,
  ETAG,
  incarnationFlag,
  NAME_PREFIX,
  parseStreamName,
  requireOneOrMany,
  selectedStream,
  TENANT,
} from './selection.js';
import { warningOfNotes } from '../terminal/print.js';

const HELP = `
With --deleted-by, a stream whose name is in use again cannot be restored. It gets a hold instead, so that its data stays.
Of several deleted incarnations of a name, the oldest is restored and the others get a hold.

Examples:
  sexton stream undelete web
  sexton stream undelete --deleted-by ci --since 2h`;

const WRITERS_NOTE =
  'note: check the writers, which may have refused new data or set it aside since the delete\n';

const UNDELETE_FLAGS = [
  incarnationFlag(),
  ETAG,
  DELETED_BY,
  timeFlag('--since', 'with --deleted-by: only streams deleted since then'),
  TENANT,
  NAME_PREFIX,
  REQUEST_ID,
  VALIDATE_ONLY,
];
type UndeleteFlags = ClientFlags<typeof UNDELETE_FLAGS>;

export const undeleteCommand = clientCommand({
  name: 'undelete [stream]',
  description: 'restore a deleted stream, or all that a principal deleted; possible until the purge begins',
  flags: UNDELETE_FLAGS,
  help: HELP,
  validate: (command, _flags, name: string | undefined) =>
    requireOneOrMany(command, name, ['deletedBy'], ['since', 'tenant', 'namePrefix']),
  run: async (io, flags, client, name) => {
    if (name === undefined) return undeleteMany(io, flags, client);
    const restored = await undeleteOne(io, name, flags, client);
    await printChange(io, flags, client, restored);
    if (flags.validateOnly) return EXIT_STATUS.OK;
    io.stderr(WRITERS_NOTE);
    await warnAfterUndelete(io, client, [restored]);
    return EXIT_STATUS.OK;
  },
});

async function undeleteOne(
  io: CliIo,
  name: string,
  flags: UndeleteFlags,
  client: SextonClient,
): Promise<Stream> {
  const target = selectedStream(name, flags);
  try {
    return await client.undeleteStream(target, { ...writeOptions(flags), ...warningOfNotes(io) });
  } catch (error) {
    if (!(error instanceof SextonError) || error.reason !== 'STREAM_EXISTS') throw error;
    const all = await othersWithData(client, parseStreamName(name));
    const deleted = all.find(
      ({ state, incarnation }) => state === 'DELETED' && incarnation === (flags.incarnation ?? incarnation),
    );
    const active = all.find(({ state }) => state === 'ACTIVE');
    throw deleted === undefined || active === undefined ? error : nameInUse(error, deleted, active, name);
  }
}

/**
 * The usual state after a wrong delete. The caller must learn that the deleted data is still on its way to a purge.
 * `name`: as the caller wrote it, because SEXTON_TENANT may require `/web`.
 */
function nameInUse(
  { reason, rawMessage, metadata }: SextonError,
  deleted: Stream,
  active: Stream,
  name: string,
): SextonError {
  const target = `${name} --incarnation ${deleted.incarnation}`;
  const fate =
    deleted.hold === undefined
      ? `, and will be purged: 'sexton stream hold ${target} --reason TEXT' keeps its data`
      : ' and held';
  const release =
    active.hold === undefined
      ? ''
      : `have an admin run 'sexton stream release ${name} --incarnation ${active.incarnation}'${active.holds.length > 1 ? ' with the --reason of each hold' : ''}, `;
  return new SextonError(
    reason,
    `${rawMessage}. Incarnation ${deleted.incarnation} stays DELETED${fate}. ` +
      `To restore it, stop the writers, ${release}delete the ACTIVE one, and run 'sexton stream undelete ${target}'. ` +
      `That delete leads to a purge of the objects below ${active.prefix}, so first copy what you need from them`,
    { metadata },
  );
}

async function undeleteMany(io: CliIo, flags: UndeleteFlags, client: SextonClient): Promise<number> {
  const { deletedBy = '', since, tenant, namePrefix, validateOnly } = flags;
  const filter = {
    deletedBy,
    namePrefix,
    ...onlyGiven({ deletedSinceMs: since, tenant }),
  };
  const { streams, hasMore } = await selectStreams(client, { ...filter, states: ['DELETED'] }, 'truncate');
  const options = warningOfNotes(io);
  const status = await changeEach(
    io,
    flags,
    streams,
    'undeleted',
    validateOnly ? rehearsal(client) : (stream) => undeleteOrHold(client, stream, options),
  );
  if (streams.length === 0)
    io.stderr(
      "no DELETED stream matches. 'sexton status' names who deleted the next one; without access control, write --deleted-by=\n",
    );
  else if (!validateOnly) io.stderr(WRITERS_NOTE);
  if (!validateOnly) await warnAfterUndelete(io, client, streams);
  if (hasMore) io.stderr('more streams match: run this command again\n');
  const late = await selectStreams(client, { ...filter, states: ['PURGING', 'PURGED'] }, 'truncate').catch(
    (error: unknown) => {
      io.stderr(
        'the results above hold, but the search for streams whose purge has begun failed: run this command again\n',
      );
      throw error;
    },
  );
  if (late.streams.length > 0) {
    io.stderr(
      `${late.streams.length} more cannot be undeleted, because their purge has begun or ended: ` +
        "'sexton stream list --deleted-by NAME' shows them, and 'sexton purge pause --all' stops the purges\n",
    );
  }
  return hasMore || late.streams.length > 0 ? EXIT_STATUS.REFUSED : status;
}

/** A node validates each call alone, and would accept several incarnations of one name. */
function rehearsal(client: SextonClient): (stream: Stream) => Promise<Stream> {
  const restored = new Set<string>();
  return async (stream) => {
    const name = qualifiedName(stream);
    if (restored.has(name))
      throw new SextonError(
        'STREAM_EXISTS',
        'an older incarnation would take the name; this one would get a hold',
      );
    const after = await client.undeleteStream(asListed(stream), { validateOnly: true });
    restored.add(name);
    return after;
  };
}

/** Otherwise whoever deletes a stream could defeat the undelete by creating the name again. */
async function undeleteOrHold(
  client: SextonClient,
  stream: Stream,
  options: ProtectOptions,
): Promise<Stream> {
  try {
    return await client.undeleteStream(asListed(stream), options);
  } catch (error) {
    if (!(error instanceof SextonError) || error.reason !== 'STREAM_EXISTS') throw error;
    await client.guards.hold(
      {
        ...asListed(stream),
        reason: 'could not be undeleted: its name is in use again',
      },
      options,
    );
    throw new SextonError(
      'STREAM_EXISTS',
      "its name is in use again; it now has a hold, so that its data stays. Beside Parseable, 'sexton status' has an alarm until its retention is suspended",
    );
  }
}
