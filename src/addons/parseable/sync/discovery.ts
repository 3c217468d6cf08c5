/**
 * Makes sure that the helper knows all nodes of a deployment: no purge waits for any other. A query node lists them, from the files
 * that each node leaves in the bucket. The list is read repeatedly, and again before any emptied stream is confirmed.
 *
 * - With `--discover`, the listed nodes are added. One that is no longer listed is kept until an operator releases it: Parseable omits
 *   a file that it cannot read, and removes any node on request that it cannot reach at that moment. After both, the helper forgets it.
 * - Without it, the operator has named the nodes, perhaps by other addresses. Only their number is compared then, and only if the
 *   helper's login may read the list. A surplus node gets a session, so that purges still wait for it when it is down. That session
 *   ends when the flags have the node: see alias-sessions.ts.
 */
import type { NodeProblems } from '../../../client/index.js';
import type { Clock } from '../../../shared/clock.js';
import { WakeUp } from '../../../shared/condition.js';
import type { Logger } from '../../../shared/logger.js';
import { excerpt, NodeProblem, type ParseableNode } from '../parseable-node.js';
import { LISTED_KINDS, type ListedKind, type NamedNode, NodeList, type NodeRow } from './node-list.js';
import { NODES_MAX } from './options.js';
import { whileAnswering } from './while-answering.js';

const AFTER_FAILURE_MS = 5_000;
/** The list also fails for a moment whenever a node shuts down. */
const ALARM_AFTER_MS = 30_000;
const NO_QUERIER_ADVICE =
  "Start that node, or put another query node into --discover and into the gateway's --query. " +
  'To purge without a query node, see docs/parseable/helper.md#the-helper-must-know-all-nodes';
const NO_QUERIER_LEFT = `is released, and no other query node answers. ${NO_QUERIER_ADVICE}`;
/** The operator must remove a file: Parseable's own call refuses to remove a node while anything answers at its address. */
const ROW_FILES = "the bucket's .parseable/ingestor.*.json or .parseable/querier.*.json";
const SUSPECTS_MAX = 3;
const ENDPOINT_SETTING = { ingest: 'P_INGESTOR_ENDPOINT', query: 'P_QUERIER_ENDPOINT' } as const;

export interface DiscoveryDeps {
  readonly addsNodes: boolean;
  /** The query node to ask. Undefined: none answers. */
  readonly querier: () => ParseableNode | undefined;
  readonly areQueriersReleased: () => boolean;
  /** The known addresses at which the helper finds no working node. */
  readonly unusableUrls: () => readonly string[];
  readonly namedNodes: () => readonly NamedNode[];
  /** Like {@link namedNodes}, but a released node that answers now does not count as released. */
  readonly askNamedNodes: (signal: AbortSignal) => Promise<readonly NamedNode[]>;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly intervalMs: number;
  /** False: the helper has no room for another node. */
  readonly onNode: (row: NodeRow) => boolean;
  readonly onList: (list: NodeList) => void;
  /** See `AliasSessions.retire`. */
  readonly retireAliases: (list: NodeList | undefined, signal: AbortSignal) => Promise<boolean>;
  readonly onChange: () => void;
}

export class Discovery {
  readonly #deps: DiscoveryDeps;
  readonly #wakeUp: WakeUp;
  /** The listed addresses when their number last matched. The operator may have named these nodes by other addresses. */
  readonly #matched = new Map<ListedKind, ReadonlySet<string>>();
  #error: string | undefined;
  #doubt: NodeProblems | undefined;
  #failingSinceMs: number | undefined;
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

  /** Why the helper may not know all nodes. */
  get doubt(): NodeProblems | undefined {
    return this.#doubt;
  }

  /** The helper depends on the list, and its first request has not ended. */
  get isStarting(): boolean {
    return this.#deps.addsNodes && !this.#hasListed && this.#doubt === undefined;
  }

  get hasListed(): boolean {
    return this.#hasListed;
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
    const { querier, intervalMs, addsNodes, onChange, retireAliases } = this.#deps;
    try {
      while (!signal.aborted) {
        const revision = this.#wantedRevision;
        const node = querier();
        const list = node && (await this.#list(node, signal));
        const trustsFlags = !addsNodes && (node === undefined || this.#error === undefined);
        if (list !== undefined || trustsFlags) this.#listedRevision = revision;
        this.#hasTried = true;
        onChange();
        const needsList = await retireAliases(this.#error === undefined ? list : undefined, signal);
        const isSettled = node !== undefined && this.#error === undefined && !needsList;
        await this.#wakeUp.wait(isSettled ? intervalMs : Math.min(intervalMs, AFTER_FAILURE_MS), signal);
      }
    } catch (error) {
      if (!signal.aborted) throw error;
    }
  }

  /** Undefined: the node has given no list. */
  async #list(node: ParseableNode, signal: AbortSignal): Promise<NodeList | undefined> {
    const { clock, addsNodes, namedNodes, askNamedNodes, onList } = this.#deps;
    let hasAnswered = false;
    try {
      await node.identify(signal);
      hasAnswered = true;
      const rows = await whileAnswering({ node, clock }, signal, (limited) => node.listNodes(limited));
      const known = new NodeList(rows, node.url, namedNodes());
      // The query node may reach a released node that is back before the helper does.
      const hasExcess = !addsNodes && LISTED_KINDS.some((kind) => known.excess(kind) > 0);
      const list = hasExcess ? new NodeList(rows, node.url, await askNamedNodes(signal)) : known;
      const problems = addsNodes
        ? [list.problem, this.#take(list.rows), list.hiddenNode && hiddenNodeText(list.hiddenNode)]
        : LISTED_KINDS.map((kind) => this.#compare(list, kind));
      onList(list);
      this.#hasListed = true;
      this.#failingSinceMs = undefined;
      this.#setProblem(
        node,
        problems.find((problem) => problem !== undefined),
      );
      return list;
    } catch (error) {
      if (signal.aborted || !(error instanceof NodeProblem)) throw error;
      if (hasAnswered && !error.isTemporary && error.fault !== 'REFUSES_HELPER')
        this.#listFailed(node, error);
      else if (hasAnswered && error.isTemporary && !addsNodes) this.#error = error.message;
      else this.#nodeFailed(node, error);
      return undefined;
    }
  }

  #listFailed(node: ParseableNode, { message }: NodeProblem): void {
    const nowMs = this.#deps.clock.monotonicMs();
    this.#failingSinceMs ??= nowMs;
    const isQuiet = nowMs < this.#failingSinceMs + ALARM_AFTER_MS && this.#doubt?.nodeProblem === undefined;
    this.#setProblem(node, `${message}. ${failedListAdvice(message, this.#deps.unusableUrls())}`);
    if (isQuiet) this.#doubt = { objection: this.#doubt?.objection };
  }

  #nodeFailed(node: ParseableNode, { message, isTemporary }: NodeProblem): void {
    const { logger, addsNodes, areQueriersReleased } = this.#deps;
    if (!addsNodes) {
      logger.debug({ node: node.url, problem: message }, 'cannot count the nodes');
      if (this.#doubt === undefined) this.#error = undefined;
    } else if (areQueriersReleased()) this.#setProblem(node, NO_QUERIER_LEFT);
    // A query node that is away delays no drain. The confirmations wait for the next list.
    else if (this.#hasListed && isTemporary) this.#error = message;
    else this.#setProblem(node, isTemporary ? `${message}. ${NO_QUERIER_ADVICE}` : message);
  }

  #setProblem({ url }: ParseableNode, problem: string | undefined): void {
    if (problem !== undefined && problem !== this.#error)
      this.#deps.logger.warn({ node: url, problem }, 'cannot list the nodes');
    this.#error = problem;
    const text = `purges wait, because the helper may not know all of Parseable's nodes: ${url}: ${problem}`;
    this.#doubt = problem === undefined ? undefined : { nodeProblem: text, objection: text };
  }

  /** Returns a problem if more nodes of this kind are running than the helper has. */
  #compare(list: NodeList, kind: ListedKind): string | undefined {
    const unnamed = list.unnamed(kind);
    const excess = list.excess(kind);
    if (excess === 0) this.#matched.set(kind, new Set(unnamed.map(({ url }) => url)));
    if (excess <= 0) return undefined;
    const added = unnamed.filter(({ url }) => this.#matched.get(kind)?.has(url) !== true);
    const surplus = added.length >= excess ? added : unnamed;
    const urls = excerpt(surplus.map(({ url }) => url).join(', '));
    const ifTakenOver = list.unlisted(kind).some(({ isReleased }) => isReleased)
      ? `. If another program has taken over a released node's address, remove the file with that address from ${ROW_FILES} instead`
      : '';
    return (
      this.#take(surplus) ??
      `reaches ${excess} more ${kind} ${excess === 1 ? 'node' : 'nodes'} than the helper has; look at ${urls}. Restart the helper with all nodes, or with --discover${ifTakenOver}`
    );
  }

  /** Returns a problem if the nodes do not fit. */
  #take(rows: readonly NodeRow[]): string | undefined {
    const allFit = rows.every((row) => row.isLocal || this.#deps.onNode(row));
    return allFit ? undefined : `has listed more than ${NODES_MAX} nodes since the helper started`;
  }
}

function failedListAdvice(problem: string, suspects: readonly string[]): string {
  if (problem.includes('ObjectStorageError')) return "Check the object store, and that node's access to it";
  const guess = suspects.length === 0 ? '' : `; it may be ${suspects.slice(0, SUSPECTS_MAX).join(' or ')}`;
  return (
    `Another program, such as a proxy, may answer at the address of a former node${guess}. ` +
    `In ${ROW_FILES}, find the file whose domain_name is no longer one of your nodes, and remove it`
  );
}

function hiddenNodeText({ url, kind }: NodeRow): string {
  return (
    `lists one of its ${kind} nodes as ${url}, which does not say where that node is. Set ${ENDPOINT_SETTING[kind]} on every such ` +
    `node and restart it, or name them all in --${kind}-node. If there is no such node any more, remove the file with that address from ${ROW_FILES}`
  );
}
