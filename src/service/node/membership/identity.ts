/**
 * Checks the identity of a peer (S6). Only permanent facts lead to a refusal:
 *
 * - The peer belongs to another cluster, or it wanted to reach another member.
 * - Its program does not know the feature level that the cluster has agreed on, or is too old to run beside this one.
 * - Its data directory is not the one bound to its id. A binding never changes, whether it comes from the configuration or
 *   from the first start.
 * - The committed configuration has used its id and no longer lists it: the member was removed. Ids are never reused.
 *
 * An unknown peer is accepted. The entry that added it may not have arrived yet, and the peer may be the leader that sends
 * this entry (thesis §4.1). This is safe: a member takes part only after a committed entry has bound its directory, and a
 * wiped disk never gets that far.
 */
import { readFeatureLevel, whyTooOld } from '../../catalog/cluster/feature-level.js';
import { highestIdOf } from '../../raft/membership.js';
import type { Configuration, Member, MemberId } from '../../raft/types.js';
import type { NodeStorage } from '../../storage/node-storage.js';
import type { HandshakeInfo, HandshakeRefusal } from '../../transport/transport.js';

export interface PeerRefused {
  readonly refusal: HandshakeRefusal;
  readonly message: string;
}

/**
 * `to` of a handshake that any member may answer. A joining node may know only former members, all replaced since by others
 * at the same addresses. A connection that carries messages always names its member.
 */
export const ANYBODY = undefined;

/** What this node knows of the members. */
export type MemberKnowledge =
  /** It takes part in the first start. It durably records the first directory that it sees for each id. */
  | { readonly kind: 'firstStart' }
  /** It waits to be added and knows no other member. */
  | { readonly kind: 'joining' }
  | {
      readonly kind: 'member';
      /** The latest configuration in its log, committed or not. */
      readonly inForce: Configuration;
      /** The latest configuration that this node knows to be committed. */
      readonly committed: Configuration;
    };

/** Returns the reason to refuse the peer, or undefined if it is accepted. */
export async function judgePeer(
  storage: NodeStorage,
  peer: HandshakeInfo,
  knowledge: MemberKnowledge,
): Promise<PeerRefused | undefined> {
  const { clusterId, memberId } = storage.identity;
  if (peer.clusterId !== clusterId) {
    return {
      refusal: 'CLUSTER_MISMATCH',
      message: `member ${peer.from} belongs to cluster '${peer.clusterId}', this is cluster '${clusterId}'`,
    };
  }
  if (peer.to !== ANYBODY && peer.to !== memberId) {
    return {
      refusal: 'WRONG_MEMBER',
      message: `member ${peer.to} was expected here, this is member ${memberId}`,
    };
  }
  const { featureLevelMax } = peer;
  const program = `the program of member ${peer.from}`;
  const agreed = readFeatureLevel(storage.catalog);
  const tooOld = whyTooOld(agreed, featureLevelMax, program);
  if (tooOld !== undefined) {
    // PROGRAM_TOO_OLD ends the peer. One upgraded member must not end an old majority that can still serve at the agreed level.
    // Programs without feature levels do not know that refusal.
    const isFinal = featureLevelMax !== undefined && featureLevelMax < (agreed?.level ?? 0);
    const refusal = isFinal ? 'PROGRAM_TOO_OLD' : 'PROTOCOL_MISMATCH';
    return { refusal, message: tooOld };
  }
  if (knowledge.kind === 'joining' || (knowledge.kind === 'firstStart' && hasBegunWithout(storage, peer)))
    return undefined;
  // Before the peer's directory is recorded: the operator can still replace it. A recorded one has passed, and its Hello names no backup.
  const isRecorded = storage.membership.knownDirectories.get(peer.from) === peer.directoryId;
  if (
    knowledge.kind === 'firstStart' &&
    !isRecorded &&
    peer.restoredFrom !== storage.membership.restoredFrom
  ) {
    return { refusal: 'BACKUP_MISMATCH', message: backupMismatch(storage, peer) };
  }
  if (knowledge.kind === 'member' && wasRemoved(knowledge, peer.from)) {
    return { refusal: 'NOT_A_MEMBER', message: `member ${peer.from} was removed from this cluster` };
  }
  const known = directoryOf(storage, knowledge, peer.from);
  if (known !== undefined && known !== peer.directoryId) {
    return {
      refusal: 'DIRECTORY_MISMATCH',
      message: `member ${peer.from} is known with data directory ${known}, not ${peer.directoryId}`,
    };
  }
  if (known === undefined && knowledge.kind === 'firstStart') {
    await storage.recordDirectory(peer.from, peer.directoryId);
  }
  return undefined;
}

/**
 * Whether the peer runs a cluster that this empty directory can only join. No initial member begins before each of the others has
 * recorded its directory. Such a peer is never recorded later, so the answer also holds after a restart.
 */
export function hasBegunWithout({ membership }: NodeStorage, peer: HandshakeInfo): boolean {
  return (
    peer.initialized && membership.restoredFrom === undefined && !membership.knownDirectories.has(peer.from)
  );
}

/**
 * Only a committed removal counts, because an uncommitted entry can still be cut off the log. A member that a later,
 * uncommitted entry lists was not removed, because ids only grow.
 */
export function wasRemoved(
  { inForce, committed }: { readonly inForce: Configuration; readonly committed: Configuration },
  id: MemberId,
): boolean {
  return (
    id <= highestIdOf(committed) &&
    memberOf(committed, id) === undefined &&
    memberOf(inForce, id) === undefined
  );
}

export function memberOf({ voters, learners }: Configuration, id: MemberId): Member | undefined {
  return voters.find((member) => member.id === id) ?? learners.find((member) => member.id === id);
}

function backupMismatch({ identity, membership }: NodeStorage, peer: HandshakeInfo): string {
  const origin = (restoredFrom: string | undefined): string =>
    restoredFrom === undefined ? 'is empty' : `was restored from backup ${restoredFrom}`;
  return (
    `the directory of member ${peer.from} ${origin(peer.restoredFrom)}, but that of member ${identity.memberId} ` +
    origin(membership.restoredFrom)
  );
}

function directoryOf(storage: NodeStorage, knowledge: MemberKnowledge, id: MemberId): string | undefined {
  const member =
    knowledge.kind === 'member'
      ? (memberOf(knowledge.committed, id) ?? memberOf(knowledge.inForce, id))
      : undefined;
  return member?.directoryId ?? storage.membership.knownDirectories.get(id);
}
