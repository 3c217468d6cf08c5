/** Plans the changes of a cluster that has a leader: members that are down first, then new members, then one restart at a time. */
import { EXIT_STATUS } from '../../../shared/fatal.js';
import { hostOf } from '../../../shared/host-port.js';
import { refusal } from '../failure.js';
import { BUCKET_REPLACES, differingNames, listedMembers, memberEnv } from '../member-env.js';
import {
  directoryOf,
  hasLostData,
  lastDirectoryIn,
  memberAt,
  otherClusterOn,
  pendingChanges,
  placeIn,
  runsProgram,
  takeOverIn,
} from './members.js';
import { programSteps } from './preparation.js';
import { refuseRollingFromTooOld } from './refusals.js';
import type { Facts, HostFacts, LeaderView, Part, Problem, Step, Wanted } from './types.js';

const APPLY = 'sexton cluster apply';
const RESTORE = 'sexton cluster restore';

const STORE_SETTING = /^(SEXTON_OBJECT_STORE$|AWS_|AZURE_)/;

type Need =
  | { readonly kind: 'problem'; readonly problem: Problem }
  | { readonly kind: 'join'; readonly steps: readonly Step[] }
  | { readonly kind: 'voter'; readonly dataDirectory: string; readonly isServing: boolean };

/** The change of members that `replace` has decided on. */
export interface Replacement {
  /** The host that gets a new member, even if it has had one before. */
  readonly joiner: string;
  readonly beforeJoin: readonly Step[];
  readonly afterJoin: readonly Step[];
}

/** Throws ClusterFailure. */
export function planRunning(
  facts: Facts,
  leader: LeaderView,
  wanted: Wanted,
  replacement: Replacement | undefined,
): Part {
  refuseRollingFromTooOld(facts);
  const needs = facts.hosts.map((host) => ({ host, need: needOf(host, leader, wanted, replacement) }));
  const problems = needs.flatMap(({ need }) => (need.kind === 'problem' ? [need.problem] : []));
  const obstacle = needs.find(({ host }) => host.name === replacement?.joiner)?.need;
  // The old member must stay while its successor cannot vote.
  if (obstacle?.kind === 'problem') throw refusal(obstacle.problem.message, obstacle.problem.next);
  const isWhole = problems.length === 0 && facts.unreachable.length === 0;
  const voters = needs.flatMap(({ host, need }) =>
    need.kind === 'voter' ? [{ ...need, host, changes: pendingChanges(host, wanted) }] : [],
  );
  const restartOf = ({ host, isServing, changes, dataDirectory }: (typeof voters)[number]): Step => ({
    kind: 'restart',
    host: host.name,
    isServing,
    changes,
    dataDirectory,
  });
  const isLeader = ({ host }: (typeof voters)[number]): number =>
    Number(memberAt(leader, host.name)?.id === leader.leaderId);
  const down = voters.filter(({ isServing }) => !isServing);
  const changed = voters.filter(({ isServing, changes }) => isServing && changes.length > 0);
  const rolled = isWhole ? changed.toSorted((a, b) => isLeader(a) - isLeader(b)) : [];
  // A member that is added while another is away makes the majority larger, but not the number of members that answer.
  const joins = needs.flatMap(({ host, need }) =>
    need.kind === 'join' && (isWhole || host.name === replacement?.joiner) ? need.steps : [],
  );
  const memberChanges = [...(replacement?.beforeJoin ?? []), ...joins, ...(replacement?.afterJoin ?? [])];
  // Once the feature level has risen, that backup is the only way back.
  const backup: Step[] = rolled.some(({ host }) => !runsProgram(host, wanted))
    ? [{ kind: 'saveBackup' }]
    : [];
  const starts = [...down.map(restartOf), ...memberChanges, ...backup, ...rolled.map(restartOf)];
  const started = facts.hosts.filter(({ name }) =>
    starts.some((step) => step.kind === 'restart' && step.host === name),
  );
  const listUpdates = needs.flatMap(({ host, need }): Step[] => {
    if (need.kind !== 'voter' || pendingChanges(host, wanted).length > 0) return [];
    const isOutdated =
      memberChanges.length > 0 ||
      (need.isServing && !hasPlace(host, facts, leader, wanted, need.dataDirectory));
    return isOutdated
      ? [{ kind: 'updateMemberList', host: host.name, dataDirectory: need.dataDirectory }]
      : [];
  });
  const owners = [leader.clusterId, ...[takeOverIn(facts, leader.clusterId) ?? []].flat()];
  const checks = started
    .filter((host) => pendingChanges(host, wanted).length > 0 || !voters.some((voter) => voter.host === host))
    .map((host): Step => {
      // A cluster without a working store must be able to correct its settings.
      const needsMarker = leader.isStoreReady && mayLeaveBucket(host, wanted);
      return { kind: 'check', host: host.name, owners, needsStore: true, needsMarker };
    });
  const waiting = needs.filter(
    ({ host, need }) =>
      !started.includes(host) &&
      (need.kind === 'join' ? joins.length === 0 : changed.some((each) => each.host === host)),
  );
  return {
    steps: [
      ...programSteps(started, wanted),
      ...checks,
      ...starts,
      ...listUpdates,
      ...(wanted.applied.hasRun ? [] : [{ kind: 'setFirstPolicy' } as const]),
    ],
    problems,
    notes: [
      ...(waiting.length === 0
        ? []
        : [
            `Nothing is restarted or added on ${waiting.map(({ host }) => host.name).join(', ')} until every host is well.`,
          ]),
      ...facts.hosts.flatMap((host) => replacedClusterNote(host, leader)),
    ],
  };
}

/** A host that was away during a restore boots with its old member, and so may others that are no longer in HOSTS. */
function replacedClusterNote(host: HostFacts, leader: LeaderView): readonly string[] {
  const { name, env } = host;
  const old = otherClusterOn(host, leader.clusterId);
  if (old === undefined) return [];
  const others = listedMembers(env)
    .map(({ address }) => hostOf(address))
    .filter((other) => other !== name && memberAt(leader, other) === undefined);
  const stop = others.length === 0 ? '' : ` Run 'systemctl disable --now sexton' on ${others.join(', ')}.`;
  return [`${name} still has its member of ${old}, which ${leader.clusterId} has replaced.${stop}`];
}

/** The new settings could name another bucket, and nobody has said that they should. */
function mayLeaveBucket(host: HostFacts, wanted: Wanted): boolean {
  const changes = pendingChanges(host, wanted);
  return changes.some((name) => STORE_SETTING.test(name)) && !changes.includes(BUCKET_REPLACES);
}

function needOf(
  host: HostFacts,
  leader: LeaderView,
  wanted: Wanted,
  replacement: Replacement | undefined,
): Need {
  const { name } = host;
  const replace = `sexton cluster replace ${name}`;
  const problem = (message: string, next: string): Need => ({
    kind: 'problem',
    problem: { message: `${name}: ${message}`, next },
  });
  const isReplaced = replacement?.beforeJoin.some(
    (step) => step.kind === 'removeMember' && step.host === name,
  );
  const member = isReplaced === true ? undefined : memberAt(leader, name);
  const start: Step = {
    kind: 'restart',
    host: name,
    isServing: false,
    changes: [],
    dataDirectory: undefined,
  };
  const promote: Step = { kind: 'promote', host: name };
  if (member === undefined) {
    const earlier = lastDirectoryIn(host, leader.clusterId);
    if (earlier !== undefined && name !== replacement?.joiner)
      return problem(
        `its member ${earlier.memberId} was removed. Take the host out of HOSTS, or give it a new member`,
        replace,
      );
    return { kind: 'join', steps: [{ kind: 'addMember', host: name }, start, promote] };
  }
  if (member.directoryId === '') return { kind: 'join', steps: [start, promote] };
  const directory = directoryOf(host, member);
  if (directory?.condemnedAs === 'COMMITTED_ENTRIES_LOST')
    return problem(`${directory.path} has acknowledged writes that the other members have lost`, RESTORE);
  if (directory === undefined || hasLostData(host, directory))
    return problem(
      `the data of member ${member.id} is missing or damaged. Check its disk and 'journalctl -u sexton'. If the data is lost, replace the member`,
      replace,
    );
  // A restart could read pages from the cache that have never reached the disk.
  if (host.exitStatus === EXIT_STATUS.STORAGE_WRITE_FAILED)
    return problem(
      "its member has stopped after a failed write. Correct the cause that 'journalctl -u sexton' shows, and run 'systemctl start sexton' there",
      APPLY,
    );
  const isServing = member.isReachable && host.process !== undefined;
  if (member.isVoter) return { kind: 'voter', dataDirectory: directory.path, isServing };
  const isCurrent = isServing && pendingChanges(host, wanted).length === 0;
  return {
    kind: 'join',
    steps: isCurrent ? [promote] : [{ ...start, dataDirectory: directory.path }, promote],
  };
}

/** Whether the host's settings would start its member as it is now. */
function hasPlace(
  host: HostFacts,
  facts: Facts,
  leader: LeaderView,
  wanted: Wanted,
  dataDirectory: string,
): boolean {
  const place = placeIn(facts, leader, host.name, dataDirectory);
  return differingNames(host.env ?? {}, memberEnv(wanted.chosenFor(host.name), place)).length === 0;
}
