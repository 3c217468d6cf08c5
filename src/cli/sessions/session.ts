/** `sexton session ...`: lists the sessions of ingest nodes, and those that purges wait for. */
import type { Session } from '../../client/index.js';
import { holderOf } from '../../shared/vocabulary/session-holders.js';
import { clientCommand } from '../client-command.js';
import { commandGroup } from '../command.js';
import { formatDuration } from '../duration.js';
import { limitFlag } from '../flags/common.js';
import { flag, onlyGiven, switchFlag } from '../flags/flag.js';
import { count, time } from '../terminal/format.js';
import { pagesUpTo, printPages } from '../terminal/print.js';
import type { Column } from '../terminal/table.js';

const PAGE_SESSIONS = 500;

const listCommand = clientCommand({
  name: 'list',
  description: 'list open and expired sessions; closed sessions are not kept',
  effect: 'reads',
  flags: [
    limitFlag(1_000),
    flag('--node <id>', 'only sessions of this node'),
    switchFlag('--waiting', 'only sessions that a purge waits for'),
  ],
  help: '\nExamples:\n  sexton session list\n  sexton session list --waiting -o json',
  run: (io, { limit, node, waiting, output }, client) => {
    const filter = { waitingOnly: waiting, ...onlyGiven({ nodeId: node }) };
    const pages = pagesUpTo(
      limit,
      PAGE_SESSIONS,
      (page) => client.sessions.listPage({ ...filter, ...page }),
      ({ sessions }) => sessions,
    );

    return printPages(io, output, pages, { columns: SESSION_COLUMNS, row: sessionRow });
  },
});

export const sessionCommands = commandGroup('session', 'list the sessions of ingest nodes', [listCommand]);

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
  const neverExpires = session.state === 'OPEN' && holderOf(session) === 'helper';
  return [
    session.nodeId,
    session.sessionId,
    session.state,
    leaseRemainingMs === undefined || neverExpires
      ? '-'
      : formatDuration(Math.round(leaseRemainingMs / 1_000) * 1_000),
    // After a change of leader the session has to report its drained revision again.
    drainedRevision === undefined ? 'not reported' : String(drainedRevision),
    count(session.waitingPurges),
    time(session.openTimeMs),
  ];
}
