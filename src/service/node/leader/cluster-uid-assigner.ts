/** Assigns the cluster its uid (`service/catalog/cluster/identity.ts`). */
import { readClusterUid } from '../../catalog/cluster/identity.js';
import type { AssignClusterUid } from '../../catalog/types.js';
import type { Logger } from '../../../shared/logger.js';
import { randomHexId, type Random } from '../../../shared/random.js';
import type { NodeStorage } from '../../storage/node-storage.js';

export interface ClusterUidAssignerDeps {
  readonly storage: Pick<NodeStorage, 'catalog'>;
  readonly random: Random;
  readonly logger: Logger;
  /** This node leads, and has applied what its predecessors committed. */
  readonly isServing: () => boolean;
  /** Rejects unless this node leads and it was committed. */
  readonly propose: (command: AssignClusterUid) => Promise<unknown>;
}

export class ClusterUidAssigner {
  readonly #deps: ClusterUidAssignerDeps;
  /** Never changes after it was assigned: a restored cluster starts on new directories. */
  #known: string | undefined;
  #isProposed = false;

  constructor(deps: ClusterUidAssignerDeps) {
    this.#deps = deps;
  }

  /** From applied state. Undefined: not assigned yet. */
  get clusterUid(): string | undefined {
    this.#known ??= readClusterUid(this.#deps.storage.catalog);
    return this.#known;
  }

  /** Called once a tick. */
  tick(): void {
    const { isServing, random, logger, propose } = this.#deps;
    if (this.#known !== undefined || this.#isProposed || !isServing()) return;
    if (this.clusterUid !== undefined) return;
    this.#isProposed = true;
    propose({ kind: 'assignClusterUid', clusterUid: randomHexId(random) })
      .catch((err: unknown) => {
        logger.debug({ err }, 'the cluster has no uid yet; trying again');
      })
      .finally(() => {
        this.#isProposed = false;
      });
  }
}
