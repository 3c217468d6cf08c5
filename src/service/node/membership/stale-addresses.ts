/**
 * Finds members that have a wrong address of this node in their `--members`. Their answers never reach this node, because
 * each member answers over a link that it opens itself. To this node it looks as if the cluster had no majority. Status and
 * errors therefore name the cause. The handshake answers of these members contain the address that they use for this node.
 */
import type { Member, MemberId } from '../../raft/types.js';
import type { Logger } from '../../../shared/logger.js';
import { joinNotes } from '../../../shared/text.js';
import type { HandshakeOutcome } from '../../transport/transport.js';

export class StaleAddresses {
  readonly #self: { readonly memberId: MemberId; readonly address: string };
  readonly #logger: Logger;
  /** The problem of each peer that has one. */
  readonly #problems = new Map<MemberId, string>();

  constructor(self: { readonly memberId: MemberId; readonly address: string }, logger: Logger) {
    this.#self = self;
    this.#logger = logger;
  }

  /** A possible reason why there is no leader, as a clause. Undefined: no address is known to be wrong. */
  get problem(): string | undefined {
    return joinNotes([...this.#problems.values()]);
  }

  retain(peers: ReadonlySet<MemberId>): void {
    for (const id of this.#problems.keys()) if (!peers.has(id)) this.#problems.delete(id);
  }

  answered(peer: Member, outcome: HandshakeOutcome): void {
    // An unreachable peer gives no new information: a known problem stays.
    if (outcome.kind === 'unreachable') return;
    const problem = this.#judge(peer, outcome);
    if (problem === undefined) {
      this.#problems.delete(peer.id);
      return;
    }
    if (this.#problems.get(peer.id) === problem) return;
    this.#problems.set(peer.id, problem);
    this.#logger.warn({ peer: peer.id }, `a member's address is out of date: ${problem}`);
  }

  #judge(
    { id, address }: Member,
    outcome: Exclude<HandshakeOutcome, { kind: 'unreachable' }>,
  ): string | undefined {
    const { memberId, address: own } = this.#self;
    if (outcome.kind === 'refused') {
      if (outcome.refusal !== 'WRONG_MEMBER') return undefined;
      return `a member other than ${id} answers at ${address}: correct --members of this node, and restart it`;
    }
    const known = outcome.info.addresses?.get(memberId);
    if (known === undefined || known === own) return undefined;
    return (
      `member ${id} at ${address} looks for this member at ${known}, not at ${own}: ` +
      `set ${memberId}=${own} in its --members, and restart it`
    );
  }
}
