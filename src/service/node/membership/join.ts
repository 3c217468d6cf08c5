/**
 * How a new member joins a running cluster (S6). The operator adds its id and address. The leader asks for the directory id
 * at that address and binds it with a committed entry (`binding.ts`). Meanwhile this node repeatedly asks the members in
 * `--members` until one of them knows the binding.
 *
 *     this node                  any member                   the leader
 *        | who knows me? ---------->|                             |
 *        |<------------- not yet ---|      sexton member add ---->| entry: learner 4 at ADDRESS
 *        |<------------------------------------ who are you? -----|
 *        |---- directory d -------------------------------------->| entry: member 4 has directory d
 *        | who knows me? ---------->|                             |
 *        |<--- 4 = d, addresses ----|                             |
 *
 * Only then does the node initialise its directory, with an empty configuration. It neither votes nor campaigns, and gets
 * everything else from the leader as entries or as a snapshot.
 */
import { whyTooOld } from '../../catalog/cluster/feature-level.js';
import type { Configuration, Member, MemberId } from '../../raft/types.js';
import { delay, type Clock } from '../../../shared/clock.js';
import { FatalError } from '../../../shared/fatal.js';
import type { Logger } from '../../../shared/logger.js';
import type { DirectoryOwner } from '../../storage/files/rejoin-advice.js';
import type { NodeStorage } from '../../storage/node-storage.js';
import type { HandshakeInfo, Transport } from '../../transport/transport.js';
import { handshakeInfo } from './bootstrap.js';
import { ANYBODY } from './identity.js';
import { removedError, tooOldError, wipedError } from './refusals.js';

const ASK_AGAIN_MS = 200;
/** How often a waiting node logs what it waits for. */
const REMIND_MS = 10_000;

const BLANK: Configuration = Object.freeze({ voters: [], learners: [] });

export interface JoinDeps {
  readonly storage: NodeStorage;
  readonly transport: Pick<Transport, 'handshake'>;
  /** Some of the current members. The list may contain this node and members that were removed. */
  readonly contacts: readonly Member[];
  readonly clock: Clock;
  readonly logger: Logger;
  readonly signal: AbortSignal;
  readonly owner: DirectoryOwner & { readonly address: string };
}

/**
 * The advice for a node that waits. The node cannot know whether it was already added: no member knows its directory until
 * the leader has reached it at the address in the configuration and has committed the directory id.
 */
export function waitingToBeAdded({ memberId, address }: { memberId: MemberId; address: string }): string {
  return (
    `this node waits until the cluster knows it. If 'sexton member list' shows member ${memberId}, the leader tries to reach ` +
    `it at the address shown there; otherwise add it with 'sexton member add ${memberId} --address ${address}'`
  );
}

/** Resolves when the cluster knows this directory and the directory is initialised. Rejects with FatalError. */
export async function joinCluster(deps: JoinDeps): Promise<void> {
  const { storage, clock, logger, signal, owner } = deps;
  if (storage.membership.initialized) return;
  if (storage.membership.restoredFrom !== undefined) {
    throw new FatalError(
      'CONFIG',
      `${owner.directory} was restored from a backup, and can only start a new cluster. To join a running cluster, start ` +
        'this node with an empty directory. To start a new one, restore every member, and start them without --join.',
    );
  }
  let remindAtMs = clock.monotonicMs();
  for (;;) {
    const answers = await askContacts(deps);
    const bound = answers.find((info) => isBound(storage, info));
    if (bound !== undefined) {
      await storage.initialize({ configuration: BLANK }, bound.knownDirectories);
      logger.info({ by: bound.from }, 'added to the cluster: directory initialised');
      return;
    }
    if (clock.monotonicMs() >= remindAtMs) {
      remindAtMs = clock.monotonicMs() + REMIND_MS;
      logger.info(
        { answered: answers.map(({ from }) => from) },
        answers.length === 0
          ? 'waiting to be added: no member answers; check the addresses in --members'
          : waitingToBeAdded(owner),
      );
    }
    await delay(clock, ASK_AGAIN_MS, signal);
  }
}

/** Returns the answers of the members that answered. Throws an error that must end the process. */
async function askContacts(deps: JoinDeps): Promise<readonly HandshakeInfo[]> {
  const { owner } = deps;
  const others = deps.contacts.filter(
    ({ id, address }) => id !== owner.memberId && address !== owner.address,
  );
  const answers = await Promise.all(others.map((contact) => ask(deps, contact)));
  return answers.filter((answer) => answer !== undefined);
}

async function ask(deps: JoinDeps, contact: Member): Promise<HandshakeInfo | undefined> {
  const { storage, transport, logger, owner } = deps;
  let outcome = await transport.handshake(contact, handshakeInfo(storage, contact.id));
  if (outcome.kind === 'refused' && outcome.refusal === 'WRONG_MEMBER') {
    // `--members` may be outdated, and every member listed there may have been replaced by one at the same address.
    outcome = await transport.handshake(contact, handshakeInfo(storage, ANYBODY));
  }
  const by = `member ${contact.id} at ${contact.address}`;
  switch (outcome.kind) {
    case 'unreachable':
      logger.debug({ aboutMember: contact.id, cause: outcome.message }, 'joining: no answer');
      return undefined;
    case 'answered':
      return checked(outcome.info, by, owner, storage);
    case 'refused':
      break;
  }
  switch (outcome.refusal) {
    case 'NOT_A_MEMBER':
      throw removedError(by, outcome.message, owner);
    case 'DIRECTORY_MISMATCH':
      throw wipedError(by, outcome.message, owner);
    case 'WRONG_MEMBER':
      logger.debug(
        { aboutMember: contact.id, cause: outcome.message },
        'joining: another member answers at this address',
      );
      return undefined;
    case 'BACKUP_MISMATCH':
      logger.debug(
        { aboutMember: contact.id, cause: outcome.message },
        'joining: the member has not started yet',
      );
      return undefined;
    case 'CLUSTER_MISMATCH':
      throw new FatalError('CONFIG', `${by}: ${outcome.message}. Check --cluster-id and --members.`);
    case 'PROTOCOL_MISMATCH':
      throw new FatalError('CONFIG', `${by}: ${outcome.message}. Upgrade the older of the two.`);
    case 'PROGRAM_TOO_OLD':
      throw tooOldError(by, outcome.message);
  }
}

function checked(
  info: HandshakeInfo,
  by: string,
  owner: DirectoryOwner,
  storage: NodeStorage,
): HandshakeInfo {
  const { memberId, directoryId } = storage.identity;
  const tooOld = whyTooOld(undefined, info.featureLevelMax, `the program of ${by}`);
  if (tooOld !== undefined) throw new FatalError('CONFIG', `${tooOld}. Add members after the upgrade.`);
  const known = info.knownDirectories.get(memberId);
  if (known !== undefined && known !== directoryId) {
    throw wipedError(
      by,
      `member ${memberId} is known with data directory ${known}, this one is ${directoryId}`,
      owner,
    );
  }
  return info;
}

function isBound(storage: NodeStorage, info: HandshakeInfo): boolean {
  const { memberId, directoryId } = storage.identity;
  return info.initialized && info.knownDirectories.get(memberId) === directoryId;
}
