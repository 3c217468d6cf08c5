/**
 * The nodes that purges no longer wait for, although they may keep data on their disks. The helper opens a session for each Parseable
 * node. A node is given up when it is released, and until it gets a new session. Receipts and a starting helper need to know them.
 */
import { hasFeature } from '../cluster/feature-level.js';
import { REPRESENTED_NODES_KEY } from '../keys.js';
import { added, Layout, list, object, optional, text, varint } from '../layout.js';
import { REPRESENTED_NODES_MAX } from '../limits.js';
import type {
  CatalogReader,
  CatalogWrite,
  Revision,
  SessionId,
  SessionRecord,
  StreamRecord,
} from '../types.js';

/** A node that keeps no data counts as given up at this revision, so that no receipt mentions it. */
export const BEFORE_ALL_STREAMS: Revision = 1;

/** A node that has or had a session which covers earlier drains. */
interface RepresentedNode {
  readonly nodeId: string;
  readonly newestSessionId: SessionId;
  /** 0: purges wait for the node. */
  readonly givenUpRevision: Revision;
}

interface RepresentedNodes {
  readonly nodes: readonly RepresentedNode[];
  /** Those of the nodes that accept no events. Absent: none. */
  readonly queryNodeIds?: readonly string[] | undefined;
}

export const REPRESENTED_NODES = new Layout<RepresentedNodes>('represented nodes', 1, {
  nodes: list(object({ nodeId: text, newestSessionId: varint, givenUpRevision: varint })),
  queryNodeIds: added(2, optional(list(text))),
});

export function givenUpNodeIds(reader: CatalogReader): readonly string[] {
  return readNodes(reader).nodes.flatMap(({ nodeId, givenUpRevision }) =>
    givenUpRevision > 0 ? nodeId : [],
  );
}

export function readQueryNodes(reader: CatalogReader): readonly RepresentedNode[] {
  const { nodes, queryNodeIds = [] } = readNodes(reader);
  return nodes.filter(({ nodeId }) => queryNodeIds.includes(nodeId));
}

export function mayBeStaged(reader: CatalogReader, stream: StreamRecord): boolean {
  return isKnownToGivenUp(reader, stream, { isQueryNode: false });
}

export function mayBeInHotTier(reader: CatalogReader, stream: StreamRecord): boolean {
  return isKnownToGivenUp(reader, stream, { isQueryNode: true });
}

/** Whether a node that is given up now has seen the stream alive. Such nodes choose their prefixes. */
function isKnownToGivenUp(
  reader: CatalogReader,
  { incarnation, prefixReusable }: StreamRecord,
  { isQueryNode }: { readonly isQueryNode: boolean },
): boolean {
  if (!prefixReusable) return false;
  const { nodes, queryNodeIds = [] } = readNodes(reader);
  return nodes.some(
    ({ nodeId, givenUpRevision }) =>
      incarnation < givenUpRevision && queryNodeIds.includes(nodeId) === isQueryNode,
  );
}

/** `before` undefined: the session opens. `after` undefined: it is gone. */
export function representedNodeWrites(
  reader: CatalogReader,
  before: SessionRecord | undefined,
  after: SessionRecord | undefined,
  index: Revision,
): readonly CatalogWrite[] {
  const session = after ?? before;
  if (session?.openedRevision !== 0 || before?.state === 'EXPIRED' || !hasFeature(reader, 'amendReceipt'))
    return [];
  const { id, nodeId } = session;
  const { nodes, queryNodeIds = [] } = readNodes(reader);
  if (nodes.some((node) => node.nodeId === nodeId && node.newestSessionId > id)) return [];
  const kept = nodes.filter((node) => node.nodeId !== nodeId);
  // A session that is closed as settled leaves nothing behind.
  if (after !== undefined)
    kept.push({ nodeId, newestSessionId: id, givenUpRevision: after.state === 'EXPIRED' ? index : 0 });
  const newest = kept.slice(-REPRESENTED_NODES_MAX);
  const ofQueries = newest
    .map((node) => node.nodeId)
    .filter((each) => (each === nodeId ? session.nodeKind === 'QUERY' : queryNodeIds.includes(each)));
  const value = REPRESENTED_NODES.encode({
    nodes: newest,
    queryNodeIds: ofQueries.length > 0 ? ofQueries : undefined,
  });
  return [{ key: REPRESENTED_NODES_KEY, value }];
}

function readNodes(reader: CatalogReader): RepresentedNodes {
  const bytes = reader.get(REPRESENTED_NODES_KEY);
  return bytes === undefined ? { nodes: [] } : REPRESENTED_NODES.decode(bytes);
}
