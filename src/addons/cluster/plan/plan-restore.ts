/** Plans `sexton cluster restore`. Each attempt has a new name and new directories, so a repeated command starts over. */
import { firstIndexAfterRestore } from '../../../service/catalog/cluster/after-restore.js';
import { refusal } from '../failure.js';
import { addressOf } from '../host.js';
import { BUCKET_REPLACES, listedMembers } from '../member-env.js';
import { generationOf, nextName } from '../names.js';
import { isRestoreUnfinished, newestClusterId } from './members.js';
import { planApply, planForSilence, withFiles } from './plan-apply.js';
import { startableMembers } from './plan-start.js';
import { mayServeUnseen, programSteps } from './preparation.js';
import { refuseUnsafe } from './refusals.js';
import type { Facts, Plan, Step, Wanted } from './types.js';

/** `backup`: the value of --backup. Throws ClusterFailure. */
export function planRestore(facts: Facts, wanted: Wanted, backup: string | undefined): Plan {
  refuseUnsafe(facts, wanted);
  const { hosts, unreachable } = facts;
  const running = reasonToKeep(facts, backup);
  if (running !== undefined) {
    const plan = planApply(facts, wanted);
    return { ...plan, notes: [running, ...plan.notes] };
  }
  if (unreachable.length > 0)
    throw refusal(
      [
        ...unreachable.map(({ name, cause }) => `${name} cannot be reached: ${cause}`),
        'A restore needs every host. In HOSTS of settings.env, put new machines in place of the lost ones',
      ].join('\n'),
    );
  if (mayServeUnseen(facts)) return withFiles(facts, wanted, planForSilence(facts, wanted));
  refuseMerelyStopped(facts, backup);
  const listed = hosts.flatMap(({ env }) => listedMembers(env).map(({ address }) => address));
  const unlisted = unlistedAddresses(facts, [
    ...listed,
    ...(facts.leader?.members.map(({ address }) => address) ?? []),
  ]);
  const alive =
    facts.leader?.members.filter(({ address, isReachable }) => isReachable && unlisted.includes(address)) ??
    [];
  if (alive.length > 0)
    throw refusal(
      `the old cluster has running members that are not in HOSTS. Stop them for good, or add them: ${alive.map(({ address }) => address).join(', ')}`,
    );
  return withFiles(facts, wanted, {
    steps: [
      ...programSteps(hosts, wanted),
      ...hosts.map(({ name }): Step => ({
        kind: 'check',
        host: name,
        owners: expectedOwners(facts),
        needsStore: true,
        needsMarker: !wanted.chosenFor(name)[BUCKET_REPLACES],
      })),
      // A mistyped name must not stop a cluster.
      ...hosts
        .slice(0, 1)
        .flatMap(({ name }): Step[] =>
          backup === undefined ? [] : [{ kind: 'verifyBackup', host: name, backup }],
        ),
      ...hosts.map(({ name }): Step => ({ kind: 'stop', host: name })),
      { kind: 'restore', backup },
    ],
    looksAgain: true,
    notes: [
      'A restore makes a new cluster. It loses the changes since its backup, and writers wait until you admit them.',
      ...(unlisted.length > 0 ? [neverAgainText(unlisted)] : []),
      ...(hosts.every(({ access }) => access === undefined)
        ? [
            "No host remembers which tokens were revoked. If this directory may be an old copy, first read 'sexton token list'.",
          ]
        : []),
    ],
  });
}

/** Undefined: no cluster runs, or a restore may replace it. */
function reasonToKeep(facts: Facts, backup: string | undefined): string | undefined {
  const { leader } = facts;
  if (leader === undefined || hasLostWrites(facts)) return undefined;
  if (generationOf(newestClusterId(facts) ?? leader.clusterId) > generationOf(leader.clusterId))
    return undefined;
  const runs = `The cluster ${leader.clusterId} runs, so nothing is restored.`;
  if (!leader.isOutdated)
    return backup === undefined
      ? runs
      : `${runs} To replace a healthy cluster, first run 'systemctl stop sexton' on every host.`;
  return backup === undefined
    ? `${runs} If 'sexton status' names a newer backup, give that one to --backup.`
    : undefined;
}

/** A member of the newest cluster has acknowledged writes that the others have lost. Its directory has the best backup. */
function hasLostWrites(facts: Facts): boolean {
  const newest = newestClusterId(facts);
  return facts.hosts.some(({ directories }) =>
    directories.some(
      ({ clusterId, condemnedAs }) => clusterId === newest && condemnedAs === 'COMMITTED_ENTRIES_LOST',
    ),
  );
}

function refuseMerelyStopped(facts: Facts, backup: string | undefined): void {
  const clusterId = newestClusterId(facts);
  if (clusterId === undefined || backup !== undefined || facts.leader !== undefined) return;
  if (isRestoreUnfinished(facts) || hasLostWrites(facts) || !startableMembers(facts, clusterId).isMajority)
    return;
  throw refusal(
    `most members of ${clusterId} have their data, and can start without a loss. To go back to a backup all the same, name it with --backup`,
    'sexton cluster apply',
  );
}

/** The bucket's owner must be a cluster that these hosts know. Another one has replaced theirs, and runs elsewhere. */
function expectedOwners({ hosts }: Facts): readonly string[] | undefined {
  const known = hosts.flatMap(({ env = {}, directories }) => [
    ...directories.map(({ clusterId }) => clusterId),
    ...[env['SEXTON_CLUSTER_ID'], env['SEXTON_TAKE_OVER_BUCKET_FROM']].filter((id) => id !== undefined),
  ]);
  return known.length === 0 ? undefined : [...new Set(known)];
}

export function unlistedAddresses({ hosts }: Facts, addresses: readonly string[]): readonly string[] {
  return [...new Set(addresses)].filter((address) => !hosts.some(({ name }) => addressOf(name) === address));
}

export function neverAgainText(addresses: readonly string[]): string {
  return `These members of the old cluster are not in HOSTS, and must never run again: ${addresses.join(', ')}.`;
}

export interface BackupFacts {
  readonly clusterId: string;
  readonly revision: number;
}

export interface RestoredCluster {
  readonly clusterId: string;
  readonly takeOverFrom: string;
  readonly afterRevision: number;
}

/** `owner`: the cluster in the bucket's marker. `others`: all backups that were found. */
export function restoredCluster(
  facts: Facts,
  wanted: Wanted,
  chosen: BackupFacts,
  others: readonly BackupFacts[],
  owner: string | undefined,
): RestoredCluster {
  const backups = [chosen, ...others];
  const previous = owner ?? chosen.clusterId;
  const used = facts.hosts.flatMap(({ directories }) => directories.map(({ clusterId }) => clusterId));
  const highest = Math.max(...backups.map(({ revision }) => revision));
  return {
    takeOverFrom: previous,
    clusterId: nextName(wanted.firstName, [previous, chosen.clusterId, ...used]),
    // An owner without a backup was restored from one of these, and has used the revisions after them.
    afterRevision: backups.some(({ clusterId }) => clusterId === previous)
      ? highest
      : firstIndexAfterRestore(highest),
  };
}
