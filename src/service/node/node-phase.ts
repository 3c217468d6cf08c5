/** The phases of a node, and what calls get when there is no running member to answer them. */
import { SextonError } from '../../shared/errors.js';
import { failedHandshakes } from './status/handshake-problem.js';
import type { NodeStorage } from '../storage/node-storage.js';
import type { Transport } from '../transport/transport.js';
import { removedRefusal } from './api/cluster-api.js';
import type { NodeOptions } from './api/options.js';
import type { Engine } from './engine.js';
import { waitingToBeAdded } from './membership/join.js';

export type Phase =
  | { readonly kind: 'joining' }
  | { readonly kind: 'running'; readonly engine: Engine }
  /** Removed from the cluster while it ran: it does not take part, and its process stays up until it is stopped. */
  | { readonly kind: 'removed'; readonly engine: Engine; readonly ended: Promise<void> }
  /** Its directory was condemned: it serves nothing, and its process is about to end. */
  | { readonly kind: 'halted'; readonly engine: Engine; readonly what: string }
  | { readonly kind: 'stopped' };

export interface NodePhaseDeps {
  readonly options: NodeOptions;
  readonly storage: Pick<NodeStorage, 'membership'>;
  readonly transport: Pick<Transport, 'refusals'>;
}

export class NodePhase {
  readonly #deps: NodePhaseDeps;
  readonly #leaderListeners = new Set<() => void>();
  current: Phase = { kind: 'joining' };

  constructor(deps: NodePhaseDeps) {
    this.#deps = deps;
  }

  /** Undefined until the directory is initialised, and after this node has stopped taking part. */
  get engine(): Engine | undefined {
    return this.current.kind === 'running' ? this.current.engine : undefined;
  }

  /** Throws SextonError with the reason why this node does not serve. */
  running(): Engine {
    const { memberId } = this.#deps.options;
    switch (this.current.kind) {
      case 'running':
        return this.current.engine;
      case 'joining':
        throw new SextonError('NO_LEADER', this.#whyNotYet());
      case 'removed':
        throw removedRefusal(memberId);
      case 'halted':
        throw new SextonError(
          'NODE_STOPPING',
          `member ${memberId} no longer serves calls: ${this.current.what}`,
        );
      case 'stopped':
        throw new SextonError('NODE_STOPPING', 'this node has stopped');
    }
  }

  leaderMayHaveChanged(): void {
    for (const listener of this.#leaderListeners) listener();
  }

  onLeaderChanged(listener: () => void): () => void {
    this.#leaderListeners.add(listener);
    return () => this.#leaderListeners.delete(listener);
  }

  #whyNotYet(): string {
    const { options, storage, transport } = this.#deps;
    if (storage.membership.initialized) return 'this node is starting';
    const refusal = failedHandshakes(options.memberId, transport.refusals);
    if (refusal !== undefined) return `this node is in its first start: ${refusal}`;
    return options.join
      ? waitingToBeAdded(options)
      : 'this node is in its first start: every initial member must be reachable once';
  }
}
