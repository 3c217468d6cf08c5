/** `member`: lists the members of the cluster, and adds, promotes or removes one at a time. */
import { Argument, InvalidArgumentError } from 'commander';
import type {
  AddMemberAnswer,
  LeaderStatus,
  Member,
  MemberProgress,
  PromoteMemberAnswer,
  RemoveMemberAnswer,
  SextonClient,
} from '../../client/index.js';
import { SextonError } from '../../shared/errors.js';
import { printable, quoted } from '../../shared/text.js';
import { CLIENT_FLAGS, clientCommand, type ClientFlags } from '../client-command.js';
import { commandGroup } from '../command.js';
import { formatDuration } from '../duration.js';
import { PREVIEW_ONLY } from '../flags/common.js';
import { flag } from '../flags/flag.js';
import { hostPort, wholeNumber } from '../flags/parsers.js';
import type { CliIo } from '../io.js';
import { printAnswer, tableLook } from '../terminal/print.js';
import { type Column, renderTable, type TableLook } from '../terminal/table.js';
import { promoteWithProgress } from './promotion.js';
import { entriesBehind, memberState } from './render.js';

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

const ID_MAX = 0xffff_ffff;
const memberId = wholeNumber(1, ID_MAX);

const listCommand = clientCommand({
  name: 'list',
  description: 'list all members as the leader sees them',
  effect: 'reads',
  help: '\nExample:\n  sexton member list -o json',
  run: async (io, flags, client) => {
    const status = await client.leaderStatus();
    printAnswer(io, flags, status.members, () => memberTable(status, tableLook(io)));
  },
});

const addCommand = clientCommand({
  name: 'add',
  description: 'add a member as a learner; it votes after it is promoted',
  argument: new Argument(
    '[member-id]',
    'id that is higher than every id used so far; default: the next one',
  ).argParser(memberId),
  flags: [
    flag('--address <host:port>', 'address at which clients and members reach it', {
      parse: hostPort,
      isRequired: true,
    }),
    flag('--directory-id <id>', 'accept only this data directory as the member', {
      parse: parseDirectoryId,
      default: '',
      defaultText: 'the directory of the first node that answers at the address',
    }),
    ...CLIENT_FLAGS,
  ],
  help: ADD_HELP,
  run: async (io, flags, client, id: number | undefined) => {
    const { address, directoryId } = flags;
    const answer = await client.addMember({ address, memberId: id ?? 0, directoryId });
    printAnswer(io, flags, answer, () => addedText(answer));
  },
});

const promoteCommand = clientCommand({
  name: 'promote',
  description: 'make a learner a voter; waits up to --timeout until it has caught up',
  argument: new Argument('<member-id>', 'id of the learner').argParser(memberId),
  help: '\nExample:\n  sexton member promote 4 --timeout 10m',
  flags: [PREVIEW_ONLY],
  run: async (io, flags, client, id: number) => {
    if (flags.validateOnly) return preview(io, flags, client, 'promote', id);
    const answer = await promoteWithProgress(io, client, id, flags.timeout);
    printAnswer(io, flags, answer, () => promotedText(answer));
  },
});

const removeCommand = clientCommand({
  name: 'remove',
  description: 'remove a member permanently; its id is never used again',
  argument: new Argument('<member-id>', 'id of the voter or learner').argParser(memberId),
  help: REMOVE_HELP,
  flags: [PREVIEW_ONLY],
  run: async (io, flags, client, id: number) => {
    if (flags.validateOnly) return preview(io, flags, client, 'remove', id);
    // The cluster gives the same answer for a member that was removed earlier.
    const before = flags.output === 'json' ? undefined : await client.leaderStatus();
    const answer = await client.removeMember(id);
    printAnswer(io, flags, answer, () => removedText(id, answer, before));
  },
});

export const memberCommands = commandGroup('member', 'list, add, promote and remove members', [
  listCommand,
  addCommand,
  promoteCommand,
  removeCommand,
]);

/** The cluster cannot try a change of members out. A dry run shows the members, by whose state the leader would decide. */
async function preview(
  io: CliIo,
  flags: ClientFlags,
  client: SextonClient,
  verb: 'promote' | 'remove',
  id: number,
): Promise<void> {
  const status = await client.leaderStatus();
  const { member } = status.members.find((each) => each.member.memberId === id) ?? {};
  if (member === undefined) throw new SextonError('MEMBER_NOT_FOUND', `the cluster has no member ${id}`);
  printAnswer(io, flags, status.members, () => memberTable(status, tableLook(io)));
  io.stderr(
    `Nothing was changed. Without --dry-run, the cluster is asked to ${verb} member ${id} at ${printable(member.address)}.\n`,
  );
}

function parseDirectoryId(text: string): string {
  if (!/^[0-9a-f]{32}$/.test(text))
    throw new InvalidArgumentError(
      "It must be 32 lower-case hexadecimal digits: the directory_id in the file 'identity' of the data directory.",
    );
  return text;
}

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
  const rows = status.members.map((progress) => [
    String(progress.member.memberId),
    progress.member.address,
    progress.member.role.toLowerCase(),
    memberState(progress, status),
    entriesBehind(progress),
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

function addedText({ member, members, clusterId, joinArguments }: AddMemberAnswer): string {
  // A voter has a directory, and must never start with an empty one.
  if (member.role === 'VOTER')
    return `member ${member.memberId} is a voter at ${printable(member.address)}\nNothing was changed. To replace it, follow docs/operating/members.md#replace-a-member\n`;
  const list = members.map(({ memberId, address }) => `${memberId}=${address}`).join(',');
  const serve = [
    'sexton serve --join',
    `--cluster-id ${clusterId}`,
    `--member-id ${member.memberId}`,
    `--advertise ${member.address}`,
    // A node listens on the default port, whatever it advertises.
    ...(member.address.endsWith(':7401') ? [] : [`--listen ${member.address}`]),
    `--members ${list}`,
    '--data-dir DIRECTORY',
    '--object-store URL',
    ...joinArguments.map((word) => (/^[\w./:,-]+$/.test(word) ? word : quoted(word))),
  ].join(' ');
  return [
    `member ${member.memberId} is a ${member.role.toLowerCase()} at ${member.address}`,
    '',
    'Start its node with an empty directory and the same object store as the other members:',
    `  ${serve}`,
    'After it has caught up, make it a voter:',
    `  sexton member promote ${member.memberId}`,
    'In Kubernetes, follow docs/operating/kubernetes.md instead.',
    '',
  ]
    .map(printable)
    .join('\n');
}

function promotedText({ member, members }: PromoteMemberAnswer): string {
  return `member ${member.memberId} at ${printable(member.address)} is a voter; ${listed(members)}\n`;
}

function removedText(
  memberId: number,
  { members }: RemoveMemberAnswer,
  before: LeaderStatus | undefined,
): string {
  if (before?.members.every(({ member }) => member.memberId !== memberId) === true)
    return `member ${memberId} was removed earlier; ${listed(members)}\nNothing was changed.\n`;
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
