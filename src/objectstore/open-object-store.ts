/**
 * Opens the configured store. The S3 code is loaded only if S3 is configured, so that a node with a local directory does not
 * pay for it in memory or start time.
 */
import type { Clock } from '../shared/clock.js';
import type { Logger } from '../shared/logger.js';
import { LocalStore } from './local/store.js';
import type { ObjectStore } from './object-store.js';
import type { ObjectStoreConfig } from './object-store-url.js';

export interface ObjectStoreDeps {
  readonly clock: Clock;
  readonly logger: Logger;
  /** The name of this node in the server's access log. Default `sexton`. */
  readonly userAgent?: string;
  /** Whether callers wait for writes on this node. The work on large requests then gives way to them. Default: never. */
  readonly areWritesWaiting?: () => boolean;
  /** Whether the cluster has left the feature level of the last release, so that no member can go back to it. Default: no. */
  readonly isUpgradeFinal?: () => boolean;
}

/** Accesses neither disk nor network; `probe` does. */
export async function openObjectStore(
  config: ObjectStoreConfig,
  deps: ObjectStoreDeps,
): Promise<ObjectStore> {
  if (config.kind === 'local') return new LocalStore({ directory: config.directory, ...deps });
  const { S3Store } = await import('./s3/store.js');
  return new S3Store(config, deps);
}
