/** The helper's settings, with their limits and defaults. */
import { invalidArgument } from '../../../shared/errors.js';
import type { ComparisonSettings } from '../compare/catalog-comparison.js';
import { parseNodeUrl } from '../node-address.js';
import type { Credentials } from '../parseable-node.js';

export interface ParseableSyncSettings {
  /** URLs of ingest nodes. */
  readonly ingestNodes: readonly string[];
  /** URLs of query nodes. */
  readonly queryNodes: readonly string[];
  /** URLs of standalone nodes: Parseable as one process. */
  readonly standaloneNodes: readonly string[];
  /** A query node that lists all others; undefined: only the nodes named here. */
  readonly discover: string | undefined;
  readonly credentials: Credentials;
  readonly deploymentId: string | undefined;
  /** Pairs of names for one store: see store-check.ts. */
  readonly sameStores?: readonly string[];
  /** In a deployment with tenants: the tenant of the credentials, '' for the default one. Undefined: not known. */
  readonly tenant?: string | undefined;
  /**
   * From an event to the end of the last try of its upload. 1 s to 1 h. A Parseable node flushes once a minute and
   * uploads each half minute, and its object store client retries for three minutes: 270 s unless configured otherwise.
   */
  readonly uploadDeadlineMs: number;
  /** 100 ms to 1 minute. */
  readonly callTimeoutMs: number;
  /** Absent: the streams of the nodes are not compared with the catalog. */
  readonly comparison?: ComparisonSettings;
}

export const NODES_MAX = 1_000;

/**
 * Streams that may wait for one node. Beyond this limit its reported revision stops, and the catalog is listed again
 * later.
 */
export const TOMBSTONES_MAX = 10_000;

/**
 * The longest pause between two lists of the nodes, and between two tries of a node that is down. The gateway sends nothing to a
 * released node until one of them has found it. Much shorter pauses would keep a stopping node's connections busy, and delay its stop.
 */
export const DISCOVERY_INTERVAL_MS = 20_000;

/** Returns the settings with normalised URLs. Throws INVALID_ARGUMENT that names the flag. */
export function resolveSettings(settings: ParseableSyncSettings): ParseableSyncSettings {
  const ingestNodes = urls(settings.ingestNodes, '--ingest-node');
  const queryNodes = urls(settings.queryNodes, '--query-node');
  const standaloneNodes = urls(settings.standaloneNodes, '--standalone-node');
  const all = [...ingestNodes, ...queryNodes, ...standaloneNodes];
  if (all.length === 0 && settings.discover === undefined) {
    const text = 'names no node; name at least one, or set --discover or --standalone-node';
    throw invalidArgument('--ingest-node', text);
  }
  if (all.length > NODES_MAX) throw invalidArgument('--ingest-node', `names more than ${NODES_MAX} nodes`);
  for (const [flag, nodes] of [
    ['--query-node', queryNodes],
    ['--standalone-node', standaloneNodes],
  ] as const) {
    const twice = nodes.find((node) => all.filter((other) => other === node).length > 1);
    if (twice !== undefined) throw invalidArgument(flag, `names ${twice}, which another flag names too`);
  }
  const discover =
    settings.discover === undefined ? undefined : parseNodeUrl(settings.discover, '--discover');
  return { ...settings, ingestNodes, queryNodes, standaloneNodes, discover };
}

function urls(texts: readonly string[], field: string): readonly string[] {
  return [...new Set(texts.map((text) => parseNodeUrl(text, field)))];
}
