/** Matches the hosts with the members of the cluster. */
import { EXIT_STATUS } from '../../../shared/fatal.js';
import { ClusterFailure } from '../failure.js';
import { addressOf } from '../host.js';
import { DATA_ROOT, dataDirectoryOf, programDirectoryOf } from '../layout.js';
import {
  chosenOf,
  differingNames,
  type ListedMember,
  listedMembers,
  type Place,
  TAKE_OVER,
} from '../member-env.js';
import { generationOf } from '../names.js';
import { programFor } from './refusals.js';
import type { DataDirectory, Facts, HostFacts, LeaderView, MemberView, Step, Wanted } from './types.js';

/** After these, a member cannot run on its directory again. */
export const DATA_LOST_STATUSES: readonly number[] = [
  EXIT_STATUS.STORAGE_DAMAGED,
  EXIT_STATUS.MEMBER_WIPED,
  EXIT_STATUS.CATALOG_DIVERGED,
  EXIT_STATUS.DISK_SET_BACK,
];
/** The launcher and systemd set other variables too, and may change them. */
const READ_BY_MEMBER = /^(SEXTON|AWS|AZURE|P)_/;

export function memberAt({ members }: LeaderView, host: string): MemberView | undefined {
  return members.find(({ address }) => address.toLowerCase() === addressOf(host).toLowerCase());
}

export function directoryOf(host: HostFacts, member: MemberView): DataDirectory | undefined {
  return host.directories.find(({ directoryId }) => directoryId === member.directoryId);
}

/** Undefined: no member has finished its first start. */
export function newestClusterId({ hosts }: Pick<Facts, 'hosts'>): string | undefined {
  const started = hosts
    .flatMap(({ directories }) => directories)
    .filter(({ isInitialized }) => isInitialized)
    .map(({ clusterId }) => clusterId);
  return started.toSorted((a, b) => generationOf(b) - generationOf(a))[0];
}

/** The cluster in the host's settings, unless that is `clusterId`. */
export function otherClusterOn({ env }: HostFacts, clusterId: string | undefined): string | undefined {
  const own = env?.['SEXTON_CLUSTER_ID'];
  return clusterId === undefined || own === clusterId ? undefined : own;
}

/** A restore has made directories for a cluster that has not started yet. */
export function isRestoreUnfinished(facts: Facts): boolean {
  const newest = newestClusterId(facts);
  return facts.hosts.some(({ directories }) =>
    directories.some(
      ({ isRestored, clusterId }) =>
        isRestored && (newest === undefined || generationOf(clusterId) > generationOf(newest)),
    ),
  );
}

/** The directory of the host's last member in that cluster. Ids only grow. */
export function lastDirectoryIn(host: HostFacts, clusterId: string): DataDirectory | undefined {
  return host.directories
    .filter((each) => each.clusterId === clusterId)
    .toSorted((a, b) => b.memberId - a.memberId || Number(b.isInitialized) - Number(a.isInitialized))[0];
}

/** Without a leader: the directory on which the host's member can start. */
export function usableDirectoryIn(
  { hosts }: Facts,
  host: HostFacts,
  clusterId: string,
): DataDirectory | undefined {
  const directory = lastDirectoryIn(host, clusterId);
  if (directory === undefined || hasLostData(host, directory) || directory.condemnedAs !== undefined)
    return undefined;
  // It has missed the end of the first start, or it is the empty one that a member makes on a wiped disk.
  const isAwaited = hosts.some(({ directories }) =>
    directories.some((each) => each.isInitialized && each.knownDirectoryIds.includes(directory.directoryId)),
  );
  return directory.isInitialized || isAwaited ? directory : undefined;
}

export function hasLostData(host: HostFacts, directory: DataDirectory): boolean {
  const { condemnedAs } = directory;
  if (condemnedAs !== undefined) return condemnedAs !== 'COMMITTED_ENTRIES_LOST';
  return host.env?.['SEXTON_DATA_DIR'] === directory.path && DATA_LOST_STATUSES.includes(host.exitStatus);
}

/** Without a leader: the members by the hosts' directories, and the others by the hosts' settings. */
export function presumedMembers({ hosts }: Facts, clusterId: string): readonly ListedMember[] {
  const found = hosts.flatMap((host) => {
    const directory = lastDirectoryIn(host, clusterId);
    return directory === undefined ? [] : [{ id: directory.memberId, address: addressOf(host.name) }];
  });
  // The newest list has the highest id.
  const highest = (list: readonly ListedMember[]): number => Math.max(0, ...list.map(({ id }) => id));
  const [listed = []] = hosts
    .filter(({ env }) => env?.['SEXTON_CLUSTER_ID'] === clusterId)
    .map(({ env }) => listedMembers(env))
    .sort((a, b) => highest(b) - highest(a));
  return [
    ...found,
    ...listed.filter(({ id, address }) => !found.some((each) => each.id === id || each.address === address)),
  ];
}

/** It stays set after a restore, because the first leader may not have reached the bucket. */
export function takeOverIn({ hosts }: Facts, clusterId: string): string | undefined {
  return hosts.find(({ env }) => env?.['SEXTON_CLUSTER_ID'] === clusterId && env[TAKE_OVER])?.env?.[
    TAKE_OVER
  ];
}

/** The place of the member on `host`. `dataDirectory` undefined: a new one. */
export function placeIn(
  facts: Facts,
  leader: LeaderView,
  host: string,
  dataDirectory: string | undefined,
): Place {
  const { clusterId, members } = leader;
  const memberId = memberAt(leader, host)?.id;
  if (memberId === undefined) throw new ClusterFailure(`${host}: somebody has removed its member meanwhile`);
  const directory = facts.hosts
    .find(({ name }) => name === host)
    ?.directories.find(({ path }) => path === dataDirectory);
  return {
    clusterId,
    memberId,
    members,
    dataDirectory: dataDirectory ?? dataDirectoryOf(clusterId, memberId),
    // A founder that has missed the end of the first start must still finish it. An added member joins either way.
    joins: directory?.isInitialized ?? true,
    takeOverFrom: takeOverIn(facts, clusterId),
  };
}

export function runsProgram(host: HostFacts, wanted: Wanted): boolean {
  const { id } = programFor(host, wanted);
  return (
    host.program?.id === id && (host.process?.executable.startsWith(`${programDirectoryOf(id)}/`) ?? true)
  );
}

/** What a restart would change: 'the program', and the names of settings. */
export function pendingChanges(host: HostFacts, wanted: Wanted): readonly string[] {
  const { process, env = {} } = host;
  const chosen = wanted.chosenFor(host.name);
  // Somebody may have edited the file without a restart.
  const unread = Object.keys(chosen).filter(
    (name) =>
      process !== undefined && READ_BY_MEMBER.test(name) && process.environment[name] !== chosen[name],
  );
  return [
    ...(runsProgram(host, wanted) ? [] : ['the program']),
    ...new Set([...differingNames(chosenOf(env), chosen), ...unread]),
  ];
}

/** The voters that must be well before the member on `host` may restart, and are not. */
export function votersInTheWay(leader: LeaderView, host: string): readonly MemberView[] {
  const own = memberAt(leader, host);
  return leader.members.filter((member) => member !== own && member.isVoter && !member.isCaughtUp);
}

/** `host:path` of the directories that no member uses after these steps. They stay until a person removes them. */
export function unusedDirectories({ hosts, leader }: Facts, done: readonly Step[]): readonly string[] {
  const members = leader?.members.filter(
    ({ id }) => !done.some((step) => step.kind === 'removeMember' && step.memberId === id),
  );
  return hosts.flatMap(({ name, directories }) =>
    directories
      .filter(
        ({ isInitialized, directoryId }) =>
          isInitialized && members?.every((member) => member.directoryId !== directoryId),
      )
      .map(({ path }) =>
        path === DATA_ROOT ? `${name}:${path}, without the folders *.member-* in it` : `${name}:${path}`,
      ),
  );
}
