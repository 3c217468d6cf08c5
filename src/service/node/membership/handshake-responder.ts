/**
 * Answers the handshakes of peers (S6), and describes this node in messages. Before the node runs, it knows only its
 * directory; afterwards its membership answers.
 */
import type { MemberId } from '../../raft/types.js';
import { FatalError } from '../../../shared/fatal.js';
import type { NodeStorage } from '../../storage/node-storage.js';
import type { DirectoryOwner } from '../../storage/files/rejoin-advice.js';
import { handshakeInfo } from './bootstrap.js';
import { judgePeer, type MemberKnowledge } from './identity.js';
import type { MemberServices } from './member-services.js';
import type { NodeOptions } from '../api/options.js';
import type { HandshakeInfo, Transport } from '../../transport/transport.js';

export interface HandshakeResponderDeps {
  readonly storage: NodeStorage;
  readonly options: NodeOptions;
  /** Path of the data directory, for messages. */
  readonly directory: string;
  /** Undefined while this node does not run as a member. */
  readonly membership: () => MemberServices | undefined;
  readonly fatal: (error: unknown) => void;
}

export class HandshakeResponder {
  readonly #deps: HandshakeResponderDeps;

  constructor(deps: HandshakeResponderDeps) {
    this.#deps = deps;
  }

  async answer(request: HandshakeInfo): ReturnType<Parameters<Transport['start']>[0]['handshake']> {
    const refusal = await this.#judge(request);
    if (refusal !== undefined) return refusal;
    this.#deps.membership()?.introduced(request);
    return this.info(request.from);
  }

  /** What this node reports about itself. */
  info(to: MemberId): HandshakeInfo {
    return this.#deps.membership()?.handshakeInfo(to) ?? handshakeInfo(this.#deps.storage, to);
  }

  /** For messages: the owner of the data directory, and how it would rejoin. */
  get owner(): DirectoryOwner & { readonly address: string } {
    const { options, directory, membership } = this.#deps;
    const { memberId, address, initialMembers } = options;
    const endpoints = (membership()?.contacts() ?? initialMembers)
      .filter((member) => member.id !== memberId && member.address !== address)
      .map((member) => member.address);
    return { directory, memberId, address, endpoints };
  }

  /** S5: the peer's directory id may have to be stored. A disk that fails this write ends the node, not only the call. */
  async #judge(request: HandshakeInfo): ReturnType<typeof judgePeer> {
    try {
      return await judgePeer(this.#deps.storage, request, this.#knowledge());
    } catch (error) {
      if (error instanceof FatalError) this.#deps.fatal(error);
      throw error;
    }
  }

  #knowledge(): MemberKnowledge {
    const { storage, options, membership } = this.#deps;
    const running = membership();
    if (running !== undefined) return running.knowledge();
    if (!storage.membership.initialized) return { kind: options.join ? 'joining' : 'firstStart' };
    const { configuration } = storage.snapshotMeta;
    return { kind: 'member', inForce: configuration, committed: configuration };
  }
}
