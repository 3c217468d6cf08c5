/**
 * For receipts: the nodes that purges no longer wait for, although they may keep staged events on their disks. The helper opens
 * a session for each Parseable node. A node is given up when its newest session expires or is released, and until it gets a new one.
 */
import { hasFeature } from '../cluster/feature-level.js';
import { REPRESENTED_NODES_KEY } from '../keys.js';
import { Layout, list, object, text, varint } from '../layout.js';
import { REPRESENTED_NODES_MAX } from '../limits.js';
import type {
  CatalogReader,
  CatalogWrite,
  Revision,
  SessionId,
  SessionRecord,
  StreamRecord,
} from '../types.js';

/** A node that has or had a session which covers earlier drains. */
interface RepresentedNode {
  readonly nodeId: string;
  readonly newestSessionId: SessionId;
  /** 0: purges wait for the node. */
  readonly givenUpRevision: Revision;
}

export const REPRESENTED_NODES = new Layout<{ nodes: readonly RepresentedNode[] }>('represented nodes', 1, {
  nodes: list(object({ nodeId: text, newestSessionId: varint, givenUpRevision: varint })),
});

/** Whether a node that is given up now has seen the stream alive. Such nodes choose their prefixes. */
export function mayBeStaged(reader: CatalogReader, { incarnation, prefixReusable }: StreamRecord): boolean {
  return prefixReusable && readNodes(reader).some(({ givenUpRevision }) => incarnation < givenUpRevision);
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
  const nodes = readNodes(reader);
  if (nodes.some((node) => node.nodeId === nodeId && node.newestSessionId > id)) return [];
  const kept = nodes.filter((node) => node.nodeId !== nodeId);
  // A session that is closed as settled leaves nothing behind.
  if (after !== undefined)
    kept.push({ nodeId, newestSessionId: id, givenUpRevision: after.state === 'EXPIRED' ? index : 0 });
  const value = REPRESENTED_NODES.encode({ nodes: kept.slice(-REPRESENTED_NODES_MAX) });
  return [{ key: REPRESENTED_NODES_KEY, value }];
}

function readNodes(reader: CatalogReader): readonly RepresentedNode[] {
  const bytes = reader.get(REPRESENTED_NODES_KEY);
  return bytes === undefined ? [] : REPRESENTED_NODES.decode(bytes).nodes;
}
