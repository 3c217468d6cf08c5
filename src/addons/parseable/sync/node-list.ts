/**
 * Compares Parseable's list of nodes with the nodes that the operator has named. Pure.
 *
 * A row has no id, only the address that the node has chosen for itself. The operator may know the same node by another address,
 * so rows and names that do not match can only be counted.
 */
import { SextonError } from '../../../shared/errors.js';
import { isLoopbackUrl, isWildcardUrl, parseNodeUrl } from '../node-address.js';
import { excerpt, type ListedNode, type NodeKind } from '../parseable-node.js';

export const LISTED_KINDS = ['ingest', 'query'] as const;
export type ListedKind = (typeof LISTED_KINDS)[number];

/** Types without a kind hold no streams. For an unlisted type it is unknown whether purges must wait for it. */
const KIND_OF_TYPE: ReadonlyMap<string, ListedKind | undefined> = new Map([
  ['ingestor', 'ingest'],
  ['querier', 'query'],
  ['indexer', undefined],
  ['prism', undefined],
]);

export interface NodeRow {
  readonly url: string;
  readonly kind: ListedKind;
  /** The query node has just reached something at this address. */
  readonly isRunning: boolean;
  /** The address means "this machine". From the helper it would lead to another program, which must not get the login. */
  readonly isLocal: boolean;
}

export interface NamedNode {
  readonly url: string;
  readonly kind: NodeKind;
  readonly isReleased: boolean;
}

export class NodeList {
  /** One for each address and kind. */
  readonly rows: readonly NodeRow[];
  /** What is wrong with the first row that cannot be read. It hides no other node. */
  readonly problem: string | undefined;
  readonly #named: readonly NamedNode[];

  /** `sourceUrl`: the query node that gave the list. */
  constructor(listed: readonly ListedNode[], sourceUrl: string, named: readonly NamedNode[]) {
    const read = listed.map((row) => readRow(row, sourceUrl));
    const rows = read.filter((row) => typeof row === 'object');
    this.rows = [...new Map(rows.map((row) => [`${row.kind} ${row.url}`, row])).values()];
    this.problem = read.find((row) => typeof row === 'string');
    this.#named = named;
  }

  has(url: string): boolean {
    return this.rows.some((row) => row.url === url);
  }

  /** The named nodes that Parseable lists under another address, or not at all. */
  unlisted(kind: ListedKind): readonly NamedNode[] {
    return this.#named.filter((node) => node.kind === kind && !this.has(node.url));
  }

  /** The running nodes whose listed address the operator has not named. */
  unnamed(kind: ListedKind): readonly NodeRow[] {
    return this.#unnamedRows(kind).filter((row) => row.isRunning && !this.#hasTwoKinds(row));
  }

  /** How many more nodes run under other addresses than the operator has named and not released. */
  excess(kind: ListedKind): number {
    return this.unnamed(kind).length - this.unlisted(kind).filter(({ isReleased }) => !isReleased).length;
  }

  /** Whether {@link unnamed} has exactly one row for each such node. Several nodes can share a local address. */
  isCountable(kind: ListedKind): boolean {
    return this.#unnamedRows(kind).every((row) => !row.isLocal && !this.#hasTwoKinds(row));
  }

  /** A row with a local address, for which no named node can stand. */
  get hiddenNode(): NodeRow | undefined {
    return LISTED_KINDS.flatMap((kind) =>
      this.#unnamedRows(kind)
        .filter(({ isLocal }) => isLocal)
        .slice(this.unlisted(kind).length),
    )[0];
  }

  /** Parseable keeps one row for all query nodes with the same local address, so there may be more than it shows. */
  get mayHideQueryNodes(): boolean {
    return this.rows.some(({ kind, isLocal }) => kind === 'query' && isLocal);
  }

  #unnamedRows(kind: ListedKind): readonly NodeRow[] {
    return this.rows.filter((row) => row.kind === kind && this.#named.every(({ url }) => url !== row.url));
  }

  /** Parseable keeps the old row of a node that has changed its kind, and the list does not show which row is true. */
  #hasTwoKinds({ url, kind }: NodeRow): boolean {
    return this.rows.some((row) => row.url === url && row.kind !== kind);
  }
}

/** A string: what is wrong with the row. Undefined: the node holds no streams. */
function readRow(
  { address, type, isReachable }: ListedNode,
  sourceUrl: string,
): NodeRow | string | undefined {
  if (address === '' || type === '') return 'lists a node without an address or a type';
  if (!KIND_OF_TYPE.has(type))
    return `lists a node of the type ${excerpt(type)}, which this version does not know`;
  const kind = KIND_OF_TYPE.get(type);
  if (kind === undefined) return undefined;
  try {
    const url = parseNodeUrl(address, type);
    const isLocal = isWildcardUrl(url) || (isLoopbackUrl(url) && !isLoopbackUrl(sourceUrl));
    return { url, kind, isRunning: isReachable, isLocal };
  } catch (error) {
    if (!(error instanceof SextonError)) throw error;
    return `lists a node with an unusable address: ${error.rawMessage}`;
  }
}
