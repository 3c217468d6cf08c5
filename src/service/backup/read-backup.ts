/** Reads a whole scheduled backup. */
import type { CatalogReader } from '../catalog/types.js';
import { DecodeError } from '../../shared/binary.js';
import type { CatalogRecord } from '../storage/snapshot/chunk.js';
import { decodeBackup } from './backup-file.js';
import type { BackupPlace } from './backup-place.js';
import { BackupVerifier } from './backup-verifier.js';

/** Resolves to its single records, such as the uid. Undefined: the backup is damaged. Rejects if it cannot be read now. */
export async function readBackup(
  place: BackupPlace,
  name: string,
  signal: AbortSignal,
  onRecord?: (record: CatalogRecord) => void,
): Promise<CatalogReader | undefined> {
  const verifier = new BackupVerifier();
  try {
    for await (const records of decodeBackup(place.read(name), name, verifier)) {
      signal.throwIfAborted();
      if (onRecord !== undefined) for (const record of records) onRecord(record);
    }
  } catch (error) {
    if (error instanceof DecodeError && !signal.aborted) return undefined;
    throw error;
  }
  return verifier.catalog;
}
