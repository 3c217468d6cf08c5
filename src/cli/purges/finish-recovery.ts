/** `sexton purge finish-recovery`: the one step of a recovery that destroys data. */
import type { RecoveryAnswer, SextonClient, Stream } from '../../client/index.js';
import { SextonError } from '../../shared/errors.js';
import { EXIT_STATUS } from '../../shared/fatal.js';
import { printable, quoted } from '../../shared/text.js';
import { clientCommand } from '../client-command.js';
import { REQUEST_ID, VALIDATE_ONLY, writeOptions } from '../flags/common.js';
import { flag, switchFlag } from '../flags/flag.js';
import type { CliIo } from '../io.js';
import { count, counted, pauseText, qualifiedName, time } from '../terminal/format.js';
import { printAnswer } from '../terminal/print.js';
import { renderFields } from '../terminal/table.js';
import { asLeaderSees, hasPurge } from './named-purges.js';
import { graceWaitOf, waitsOf } from './waits.js';

const HELP = `
After a restore or a rollback, earlier deletes stay paused until this command. It lists each lost undelete, hold, pause and
change of the policy as a blocker, with the command that repeats it. To keep a doubtful stream, hold it.
The command audits the bucket, for up to an hour. It exits with 4 if it finds a blocker. Without --yes, it changes nothing.

Examples:
  sexton purge finish-recovery
  sexton purge finish-recovery --yes --ignore photos/2024/`;

export const finishRecoveryCommand = clientCommand({
  name: 'finish-recovery',
  description: 'end the recovery of an outdated catalog, and release its earlier deletes',
  flags: [
    switchFlag(
      '-y, --yes',
      'finish the recovery; without this flag, the command only shows what it would release',
    ),
    flag('--ignore <name>', 'override the blocker with this name; repeat it for each', {
      add: (name, before: readonly string[]): readonly string[] => [...before, name],
      default: [],
      defaultText: 'none',
    }),
    REQUEST_ID,
    VALIDATE_ONLY,
  ],
  help: HELP,
  run: async (io, flags, client) => {
    // The long call below would wait for an hour for a cluster that is down.
    await client.leaderStatus();
    const validateOnly = flags.validateOnly || !flags.yes;
    const outcome = await client.finishRecovery({
      ...writeOptions(flags),
      validateOnly,
      ignore: flags.ignore,
    });
    const answer = { ...outcome, inherited: await withWaits(io, client, outcome.inherited) };
    printAnswer(io, flags, answer, () => answerText(answer));
    return answer.objectionCount > 0 ? EXIT_STATUS.REFUSED : EXIT_STATUS.OK;
  },
});

/** The recovery may be finished by now, so a failure must not look like its own. */
async function withWaits(io: CliIo, client: SextonClient, streams: readonly Stream[]): Promise<Stream[]> {
  const seen: Stream[] = [];
  try {
    for (const stream of streams) seen.push(await asLeaderSees(client, stream));
  } catch (error) {
    if (!(error instanceof SextonError)) throw error;
    io.stderr(`warning: the leader has not said what the purges wait for: ${printable(error.message)}\n`);
  }
  return [...seen, ...streams.slice(seen.length)];
}

function answerText(answer: RecoveryAnswer): string {
  if (!answer.outdated && !answer.finished) return 'no recovery is open; nothing was changed\n';
  return `Why the recovery began: ${printable(answer.cause)}.\n${inheritedText(answer)}${pausedText(answer)}${writersText(answer)}\n${outcomeText(answer)}`;
}

function inheritedText({ inherited, inheritedCount }: RecoveryAnswer): string {
  if (inheritedCount === 0) return 'No earlier delete waits for the end of the recovery.\n';
  const more = inheritedCount - inherited.length;
  return (
    `The end of the recovery releases ${counted(inheritedCount, 'earlier delete', 'earlier deletes')}. A purge that this catalog does not know of may have erased some already:\n` +
    renderFields(
      inherited.map((stream) => [
        printable(qualifiedName(stream)),
        printable(`${stream.prefix}, deleted at ${time(stream.deleteTimeMs)}: ${fateOf(stream)}`),
      ]),
    ) +
    (more > 0 ? `and ${count(more)} more; 'sexton purge list --limit 100000' has them\n` : '')
  );
}

function pausedText({ paused, pausedCount }: RecoveryAnswer): string {
  if (pausedCount === 0) return '';
  const more = pausedCount - paused.length;
  return (
    `It does not release ${counted(pausedCount, 'later delete', 'later deletes')}. Undelete each, or run 'sexton purge resume NAME' after the finish if nothing in its folder is needed:\n` +
    renderFields(
      paused.map((stream) => [
        printable(qualifiedName(stream)),
        `${stream.prefix}, paused: ${printable(stream.purge?.pause?.reason ?? '')}` +
          (stream.purge?.laterPause ? `; also paused ${printable(pauseText(stream.purge.laterPause))}` : ''),
      ]),
    ) +
    (more > 0 ? `and ${count(more)} more\n` : '')
  );
}

function writersText({ absentWriters, absentWriterCount }: RecoveryAnswer): string {
  if (absentWriterCount === 0) return '';
  const more = absentWriterCount - absentWriters.length;
  return (
    `${counted(absentWriterCount, 'writer has', 'writers have')} not returned with a new session. Read the log of each that should run, and restart it if it reports CLUSTER_REPLACED:\n` +
    absentWriters.map((nodeId) => `  ${printable(nodeId)}\n`).join('') +
    (more > 0 ? `and ${count(more)} more; 'sexton session list' has them\n` : '')
  );
}

/** What happens after the end of the recovery. A block or a node's delay can end at any moment, so such a purge counts as due. */
function fateOf(stream: Stream): string {
  if (!hasPurge(stream)) return `it is ${stream.state} now`;
  if (stream.purge?.waitsFor.length === 0) return 'it MAY BE DUE AT ONCE';
  const grace = graceWaitOf(stream);
  const waits = waitsOf(stream).filter((wait) => wait !== grace && wait.kind !== 'RECOVERY');
  const overdue = stream.state === 'PURGING' ? 'its purge has begun, and CONTINUES AT ONCE' : 'DUE AT ONCE';
  const due = grace === undefined ? overdue : `due at ${time(grace.endTimeMs)}`;
  const fate = waits.some(({ needsDecision }) => needsDecision) ? 'kept until a person decides' : due;
  return [fate, ...waits.map(({ message }) => message)].join('; ');
}

function outcomeText({ finished, objections, objectionCount }: RecoveryAnswer): string {
  if (finished) return 'The recovery is finished.\n';
  if (objectionCount === 0)
    return (
      'Nothing was changed, and there is no blocker.\n' +
      'With --yes, earlier purges and sweeps continue, and writers discard the data of every stream that is not ACTIVE.\n'
    );
  const lines = objections.map(
    ({ name, message, command }) =>
      `  ${printable(`${quoted(name)}: ${message}`)}\n` +
      (command === '' ? '' : `    ${printable(command)}\n`),
  );
  const more = objectionCount - objections.length;
  return (
    `Nothing was changed, because of ${counted(objectionCount, 'blocker', 'blockers')}:\n${lines.join('')}` +
    (more > 0 ? `  and ${count(more)} more\n` : '') +
    'Resolve each (docs/operating/backup.md), or override it with --ignore and the name at the start of its line.\n'
  );
}
