/** Plans `sexton cluster replace`. */
import { EXIT_STATUS } from '../../../shared/fatal.js';
import { refusal } from '../failure.js';
import type { Host } from '../host.js';
import { CONFIG_DIRECTORY } from '../layout.js';
import { directoryOf, hasLostData, memberAt } from './members.js';
import { planForSilence, refuseOtherMembers, withFiles } from './plan-apply.js';
import { planRunning, type Replacement } from './plan-running.js';
import { mayServeUnseen } from './preparation.js';
import { isOfOtherCluster, refuseUnsafe } from './refusals.js';
import type { Facts, HostFacts, LeaderView, Plan, Step, Wanted } from './types.js';

export interface ReplaceRequest {
  readonly old: string;
  /** Undefined: the same host gets a new member. */
  readonly successor: Host | undefined;
}

/** The hosts after the replacement. A repeated command finds them already so. Throws ClusterFailure. */
export function hostsAfter(hosts: readonly Host[], { old, successor }: ReplaceRequest): readonly Host[] {
  const has = (name: string): boolean => hosts.some((host) => host.name === name);
  if (!has(old) && !has(successor?.name ?? old))
    throw refusal(`${old} is not in HOSTS, which has ${hosts.map(({ name }) => name).join(', ')}`);
  if (successor === undefined) return hosts;
  if (has(successor.name)) return hosts.filter(({ name }) => name !== old);
  return hosts.map((host) =>
    host.name === old ? { name: successor.name, user: successor.user ?? host.user } : host,
  );
}

/** `wanted` and `facts` are about the hosts after the replacement. `leaving`: the old host, if it is another one and answers. */
export function planReplace(
  facts: Facts,
  wanted: Wanted,
  request: ReplaceRequest,
  leaving: HostFacts | undefined,
): Plan {
  refuseUnsafe(facts, wanted);
  const { leader } = facts;
  const { old, successor } = request;
  const name = successor?.name ?? old;
  const host = facts.hosts.find((each) => each.name === name);
  if (host === undefined) {
    const cause = facts.unreachable.find((each) => each.name === name)?.cause;
    const advice =
      successor === undefined
        ? `\nIf the machine is lost, name a new one: sexton cluster replace ${old} NEW_HOST`
        : '';
    throw refusal(`${name} cannot be reached: ${cause}${advice}`);
  }
  if (leader === undefined) {
    if (mayServeUnseen(facts)) return withFiles(facts, wanted, planForSilence(facts, wanted));
    throw refusal(
      'no leader answers, and only a majority can replace a member. This command starts the members, or names those that are lost',
      'sexton cluster apply',
    );
  }
  refuseOtherMembers(facts, leader, wanted, old);
  const { notes, ...replacement } =
    successor === undefined ? inPlace(host, leader) : byOtherHost(old, name, leader, wanted, leaving);
  const part = planRunning(facts, leader, wanted, replacement);
  return withFiles(facts, wanted, { ...part, notes: [...notes, ...(part.notes ?? [])] });
}

type Decision = Replacement & { readonly notes: readonly string[] };

/** Two members cannot have one address, so the old one is removed first. */
function inPlace(host: HostFacts, leader: LeaderView): Decision {
  const { name } = host;
  const member = memberAt(leader, name);
  const keep = { joiner: name, beforeJoin: [], afterJoin: [], notes: [] };
  if (member === undefined || member.directoryId === '') return keep;
  const directory = directoryOf(host, member);
  if (directory?.condemnedAs === 'COMMITTED_ENTRIES_LOST')
    throw refusal(
      `${name}: ${directory.path} has acknowledged writes that the other members have lost`,
      'sexton cluster restore',
    );
  const isLost =
    directory === undefined ||
    hasLostData(host, directory) ||
    member.isFaulty ||
    host.exitStatus === EXIT_STATUS.STORAGE_WRITE_FAILED;
  if (isLost) return { ...keep, beforeJoin: [{ kind: 'removeMember', host: name, memberId: member.id }] };
  if (!member.isVoter) return keep;
  if (member.isReachable && host.process !== undefined)
    return { ...keep, notes: [`Member ${member.id} on ${name} is well, and stays.`] };
  throw refusal(
    `${name} still has the data of member ${member.id}. Try to start it first`,
    'sexton cluster apply',
  );
}

/** The removal cannot be undone, so it comes last. */
function byOtherHost(
  old: string,
  name: string,
  leader: LeaderView,
  wanted: Wanted,
  leaving: HostFacts | undefined,
): Decision {
  const member = memberAt(leader, old);
  // An interrupted replacement leaves one voter too many, which is usually an even number.
  const voterCount = leader.members.filter(({ isVoter }) => isVoter).length;
  if (member?.isVoter === true && memberAt(leader, name)?.isVoter === true && voterCount % 2 === 1)
    throw refusal(
      `${name} has a member already, so only ${voterCount - 1} would be left. Name a new machine. ` +
        `If you want fewer members, take ${old} out of HOSTS, and run 'sexton member remove ${member.id}'`,
    );
  const removal: Step[] =
    member === undefined ? [] : [{ kind: 'removeMember', host: old, memberId: member.id }];
  const isOurs = leaving?.env !== undefined && !isOfOtherCluster(leaving, wanted);
  if (
    leaving?.directories.some(
      (each) => each.directoryId === member?.directoryId && each.condemnedAs === 'COMMITTED_ENTRIES_LOST',
    )
  )
    throw refusal(
      `${old} has acknowledged writes that the other members have lost`,
      'sexton cluster restore',
    );
  return {
    joiner: name,
    beforeJoin: [{ kind: 'writeHosts', hosts: wanted.hosts }],
    afterJoin: [...removal, ...(isOurs ? [{ kind: 'stop', host: old } as const] : [])],
    notes: [
      ...(member === undefined ? [`${old} has no member in this cluster.`] : []),
      `Give ${name} to your clients and to Prometheus, in place of ${old}. ${old} keeps its certificate and the store's credentials in ${CONFIG_DIRECTORY}.`,
    ],
  };
}
