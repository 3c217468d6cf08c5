/** Plans the start of a cluster that has no leader. All its members start together, because none becomes ready alone. */
import { EXIT_STATUS } from '../../../shared/fatal.js';
import { refusal } from '../failure.js';
import { addressOf } from '../host.js';
import { dataDirectoryOf } from '../layout.js';
import type { ListedMember, Place } from '../member-env.js';
import { nextName } from '../names.js';
import { pendingChanges, presumedMembers, takeOverIn, usableDirectoryIn } from './members.js';
import { programSteps } from './preparation.js';
import type { DataDirectory, Facts, HostFacts, Part, Step, Wanted } from './types.js';

const RESTORE = 'sexton cluster restore';

/** The places of the first members of a cluster, in the order of the hosts. */
export function foundingPlaces(
  hosts: readonly HostFacts[],
  clusterId: string,
  takeOverFrom: string | undefined,
): ReadonlyMap<string, Place> {
  const members = hosts.map(({ name }, at) => ({ id: at + 1, address: addressOf(name) }));
  return new Map(
    hosts.map(({ name }, at) => {
      const memberId = at + 1;
      const dataDirectory = dataDirectoryOf(clusterId, memberId);
      return [name, { clusterId, memberId, members, dataDirectory, joins: false, takeOverFrom }];
    }),
  );
}

/** No host has the data of a member. Throws ClusterFailure. */
export function planFirstStart(facts: Facts, wanted: Wanted): Part {
  const { hosts, unreachable } = facts;
  if (wanted.applied.hasRun || hosts.some(({ env }) => env?.['SEXTON_JOIN'] === 'true')) {
    const message =
      'the cluster has run before, but no host that answers has its data. Check the disks. If they are lost, restore the cluster';
    return { problems: [{ message, next: RESTORE }] };
  }
  if (unreachable.length > 0)
    throw refusal(
      [
        ...unreachable.map(({ name, cause }) => `${name} cannot be reached: ${cause}`),
        'The first start needs every host',
      ].join('\n'),
    );
  const clusterId = firstName(hosts, wanted);
  // The members of an interrupted attempt may found the cluster at any moment.
  const isUnderWay = hosts.every(({ directories }) =>
    directories.some((each) => each.clusterId === clusterId),
  );
  const owners = [...(isUnderWay ? [clusterId] : []), ...[wanted.takeOverFrom ?? []].flat()];
  const places = foundingPlaces(hosts, clusterId, wanted.takeOverFrom);
  return {
    steps: [
      ...programSteps(hosts, wanted),
      ...hosts.map(({ name }): Step => ({ kind: 'check', host: name, owners, needsStore: true })),
      ...[...places].map(([host, place]): Step => ({ kind: 'startTogether', host, place })),
    ],
    looksAgain: true,
  };
}

/** An interrupted first start continues. If its hosts have changed, their directories would refuse each other, so it starts over. */
function firstName(hosts: readonly HostFacts[], wanted: Wanted): string {
  const directories = hosts.flatMap((host, at) =>
    host.directories.map((each) => ({ ...each, isInPlace: each.memberId === at + 1 })),
  );
  const used = directories.map(({ clusterId }) => clusterId);
  const last =
    hosts.map(({ env }) => env?.['SEXTON_CLUSTER_ID']).find((id) => id !== undefined) ?? wanted.firstName;
  const attempt = directories.filter(({ clusterId }) => clusterId === last);
  const continues = attempt.every(
    ({ isInPlace, knownDirectoryIds }) =>
      isInPlace && knownDirectoryIds.every((id) => attempt.some((each) => each.directoryId === id)),
  );
  return continues && last !== wanted.takeOverFrom ? last : nextName(last, used);
}

interface Startable {
  readonly members: readonly ListedMember[];
  readonly startable: readonly { readonly host: HostFacts; readonly directory: DataDirectory }[];
  readonly isMajority: boolean;
}

export function startableMembers(facts: Facts, clusterId: string): Startable {
  const members = presumedMembers(facts, clusterId);
  const startable = facts.hosts.flatMap((host) => {
    const directory = usableDirectoryIn(facts, host, clusterId);
    return directory === undefined || host.exitStatus === EXIT_STATUS.STORAGE_WRITE_FAILED
      ? []
      : [{ host, directory }];
  });
  return { members, startable, isMajority: 2 * startable.length > members.length };
}

/** No majority runs, so a restart can only help. */
export function planStartOfAll(facts: Facts, wanted: Wanted, clusterId: string): Part {
  const { members, startable, isMajority } = startableMembers(facts, clusterId);
  if (!isMajority) {
    const others = facts.hosts
      .filter((host) => !startable.some((each) => each.host === host))
      .map(({ name }) => name);
    const message =
      `only ${startable.length} of the ${members.length} members of ${clusterId} can start. ` +
      (others.length > 0 ? `Check the disks and 'journalctl -u sexton' on ${others.join(', ')}. ` : '') +
      'If most members are lost, restore the cluster';
    return { problems: [{ message, next: RESTORE }] };
  }
  const takeOverFrom = takeOverIn(facts, clusterId);
  const owners = [clusterId, ...[takeOverFrom ?? []].flat()];
  const hosts = startable.map(({ host }) => host);
  return {
    steps: [
      ...programSteps(hosts, wanted),
      // A store that is down must not keep unchanged members from starting.
      ...hosts.map((host): Step => ({
        kind: 'check',
        host: host.name,
        owners,
        needsStore: pendingChanges(host, wanted).length > 0,
      })),
      ...startable.map(({ host, directory: { memberId, path, isInitialized } }): Step => ({
        kind: 'startTogether',
        host: host.name,
        place: { clusterId, memberId, members, dataDirectory: path, joins: isInitialized, takeOverFrom },
      })),
    ],
    looksAgain: true,
  };
}
