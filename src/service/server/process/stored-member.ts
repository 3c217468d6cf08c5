/**
 * `--prefer-stored-id`: a data directory that has been used decides which member a node runs. A pod gets its id from the values of a
 * chart, which a rollback can take back. Peers still check the id of the directory (S6).
 */
import type { NodeSettings } from '../../node/api/options.js';
import { memberOf } from '../../node/membership/identity.js';
import { Membership } from '../../raft/membership.js';
import { checkOwnership, isUsed, readIdentity } from '../../storage/files/identity-file.js';
import { LocalDurableFiles } from '../../storage/files/local-durable-files.js';
import type { NodeStorage } from '../../storage/node-storage.js';

const READ_BYTES_MAX = 1024 * 1024;

/** Call {@link checkStoredAddress} before the node takes part with these settings. */
export async function withStoredMember(node: NodeSettings, directory: string): Promise<NodeSettings> {
  const owner = { directory, memberId: node.memberId };
  // If the file cannot be read, opening the directory reports why.
  const stored = await readIdentity(new LocalDurableFiles(directory), owner).catch(() => undefined);
  if (stored?.clusterId !== node.clusterId || stored.memberId === node.memberId || !isUsed(stored))
    return node;
  const { memberId } = stored;
  return { ...node, memberId, join: !node.initialMembers.some(({ id }) => id === memberId) };
}

/**
 * Throws FatalError WRONG_DATA_DIRECTORY unless the directory's member has this node's address. A swapped or cloned volume has a valid
 * directory id, so no peer would refuse it.
 */
export function checkStoredAddress(storage: NodeStorage, configured: NodeSettings, directory: string): void {
  const { memberId } = storage.identity;
  if (memberId === configured.memberId) return;
  const { current } = Membership.recover(storage.log, storage.snapshotMeta.configuration, READ_BYTES_MAX);
  const member = configured.initialMembers.find(({ id }) => id === memberId) ?? memberOf(current, memberId);
  if (member?.address !== configured.address)
    checkOwnership({ ...storage.membership, ...storage.identity }, { ...configured, directory });
}
