/**
 * General facts about the bucket: which Sexton cluster owns it (P9), whether a Parseable deployment uses it, and which
 * nodes that deployment has registered.
 *
 * Parseable's deployment file can contain password hashes, and only one field of it is kept. The entries of the node
 * registry contain a login each, and an audit reads only their names.
 */
import type { DeploymentFormat } from '../bucket-layout/bucket-layout.js';
import { WRITER_LAYOUT } from '../bucket-layout/layouts.js';
import { parseOwnerMarker } from '../objectstore/owner-marker.js';
import { OWNERSHIP_MARKER_KEY } from '../objectstore/reserved-keys.js';
import { SextonError } from '../../shared/errors.js';
import { ListingFailed, type Listed, type Lister } from './lister.js';

const DEPLOYMENT = WRITER_LAYOUT.deployment;

export interface BucketFacts {
  /** Undefined: no deployment, or its file does not contain the id. */
  readonly deploymentId: string | undefined;
  /** A valid deployment file exists. */
  readonly isParseable: boolean;
  /** Parseable keeps its metadata in this bucket, not in a database. Only then does a missing `stream.json` prove anything. */
  readonly hasMetadata: boolean;
  /** The registered node ids. Undefined when no ingest node is registered: then a missing entry proves nothing. */
  readonly registeredNodes: ReadonlySet<string> | undefined;
  /** The streams that Parseable itself is deleting. Undefined: no deployment uses the bucket. */
  readonly deletions: ParseableDeletions | undefined;
  /** An unusual property of the bucket; undefined: none. */
  readonly note: string | undefined;
}

export interface Owners {
  /** Undefined: the caller is no cluster, and reads the bucket of any owner. */
  readonly clusterId: string | undefined;
  /** From `--take-over-bucket-from`. A restored cluster answers calls before its leader has replaced that cluster's marker. */
  readonly takeOverFrom?: string | undefined;
}

/** Rejects with STORAGE_NOT_READY when the bucket belongs to another cluster or cannot be read. */
export async function readBucketFacts(
  lister: Lister,
  owners: Owners,
  description: string,
): Promise<BucketFacts> {
  try {
    if (owners.clusterId !== undefined) await checkOwner(lister, owners, description);
    const deployment = await readDeployment(lister);
    if (!deployment.isParseable)
      return { ...deployment, hasMetadata: false, registeredNodes: undefined, deletions: undefined };
    const registry = await readRegistry(lister);
    return { ...deployment, ...registry, deletions: await ParseableDeletions.read(lister, DEPLOYMENT) };
  } catch (error) {
    if (error instanceof ListingFailed) throw notReady(description, error.message, error);
    throw error;
  }
}

export function notReady(description: string, why: string, cause?: unknown): SextonError {
  return new SextonError('STORAGE_NOT_READY', `${description}: ${why}`, { cause });
}

async function checkOwner(
  lister: Lister,
  { clusterId, takeOverFrom }: Owners,
  description: string,
): Promise<void> {
  const bytes = await lister.get(OWNERSHIP_MARKER_KEY);
  if (bytes === undefined) return;
  const owner = parseOwnerMarker(bytes)?.clusterId;
  if (owner !== undefined && (owner === clusterId || owner === takeOverFrom)) return;
  const whose =
    owner !== undefined ? `belongs to the Sexton cluster '${owner}'` : 'has an owner that cannot be read';
  throw notReady(
    description,
    `the bucket ${whose} (${OWNERSHIP_MARKER_KEY}), but this is cluster '${clusterId}', and its catalog knows nothing about these objects`,
  );
}

async function readDeployment(
  lister: Lister,
): Promise<Pick<BucketFacts, 'deploymentId' | 'isParseable' | 'note'>> {
  const none = { deploymentId: undefined, isParseable: false };
  const bytes = await lister.get(DEPLOYMENT.key);
  if (bytes === undefined)
    return { ...none, note: `no Parseable deployment uses this bucket: it has no ${DEPLOYMENT.key}` };
  const deploymentId = DEPLOYMENT.idOf(bytes);
  if (deploymentId === undefined)
    return { ...none, note: `${DEPLOYMENT.key} is not a valid deployment file of Parseable` };
  return { deploymentId, isParseable: true, note: undefined };
}

async function readRegistry(lister: Lister): Promise<Pick<BucketFacts, 'hasMetadata' | 'registeredNodes'>> {
  const nodes = new Set<string>();
  let hasIngestNode = false;
  let hasMetadata = true;
  for await (const objects of lister.objects(DEPLOYMENT.registryFolder)) {
    for (const { key, current } of objects) {
      if (current && key === DEPLOYMENT.databaseMarkerKey) hasMetadata = false;
      const node = current ? DEPLOYMENT.registeredNode(key) : undefined;
      if (node === undefined) continue;
      nodes.add(node.nodeId);
      hasIngestNode ||= node.ingests;
    }
  }
  return { hasMetadata, registeredNodes: hasIngestNode ? nodes : undefined };
}

/** The markers are kept in memory. A deployment normally has only a few. */
const DELETIONS_MAX = 100_000;

/**
 * Streams that Parseable itself is deleting. It writes a marker before it deletes, and removes it at the end.
 *
 * Such a stream still looks complete for a while. If it were adopted as ACTIVE, the catalog would own a stream that
 * Parseable empties.
 */
class ParseableDeletions {
  /** By key. */
  readonly #markers = new Map<string, Listed>();
  readonly #format: DeploymentFormat;

  private constructor(format: DeploymentFormat) {
    this.#format = format;
  }

  /** Throws ListingFailed, also when there are too many markers. */
  static async read(lister: Lister, format: DeploymentFormat): Promise<ParseableDeletions> {
    const deletions = new ParseableDeletions(format);
    const folder = format.deletionsFolder;
    for await (const objects of lister.objects(folder)) {
      for (const marker of objects) {
        if (marker.current && !marker.key.endsWith('/')) deletions.#markers.set(marker.key, marker);
        if (deletions.#markers.size > DELETIONS_MAX)
          throw new ListingFailed(
            folder,
            `it contains more than ${DELETIONS_MAX} markers of deletions in progress`,
          );
      }
    }
    return deletions;
  }

  markerOf(prefix: string): Listed | undefined {
    return this.#format
      .deletionMarkerKeys(prefix)
      .map((key) => this.#markers.get(key))
      .find((marker) => marker !== undefined);
  }

  /** Names the marker; undefined: Parseable is not deleting the stream with this prefix. */
  noteOn(prefix: string): string | undefined {
    const marker = this.markerOf(prefix)?.key;
    return marker === undefined
      ? undefined
      : `Parseable's own deletion of it is in progress: ${JSON.stringify(marker)}`;
  }
}
