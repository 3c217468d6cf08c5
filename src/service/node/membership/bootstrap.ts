/**
 * The first start of a directory (S6). Every member has a random directory id. All initial members exchange these ids
 * before any of them votes. From then on every peer recognises a wiped disk, because it has the same member id but another
 * directory id. Peers refuse it: it has lost votes and entries that others rely on, and must return as a new member.
 *
 * Each node durably stores the first directory id that it receives for each member. It initialises its own directory when
 * every initial member has answered with the same complete map. Two nodes therefore never start with different maps,
 * whichever disks are wiped in between. At worst the first start stops with an error that names the directory to empty.
 *
 * A member can miss the moment at which all were reachable, while the others begin. If one of those is initialised with the same map,
 * then all have agreed on it. After a wait, that is enough: the cluster may need this member for a majority.
 *
 * A node that a running cluster has added is no initial member, whatever its flags say. It must join instead (`join.ts`).
 */
import { createHash } from 'node:crypto';
import { clusterUidWrite } from '../../catalog/cluster/identity.js';
import { NEWEST_LEVEL } from '../../catalog/features.js';
import type { Member, MemberId } from '../../raft/types.js';
import { delay, type Clock } from '../../../shared/clock.js';
import { FatalError } from '../../../shared/fatal.js';
import type { Logger } from '../../../shared/logger.js';
import type { DirectoryOwner } from '../../storage/files/rejoin-advice.js';
import type { NodeStorage } from '../../storage/node-storage.js';
import type { HandshakeInfo, HandshakeRefusal, Transport } from '../../transport/transport.js';
import { ANYBODY, hasBegunWithout, judgePeer } from './identity.js';
import { removedError, tooOldError, wipedError } from './refusals.js';

const ASK_AGAIN_MS = 200;
/** How often a waiting start logs the members that it waits for. */
const REMIND_MS = 10_000;
/** How long a start insists on an answer of every member. Each answer can reveal a wrong address or setting. */
const INSIST_MS = 10_000;

/** The refusals that a restored directory gets from a member that has not been restored with it. */
const BY_EARLIER_CLUSTER: Partial<Record<HandshakeRefusal, FatalError['kind']>> = {
  DIRECTORY_MISMATCH: 'MEMBER_WIPED',
  NOT_A_MEMBER: 'MEMBER_REMOVED',
  CLUSTER_MISMATCH: 'CONFIG',
};
/** To replace this member would give up the backup that it was restored from. */
const RESTORE_ALL =
  'This directory was restored from a backup, and that member belongs to another cluster or to an earlier restore. First check ' +
  '--cluster-id and --members here, and --data-dir and its mount there. If that member was not restored, stop every member, ' +
  'and restore the others too, with the same backup, --cluster-id and --members. Then start them all (docs/operating/backup.md#restore).\n' +
  'If only this member was lost, do not restore it, but replace it (docs/operating/members.md#replace-a-member).';

/** `agrees`: the member has a complete map that equals ours. `initialized`: it has also begun with that map. */
type Agreement = 'unknown' | 'agrees' | 'initialized' | Standing;
/** The member runs in a cluster that has begun without this node. `added`: it lists this node as a member now. */
type Standing = 'added' | 'stranger';

export interface BootstrapDeps {
  readonly storage: NodeStorage;
  readonly transport: Pick<Transport, 'handshake'>;
  readonly members: readonly Member[];
  readonly clock: Clock;
  readonly logger: Logger;
  readonly signal: AbortSignal;
  /** For messages. */
  readonly owner: DirectoryOwner;
}

/**
 * What this node reports about itself in a handshake. `members`: the members of the committed configuration. Before there
 * is one, the node reports the directory ids that it has received.
 */
export function handshakeInfo(
  storage: NodeStorage,
  to: MemberId | undefined,
  members: readonly Member[] = [],
): HandshakeInfo {
  const { identity, membership } = storage;
  const bound = members.flatMap(({ id, directoryId }) =>
    directoryId === undefined ? [] : [[id, directoryId] as const],
  );
  return {
    clusterId: identity.clusterId,
    from: identity.memberId,
    to,
    directoryId: identity.directoryId,
    initialized: membership.initialized,
    knownDirectories: members.length === 0 ? membership.knownDirectories : new Map(bound),
    addresses: new Map(members.map(({ id, address }) => [id, address])),
    ...(membership.restoredFrom === undefined ? {} : { restoredFrom: membership.restoredFrom }),
    featureLevelMax: NEWEST_LEVEL,
  };
}

/** Returns when the directory is initialised, or must join a running cluster. Rejects with FatalError if it may do neither. */
export async function bootstrap(deps: BootstrapDeps): Promise<'initialized' | 'mustJoin'> {
  const { storage, members, clock, logger, signal } = deps;
  if (storage.membership.initialized) return 'initialized';
  const self = storage.identity.memberId;
  let remindAtMs = clock.monotonicMs() + REMIND_MS;
  const insistUntilMs = clock.monotonicMs() + INSIST_MS;
  for (;;) {
    const others = members.filter((member) => member.id !== self);
    const answers = await Promise.all(others.map((member) => agreementOf(deps, member)));
    // One answer is enough, because the others may lag.
    if (answers.includes('added')) {
      logger.info({}, 'first start: a running cluster has added this member, so it joins');
      return 'mustJoin';
    }
    const unaware = others.find((_, at) => answers[at] === 'stranger');
    if (unaware !== undefined) throw unknownToCluster(unaware, deps.owner);
    const missing = others.filter((_, at) => answers[at] === 'unknown');
    if (missing.length === 0 || (answers.includes('initialized') && clock.monotonicMs() >= insistUntilMs)) {
      const directories = storage.membership.knownDirectories;
      const voters = members.map((member) => ({ ...member, directoryId: directories.get(member.id) }));
      const catalogWrites =
        storage.membership.restoredFrom === undefined ? [] : [clusterUidWrite(uidOf(directories))];
      await storage.initialize(
        { configuration: { voters, learners: [] }, catalogWrites, firstStartLevel: NEWEST_LEVEL },
        directories,
      );
      logger.info({ members: members.map((member) => member.id) }, 'first start: directory initialised');
      return 'initialized';
    }
    if (clock.monotonicMs() >= remindAtMs) {
      remindAtMs = clock.monotonicMs() + REMIND_MS;
      logger.info(
        { waitingFor: missing.map((member) => `${member.id}=${member.address}`) },
        'first start: every initial member must be reachable once',
      );
    }
    await delay(clock, ASK_AGAIN_MS, signal);
  }
}

/**
 * The uid of a restored cluster. It must be new, and the same on every member before a leader answers any client. The ids of the
 * directories are random, and all members have just agreed on them.
 */
function uidOf(directories: ReadonlyMap<MemberId, string>): string {
  const text = [...directories].sort(([a], [b]) => a - b).join(' ');
  return createHash('sha256').update(text).digest('hex').slice(0, 32);
}

async function agreementOf(deps: BootstrapDeps, member: Member): Promise<Agreement> {
  const { storage, members, logger } = deps;
  const outcome = await deps.transport.handshake(member, handshakeInfo(storage, member.id));
  if (outcome.kind === 'unreachable') {
    logger.debug({ aboutMember: member.id, cause: outcome.message }, 'first start: no answer yet');
    return 'unknown';
  }
  if (outcome.kind === 'refused') {
    const standing = outcome.refusal === 'WRONG_MEMBER' ? await askWhoeverIsThere(deps, member) : undefined;
    if (standing !== undefined) return standing;
    throw refusalToStart(deps, outcome.refusal, member, outcome.message);
  }
  const { info } = outcome;
  const standing = standingWith(deps, info, member);
  if (standing !== undefined) return standing;
  const refusal = await judgePeer(storage, info, { kind: 'firstStart' });
  if (refusal !== undefined) throw refusalToStart(deps, refusal.refusal, member, refusal.message);
  const ours = storage.membership.knownDirectories;
  const agrees = members.every((each) => {
    const id = ours.get(each.id);
    return id !== undefined && info.knownDirectories.get(each.id) === id;
  });
  if (!agrees) return 'unknown';
  return info.initialized ? 'initialized' : 'agrees';
}

/**
 * `--members` may be outdated, and the member listed there may have been replaced by one at the same address. A node with a
 * wiped directory must then report the loss of its disk (S6), not a wrong address. Undefined: the address is the only error.
 */
async function askWhoeverIsThere(deps: BootstrapDeps, member: Member): Promise<Standing | undefined> {
  const outcome = await deps.transport.handshake(member, handshakeInfo(deps.storage, ANYBODY));
  if (outcome.kind === 'refused') throw refusalToStart(deps, outcome.refusal, member, outcome.message);
  return outcome.kind === 'answered' ? standingWith(deps, outcome.info, member) : undefined;
}

/** Undefined: the member has not begun, or has begun with this directory. Throws if it knows this node with another directory. */
function standingWith(deps: BootstrapDeps, info: HandshakeInfo, member: Member): Standing | undefined {
  const { initialized, knownDirectories, addresses } = info;
  if (!initialized) return undefined;
  const { memberId, directoryId } = deps.storage.identity;
  const known = knownDirectories.get(memberId);
  if (known === undefined) return addresses?.has(memberId) === true ? 'added' : 'stranger';
  // The leader may have bound this directory already.
  if (known === directoryId) return hasBegunWithout(deps.storage, info) ? 'added' : undefined;
  const message = `it knows this member with data directory ${known}, this one is ${directoryId}`;
  throw refusalToStart(deps, 'DIRECTORY_MISMATCH', member, message);
}

function refusalToStart(
  { storage, owner }: BootstrapDeps,
  refusal: HandshakeRefusal,
  peer: Member,
  message: string,
): FatalError {
  const by = `member ${peer.id} at ${peer.address}`;
  const kind = storage.membership.restoredFrom === undefined ? undefined : BY_EARLIER_CLUSTER[refusal];
  if (kind !== undefined) return new FatalError(kind, `${by} refuses this node: ${message}.\n${RESTORE_ALL}`);
  switch (refusal) {
    case 'DIRECTORY_MISMATCH':
      // S6: an empty directory that the cluster knows as a voter is refused, not bootstrapped again.
      return wipedError(by, message, owner);
    case 'NOT_A_MEMBER':
      return removedError(by, message, owner);
    case 'CLUSTER_MISMATCH':
      return new FatalError(
        'CONFIG',
        `${by} refuses this node: ${message}. Check --cluster-id and --members.`,
      );
    case 'WRONG_MEMBER':
      return new FatalError(
        'CONFIG',
        `${by} refuses this node: ${message}. Check the addresses in --members.`,
      );
    case 'BACKUP_MISMATCH':
      return new FatalError(
        'CONFIG',
        `${by} and this node cannot start a cluster together: ${message}. Check --data-dir and its mount on both. If they are ` +
          "right, run 'sexton restore' with the same backup for each initial member, into an empty directory.",
      );
    case 'PROTOCOL_MISMATCH':
      return new FatalError('CONFIG', `${by} refuses this node: ${message}. Upgrade the older of the two.`);
    case 'PROGRAM_TOO_OLD':
      return tooOldError(by, message);
  }
}

/** The cluster already runs, and this node would start it a second time. */
function unknownToCluster(
  peer: Member,
  { memberId, address = 'THIS_HOST:7401' }: DirectoryOwner,
): FatalError {
  return new FatalError(
    'CONFIG',
    `member ${peer.id} at ${peer.address} belongs to a running cluster that has no member ${memberId}. Check --member-id. To add ` +
      `this node to that cluster, run 'sexton member add ${memberId} --address ${address}' and start this node again.`,
  );
}
