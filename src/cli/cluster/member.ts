/** `member`: lists the members of the cluster, and adds, promotes or removes one at a time. */
import { type Command, InvalidArgumentError, Option } from 'commander';
import type {
  AddMemberAnswer,
  LeaderStatus,
  Member,
  MemberProgress,
  PromoteMemberAnswer,
  RemoveMemberAnswer,
} from '../../client/index.js';
import { printable } from '../../shared/text.js';
import { addClientOptions, type ClientFlags, withClient } from '../client-command.js';
import { formatDuration } from '../duration.js';
import { wholeNumberFlag } from '../flags/parsers.js';
import { type CliIo, tableColumns } from '../io.js';
import { hostPort } from '../serve/flags.js';
import { paintFor } from '../terminal/style.js';
import { type Column, renderTable, type TableLook } from '../terminal/table.js';
import { promoteWithProgress } from './promotion.js';
import { memberState } from './render.js';

const ID_MAX = 0xffff_ffff;
const memberId = wholeNumberFlag(1, ID_MAX);

interface AddFlags extends ClientFlags {
  readonly address: string;
  readonly directoryId: string;
}

export function addMember(program: Command, io: CliIo, exit: (status: number) => void): void {
  const member = program.command('member').description('list, add, promote and remove members');
  const print = (flags: ClientFlags, answer: unknown, text: () => string): void => {
    io.stdout(flags.output === 'json' ? `${JSON.stringify(answer, undefined, 2)}\n` : text());
  };

  addClientOptions(member.command('list').description('list all members as the leader sees them'))
    .addHelpText('after', '\nExample:\n  sexton member list -o json')
    .action(async (flags: ClientFlags) => {
      exit(
        await withClient(io, flags, async (client) => {
          const status = await client.leaderStatus();
          const look = { columns: tableColumns(io), paint: paintFor(io) };
          print(flags, status.members, () => memberTable(status, look));
        }),
      );
    });

  addClientOptions(
    member
      .command('add')
      .description('add a member as a learner; it votes after it is promoted')
      .argument('[member-id]', 'id that is higher than every id used so far; default: the next one', memberId)
      .requiredOption('--address <host:port>', 'address at which clients and members reach it', hostPort)
      .addOption(
        new Option('--directory-id <id>', 'accept only this data directory as the member')
          .default('', 'the first one that answers at the address')
          .argParser(directoryId),
      ),
  )
    .addHelpText('after', ADD_HELP)
    .action(async (id: number | undefined, { address, directoryId: directory, ...flags }: AddFlags) => {
      exit(
        await withClient(io, flags, async (client) => {
          const answer = await client.addMember({ address, memberId: id ?? 0, directoryId: directory });
          print(flags, answer, () => addedText(answer));
        }),
      );
    });

  addClientOptions(
    member
      .command('promote')
      .description('make a learner a voter; waits up to --timeout until it has caught up')
      .argument('<member-id>', 'id of the learner', memberId),
  )
    .addHelpText('after', '\nExample:\n  sexton member promote 4 --timeout 10m')
    .action(async (id: number, flags: ClientFlags) => {
      exit(
        await withClient(io, flags, async (client) => {
          const answer = await promoteWithProgress(io, client, id, flags.timeout);
          print(flags, answer, () => promotedText(answer));
        }),
      );
    });

  addClientOptions(
    member
      .command('remove')
      .description('remove a member permanently; its id is never used again')
      .argument('<member-id>', 'id of the voter or learner', memberId),
  )
    .addHelpText('after', REMOVE_HELP)
    .action(async (id: number, flags: ClientFlags) => {
      exit(
        await withClient(io, flags, async (client) => {
          const answer = await client.removeMember(id);
          print(flags, answer, () => removedText(id, answer));
        }),
      );
    });
}

function directoryId(text: string): string {
  if (!/^[0-9a-f]{32}$/.test(text))
    throw new InvalidArgumentError(
      "It must be 32 lower-case hexadecimal digits: the directory_id in the file 'identity' of the data directory.",
    );
  return text;
}

const ADD_HELP = `
Example:
  sexton member add --address sexton-4:7401
Prints the id of the member and the command that starts its node. Adding an existing member again succeeds.`;

const REMOVE_HELP = `
Examples:
  sexton member remove 3
  sexton leader transfer && sexton member remove 1

Refused (exit status 4) if the remaining voters that the leader has heard from would not be a majority.
The removed node stops taking part, reports this in its log and status, and does not start again (exit status 89).`;

const COLUMNS: readonly Column[] = [
  { title: 'ID', align: 'right' },
  { title: 'ADDRESS' },
  { title: 'ROLE' },
  { title: 'STATE' },
  { title: 'ENTRIES BEHIND', align: 'right' },
  { title: 'LAST CONTACT', align: 'right' },
  { title: 'NOTE' },
];

function memberTable(status: LeaderStatus, look: TableLook = {}): string {
  const { members, leader } = status;
  const rows = members.map((progress) => [
    String(progress.member.memberId),
    progress.member.address,
    progress.member.role.toLowerCase(),
    memberState(progress, leader),
    String(progress.trailingEntries),
    progress.lastContactMs === undefined ? 'never' : formatDuration(progress.lastContactMs),
    note(progress),
  ]);
  const pending = status.membershipChangePending ? '\nA membership change is in progress.\n' : '';
  return renderTable(COLUMNS, rows, look) + pending;
}

function note({ member, promotable, promotionObstacle }: MemberProgress): string {
  if (promotable) return `can be promoted: sexton member promote ${member.memberId}`;
  return promotionObstacle;
}

function addedText({ member, members, clusterId }: AddMemberAnswer): string {
  const others = members.filter(({ memberId }) => memberId !== member.memberId);
  const list = others.map(({ memberId, address }) => `${memberId}=${address}`).join(',');
  const serve = [
    'sexton serve --join',
    `--cluster-id ${clusterId}`,
    `--member-id ${member.memberId}`,
    `--advertise ${member.address}`,
    `--members ${list}`,
    '--data-dir DIRECTORY',
    '--object-store URL',
  ].join(' ');
  return [
    `member ${member.memberId} is a ${member.role.toLowerCase()} at ${member.address}`,
    '',
    'Start its node with an empty directory and the same object store as the other members:',
    `  ${serve}`,
    'After it has caught up, make it a voter:',
    `  sexton member promote ${member.memberId}`,
    '',
  ]
    .map(printable)
    .join('\n');
}

function promotedText({ member, members }: PromoteMemberAnswer): string {
  return `member ${member.memberId} at ${printable(member.address)} is a voter; ${listed(members)}\n`;
}

function removedText(memberId: number, { members }: RemoveMemberAnswer): string {
  return `member ${memberId} is removed; ${listed(members)}\n`;
}

function listed(members: readonly Member[]): string {
  const of = (role: Member['role']): string =>
    members
      .filter((member) => member.role === role)
      .map((member) => String(member.memberId))
      .join(', ');
  const learners = of('LEARNER');
  return `voters: ${of('VOTER')}${learners === '' ? '' : `; learners: ${learners}`}`;
}
