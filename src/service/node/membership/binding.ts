/**
 * Binds the directory of a new member (S6). Runs on the leader. An operator adds a member by id and address. The leader
 * asks the node at that address for its directory id and commits it as an entry, so that all members know it. The first
 * node that answers with the member id is bound; any other disk is refused from then on.
 *
 * Every leader asks until the member has a directory. No state has to survive a change of leader.
 */
import type { Configuration, Member, MemberId, StepOutcome } from '../../raft/types.js';
import type { Clock } from '../../../shared/clock.js';
import type { Logger } from '../../../shared/logger.js';
import type { HandshakeInfo, HandshakeOutcome, Transport } from '../../transport/transport.js';

const ASK_AGAIN_MS = 500;
const IN_USE = 'its directory is already in use, and a new member needs an empty one';

export interface DirectoryBindingDeps {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly transport: Pick<Transport, 'handshake'>;
  readonly configuration: () => Configuration;
  readonly isLeader: () => boolean;
  /** What this node reports about itself. */
  readonly info: (to: MemberId) => HandshakeInfo;
  readonly bind: (id: MemberId, directoryId: string) => StepOutcome;
}

export class DirectoryBinding {
  readonly #deps: DirectoryBindingDeps;
  readonly #asking = new Set<MemberId>();
  #askAtMs = 0;
  /** Why the node that has last answered at a member's address is not that member. */
  readonly #objections = new Map<MemberId, string>();

  constructor(deps: DirectoryBindingDeps) {
    this.#deps = deps;
  }

  /** Undefined: the node at its address was not refused. */
  objectionTo(id: MemberId): string | undefined {
    return this.#objections.get(id);
  }

  /** Called once a tick. */
  tick(): void {
    const { configuration, isLeader, clock } = this.#deps;
    if (!isLeader()) return;
    const { learners, voters } = configuration();
    const unbound = [...learners, ...voters].filter(({ directoryId }) => directoryId === undefined);
    for (const id of this.#objections.keys())
      if (!unbound.some((member) => member.id === id)) this.#objections.delete(id);
    if (unbound.length === 0 || clock.monotonicMs() < this.#askAtMs) return;
    this.#askAtMs = clock.monotonicMs() + ASK_AGAIN_MS;
    for (const member of unbound) {
      if (this.#asking.has(member.id)) continue;
      this.#asking.add(member.id);
      void this.#ask(member).finally(() => this.#asking.delete(member.id));
    }
  }

  async #ask(member: Member): Promise<void> {
    const { transport, info, logger, bind } = this.#deps;
    const outcome = await transport.handshake(member, info(member.id));
    if (outcome.kind === 'unreachable') {
      this.#objections.delete(member.id);
      logger.debug({ aboutMember: member.id, cause: outcome.message }, 'a new member cannot be reached yet');
      return;
    }
    const objection =
      outcome.kind === 'refused' ? whyRefused(outcome) : whyNot(outcome.info, info(member.id));
    if (objection !== undefined) {
      this.#warnOnce(member, objection);
      return;
    }
    if (outcome.kind !== 'answered') return;
    this.#objections.delete(member.id);
    // Refused while another change is pending, or if this node no longer leads. This node or the next leader tries again.
    const { kind } = bind(member.id, outcome.info.directoryId);
    if (kind === 'appended') {
      logger.info(
        { aboutMember: member.id, directory: outcome.info.directoryId },
        'binding the directory of a new member',
      );
    }
  }

  #warnOnce(member: Member, cause: string): void {
    if (cause === this.#objections.get(member.id)) return;
    this.#objections.set(member.id, cause);
    this.#deps.logger.warn(
      { aboutMember: member.id, address: member.address, cause },
      'the node at this address is not the new member',
    );
  }
}

/** The reason why the node that answered is not the new member. A used directory would bring entries from another history. */
function whyNot(answer: HandshakeInfo, asked: HandshakeInfo): string | undefined {
  if (answer.clusterId !== asked.clusterId) return `it belongs to cluster '${answer.clusterId}'`;
  if (answer.from !== asked.to) return `it is member ${answer.from}`;
  return answer.initialized ? IN_USE : undefined;
}

/** Only a node with a configuration judges who is a member. Its text would be about this leader, as its own cluster sees it. */
function whyRefused({ refusal, message }: Extract<HandshakeOutcome, { kind: 'refused' }>): string {
  return refusal === 'NOT_A_MEMBER' || refusal === 'DIRECTORY_MISMATCH' ? IN_USE : message;
}
