/** The facts of a healthy cluster on the hosts a, b and c, which a test then changes. */
import { ClusterFailure } from '../../../../src/addons/cluster/failure.js';
import { dataDirectoryOf } from '../../../../src/addons/cluster/layout.js';
import { memberEnv } from '../../../../src/addons/cluster/member-env.js';
import { marksOn } from '../../../../src/addons/cluster/plan/marks.js';
import type {
  DataDirectory,
  Facts,
  HostFacts,
  LeaderView,
  MemberView,
  Plan,
  Wanted,
} from '../../../../src/addons/cluster/plan/types.js';
import { DAY_MS } from '../../../../src/shared/time-units.js';

type Mutable<T> = { -readonly [Key in keyof T]: T[Key] };

export const PROGRAM = { id: 'aaaaaaaaaaaa', version: '3.1.0', featureLevel: 47, arch: 'x64' } as const;
export const CHOSEN = { SEXTON_OBJECT_STORE: 's3://logs' };
const NOW_MS = 1_000 * DAY_MS;
const MEMBERS = ['a', 'b', 'c'].map((name, at) => ({ id: at + 1, address: `${name}:7401` }));

export function directory(
  clusterId: string,
  memberId: number,
  more: Partial<DataDirectory> = {},
): DataDirectory {
  return {
    path: dataDirectoryOf(clusterId, memberId),
    clusterId,
    memberId,
    directoryId: `${clusterId}/${memberId}`,
    isInitialized: true,
    isRestored: false,
    knownDirectoryIds: [],
    condemnedAs: undefined,
    featureLevel: 47,
    ...more,
  };
}

export function blankHost(name: string): Mutable<HostFacts> {
  return {
    name,
    arch: 'x64',
    process: undefined,
    exitStatus: 0,
    installedProgramIds: [],
    program: undefined,
    hasParseableMember: false,
    isDiskUnmounted: false,
    env: undefined,
    authority: undefined,
    certificate: undefined,
    access: undefined,
    tokenIds: [],
    tokenRecord: { serial: 0, revokedIds: [] },
    directories: [],
  };
}

function memberHost(name: string, memberId: number): Mutable<HostFacts> {
  const data = directory('logs-1', memberId);
  const env = memberEnv(CHOSEN, {
    clusterId: 'logs-1',
    memberId,
    members: MEMBERS,
    dataDirectory: data.path,
    joins: true,
    takeOverFrom: undefined,
  });
  return {
    ...blankHost(name),
    process: { executable: `/usr/local/lib/sexton/${PROGRAM.id}/lib/node`, environment: env },
    installedProgramIds: [PROGRAM.id],
    program: PROGRAM,
    env,
    authority: 'ours',
    certificate: { expireTimeMs: NOW_MS + 800 * DAY_MS, isTrusted: true },
    access: 'admin bob',
    tokenIds: ['admin', 'bob'],
    tokenRecord: { serial: 1, revokedIds: [] },
    directories: [data],
  };
}

/** The member on a leads. */
export class World {
  hosts = [memberHost('a', 1), memberHost('b', 2), memberHost('c', 3)];
  members: Mutable<MemberView>[] = MEMBERS.map((member) => ({
    ...member,
    directoryId: `logs-1/${member.id}`,
    isVoter: true,
    isReachable: true,
    isCaughtUp: true,
    isFaulty: false,
  }));
  leader: Mutable<Omit<LeaderView, 'members'>> | undefined = {
    clusterId: 'logs-1',
    leaderId: 1,
    featureLevelMax: 47,
    isOutdated: false,
    isStoreReady: true,
  };
  unreachable: Facts['unreachable'] = [];
  silentMembers = new Map<string, string>();
  versions = new Map<string, string>();
  wanted: Mutable<Wanted> = {
    hosts: ['a', 'b', 'c'].map((name) => ({ name, user: undefined })),
    firstName: 'logs-1',
    takeOverFrom: undefined,
    chosenFor: () => CHOSEN,
    authority: 'ours',
    canSign: true,
    access: 'admin bob',
    tokenIds: ['admin', 'bob'],
    applied: { marks: this.hosts.flatMap(marksOn), revokedTokenIds: [], hasRun: true },
    programs: [PROGRAM],
    renews: false,
    downgrades: false,
  };

  get facts(): Facts {
    const { hosts, unreachable, silentMembers, versions, members } = this;
    return {
      nowMs: NOW_MS,
      hosts,
      unreachable,
      silentMembers,
      versions,
      leader: this.leader && { ...this.leader, members },
    };
  }

  host(name: string) {
    return this.hosts.find((host) => host.name === name)!;
  }

  member(name: string) {
    return this.members.find(({ address }) => address === `${name}:7401`)!;
  }

  /** No host has anything, and the directory is new. */
  blank() {
    this.hosts = ['a', 'b', 'c'].map(blankHost);
    this.leader = undefined;
    this.wanted.applied = { marks: [], revokedTokenIds: [], hasRun: false };
    return this;
  }

  stop(...names: string[]) {
    for (const name of names) {
      this.host(name).process = undefined;
      Object.assign(this.member(name), { isReachable: false, isCaughtUp: false });
    }
    if (this.members.filter(({ isReachable }) => isReachable).length < 2) this.leader = undefined;
    return this;
  }

  /** The member has made an empty directory at its boot. */
  wipe(...names: string[]) {
    this.stop(...names);
    for (const host of names.map((name) => this.host(name)))
      host.directories = host.directories.map((each) => ({
        ...each,
        directoryId: `empty-${host.name}`,
        isInitialized: false,
      }));
    return this;
  }

  powerOff(name: string) {
    this.stop(name);
    this.hosts = this.hosts.filter((host) => host.name !== name);
    this.unreachable = [...this.unreachable, { name, cause: 'no route' }];
    return this;
  }

  /** Puts `name` into HOSTS, in place of `old` if there is one. Returns the old host. */
  newMachine(name: string, old?: string) {
    const leaving = this.hosts.find((host) => host.name === old);
    this.hosts = [...this.hosts.filter((host) => host !== leaving), blankHost(name)];
    this.wanted.hosts = [...this.wanted.hosts.filter((host) => host.name !== old), { name, user: undefined }];
    return leaving;
  }

  changeSetting() {
    this.wanted.chosenFor = () => ({ ...CHOSEN, SEXTON_LOG_LEVEL: 'debug' });
    return this;
  }

  revokeBob() {
    Object.assign(this.wanted, { access: 'admin', tokenIds: ['admin'] });
    return this;
  }
}

/** The steps, with the hosts of neighbours joined: `check a b c; restart b`. Or the refusal. Then the next commands. */
export function outcomeOf(plan: () => Plan): string {
  try {
    const { steps, problems, looksAgain } = plan();
    const parts: string[][] = [];
    for (const step of steps) {
      const verb = step.kind === 'restart' && !step.isServing ? 'start' : step.kind;
      if (parts.at(-1)?.[0] !== verb) parts.push([verb]);
      if ('host' in step) parts.at(-1)!.push(step.host);
    }
    const ending = [...(looksAgain ? ['look again'] : []), ...problems.map(({ next }) => `LEFT: ${next}`)];
    return [...parts.map((words) => words.join(' ')), ...ending].join('; ');
  } catch (error) {
    if (!(error instanceof ClusterFailure) || !error.isRefusal) throw error;
    return `REFUSED: ${error.message} NEXT: ${error.next}`;
  }
}
