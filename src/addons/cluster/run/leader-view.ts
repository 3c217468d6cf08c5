/** Asks the running members what the planner needs to know. It makes a new client each time, because a restore replaces the cluster. */
import { join } from 'node:path';
import { type LeaderStatus, SextonClient } from '../../../client/index.js';
import { SextonError } from '../../../shared/errors.js';
import { SECOND_MS } from '../../../shared/time-units.js';
import { ADMIN_TOKEN_FILE, AUTHORITY_FILE } from '../directory/location.js';
import { addressOf } from '../host.js';
import { listedMembers } from '../member-env.js';
import { newestClusterId, otherClusterOn } from '../plan/members.js';
import type { Facts, HostFacts, LeaderView } from '../plan/types.js';

/** Long enough for an election, and for a busy machine. */
const CALL_MS_MAX = 10 * SECOND_MS;
/** A member with more is still catching up after its start. */
const TRAILING_ENTRIES_MAX = 1_000;

type AlarmKind = LeaderStatus['alarms'][number]['kind'];
const BEHIND: readonly AlarmKind[] = ['MEMBER_BEHIND', 'DISK_STALLED', 'DIGEST_MISMATCH'];
const FAULTY: readonly AlarmKind[] = ['DISK_STALLED', 'DIGEST_MISMATCH'];
const OUTDATED: readonly AlarmKind[] = [
  'PURGES_PAUSED_AFTER_RESTORE',
  'RECOVERY_UNFINISHED',
  'COMMITTED_ENTRIES_LOST',
];

/** The token goes only to members that have a certificate of the directory's authority. */
export async function withAdmin<T>(
  directory: string,
  endpoints: readonly string[],
  use: (client: SextonClient) => Promise<T>,
): Promise<T> {
  const client = new SextonClient({
    endpoints,
    requestTimeoutMs: CALL_MS_MAX,
    tls: { caFile: join(directory, AUTHORITY_FILE) },
    tokenFile: join(directory, ADMIN_TOKEN_FILE),
  });
  try {
    return await use(client);
  } finally {
    client.close();
  }
}

/** For `catch`: the error of a call as a value. */
export function callFailure(error: unknown): SextonError {
  if (!(error instanceof SextonError) || error.reason === 'CANCELLED') throw error;
  return error;
}

type MemberFacts = Pick<Facts, 'leader' | 'silentMembers' | 'versions'>;

/**
 * A replaced cluster may run beside the newest one. Its leader counts only if the newest has none.
 * `unreachable`: hosts that do not answer ssh. Their members may run all the same.
 */
export async function askMembers(
  directory: string,
  hosts: readonly HostFacts[],
  unreachable: readonly string[],
  signal: AbortSignal,
): Promise<MemberFacts> {
  const newest = newestClusterId({ hosts });
  const current = hosts.filter((host) => otherClusterOn(host, newest) === undefined);
  const answer = await askOn(directory, current, unreachable, signal);
  return answer.leader === undefined && current.length < hosts.length
    ? askOn(directory, hosts, unreachable, signal)
    : answer;
}

async function askOn(
  directory: string,
  hosts: readonly HostFacts[],
  unreachable: readonly string[],
  signal: AbortSignal,
): Promise<MemberFacts> {
  const running = hosts.filter(({ process }) => process !== undefined);
  // The members of a host that is no longer in HOSTS may still be a majority.
  const unlisted = hosts
    .flatMap(({ env }) => listedMembers(env).map(({ address }) => address))
    .filter((address) => !hosts.some(({ name }) => addressOf(name) === address));
  const endpoints = [
    ...new Set([...running.map(({ name }) => addressOf(name)), ...unreachable.map(addressOf), ...unlisted]),
  ];
  const silentMembers = new Map<string, string>();
  const versions = new Map<string, string>();
  if (endpoints.length === 0) return { leader: undefined, silentMembers, versions };
  return withAdmin(directory, endpoints, async (client) => {
    const askNode = async ({ name }: HostFacts): Promise<void> => {
      const node = await client.nodeStatus(addressOf(name), { signal }).catch(callFailure);
      if (node instanceof SextonError) silentMembers.set(name, node.rawMessage);
      else versions.set(name, node.version);
    };
    const [status] = await Promise.all([
      client.leaderStatus({ signal }).catch(callFailure),
      ...running.map(askNode),
    ]);
    return {
      leader: status instanceof SextonError ? undefined : leaderViewOf(status),
      silentMembers,
      versions,
    };
  });
}

export function leaderViewOf(status: LeaderStatus): LeaderView {
  const hasAlarm = (kinds: readonly AlarmKind[], id: number): boolean =>
    status.alarms.some(({ kind, memberId }) => kinds.includes(kind) && memberId === id);
  const leaderId = status.leader.memberId;
  return {
    clusterId: status.clusterId,
    leaderId,
    featureLevelMax: status.featureLevelMax,
    isOutdated: status.alarms.some(({ kind }) => OUTDATED.includes(kind)),
    isStoreReady: status.objectStore.ready,
    members: status.members.map(
      ({ member: { memberId: id, address, directoryId, role }, reachable, state, trailingEntries }) => ({
        id,
        address,
        directoryId,
        isVoter: role === 'VOTER',
        isReachable: reachable,
        isCaughtUp:
          reachable &&
          (id === leaderId || state === 'REPLICATE') &&
          trailingEntries <= TRAILING_ENTRIES_MAX &&
          !hasAlarm(BEHIND, id),
        isFaulty: hasAlarm(FAULTY, id),
      }),
    ),
  };
}
