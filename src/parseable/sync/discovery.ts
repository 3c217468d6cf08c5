/**
 * Finds the nodes of a deployment. A query node lists them, from the files that each node leaves in the bucket. The
 * list is read repeatedly, because nodes can be added while the helper runs.
 *
 * - A node that is no longer listed is kept, because it may still be writing. An operator releases it, or leaves it
 *   out at the next start.
 * - One unreadable row hides no other node, and is reported: no purge waits for a node that the helper does not
 *   know.
 */
import { SextonError } from '../../shared/errors.js';
import { type Clock, sleep } from '../../shared/clock.js';
import type { Logger } from '../../shared/logger.js';
import { parseNodeUrl } from '../node-address.js';
import {
  excerpt,
  NodeProblem,
  type ListedNode,
  type NodeKind,
  type ParseableNode,
} from '../parseable-node.js';

/** Types without a kind hold no streams. For an unlisted type it is unknown whether purges must wait for it. */
const KIND_OF_TYPE: ReadonlyMap<string, NodeKind | undefined> = new Map([
  ['ingestor', 'ingest'],
  ['querier', 'query'],
  ['indexer', undefined],
  ['prism', undefined],
]);
const AFTER_FAILURE_MS = 5_000;

export interface DiscoveryDeps {
  readonly querier: ParseableNode;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly intervalMs: number;
  readonly onNode: (url: string, kind: NodeKind) => void;
}

export class Discovery {
  readonly #deps: DiscoveryDeps;
  #error: string | undefined = 'not asked yet';

  constructor(deps: DiscoveryDeps) {
    this.#deps = deps;
  }

  /** Why the last listing failed; undefined: it succeeded. */
  get error(): string | undefined {
    return this.#error;
  }

  /** Runs until `signal` aborts. */
  async run(signal: AbortSignal): Promise<void> {
    const { querier, clock, intervalMs } = this.#deps;
    try {
      while (!signal.aborted) {
        try {
          await querier.identify(signal);
          const problems = (await querier.listNodes(signal)).map((listed) => this.#take(listed));
          this.#logProblem(problems.find((problem) => problem !== undefined));
        } catch (error) {
          if (signal.aborted || !(error instanceof NodeProblem)) throw error;
          this.#logProblem(error.message);
        }
        const waitMs = this.#error === undefined ? intervalMs : Math.min(intervalMs, AFTER_FAILURE_MS);
        await sleep(clock, waitMs, signal);
      }
    } catch (error) {
      if (!signal.aborted) throw error;
    } finally {
      querier.close();
    }
  }

  #logProblem(problem: string | undefined): void {
    const { querier, logger } = this.#deps;
    if (problem !== undefined && problem !== this.#error) {
      logger.warn({ node: querier.url, problem }, 'cannot list the nodes');
    }
    this.#error = problem;
  }

  /** Returns what is wrong with this row, if anything. */
  #take({ address, type }: ListedNode): string | undefined {
    if (address === '' || type === '') return 'lists a node without an address or a type';
    const kind = KIND_OF_TYPE.get(type);
    if (kind === undefined) {
      return KIND_OF_TYPE.has(type)
        ? undefined
        : `lists a node of the type ${excerpt(type)}, which this version does not know`;
    }
    try {
      this.#deps.onNode(parseNodeUrl(address, type), kind);
      return undefined;
    } catch (error) {
      if (!(error instanceof SextonError)) throw error;
      return `lists a node with an unusable address: ${error.rawMessage}`;
    }
  }
}
