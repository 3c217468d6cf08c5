/** Finds backups by the settings of a member, for commands that run without one. Nothing here writes, so root can run it. */
import { existsSync } from 'node:fs';
import { join, relative, resolve } from 'node:path';
import { findHome } from '../objectstore/local/home.js';
import {
  type ObjectStoreConfig,
  parseBucketPath,
  parseObjectStoreUrl,
  resolveObjectStoreConfig,
} from '../objectstore/object-store-url.js';
import { openReadOnlyStore } from '../objectstore/open-object-store.js';
import { type OwnerMarker, readOwnerMarker } from '../objectstore/owner-marker.js';
import { BACKUP_PREFIX } from '../objectstore/reserved-keys.js';
import type { Environment } from '../objectstore/settings.js';
import { systemClock } from '../../shared/clock.js';
import { invalidArgument } from '../../shared/errors.js';
import { silentLogger } from '../../shared/logger.js';
import { isScheduledBackup } from './backup-names.js';
import {
  BackupDirectory,
  type BackupFile,
  type BackupPlace,
  localPath,
  openBackupPlace,
  openPrefix,
  openBackupFile,
} from './backup-place.js';

/** The values of the flags of `serve` with these names, and the member's variables. */
export interface MemberStores {
  readonly objectStore: string | undefined;
  readonly backupTo: string | undefined;
  readonly env: Environment;
}

/** Undefined: scheduled backups are off. Throws INVALID_ARGUMENT. */
export async function openMemberPlace(stores: MemberStores): Promise<BackupPlace | undefined> {
  const { backupTo, env } = stores;
  if (backupTo !== undefined)
    return backupTo === 'off' ? undefined : openBackupPlace(backupTo, env, '--backup-to');
  const config = logsConfig(stores);
  if (config === undefined)
    throw invalidArgument(
      '--member-env',
      "is needed to find the scheduled backups: name the member's env file, or give its --backup-to or --object-store",
    );
  if (config.kind === 'local')
    return new BackupDirectory(join(await findHome(resolve(config.directory)), BACKUP_PREFIX));
  return openPrefix({ bucket: bucketUrlOf(config), config }, BACKUP_PREFIX);
}

/** The prefix of a backup location in the store of the logs. Undefined: it lies elsewhere. Buckets of one name count as the same. */
export function prefixInStore(
  logs: ObjectStoreConfig,
  location: string | undefined,
  env: Environment,
): string | undefined {
  if (location === undefined) return undefined;
  const named = parseBucketPath(location, env, '--backup-to');
  if (logs.kind !== 'local')
    return named?.bucket === bucketUrlOf(logs) ? named.path.replace(/\/?$/, '/') : undefined;
  if (named !== undefined) return undefined;
  const prefix = `${relative(logs.directory, localPath(location))}/`;
  return prefix.startsWith('../') ? undefined : prefix;
}

function bucketUrlOf(config: Exclude<ObjectStoreConfig, { kind: 'local' }>): string {
  return config.kind === 's3' ? `s3://${config.bucket}` : `azure://${config.container}`;
}

/** Undefined: the settings name no bucket of the logs, or it has no marker. */
export async function readMemberMarker(
  stores: MemberStores,
  signal: AbortSignal,
): Promise<OwnerMarker | undefined> {
  const config = logsConfig(stores);
  if (config === undefined) return undefined;
  const store = await openReadOnlyStore(config, { clock: systemClock, logger: silentLogger });
  try {
    return await readOwnerMarker(store, signal);
  } finally {
    await store.close();
  }
}

/**
 * Like {@link openBackupFile}. The name of a scheduled backup is looked for in the member's backup location, unless the working
 * directory has such a file.
 */
export async function openMemberBackup(location: string, stores: MemberStores): Promise<BackupFile> {
  const isName = !/[/:]/.test(location) && isScheduledBackup(location) && !existsSync(location);
  const place = isName ? await openMemberPlace(stores) : undefined;
  if (place !== undefined) return { place, name: location, location };
  return openBackupFile(withMemberParameters(location, stores), stores.env);
}

/** A URL without parameters that names one of the member's buckets gets the member's parameters, such as the endpoint. */
function withMemberParameters(location: string, { backupTo, objectStore }: MemberStores): string {
  const bucket = bucketOf(location);
  if (bucket === undefined || location.includes('?')) return location;
  const setting = [backupTo, objectStore].find((each) => each !== undefined && bucketOf(each) === bucket);
  return location + (/\?.*/s.exec(setting ?? '')?.[0] ?? '');
}

function bucketOf(url: string): string | undefined {
  return /^\w+:\/\/[^/?#]+/.exec(url)?.[0];
}

function logsConfig({ objectStore, env }: MemberStores): ObjectStoreConfig | undefined {
  return resolveObjectStoreConfig(
    objectStore === undefined ? undefined : parseObjectStoreUrl(objectStore),
    env,
  );
}
