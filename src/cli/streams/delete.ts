/** `sexton stream delete`: on a terminal, shows what it will delete and asks for confirmation. */
import type { DeleteStreamInput, SextonClient, Stream } from '../../client/index.js';
import { ignoreReasons, SextonError } from '../../shared/errors.js';
import { EXIT_STATUS } from '../../shared/fatal.js';
import { printable, shellWord, streamWord } from '../../shared/text.js';
import { DAY_MS, SECOND_MS } from '../../shared/time-units.js';
import { type ClientFlags, clientCommand } from '../client-command.js';
import { forAdmin, forCaller } from '../error-advice.js';
import { writeOptions, gracePeriodFlag, REQUEST_ID, VALIDATE_ONLY } from '../flags/common.js';
import { flag, onlyGiven, switchFlag } from '../flags/flag.js';
import { duration } from '../flags/parsers.js';
import type { CliIo } from '../io.js';
import { withLivePhase } from '../purges/named-purges.js';
import { waitForPurge } from '../purges/wait-for-purge.js';
import { graceWaitOf, waitsOf } from '../purges/waits.js';
import { counted, qualifiedName, time } from '../terminal/format.js';
import { printAnswer } from '../terminal/print.js';
import { deletePreview, gracePeriodText } from './delete-preview.js';
import { asListed, changeEach, confirmMany, isYes, previewOf, selectStreams } from './many-streams.js';
import { hasDefaultPrefix, purgedBeforeNote, withAdoption } from './newer-stream.js';
import { printChange } from './other-incarnations.js';
import { requireOneOrMany, selectedStream, ETAG, incarnationFlag } from './selection.js';

const WAIT_DEFAULT = '1h';

const DELETE_FLAGS = [
  incarnationFlag('the current one'),
  gracePeriodFlag(),
  ETAG,
  flag('--name-prefix <text>', 'delete all streams whose names start with this text'),
  flag(
    '--tenant <tenant>',
    'with --name-prefix: delete streams of this tenant; default: streams without a tenant',
  ),
  switchFlag('--allow-missing', 'succeed if the stream does not exist'),
  switchFlag('-y, --yes', 'do not ask for confirmation; required for --name-prefix if there is no terminal'),
  flag(
    '--wait [duration]',
    `wait until the objects are removed; at most ${WAIT_DEFAULT} if no duration is given`,
    { parse: duration(SECOND_MS, 30 * DAY_MS), preset: WAIT_DEFAULT },
  ),
  REQUEST_ID,
  VALIDATE_ONLY,
];
type DeleteFlags = ClientFlags<typeof DELETE_FLAGS>;

export const deleteCommand = clientCommand({
  name: 'delete [stream]',
  description: 'mark one or more streams as deleted; their objects are removed after the grace period',
  flags: DELETE_FLAGS,
  help:
    '\nOn a terminal, the command shows what it will delete and asks for confirmation.' +
    '\nWithout a terminal, as in a script, it deletes a named stream without asking.' +
    '\nWith --name-prefix, it leaves held streams, and exits with 4 if the cluster has refused any delete.\n' +
    '\nExamples:\n  sexton stream delete web --grace-period 7d\n  sexton stream delete web --grace-period 0s --yes --wait' +
    '\n  sexton stream delete --name-prefix test-',
  validate: (command, _flags, name: string | undefined) =>
    requireOneOrMany(command, name, ['namePrefix'], ['tenant']),
  run: (io, flags, client, name) =>
    name === undefined
      ? deleteMany(io, flags, client)
      : deleteOne(io, name, flags, client).catch((error: unknown) => {
          throw flags.incarnation === undefined
            ? withAdoption(error, selectedStream(name, flags), 'delete')
            : error;
        }),
});

async function deleteOne(io: CliIo, name: string, flags: DeleteFlags, client: SextonClient): Promise<number> {
  const { gracePeriod, allowMissing, validateOnly, wait } = flags;
  let input: DeleteStreamInput = {
    ...selectedStream(name, flags),
    allowMissing,
    ...onlyGiven({ gracePeriodMs: gracePeriod }),
  };
  if (!flags.yes && !validateOnly && io.ask !== undefined) {
    const planned = await client.deleteStream(input, { validateOnly: true });
    if (planned !== undefined) {
      if (!(await isConfirmed(io, client, planned))) {
        io.stderr('nothing was deleted\n');
        return EXIT_STATUS.INTERRUPTED;
      }
      // Delete what was shown, and not a stream that has taken its name in the meantime.
      input = { ...input, incarnation: planned.incarnation };
    }
  }
  const before = gracePeriod === undefined ? undefined : await streamIfAny(client, input);
  let deleted = await client.deleteStream(input, writeOptions(flags));
  if (deleted?.state === 'PURGED') io.stderr(purgedBeforeNote(deleted));
  else if (deleted?.state === 'DELETED' && before?.etag === deleted.etag)
    io.stderr(await graceNote(io, client, deleted, 'was deleted already, and nothing was changed'));
  else if (deleted?.purge?.gracePeriodRaised === true && wait !== undefined)
    io.stderr(await graceNote(io, client, deleted, "must be kept for the policy's minimum"));
  if (deleted !== undefined && wait !== undefined && !validateOnly)
    deleted = await waitForPurge(io, client, deleted, { limitMs: wait });
  if (deleted !== undefined) await printChange(io, flags, client, deleted);
  else printAnswer(io, flags, null, () => `there is no stream '${printable(name)}'\n`);
  if (deleted !== undefined && !validateOnly) await tellWhatStays(io, client, deleted, 'this stream');
  return EXIT_STATUS.OK;
}

async function tellWhatStays(
  io: CliIo,
  client: SextonClient,
  stream: Stream,
  subject: string,
): Promise<void> {
  if (hasDefaultPrefix(stream)) return;
  const { afterDeleteLines } = await import('../../addons/parseable/field-statistics.js');
  const live = await withLivePhase(io, client, stream);
  const lines = afterDeleteLines(live, waitsOf(live), (command) =>
    forAdmin(io, `${command} --incarnation ${stream.incarnation}`),
  );
  // Other log systems can have the same prefixes.
  if (lines.length > 0) io.stderr(`If Parseable writes ${subject}:\n`);
  for (const line of lines) io.stderr(`  ${printable(line)}\n`);
}

async function streamIfAny(client: SextonClient, input: DeleteStreamInput): Promise<Stream | undefined> {
  // The delete gives its own answer to these.
  const answer = await client
    .getStream(input)
    .catch(ignoreReasons('STREAM_NOT_FOUND', 'INCARNATION_MISMATCH'));
  return answer?.stream;
}

async function graceNote(io: CliIo, client: SextonClient, stream: Stream, cause: string): Promise<string> {
  const name = printable(qualifiedName(stream));
  const live = await withLivePhase(io, client, stream);
  const grace = graceWaitOf(live);
  if (grace === undefined || grace !== waitsOf(live)[0])
    return `note: ${name} ${cause}. 'sexton purge list ${printable(streamWord(stream))}' shows what its purge waits for\n`;
  const purgeNow = forAdmin(io, `sexton purge now ${streamWord(stream)} --incarnation ${stream.incarnation}`);
  return (
    `note: ${name} ${cause}: its grace period ends at ${time(grace.endTimeMs)}. ` +
    `An admin can end it earlier (with access control, not the one who deleted it): ${printable(purgeNow)}\n`
  );
}

async function isConfirmed(io: CliIo, client: SextonClient, planned: Stream): Promise<boolean> {
  const { tenant, name, incarnation } = planned;
  const { stream: active } = await client.getStream({ tenant, name, incarnation });
  // Another delete changes nothing.
  if (active.state !== 'ACTIVE' || io.ask === undefined) return true;
  io.stderr(await deletePreview(client, { active, deleted: planned }));
  return isYes(await io.ask(`Delete ${printable(qualifiedName(active))}? [y/N] `));
}

async function deleteMany(io: CliIo, flags: DeleteFlags, client: SextonClient): Promise<number> {
  const { namePrefix = '', tenant = '', gracePeriod, yes, validateOnly } = flags;
  const remove = (stream: Stream, isTrial: boolean): Promise<Stream | undefined> =>
    client.deleteStream(
      { ...asListed(stream), ...onlyGiven({ gracePeriodMs: gracePeriod }) },
      { validateOnly: isTrial },
    );
  const { streams } = await selectStreams(client, { tenant, namePrefix }, 'refuse');
  const free = streams.filter(({ hold }) => hold === undefined);
  if (!yes && !validateOnly && free[0] !== undefined) {
    const planned = await remove(free[0], true);
    const preview = `${previewOf(io, free)}grace period: ${gracePeriodText(planned ?? free[0])}\n`;
    const refused = await confirmMany(io, preview, `Delete ${counted(free.length, 'stream')}?`);
    if (refused !== undefined) return refused;
  }
  // A held stream was not shown, and must stay even if it has been released since.
  let last: Stream | undefined;
  let sinceMs = Infinity;
  const status = await changeEach(io, flags, streams, 'deleted', async (stream) => {
    if (stream.hold !== undefined)
      throw new SextonError('STREAM_HELD', `it has a hold: ${stream.hold.reason}`);
    last = await remove(stream, validateOnly);
    sinceMs = Math.min(sinceMs, last?.deleteTimeMs ?? Infinity);
    return last;
  });
  if (last === undefined || validateOnly) return status;
  const undo = `sexton stream undelete --deleted-by=${shellWord(last.deletedBy)} --tenant=${shellWord(tenant)} --name-prefix=${shellWord(namePrefix)} --since ${time(sinceMs)}`;
  const hasGracePeriod = last.purgeAfterMs !== last.deleteTimeMs;
  if (hasGracePeriod)
    io.stderr(
      `to undelete them, and any that match and are deleted later: ${printable(forCaller(io, undo))}\n`,
    );
  await tellWhatStays(
    io,
    client,
    last,
    'these streams, the following applies to each, as shown for the last one',
  );
  return status;
}
