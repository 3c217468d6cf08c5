/** `sexton session ...`: lists the sessions of ingest nodes, and those that purges wait for. */
import type { Command } from 'commander';
import type { Session, SextonClient } from '../../client/index.js';
import { addClientOptions, type ClientFlags, withClient } from '../client-command.js';
import { formatDuration } from '../duration.js';
import { limitOption } from '../flags/common.js';
import type { CliIo } from '../io.js';
import { count, time } from '../terminal/format.js';
import { printPages } from '../terminal/print.js';
import type { Column } from '../terminal/table.js';

const PAGE_SESSIONS = 500;

interface ListFlags extends ClientFlags {
  readonly limit: number;
  readonly node?: string;
  readonly waiting: boolean;
}

export function addSession(program: Command, io: CliIo, exit: (status: number) => void): void {
  const session = program.command('session').description('list the sessions of ingest nodes');

  addClientOptions(
    session.command('list').description('list open and expired sessions; closed sessions are not kept'),
  )
    .addOption(limitOption(1_000))
    .option('--node <id>', 'only sessions of this node')
    .option('--waiting', 'only sessions that a purge waits for', false)
    .addHelpText('after', '\nExamples:\n  sexton session list\n  sexton session list --waiting -o json')
    .action(async (flags: ListFlags) => {
      exit(await withClient(io, flags, (client) => list(io, flags, client)));
    });
}

async function list(io: CliIo, flags: ListFlags, client: SextonClient): Promise<void> {
  await printPages(io, flags.output, pages(flags, client), { columns: SESSION_COLUMNS, row: sessionRow });
}

async function* pages(flags: ListFlags, client: SextonClient): AsyncGenerator<readonly Session[]> {
  let left = flags.limit;
  let pageToken = '';
  do {
    const page = await client.sessions.listPage({
      waitingOnly: flags.waiting,
      pageSize: Math.min(left, PAGE_SESSIONS),
      pageToken,
      ...(flags.node === undefined ? {} : { nodeId: flags.node }),
    });
    yield page.sessions;
    left -= page.sessions.length;
    pageToken = page.nextPageToken;
  } while (pageToken !== '' && left > 0);
}

const SESSION_COLUMNS: readonly Column[] = [
  { title: 'NODE' },
  { title: 'SESSION', align: 'right' },
  { title: 'STATE' },
  { title: 'LEASE', align: 'right' },
  { title: 'DRAINED', align: 'right' },
  { title: 'PURGES WAITING', align: 'right' },
  { title: 'OPENED' },
];

function sessionRow(session: Session): string[] {
  const { leaseRemainingMs, drainedRevision } = session;
  return [
    session.nodeId,
    session.sessionId,
    session.state,
    leaseRemainingMs === undefined ? '-' : formatDuration(Math.round(leaseRemainingMs / 1_000) * 1_000),
    // After a change of leader the session has to report its drained revision again.
    drainedRevision === undefined ? 'not reported' : String(drainedRevision),
    count(session.waitingPurges),
    time(session.openTimeMs),
  ];
}
