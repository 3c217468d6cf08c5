/**
 * The upgrade from the first release, which has no feature levels. It stops at the commands of later versions, and cannot open a
 * directory that they have used. The two therefore never run in one cluster (`whyTooOld`).
 *
 * A node on a directory of that release changes nothing until no member answers with the old program and a majority answers with a
 * new one. Until then the old members keep serving while they have a majority, and the operator can return to the old program.
 */
import { Membership } from '../../raft/membership.js';
import type { Member } from '../../raft/types.js';
import { delay } from '../../shared/clock.js';
import { atCurrentAddresses } from './addresses.js';
import { type BootstrapDeps, handshakeInfo } from './bootstrap.js';

const ASK_AGAIN_MS = 500;
const REMIND_MS = 30_000;
const LOG_READ_BYTES = 1024 * 1024;

type UpgradeDeps = Pick<BootstrapDeps, 'storage' | 'members' | 'transport' | 'clock' | 'logger' | 'signal'>;

/** `refusing`: the member knows this one as removed or replaced. */
type PeerProgram = 'old' | 'new' | 'silent' | 'refusing';

/** Returns when the directory may be converted. */
export async function awaitUpgradedMajority(deps: UpgradeDeps): Promise<void> {
  const { storage, clock, logger, signal } = deps;
  // A node that is not initialised has acknowledged nothing, and its first start refuses old members.
  if (!storage.membership.initialized) return;
  const stored = Membership.recover(storage.log, storage.snapshotMeta.configuration, LOG_READ_BYTES).current;
  const { voters, learners } = atCurrentAddresses(stored, deps.members);
  const members = [...voters, ...learners];
  let remindAtMs = clock.monotonicMs();
  for (;;) {
    const programs = await Promise.all(members.map((member) => programOf(deps, member)));
    // A running node reports a refusal, with the remedy.
    if (programs.includes('refusing')) return;
    const having = (program: PeerProgram): string[] =>
      members.filter((_, at) => programs[at] === program).map(({ id, address }) => `${id}=${address}`);
    const upgradedVoters = programs.slice(0, voters.length).filter((program) => program === 'new').length;
    // Without a configuration it has only just joined.
    const hasMajority = voters.length === 0 || upgradedVoters > voters.length / 2;
    if (hasMajority && !programs.includes('old')) return;
    if (clock.monotonicMs() >= remindAtMs) {
      remindAtMs = clock.monotonicMs() + REMIND_MS;
      logger.warn(
        { event: 'upgrade.waiting', oldMembers: having('old'), silentMembers: having('silent') },
        'this directory is from the first release, which cannot run beside this program: stop the other members, and start them ' +
          'with this program. Until then this node does not take part in the cluster, and the old program can still use its directory',
      );
    }
    await delay(clock, ASK_AGAIN_MS, signal);
  }
}

async function programOf({ storage, transport }: UpgradeDeps, member: Member): Promise<PeerProgram> {
  if (member.id === storage.identity.memberId) return 'new';
  const outcome = await transport.handshake(member, handshakeInfo(storage, member.id));
  if (outcome.kind === 'answered') return outcome.info.featureLevelMax === undefined ? 'old' : 'new';
  if (outcome.kind === 'unreachable') return 'silent';
  return outcome.refusal === 'NOT_A_MEMBER' || outcome.refusal === 'DIRECTORY_MISMATCH'
    ? 'refusing'
    : 'silent';
}
