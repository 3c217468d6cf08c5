/**
 * Finds the addresses of members that the configuration of this node does not list. A node answers a message over a link
 * that it opens itself, and needs an address for it. Two kinds of nodes may have no address for their leader:
 *
 * - A node that was just added and has not heard from the leader yet: it knows no member at all.
 * - A node that was behind while the members changed: it does not know the new leader. It must answer that leader to receive
 *   the entries that added it (thesis §4.1).
 *
 * Both ask the members that they know until their configuration contains the address.
 */
import type { Member, MemberId } from '../../raft/types.js';
import type { Clock } from '../../../shared/clock.js';
import { ANYBODY } from './identity.js';
import type { HandshakeInfo, Transport } from '../../transport/transport.js';

const ASK_AGAIN_MS = 500;

export interface MemberDiscoveryDeps {
  readonly clock: Clock;
  readonly transport: Pick<Transport, 'handshake'>;
  /** The members to ask. */
  readonly known: () => readonly Member[];
  /** What this node reports about itself. */
  readonly info: (to: MemberId | undefined) => HandshakeInfo;
  readonly found: (members: readonly Member[]) => void;
}

export class MemberDiscovery {
  readonly #deps: MemberDiscoveryDeps;
  #askAtMs = 0;
  #asking = false;

  constructor(deps: MemberDiscoveryDeps) {
    this.#deps = deps;
  }

  /** Called once a tick while an address is missing. */
  seek(): void {
    const { clock, known } = this.#deps;
    const nowMs = clock.monotonicMs();
    if (this.#asking || nowMs < this.#askAtMs) return;
    this.#askAtMs = nowMs + ASK_AGAIN_MS;
    this.#asking = true;
    void Promise.all(known().map((member) => this.#ask(member))).finally(() => {
      this.#asking = false;
    });
  }

  async #ask(member: Member): Promise<void> {
    const { transport, info, found } = this.#deps;
    let outcome = await transport.handshake(member, info(member.id));
    if (outcome.kind === 'refused' && outcome.refusal === 'WRONG_MEMBER') {
      outcome = await transport.handshake(member, info(ANYBODY));
    }
    if (outcome.kind !== 'answered' || outcome.info.addresses === undefined) return;
    found([...outcome.info.addresses].map(([id, address]) => ({ id, address, directoryId: undefined })));
  }
}
