/** The first digest for the monitors, after a start or a snapshot. */
import { readFeatureLevel } from '../../catalog/cluster/feature-level.js';
import type { StateDigest } from '../../catalog/digest.js';
import { readDigest } from '../../catalog/queries.js';
import type { NodeStorage } from '../../storage/node-storage.js';

/** The digest of the stored state, with its index (S7). Index 0 is never compared: see `restartsDigest`. */
export function stateDigest(storage: Pick<NodeStorage, 'appliedIndex' | 'catalog'>): StateDigest {
  const index = readFeatureLevel(storage.catalog) === undefined ? 0 : storage.appliedIndex;
  return { index, digest: readDigest(storage.catalog) };
}
