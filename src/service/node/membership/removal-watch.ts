/**
 * How a removed member finds out that it was removed. No leader replicates to it any more. It asks for pre-votes, and every
 * member that hears from a leader refuses. That does no harm, but it does not tell the member why. Therefore a node without
 * a leader for an election timeout sends handshakes to its peers. It acts only on the refusals that are permanent:
 *
 * - NOT_A_MEMBER: the committed configuration no longer lists its id (`identity.ts`).
 * - DIRECTORY_MISMATCH: its id belongs to another disk.
 * - PROGRAM_TOO_OLD: the cluster uses features that this program does not know.
 *
 * The answers also contain the acknowledgements of this member that the peers remember (`service/node/monitoring/peer-acknowledgements.ts`).
 *
 * A leader that removed itself finds the removal in its own applied log and does not need to ask.
 */
import type { RaftCore } from '../../raft/core.js';
import type { Configuration, LogIndex, Member, MemberId } from '../../raft/types.js';
import type { Clock } from '../../../shared/clock.js';
import type { Logger } from '../../../shared/logger.js';
import { wasRemoved } from './identity.js';
import type { HandshakeInfo, HandshakeOutcome, Transport } from '../../transport/transport.js';

const ASK_AGAIN_MS = 1_000;

export interface MembershipWatchDeps {
  readonly core: RaftCore;
  readonly memberId: MemberId;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly transport: Pick<Transport, 'handshake'>;
  readonly appliedIndex: () => LogIndex;
  /** The members to ask. */
  readonly known: () => readonly Member[];
  /** What this node reports about itself. */
  readonly info: (to: MemberId) => HandshakeInfo;
  /** How long a node without a leader waits before it asks. */
  readonly patienceMs: number;
  /** Called once. `by`: the source of the information. */
  readonly removed: (by: string, message: string) => void;
  /** Called once. */
  readonly wiped: (by: string, message: string) => void;
  /** Called once. */
  readonly tooOld: (by: string, message: string) => void;
  /** Called with every outcome, also when a peer did not answer. */
  readonly answered: (peer: Member, outcome: HandshakeOutcome) => void;
  /** Called with the acknowledgements of this node that a peer remembers. */
  readonly reminded: (by: string, remembered: HandshakeInfo['remembered']) => void;
}

export class MembershipWatch {
  readonly #deps: MembershipWatchDeps;
  #askAtMs: number;
  #asking = false;
  /** The first round runs even if there is a leader: a node whose disk is an older copy must learn it before it acknowledges more. */
  #isFirst = true;
  #over = false;
  #judged: Configuration | undefined;

  constructor(deps: MembershipWatchDeps) {
    this.#deps = deps;
    // At once: on the directory of a removed member, these answers may be the only messages that ever arrive.
    this.#askAtMs = deps.clock.monotonicMs();
  }

  /** Called once a tick. */
  tick(): void {
    if (this.#over) return;
    const { core, clock, patienceMs } = this.#deps;
    this.#readOwnLog();
    const nowMs = clock.monotonicMs();
    if (core.leader !== undefined && !this.#isFirst) this.#askAtMs = nowMs + patienceMs;
    else if (nowMs >= this.#askAtMs && !this.#asking) {
      this.#isFirst = false;
      this.#askAtMs = nowMs + ASK_AGAIN_MS;
      this.#asking = true;
      void this.#askAll().finally(() => {
        this.#asking = false;
      });
    }
  }

  stop(): void {
    this.#over = true;
  }

  #readOwnLog(): void {
    const { core, appliedIndex, memberId, removed } = this.#deps;
    const committed = core.configurationAt(appliedIndex());
    if (committed === this.#judged) return;
    this.#judged = committed;
    if (!wasRemoved({ committed, inForce: core.configuration }, memberId)) return;
    this.#over = true;
    removed('its own log', `member ${memberId} was removed from this cluster`);
  }

  async #askAll(): Promise<void> {
    await Promise.all(this.#deps.known().map((peer) => this.#ask(peer)));
  }

  async #ask(peer: Member): Promise<void> {
    const { transport, info, logger, removed, wiped, tooOld, answered, reminded } = this.#deps;
    const outcome = await transport.handshake(peer, info(peer.id));
    if (this.#over) return;
    answered(peer, outcome);
    const by = `member ${peer.id} at ${peer.address}`;
    if (outcome.kind === 'answered') reminded(by, outcome.info.remembered);
    if (outcome.kind !== 'refused') return;
    switch (outcome.refusal) {
      case 'NOT_A_MEMBER':
        this.#over = true;
        removed(by, outcome.message);
        return;
      case 'DIRECTORY_MISMATCH':
        this.#over = true;
        wiped(by, outcome.message);
        return;
      case 'PROGRAM_TOO_OLD':
        this.#over = true;
        tooOld(by, outcome.message);
        return;
      case 'CLUSTER_MISMATCH':
      case 'WRONG_MEMBER':
      case 'PROTOCOL_MISMATCH':
      case 'BACKUP_MISMATCH':
        // The address belongs to another node now, the versions differ, or the peer was restored from another backup. Another
        // peer may still accept this node.
        logger.debug({ peer: peer.id, cause: outcome.message }, 'a peer refuses this node');
    }
  }
}
