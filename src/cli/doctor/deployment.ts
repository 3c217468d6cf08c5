/** Compares what the nodes of a deployment say about themselves and each other. Pure: `examine.ts` asks the nodes. */
import type { ClockMeasurement, LeaderStatus, Member, NodeStatus } from '../../client/index.js';
import type { AlarmKind } from '../../service/node/api/alarm.js';
import { alarmAdvice, describeAlarm, worstFirst } from '../../shared/vocabulary/alarm-table.js';
import type { Reason, SextonError } from '../../shared/errors.js';
import { quoted } from '../../shared/text.js';
import { withNodeAlarms } from '../cluster/alarms.js';
import { clockText } from '../cluster/render.js';
import { unreportedText } from '../cluster/verdict.js';
import { CHECK_CLOCK, DOCTOR, MEMBERS, type NextCommand, VERSION } from '../error-advice.js';
import { error, type Finding, notice, ok, warning } from './finding.js';

export interface NodeLook {
  readonly endpoint: string;
  /** This is false if the endpoint is known only from other nodes. */
  readonly isNamed: boolean;
  readonly status: NodeStatus | SextonError;
  /** The node did not answer, and shows a certificate: it speaks TLS, and the caller does not. */
  readonly speaksTls: boolean;
  /** The opposite case: the caller speaks TLS, and the node answers without it. */
  readonly lacksTls?: boolean;
}

export interface DeploymentLook {
  readonly nodes: readonly NodeLook[];
  readonly leader: LeaderStatus | SextonError;
  /** The cluster's clock, compared with the one of this machine. */
  readonly clock: ClockMeasurement | undefined;
  /** The version of this program. */
  readonly version: string;
}

type Answered = NodeLook & { readonly status: NodeStatus };

/** Beyond it, tokens and the times that people compare are wrong. */
const OWN_CLOCK_MS_MAX = 2_000;

const REFUSALS: ReadonlySet<Reason> = new Set([
  'UNAUTHENTICATED',
  'PERMISSION_DENIED',
  'CREDENTIALS_EXPIRED',
]);

/** These alarms are errors although they are not critical, because scripts rely on the exit status that they have always had. */
const ALSO_ERRORS: ReadonlySet<string> = new Set<AlarmKind>([
  'MEMBER_UNREACHABLE',
  'FILE_REFUSED',
  'ACCESS_LOG_FAILED',
  'PURGE_BLOCKED',
]);

const LINK_ALARMS: ReadonlySet<string> = new Set<AlarmKind>(['MEMBER_UNREACHABLE', 'MEMBERS_DISCONNECTED']);
/** The calls of this command are small, so they pass a link that loses only large packets. */
const LINK_ADVICE =
  'all nodes answer this command, so test the links between them in both directions, also with large packets: a wrong MTU loses only those';

const ALARM_GUIDE = 'docs/operating/troubleshooting.md#alarms';
const STATUS = 'sexton status';
const HEALTH = 'sexton health';

function onNode(command: NextCommand, endpoint: string): NextCommand {
  return `${command} --endpoints ${quoted(endpoint)}`;
}

/** Nothing listens at any endpoint. A node that hangs, refuses the caller or speaks TLS is a cluster. */
export function hasNoCluster({ nodes }: Pick<DeploymentLook, 'nodes'>): boolean {
  return nodes.every(
    ({ status, speaksTls, lacksTls }) =>
      status instanceof Error && status.reason === 'UNREACHABLE' && !speaksTls && lacksTls !== true,
  );
}

/** The findings, by the importance of their subject. A subject without a problem is reported as ok. */
export function judgeDeployment(look: DeploymentLook): readonly Finding[] {
  const answered = look.nodes.filter((node): node is Answered => !(node.status instanceof Error));
  return [
    ...judgeLeader(look, answered),
    ...judgeLeaderAddress(look, answered),
    ...judgeReachability(look.nodes, answered),
    ...judgeMembers(answered),
    ...judgeAlarms(look),
    ...judgeVersions(look, answered),
    ...judgeClocks(look),
  ];
}

function judgeLeader({ leader }: DeploymentLook, answered: readonly Answered[]): Finding[] {
  if (leader instanceof Error) {
    if (answered.length === 0) return [];
    return [
      error(
        `no leader answers: ${leader.message}`,
        'start the nodes that do not answer; if all answer, check their load, and the connections between them, also with large packets (MTU)',
        STATUS,
      ),
    ];
  }
  const { memberId, address } = leader.leader;
  const others = answered.filter(
    // A node that has not heard of a newer term yet is about to follow.
    ({ status }) => status.term >= leader.term && status.leaderId !== 0 && status.leaderId !== memberId,
  );
  return others.length === 0
    ? [ok(`one leader: member ${memberId} at ${address}, term ${leader.term}`)]
    : others.map(({ endpoint, status }) =>
        warning(
          `${endpoint} follows member ${status.leaderId}, but member ${memberId} leads`,
          'repeat the check: during an election this is normal',
          DOCTOR,
        ),
      );
}

/** During a move, a node that has another address for the leader cannot follow it. The alarms only call that node unreachable. */
function judgeLeaderAddress({ leader }: DeploymentLook, answered: readonly Answered[]): Finding[] {
  if (leader instanceof Error) return [];
  const { memberId, address } = leader.leader;
  const followers = leader.members.filter(({ member }) => member.memberId !== memberId);
  return answered.flatMap(({ endpoint, status }) => {
    const known = status.members.find((member) => member.memberId === memberId)?.address ?? address;
    const isCutOff = followers.some(
      ({ member, reachable }) => !reachable && member.memberId === status.memberId,
    );
    if (known === address || !isCutOff || status.clusterId !== leader.clusterId) return [];
    return [
      error(
        `${endpoint} looks for the leader, member ${memberId}, at ${known}, not at ${address}`,
        `if member ${memberId} is being moved, let another member lead; otherwise correct --members of ${endpoint}`,
        followers.some(({ member }) => member.role === 'VOTER') ? 'sexton leader transfer' : MEMBERS,
      ),
    ];
  });
}

function judgeReachability(nodes: readonly NodeLook[], answered: readonly Answered[]): Finding[] {
  const addresses = new Set(answered.flatMap(({ status }) => status.members.map(({ address }) => address)));
  const found = nodes.flatMap(({ endpoint, isNamed, status, speaksTls, lacksTls }) => {
    if (!(status instanceof Error)) return [];
    if (lacksTls === true)
      return [
        error(
          `${endpoint} answers without TLS, but this command uses it`,
          'give the node a certificate with --tls-cert-file, or omit the TLS flags here',
          `openssl s_client -connect ${quoted(endpoint)} </dev/null`,
        ),
      ];
    if (speaksTls)
      return [
        error(
          `${endpoint} speaks TLS, but this command does not`,
          'pass the CA certificate of the node with --tls-ca-file, or use --tls if the system already trusts that CA',
          onNode(`${DOCTOR} --tls-ca-file FILE`, endpoint),
        ),
      ];
    if (REFUSALS.has(status.reason))
      return [
        error(
          `${endpoint} answers, but refuses this caller: ${status.message}`,
          'pass a token with --token-file, or a certificate with --tls-cert-file; it must be listed in the access file of the node',
          onNode(`${DOCTOR} --token-file FILE`, endpoint),
        ),
      ];
    if (!isNamed)
      return [
        warning(
          `the members use ${endpoint}, which does not answer here: ${status.message}`,
          'start the node, or give the member an address that clients can reach',
          onNode(HEALTH, endpoint),
        ),
      ];
    // A name or a forwarded port may still lead to a member, so only answers can tell.
    const isMember = answered.length === 0 || addresses.has(endpoint);
    const advice = isMember
      ? 'start the node; if it runs, check its address, the name server, its certificate and the network'
      : 'no member has this address: start its node, or remove it from --endpoints';
    return [
      (isMember ? error : warning)(
        `${endpoint} does not answer: ${status.message}`,
        advice,
        isMember ? onNode(HEALTH, endpoint) : MEMBERS,
      ),
    ];
  });
  return found.length > 0
    ? found
    : [ok(`all nodes answer: ${nodes.map(({ endpoint }) => endpoint).join(', ')}`)];
}

function judgeMembers(answered: readonly Answered[]): Finding[] {
  const [first, ...others] = answered;
  if (first === undefined) return [];
  const found: Finding[] = [];
  const differ = (what: string, left: string, other: Answered, right: string): string =>
    `${first.endpoint} and ${other.endpoint} have different ${what}: ${left}, and ${right}`;
  for (const other of others) {
    const [ours, theirs] = [first.status, other.status];
    if (ours.clusterId !== theirs.clusterId)
      found.push(
        error(
          differ('clusters', ours.clusterId, other, theirs.clusterId),
          'name the nodes of one cluster only',
          onNode(MEMBERS, first.endpoint),
        ),
      );
    else if (listed(ours.members) !== listed(theirs.members))
      found.push(
        warning(
          differ('members', listed(ours.members), other, listed(theirs.members)),
          'if this lasts, make --members equal on all nodes; to move a member, follow docs/operating/members.md#change-an-address',
          MEMBERS,
        ),
      );
  }
  for (const { endpoint, status } of answered) {
    const named = status.members.find(({ address }) => address === endpoint);
    if (status.role === 'REMOVED')
      found.push(
        warning(
          `${endpoint} was removed from the cluster`,
          'stop its node, and remove it from --endpoints',
          MEMBERS,
        ),
      );
    else if (named !== undefined && named.memberId !== status.memberId)
      found.push(
        error(
          `${endpoint} is the address of member ${named.memberId}, but member ${status.memberId} answers there`,
          'correct --advertise and --members of these nodes',
          MEMBERS,
        ),
      );
  }
  // Nodes in their first start know no members yet.
  return found.length > 0 || first.status.members.length === 0
    ? found
    : [ok(`the nodes agree about the members: ${listed(first.status.members)}`)];
}

function listed(members: readonly Member[]): string {
  return members
    .toSorted((a, b) => a.memberId - b.memberId)
    .map(({ memberId, address, role }) => `${memberId}=${address}${role === 'LEARNER' ? ' (learner)' : ''}`)
    .join(', ');
}

function judgeAlarms({ leader, nodes }: DeploymentLook): Finding[] {
  const known = leader instanceof Error ? { alarms: [] } : leader;
  const alarms = withNodeAlarms(
    known,
    nodes.map(({ status }) => status),
  );
  if (alarms.length === 0) return leader instanceof Error ? [] : [judgeReports(leader)];
  // A node that is down, or a list with an old address, explains a missing member better than a link does.
  const lists = nodes.map(({ status }) => (status instanceof Error ? undefined : listed(status.members)));
  const suspectsLink = lists.every((list) => list !== undefined && list === lists[0]);
  return worstFirst(alarms).map((alarm) => {
    const { severity, next } = describeAlarm(alarm.kind);
    const isError = severity === 'critical' || ALSO_ERRORS.has(alarm.kind);
    // Scripts rely on an exit status other than 0 for every alarm that an operator can end.
    const lesser = alarm.kind === 'STREAMS_UNCHECKED' ? notice : warning;
    const general =
      suspectsLink && LINK_ALARMS.has(alarm.kind)
        ? `${LINK_ADVICE}; see ${ALARM_GUIDE}`
        : `see ${ALARM_GUIDE}`;
    const advice = alarmAdvice(alarm.kind, alarm.memberId) || general;
    return (isError ? error : lesser)(`${alarm.kind}: ${alarm.message}`, advice, next);
  });
}

/** Only a notice, because this command asks every member itself, and reports those that do not answer. */
function judgeReports(leader: LeaderStatus): Finding {
  const unreported = unreportedText(leader);
  if (unreported === undefined) return ok('no alarms');
  return notice(
    `no alarms, but ${unreported}`,
    "start a member that is silent; until then, give 'sexton status' the endpoints of all members",
    MEMBERS,
  );
}

function judgeVersions({ version: own, nodes }: DeploymentLook, answered: readonly Answered[]): Finding[] {
  const versions = new Set(answered.map(({ status }) => status.version));
  const [version] = versions;
  if (version === undefined) return [];
  if (versions.size > 1) {
    const list = answered.map(({ endpoint, status }) => `${endpoint} ${status.version}`).join(', ');
    return [
      warning(
        `the nodes run different versions: ${list}`,
        'complete the upgrade, one node at a time, and repeat the check',
        DOCTOR,
      ),
    ];
  }
  return version === own
    ? [
        ok(
          `version ${version} ${answered.length === nodes.length ? 'everywhere' : 'on the nodes that answer'}`,
        ),
      ]
    : [
        notice(
          `the nodes run version ${version}, and this command is ${own}`,
          'use the same version, unless you are preparing an upgrade',
          VERSION,
        ),
      ];
}

/** Alarms report the clocks of members. Here they are listed, and compared with the clock of this machine. */
function judgeClocks({ leader, clock }: DeploymentLook): Finding[] {
  if (leader instanceof Error) return [];
  if (clock !== undefined && Math.abs(clock.offsetMs) - clock.errorMs > OWN_CLOCK_MS_MAX)
    return [
      warning(
        `the clock of the cluster differs from the one of this machine: ${clockText(clock)}`,
        'either clock may be wrong: check time synchronisation on this machine and on the leader',
        CHECK_CLOCK,
      ),
    ];
  const clocks = leader.members.flatMap(({ member, clock: offset }) =>
    offset === undefined ? [] : [`member ${member.memberId} ${clockText(offset)}`],
  );
  return [
    ok(
      clocks.length === 0
        ? "clocks: the leader has measured no other member's"
        : `clocks, compared with the leader's: ${clocks.join(', ')}`,
    ),
  ];
}
