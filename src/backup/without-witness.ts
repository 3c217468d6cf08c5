/**
 * Below the level of generations, and until the first generation file, a new leader reads the latest backup instead. This misses a second
 * rollback, and a catalog that has passed the revision of the backup again.
 */
import { readClusterUid } from '../catalog/cluster/identity.js';
import { errorText } from '../shared/error-text.js';
import { isUnrecoverable } from '../shared/fatal.js';
import { decodeBackup, readBackupHeader } from './backup-file.js';
import { KEEP_SUFFIX, scheduledBackupsOf } from './backup-names.js';
import type { BackupPlace } from './backup-place.js';
import { BackupVerifier } from './backup-verifier.js';

/** Returns the latest backup if it is newer than the catalog and has not been reported yet. Rejects if it cannot be read. */
export async function newerWithoutWitness(
  place: BackupPlace,
  names: readonly string[],
  catalog: { readonly clusterId: string; readonly uid: string; readonly revision: number },
): Promise<readonly string[]> {
  const name = scheduledBackupsOf(catalog.clusterId, names).toSorted().at(-1);
  if (name === undefined || names.includes(name + KEEP_SUFFIX)) return [];
  try {
    if ((await readBackupHeader(place.read(name))).revision <= catalog.revision) return [];
    const verifier = new BackupVerifier({ mayBeNewer: true });
    for await (const _records of decodeBackup(place.read(name), name, verifier));
    return readClusterUid(verifier.catalog) === catalog.uid ? [name] : [];
  } catch (cause) {
    if (isUnrecoverable(cause)) throw cause;
    throw new Error(`${name} cannot be read: ${errorText(cause)}`, { cause });
  }
}
