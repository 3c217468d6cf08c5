/**
 * The message for a directory that cannot be used any more (S4): what is wrong, and the exact commands that replace this
 * member. A member id is never used with another disk (S6). Therefore the machine must return as a new member, and emptying
 * the directory is not enough. A test runs exactly these commands.
 */
import type { MemberId } from '../../raft/types.js';
import { FatalError } from '../../../shared/fatal.js';
import { hostOf } from '../../../shared/host-port.js';
import { shellWord } from '../../../shared/text.js';

/** The owner of a directory, for messages about it. */
export interface DirectoryOwner {
  readonly directory: string;
  readonly memberId: MemberId;
  /** The address at which other members reach this node, if it is known. */
  readonly address?: string;
  /** Addresses of the other members, if they are known. */
  readonly endpoints?: readonly string[];
  /** The cluster has already removed this member. */
  readonly isRemoved?: boolean;
}

export interface Damage {
  /** Path relative to the directory. */
  readonly file: string;
  /** Position in the file. Undefined: the whole file. */
  readonly offset?: number;
  /** What is wrong, as a clause. */
  readonly what: string;
}

const RESTORE = 'keep this directory and restore a backup (docs/operating/backup.md, "Restore")';

/** Only the damaged database knows whether the cluster has grown since its first start. */
const ONLY_MEMBER_ADVICE = [
  'This node will not serve from this directory, and its settings name no other member.',
  `If it is the only member, or no majority of the members is intact, ${RESTORE}.`,
  'Otherwise replace it (docs/operating/members.md, "Replace a member").',
].join('\n');

/** A replacement cannot be undone, so the causes that lose nothing come first. */
const INCOMPLETE_ADVICE = [
  'First check that the volume is mounted and can be read, that a copy of the directory is complete, and that no cleanup job or log',
  'rotation has moved or compressed a file. If you can put the files back, do that and start again. Otherwise:',
].join('\n');

/** Precedes {@link rejoinAdvice} if the member's real directory may still exist. */
export function otherDirectoryAdvice({ directory, memberId }: DirectoryOwner): string {
  return [
    `First check that the volume of ${directory} is mounted, and that --data-dir and --member-id are right. If the directory`,
    `with which member ${memberId} last ran still exists, start with that one. Continue below only if it is lost.`,
  ].join('\n');
}

export function rejoinAdvice(owner: DirectoryOwner): string {
  const { memberId, isRemoved = false } = owner;
  const directory = shellWord(owner.directory);
  const kept = shellWord(`${owner.directory}.member-${memberId}`);
  const address = owner.address ?? 'THIS_HOST:7401';
  const others = owner.endpoints ?? [];
  const endpoints = `--endpoints ${others.length === 0 ? 'LIVING_HOST:7401' : others.join(',')}`;
  const intent = isRemoved
    ? [
        'This node will not vote or serve from this directory: its member was removed permanently, and ids are never reused.',
        'If you have already added a new member for this machine, check --member-id and --data-dir.',
        'Otherwise, to use this machine as a member again, add it as a new one:',
      ]
    : [
        'This node will not vote or serve from this directory. As long as a majority of the members is intact, no acknowledged',
        'data is lost. Replace this member with a new one. Ids are never reused, so the new member gets another id.',
        `Without such a majority, ${RESTORE} instead.`,
      ];
  return [
    ...intent,
    `(If 'sexton cluster' manages this machine, run 'sexton cluster replace ${shellWord(hostOf(address))}' instead.)`,
    '(In Kubernetes, where you delete the claim, follow docs/operating/kubernetes.md, "Replace a member", instead.)',
    '',
    '1. On any machine, with the TLS and token flags that your cluster needs:',
    ...(isRemoved ? [] : [`     sexton member remove ${memberId} ${endpoints}`]),
    `     sexton member add --address ${address} ${endpoints}`,
    '   This prints the id of the new member, NEW below. Stop here if a command was refused, or printed no new id.',
    '2. On this machine, with the node stopped and all other settings unchanged, including --members:',
    // A mount point cannot be renamed. If the line is pasted again, mkdir fails, and the new member keeps its files.
    `     mkdir -m 700 ${kept} && mv ${directory}/* ${kept}/`,
    `     sexton serve --member-id NEW --data-dir ${directory} --advertise ${address} --join`,
    '3. On any machine, after the node has started; the command waits until the member has caught up:',
    `     sexton member promote NEW ${endpoints}`,
  ].join('\n');
}

export function damageError(owner: DirectoryOwner, damage: Damage, cause?: unknown): FatalError {
  const where = damage.offset === undefined ? damage.file : `${damage.file} at byte ${damage.offset}`;
  const advice = owner.endpoints?.length === 0 ? ONLY_MEMBER_ADVICE : rejoinAdvice(owner);
  return new FatalError(
    'STORAGE_DAMAGED',
    `${owner.directory}: ${where}: ${damage.what}\n${INCOMPLETE_ADVICE}\n${advice}`,
    cause === undefined ? undefined : { cause },
  );
}
