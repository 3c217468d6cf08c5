/**
 * Opens the configured store. The code of a vendor is loaded only if it is configured, so that other nodes do not pay for it in
 * memory or start time.
 */
import type { Clock } from '../../shared/clock.js';
import type { Logger } from '../../shared/logger.js';
import type { LargeObjects } from './large-objects.js';
import { LocalReader } from './local/reader.js';
import { LocalStore } from './local/store.js';
import type { ObjectReader, ObjectStore } from './object-store.js';
import type { BucketConfig, ObjectStoreConfig } from './object-store-url.js';

export interface ObjectStoreDeps {
  readonly clock: Clock;
  /** The clock that dates the files of a local directory, if it can differ from `clock`. */
  readonly machineClock?: Clock;
  readonly logger: Logger;
  /** The name of this node in the server's access log. Default `sexton`. */
  readonly userAgent?: string;
  /** Whether callers wait for writes on this node. The work on large requests then gives way to them. Default: never. */
  readonly areWritesWaiting?: () => boolean;
}

/** A store with its way to keep backups, which are too large for `putObject`. */
export type OpenedStore = ObjectStore &
  (Pick<LocalStore, 'folderOf'> | { openLargeObjects(): Promise<LargeObjects> });

/** Accesses neither disk nor network; `probe` does. */
export async function openObjectStore(
  config: ObjectStoreConfig,
  deps: ObjectStoreDeps,
): Promise<OpenedStore> {
  if (config.kind === 'local') return new LocalStore({ directory: config.directory, ...deps });
  if (config.kind === 'azure') {
    const { AzureStore } = await import('./azure/store.js');
    return AzureStore.open(config, deps);
  }
  const { S3Store } = await import('./s3/store.js');
  return new S3Store(config, deps);
}

/**
 * A store without any method that writes. Unlike those of a full store, its probe and its listings write nothing either: no scratch
 * object, and in a directory no folder or temporary file.
 */
export async function openReadOnlyStore(
  config: ObjectStoreConfig,
  deps: ObjectStoreDeps,
): Promise<ObjectReader> {
  if (config.kind === 'local') return new LocalReader(config.directory);
  if (config.kind === 'azure') {
    const { AzureStore } = await import('./azure/store.js');
    return AzureStore.openReadOnly(config, deps);
  }
  const { S3Reader } = await import('./s3/reader.js');
  return new S3Reader(config, deps);
}

/** For backups. Accesses no network. */
export async function openLargeObjects(config: BucketConfig): Promise<LargeObjects> {
  if (config.kind === 'azure') {
    const { AzureLargeObjects } = await import('./azure/large-objects.js');
    return AzureLargeObjects.open(config);
  }
  const { S3LargeObjects } = await import('./s3/large-objects.js');
  return new S3LargeObjects(config);
}
