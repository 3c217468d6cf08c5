/**
 * Removes a stopped node from Parseable's own list of nodes. As long as Parseable lists an address, it sends its login and its requests
 * to whatever answers there later.
 */
import { systemClock } from '../../shared/clock.js';
import { SECOND_MS } from '../../shared/time-units.js';
import { HttpCaller } from './http-call.js';
import { isSameNodeUrl } from './node-address.js';
import { type Credentials, type ListedNode, NodeProblem, ParseableNode } from './parseable-node.js';

const CALL_TIMEOUT_MS = 45 * SECOND_MS;
/** Each request removes one file, and an address has one for every disk that was started under it. */
const REMOVALS_MAX = 100;

/** Every method rejects with {@link NodeProblem}. */
export class NodeRegistry {
  readonly #node: ParseableNode;

  constructor(queryUrl: string, credentials: Credentials, ca: string | undefined) {
    const settings = { credentials, callTimeoutMs: CALL_TIMEOUT_MS, deploymentId: undefined };
    this.#node = new ParseableNode(queryUrl, 'query', settings, new HttpCaller({ clock: systemClock, ca }));
  }

  get url(): string {
    return this.#node.url;
  }

  async list(signal: AbortSignal): Promise<readonly ListedNode[]> {
    await this.#node.identify(signal);
    return this.#node.listNodes(signal);
  }

  /** `listed`: from {@link list}. Resolves to the list that is left. */
  async remove(
    url: string,
    listed: readonly ListedNode[],
    signal: AbortSignal,
  ): Promise<readonly ListedNode[]> {
    let rows = listed;
    for (let removals = 0; removals < REMOVALS_MAX; removals++) {
      const row = rows.find(({ address }) => isSameNodeUrl(address, url));
      if (row === undefined) return rows;
      await this.#node.unregister(row.address, signal);
      rows = await this.#node.listNodes(signal);
    }
    throw new NodeProblem(`still lists the node after ${REMOVALS_MAX} removals`);
  }

  close(): void {
    this.#node.close();
  }
}
