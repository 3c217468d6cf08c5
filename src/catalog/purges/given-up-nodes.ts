/**
 * For receipts: the nodes that purges no longer wait for, although they may keep staged events on their disks. The helper opens
 * a session for each Parseable node. A node is given up when its newest session expires or is released, and until it gets a new one.
 */
import { BinaryReader, BinaryWriter, readVersion } from '../../shared/binary.js';
import { hasFeature } from '../cluster/feature-level.js';
import { readList, writeList } from '../field-codec.js';
import { REPRESENTED_NODES_KEY } from '../keys.js';
import { REPRESENTED_NODES_MAX } from '../limits.js';
import type {
  CatalogReader,
  CatalogWrite,
  Revision,
  SessionId,
  SessionRecord,
  StreamRecord,
} from '../types.js';

const VERSION = 1;

/** A node that has or had a session which covers earlier drains. */
export interface RepresentedNode {
  readonly nodeId: string;
  readonly newestSessionId: SessionId;
  /** 0: purges wait for the node. */
  readonly givenUpRevision: Revision;
}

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
  const writer = new BinaryWriter().u8(VERSION);
  writeList(writer, kept.slice(-REPRESENTED_NODES_MAX), (node) => {
    writer.string(node.nodeId).varint(node.newestSessionId).varint(node.givenUpRevision);
  });
  return [{ key: REPRESENTED_NODES_KEY, value: writer.finish() }];
}

function readNodes(reader: CatalogReader): readonly RepresentedNode[] {
  const bytes = reader.get(REPRESENTED_NODES_KEY);
  return bytes === undefined ? [] : decodeRepresentedNodes(bytes);
}

/** Throws DecodeError. */
export function decodeRepresentedNodes(bytes: Uint8Array): readonly RepresentedNode[] {
  const reader = new BinaryReader(bytes);
  readVersion(reader, VERSION, 'represented nodes');
  const nodes = readList(reader, () => ({
    nodeId: reader.string(),
    newestSessionId: reader.varint(),
    givenUpRevision: reader.varint(),
  }));
  reader.end();
  return nodes;
}
