/**
 * Metadata of ingest nodes that are gone. A node counts as gone if it is missing in the deployment's registry, from
 * which an operator removes it, and the registry contains other ingest nodes. This proves nothing about the data that
 * the node wrote. Queries still find that data by the metadata. It is therefore reported, but is never residue.
 */
import { WRITER_LAYOUT } from '../bucket-layout/layouts.js';
import type { StreamRecord } from '../catalog/types.js';
import type { BucketFacts } from './bucket-facts.js';
import type { Contents } from './contents.js';
import type { Finding } from './findings.js';
import { finding, type Ages } from './judgement.js';
import { Tally } from './tally.js';

export function goneNodes(
  contents: Contents,
  stream: StreamRecord | undefined,
  { registeredNodes }: BucketFacts,
  ages: Ages,
): Finding[] {
  if (registeredNodes === undefined) return [];
  const gone = [...contents.metadataNodes].filter((nodeId) => !registeredNodes.has(nodeId));
  if (gone.length === 0) return [];
  const tally = new Tally();
  for (const nodeId of gone) tally.writer(nodeId);
  const obstacle = 'never removed automatically';
  const note = `${gone.length} nodes with metadata here are not registered in ${WRITER_LAYOUT.deployment.registryFolder}; queries still need the metadata for the data of these nodes`;
  return [finding('GONE_NODE_METADATA', contents.prefix, tally.totals(), ages, { stream, obstacle, note })];
}
