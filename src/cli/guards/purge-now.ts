/** `sexton purge now`: ends the grace period of deleted streams, after a preview. */
import { setTimeout } from 'node:timers/promises';
import { Argument } from 'commander';
import type { Session, SextonClient, Stream } from '../../client/index.js';
import { ignoreReasons, SextonError } from '../../shared/errors.js';
import { EXIT_STATUS } from '../../shared/fatal.js';
import { lateEventsText } from '../../shared/vocabulary/late-events.js';
import { holderOf } from '../../shared/vocabulary/session-holders.js';
import { printable } from '../../shared/text.js';
import { DAY_MS, SECOND_MS } from '../../shared/time-units.js';
import { clientCommand, type ClientFlags } from '../client-command.js';
import { formatDuration } from '../duration.js';
import { REQUEST_ID, VALIDATE_ONLY, writeOptions } from '../flags/common.js';
import { flag, switchFlag } from '../flags/flag.js';
import { duration } from '../flags/parsers.js';
import type { CliIo } from '../io.js';
import { refuseWhileInUse } from '../purges/in-use.js';
import { asLeaderSees } from '../purges/named-purges.js';
import { isFencedForEver, waitForPurge } from '../purges/wait-for-purge.js';
import { graceWaitOf, waitsOf, waitText } from '../purges/waits.js';
import { contentsOf, sessionsOf } from '../streams/delete-preview.js';
import { asListed, confirmMany } from '../streams/many-streams.js';
import { hasDefaultPrefix, purgedBeforeNote } from '../streams/newer-stream.js';
import { ETAG, incarnationFlag, selectedStream } from '../streams/selection.js';
import { counted, deleteText, qualifiedName, time } from '../terminal/format.js';
import { jsonDocument, jsonLine } from '../terminal/print.js';
import { renderFields } from '../terminal/table.js';
import { statisticsNote } from './statistics-note.js';

const NAMES_MAX = 100;
const PAGE_SIZE = 1_000;
const WAIT_DEFAULT = '1h';
/** The budget is checked again when the leader takes up the purge. The answer waits this long for that. */
const BEGIN_WAIT_MS = 1_000;
const BEGIN_POLL_MS = 100;

const CAUTION = `Once a purge has begun, the stream cannot be undeleted.
First stop programs that write to the bucket without a session: the purge does not wait for their uploads.
`;
const SAME_PREFIX = 'Their late uploads would become part of a new stream that gets the same prefix.\n';
const STANDALONE = "A standalone Parseable empties the stream's folder within seconds.\n";
const REUSE = `Parseable's shippers keep their events during the purge, and then create the stream again with default settings.
For other settings, and for the stream's alerts, see docs/parseable/setup.md, "Use a name again".
`;

const HELP = `
The command overrides the policy's minimum grace period, but it refuses a held stream. With access control, the admin who runs it
must not be the one who deleted the stream, and the receipt records both. The budget, pauses and sessions still delay the purge.

A stream that has received events since its delete is purged only with --discard-new-writes, which removes those events too.

${CAUTION}${SAME_PREFIX}Otherwise, a sweep removes a few late uploads, and reports larger amounts.

${STANDALONE}A hold then saves only old versions, if the bucket keeps any.
Other data, such as residue, stays until Sexton's own purge removes it, which can take minutes. --wait waits for that.

${REUSE}
Examples:
  sexton purge now web
  sexton purge now web --discard-new-writes
  sexton purge now web acme/api --yes --wait`;

const NOW_FLAGS = [
  incarnationFlag(),
  ETAG,
  switchFlag('--discard-new-writes', 'also remove data written after the delete, even if clients still send'),
  switchFlag('-y, --yes', 'do not ask; required where there is no terminal'),
  flag(
    '--wait [duration]',
    `wait until the objects are removed; at most ${WAIT_DEFAULT} each if no duration is given`,
    {
      parse: duration(SECOND_MS, 30 * DAY_MS),
      preset: WAIT_DEFAULT,
    },
  ),
  REQUEST_ID,
  VALIDATE_ONLY,
];
type NowFlags = ClientFlags<typeof NOW_FLAGS>;

export const nowCommand = clientCommand({
  name: 'now',
  argument: new Argument('<stream...>', `deleted streams, at most ${NAMES_MAX}`),
  description: 'end the grace period of a deleted stream now; needs a confirmation or --yes; for admins',
  flags: NOW_FLAGS,
  help: HELP,
  validate: (command, { incarnation, etag, requestId }, names: string[]) => {
    if (names.length > NAMES_MAX) command.error(`error: name at most ${NAMES_MAX} streams`);
    if (names.length > 1 && (incarnation ?? etag ?? requestId) !== undefined)
      command.error('error: --incarnation, --etag and --request-id need exactly one stream');
  },
  run: purgeNow,
});

async function purgeNow(io: CliIo, flags: NowFlags, client: SextonClient, names: string[]): Promise<number> {
  const print = (json: object, text: string): void => {
    if (flags.output === 'json') io.stdout(names.length === 1 ? jsonDocument(json) : jsonLine(json));
    else io.stdout(names.length === 1 ? text : `${text}\n`);
  };
  // If one name is refused here, no stream is changed.
  const plans: Plan[] = [];
  for (const name of new Set(names)) plans.push(await planFor(client, selectedStream(name, flags), flags));
  const changes = plans.filter(({ endsGrace, discards }) => endsGrace || discards);
  const streams = plans.map(({ after }) => after);
  const hasChosenPrefix = changes.some(({ after }) => !hasDefaultPrefix(after));
  const kinds = hasChosenPrefix ? await parseableNodeKinds(client) : [];
  const statistics = await statisticsNote(client, streams, !kinds.includes('STANDALONE'), io.interrupt);
  const mayBeStandalone = kinds.some((kind) => kind === 'STANDALONE' || kind === undefined);
  const caution = hasChosenPrefix ? CAUTION + SAME_PREFIX + (mayBeStandalone ? STANDALONE : '') : CAUTION;

  if (flags.validateOnly) {
    for (const plan of plans)
      print(plan.after, flags.output === 'json' ? '' : await previewText(client, plan));
    io.stderr(`${changes.length > 0 ? caution : ''}${statistics}nothing was changed\n`);
    return EXIT_STATUS.OK;
  }
  if (!flags.yes && changes.length > 0) {
    for (const plan of changes) io.stderr(`${await previewText(client, plan)}\n`);
    const question = `Purge ${counted(changes.length, 'stream')} now?`;
    const refused = await confirmMany(io, `${caution}${statistics && '\n'}${statistics}`, question);
    if (refused !== undefined) return refused;
  } else io.stderr(statistics);
  for (const { after, endsGrace, discards } of changes) {
    // The etag names the delete that was shown, and no later one.
    await client.guards.endGracePeriod(asListed(after), writeOptions(flags));
    if (endsGrace) io.stderr(`the grace period of ${printable(qualifiedName(after))} is ended\n`);
    // In the other order, a gateway would answer 410 for a moment, and shippers would drop those events.
    if (discards) await discardNewWrites(client, after);
  }
  if (hasChosenPrefix && kinds.length > 0) io.stderr(REUSE);
  for (const { after, endsGrace } of plans) {
    if (after.state === 'PURGED') io.stderr(purgedBeforeNote(after));
    else if (!endsGrace)
      io.stderr(`the grace period of ${printable(qualifiedName(after))} was over already\n`);
    if (flags.wait !== undefined) await waitForPurge(io, client, after, { limitMs: flags.wait });
    const { stream, waitsFor } = await progressOf(io, client, after);
    print({ ...stream, waitsFor }, answerText(stream, waitsFor));
  }
  return EXIT_STATUS.OK;
}

/** A small stream that is not in use may be PURGED already. */
async function discardNewWrites(client: SextonClient, { tenant, name, incarnation }: Stream): Promise<void> {
  await client
    .retryPurge({ tenant, name, incarnation, discardNewWrites: true })
    .catch(ignoreReasons('PURGE_PENDING'));
}

/** One entry for each node of Parseable that the helper knows. Undefined: the session is stored without its kind. */
async function parseableNodeKinds(client: SextonClient): Promise<readonly Session['nodeKind'][]> {
  const kinds: Session['nodeKind'][] = [];
  for await (const session of client.sessions.list())
    if (holderOf(session) === 'helper') kinds.push(session.nodeKind);
  return kinds;
}

interface Plan {
  readonly before: Stream;
  readonly after: Stream;
  /** Whether the command ends the grace period. This is also true after the deadline, if the cluster records the decision. */
  readonly endsGrace: boolean;
  /** False after the point of no return: a repeated command must not decide about a stream that was put back. */
  readonly discards: boolean;
}

async function planFor(
  client: SextonClient,
  target: ReturnType<typeof selectedStream>,
  flags: NowFlags,
): Promise<Plan> {
  const after = await client.guards.endGracePeriod(target, { validateOnly: true });
  const before = await reread(client, after);
  // Without its grace period, a later discard would leave no time for an undelete.
  if (!flags.discardNewWrites) refuseWhileInUse(before);
  const endsGrace = after.purge?.graceEnd !== undefined && before.purge?.graceEnd === undefined;
  const discards = flags.discardNewWrites && after.state === 'DELETED' && !after.purge?.discardNewWrites;
  return { before, after, endsGrace, discards };
}

async function reread(client: SextonClient, { tenant, name, incarnation }: Stream): Promise<Stream> {
  return (await client.getStream({ tenant, name, incarnation })).stream;
}

async function previewText(
  client: SextonClient,
  { before, after, endsGrace, discards }: Plan,
): Promise<string> {
  if (!endsGrace && !discards)
    return `the grace period of ${printable(qualifiedName(before))} is over already\n`;
  const [contents, sessions, live] = await Promise.all([
    contentsOf(client, before),
    sessionsText(client),
    asLeaderSees(client, before),
  ]);
  const deadline = time(before.purgeAfterMs);
  const ending =
    after.purgeAfterMs === before.purgeAfterMs
      ? `ends now, even if a wrong clock has passed its deadline of ${deadline} too early`
      : `ends now instead of at ${deadline}`;
  // The command itself ends the grace period, and a discard answers for new events.
  const delays = waitsOf(live).filter(
    (wait) =>
      wait !== graceWaitOf(live) && wait.kind !== 'TURN' && !(discards && wait.kind === 'LATE_EVENTS'),
  );
  return renderFields([
    ['purge now', `${qualifiedName(before)}, incarnation ${before.incarnation}`],
    ['prefix', before.prefix],
    ['objects', contents.objects],
    ['last write', contents.lastWrite],
    ['deleted', deleteText(before)],
    ['grace period', endsGrace ? ending : 'is over already'],
    ...(discards ? [['new writes', discardText(before)] as const] : []),
    ...delays.map((wait) => ['delay', waitText(wait)] as const),
    ['drain waits for', sessions],
    ['name is free', nameText(before)],
  ]);
}

function discardText({ purge }: Stream): string {
  return `are also removed${purge?.lateEvents === undefined ? '' : `: ${lateEventsText(purge.lateEvents)}`}`;
}

/** A purge waits for the upload deadline of a session that is silent, or that stands for a node of Parseable. */
async function sessionsText(client: SextonClient): Promise<string> {
  const [text, { sessions }] = await Promise.all([
    sessionsOf(client),
    client.sessions.listPage({ pageSize: PAGE_SIZE }),
  ]);
  const deadlineMs = Math.max(0, ...sessions.map(({ uploadDeadlineMs }) => uploadDeadlineMs));
  return deadlineMs === 0 ? text : `${text}; longest upload deadline ${formatDuration(deadlineMs)}`;
}

/** `waitsFor`: all but the purge's own work. */
async function progressOf(
  io: CliIo,
  client: SextonClient,
  target: Stream,
): Promise<{ readonly stream: Stream; readonly waitsFor: readonly string[] }> {
  for (let waitedMs = 0; ; waitedMs += BEGIN_POLL_MS) {
    const stream = await asLeaderSees(client, target);
    if (stream.state === 'ACTIVE')
      throw new SextonError('STREAM_NOT_DELETED', `${qualifiedName(stream)} was undeleted in the meantime`);
    const waitsFor = waitsOf(stream)
      .filter(({ kind }) => kind !== 'TURN' && kind !== 'REMOVAL')
      .map(waitText);
    if (waitsFor.length > 0 || stream.state !== 'DELETED' || waitedMs >= BEGIN_WAIT_MS)
      return { stream, waitsFor };
    await setTimeout(BEGIN_POLL_MS, undefined, { signal: io.interrupt });
  }
}

function answerText(stream: Stream, waitsFor: readonly string[]): string {
  return renderFields([
    ['stream', `${qualifiedName(stream)}, incarnation ${stream.incarnation}`],
    ['state', stream.state],
    ...(waitsFor.length > 0 ? waitsFor : ['none']).map((text) => ['delay', text] as const),
    ['name is free', nameText(stream)],
  ]);
}

function nameText(stream: Stream): string {
  const { reusableAfterMs } = stream;
  if (hasDefaultPrefix(stream)) return 'now, even without a purge: a new stream gets another prefix';
  if (reusableAfterMs === undefined)
    return "with this prefix, not before the purge has ended. After that, 'sexton stream get NAME' shows when the prefix can be used again";
  return isFencedForEver(stream)
    ? 'only with another prefix: this store cannot stop late deletes'
    : `with this prefix, at ${time(reusableAfterMs)}`;
}
