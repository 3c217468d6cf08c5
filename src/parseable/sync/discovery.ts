/**
 * Makes sure that the helper knows all nodes of a deployment: no purge waits for any other. A query node lists them, from the files
 * that each node leaves in the bucket. The list is read repeatedly, and again before any emptied stream is confirmed.
 *
 * - With `--discover`, the listed nodes are added. One that is no longer listed is kept until an operator releases it, because it may
 *   still be writing. One unreadable row hides no other node.
 * - Without it, the operator has named the nodes, perhaps by other addresses. Only their number is compared then, and only if the
 *   helper's login may read the list. A surplus node gets a session, so that purges still wait for it when it is down.
 */
import { SextonError } from '../../shared/errors.js';
import type { Clock } from '../../shared/clock.js';
import { WakeUp } from '../../shared/condition.js';
import type { Logger } from '../../shared/logger.js';
import { parseNodeUrl } from '../node-address.js';
import {
  excerpt,
  NodeProblem,
  type ListedNode,
  type NodeKind,
  type ParseableNode,
} from '../parseable-node.js';
import { whileAnswering } from './while-answering.js';

/** Types without a kind hold no streams. For an unlisted type it is unknown whether purges must wait for it. */
const KIND_OF_TYPE: ReadonlyMap<string, NodeKind | undefined> = new Map([
  ['ingestor', 'ingest'],
  ['querier', 'query'],
  ['indexer', undefined],
  ['prism', undefined],
]);
const AFTER_FAILURE_MS = 5_000;
const NO_QUERIER_LEFT = 'is released, and no other query node answers. Start one, and name it in --discover';

export interface DiscoveryDeps {
  readonly addsNodes: boolean;
  /** The query node to ask. Undefined: none answers. */
  readonly querier: () => ParseableNode | undefined;
  /** Without the surplus ones. */
  readonly knownNodes: () => readonly {
    readonly url: string;
    readonly kind: NodeKind;
    readonly isReleased: boolean;
  }[];
  readonly clock: Clock;
  readonly logger: Logger;
  readonly intervalMs: number;
  readonly onNode: (url: string, kind: NodeKind) => void;
  readonly onChange: () => void;
}

export class Discovery {
  readonly #deps: DiscoveryDeps;
  readonly #wakeUp: WakeUp;
  /** The listed addresses when their number last matched. The operator may have named these nodes by other addresses. */
  readonly #matched = new Map<NodeKind, ReadonlySet<string>>();
  #error: string | undefined;
  #doubt: string | undefined;
  #hasListed = false;
  #hasTried = false;
  #wantedRevision = 0;
  #listedRevision = 0;

  constructor(deps: DiscoveryDeps) {
    this.#deps = deps;
    this.#wakeUp = new WakeUp(deps.clock);
  }

  /** Why the last listing failed; undefined: it succeeded. */
  get error(): string | undefined {
    return this.isStarting ? 'not asked yet' : this.#error;
  }

  /** Why the helper may not know all nodes, as a sentence for an alarm. */
  get doubt(): string | undefined {
    return this.#doubt;
  }

  /** The helper depends on the list, and its first request has not ended. */
  get isStarting(): boolean {
    return this.#deps.addsNodes && !this.#hasListed && this.#doubt === undefined;
  }

  get hasTried(): boolean {
    return this.#hasTried;
  }

  /** The nodes have been listed since the catalog reached this revision. A node that starts later cannot load what was emptied by then. */
  get listedRevision(): number {
    return this.#listedRevision;
  }

  /** Asks for a listing, because a stream was emptied at this revision. */
  refresh(revision: number): void {
    if (revision <= this.#wantedRevision) return;
    this.#wantedRevision = revision;
    this.#wakeUp.notify();
  }

  /** Runs until `signal` aborts. */
  async run(signal: AbortSignal): Promise<void> {
    const { querier, intervalMs, addsNodes, onChange } = this.#deps;
    try {
      while (!signal.aborted) {
        const revision = this.#wantedRevision;
        const node = querier();
        const isListed = node !== undefined && (await this.#list(node, signal));
        if (isListed || !addsNodes) this.#listedRevision = revision;
        this.#hasTried = true;
        onChange();
        const isSettled = node !== undefined && this.#error === undefined;
        await this.#wakeUp.wait(isSettled ? intervalMs : Math.min(intervalMs, AFTER_FAILURE_MS), signal);
      }
    } catch (error) {
      if (!signal.aborted) throw error;
    }
  }

  /** False: the node has given no list. */
  async #list(node: ParseableNode, signal: AbortSignal): Promise<boolean> {
    const { clock, logger, addsNodes } = this.#deps;
    try {
      await node.identify(signal);
      const rows = await whileAnswering({ node, clock }, signal, (limited) => node.listNodes(limited));
      const problems = addsNodes
        ? rows.map((row) => this.#take(row))
        : (['ingest', 'query'] as const).map((kind) => this.#compare(rows, kind));
      this.#hasListed = true;
      this.#setProblem(
        node,
        problems.find((problem) => problem !== undefined),
      );
      return true;
    } catch (error) {
      if (signal.aborted || !(error instanceof NodeProblem)) throw error;
      if (!addsNodes) logger.debug({ node: node.url, problem: error.message }, 'cannot count the nodes');
      else if (this.#deps.knownNodes().some(({ url, isReleased }) => isReleased && url === node.url))
        this.#setProblem(node, NO_QUERIER_LEFT);
      // A query node that is away delays no drain. The confirmations wait for the next list.
      else if (this.#hasListed && error.isTemporary) this.#error = error.message;
      else this.#setProblem(node, error.message);
      return false;
    }
  }

  #setProblem({ url }: ParseableNode, problem: string | undefined): void {
    if (problem !== undefined && problem !== this.#error)
      this.#deps.logger.warn({ node: url, problem }, 'cannot list the nodes');
    this.#error = problem;
    this.#doubt =
      problem && `purges wait, because the helper may not know all of Parseable's nodes: ${url}: ${problem}`;
  }

  /** Returns a problem if more nodes of this kind are running than the helper has. */
  #compare(rows: readonly ListedNode[], kind: NodeKind): string | undefined {
    const reachable = rows.filter(({ isReachable }) => isReachable);
    const ofOtherKinds = new Set(reachable.filter(({ type }) => KIND_OF_TYPE.get(type) !== kind).map(urlOf));
    // Parseable keeps the old row of a node that has changed its kind, and the list does not show which row is true.
    const running = new Map(
      reachable.filter((row) => !ofOtherKinds.has(urlOf(row))).map((row) => [urlOf(row), row]),
    );
    const known = this.#deps
      .knownNodes()
      .filter(({ url, isReleased }) => !ofOtherKinds.has(url) && (!isReleased || running.has(url)))
      .filter((node) => node.kind === kind);
    const excess = running.size - known.length;
    if (excess === 0) this.#matched.set(kind, new Set(running.keys()));
    if (excess <= 0) return undefined;
    const unnamed = [...running.values()].filter((row) => known.every(({ url }) => url !== urlOf(row)));
    const added = unnamed.filter((row) => this.#matched.get(kind)?.has(urlOf(row)) !== true);
    const surplus = added.length >= excess ? added : unnamed;
    const unusable = surplus.map((row) => this.#take(row)).find((problem) => problem !== undefined);
    if (unusable !== undefined) return unusable;
    const others = surplus.map(urlOf);
    return `reaches more ${kind} nodes (${running.size}) than the helper has (${known.length}), among them ${excerpt(others.join(', '))}. Restart the helper with all nodes, or with --discover`;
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

function urlOf({ address }: ListedNode): string {
  return address.replace(/\/$/, '');
}
