/**
 * Decides whether the metadata below a purged prefix belongs to a new incarnation (P12). Only such a stream is adopted without a
 * person: a node that uploads old metadata late must not bring a deleted stream back.
 */
import { CAUTIOUS_KEYS } from '../bucket-layout/default-layout.js';
import { type MetadataFile, incarnationOfMetadata } from '../bucket-layout/incarnation-of-metadata.js';
import { tombstoneOf } from '../catalog/streams/milestones.js';
import type { StreamRecord } from '../catalog/types.js';
import { forEachParallel } from '../../shared/parallel.js';
import type { Contents } from './contents.js';
import { ListingFailed, type Lister } from './lister.js';

const READS_AT_ONCE = 8;

/** Throws ListingFailed. */
export async function isRecreated(
  lister: Lister,
  contents: Contents,
  purged: StreamRecord,
): Promise<boolean> {
  const files: MetadataFile[] = [];
  await forEachParallel<string>([contents.streamJsonKeys], READS_AT_ONCE, async (key) => {
    const file = await read(lister, key);
    if (file !== undefined) files.push(file);
  });
  const { kind } = incarnationOfMetadata(files, {
    deletedMs: tombstoneOf(purged).deleteTimeMs,
    purgeBeganMs: purged.purge.beginTimeMs,
    purgedMs: purged.purgeTimeMs,
  });
  return kind === 'recreated';
}

/** Undefined: the object has been deleted since it was listed. */
async function read(lister: Lister, key: string): Promise<MetadataFile | undefined> {
  try {
    const bytes = await lister.get(key);
    return bytes === undefined ? undefined : { key, metadata: CAUTIOUS_KEYS.parseMetadata(bytes) };
  } catch (error) {
    if (!(error instanceof ListingFailed && error.isTooLarge)) throw error;
    return { key, metadata: undefined };
  }
}
