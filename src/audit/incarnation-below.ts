/**
 * Determines for the audit to which incarnation the metadata below a purged prefix belongs (P12). Sweeps use the same rules
 * (`bucket-layout/incarnation-of-metadata.ts`). A sweep therefore removes exactly what the audit calls residue, and spares
 * what the audit calls a stream.
 */
import { CAUTIOUS_KEYS } from '../bucket-layout/default-layout.js';
import {
  type MetadataFile,
  incarnationOfMetadata,
  type IncarnationVerdict,
} from '../bucket-layout/incarnation-of-metadata.js';
import { tombstoneOf } from '../catalog/streams/milestones.js';
import type { StreamRecord } from '../catalog/types.js';
import { forEachParallel } from '../shared/parallel.js';
import type { Contents } from './contents.js';
import { ListingFailed, type Lister } from './lister.js';

const READS_AT_ONCE = 8;

/**
 * Undefined: there is nothing to determine, because the prefix is never reused, its owner is not PURGED, or there is no
 * metadata. If an object cannot be read, the result is unclear.
 */
export async function incarnationBelow(
  lister: Lister,
  contents: Contents,
  owner: StreamRecord | undefined,
): Promise<IncarnationVerdict | undefined> {
  const isAsked = owner?.state === 'PURGED' && owner.prefixReusable && contents.hasStreamJson;
  if (!isAsked) return undefined;
  if (contents.hasMoreStreamJsons)
    return { kind: 'unclear', why: 'metadata of too many nodes lies there to read all of it' };
  const files: MetadataFile[] = [];
  await forEachParallel<string>([contents.streamJsonKeys], READS_AT_ONCE, async (key) => {
    const file = await read(lister, key);
    if (file !== undefined) files.push(file);
  });
  return incarnationOfMetadata(files, {
    deletedMs: tombstoneOf(owner).deleteTimeMs,
    purgeBeganMs: owner.purge.beginTimeMs,
    purgedMs: owner.purgeTimeMs,
  });
}

/** Undefined: the object has been deleted since it was listed. */
async function read(lister: Lister, key: string): Promise<MetadataFile | undefined> {
  try {
    const bytes = await lister.get(key);
    return bytes === undefined ? undefined : { key, metadata: CAUTIOUS_KEYS.parseMetadata(bytes) };
  } catch (error) {
    if (!(error instanceof ListingFailed)) throw error;
    return { key, metadata: undefined };
  }
}
