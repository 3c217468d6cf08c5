/** The IAM policy that allows exactly the requests that Sexton sends to S3. `test/system/policy/main.ts` runs every feature under it. */
import { partition } from '@aws-sdk/core/client';
import { invalidArgument } from '../../shared/errors.js';
import { parseObjectStoreUrl, resolveObjectStoreConfig } from './object-store-url.js';
import { ACKNOWLEDGED_PREFIX, BACKUP_PREFIX, OWNERSHIP_MARKER_KEY, SCAN_PREFIX } from './reserved-keys.js';
import type { S3Config } from './s3/config.js';
import { configError, type Environment } from './settings.js';

/** What decides the permissions that the nodes need in a store. */
export interface AccessSetup {
  /** The value of `--object-store`. Undefined: the environment alone decides. */
  readonly objectStore: string | undefined;
  /** The value of `--backup-to`. */
  readonly backupTo: string | undefined;
  /** False: the bucket never had versions, and will not get them. */
  readonly versioning: boolean;
  /** The identity must not be able to read log data. */
  readonly isMetadataOnly: boolean;
  /** `sexton check --repair` may write its object. */
  readonly allowsRepair: boolean;
  readonly kmsKeys: readonly string[];
  /** For `sexton inspect` instead of the nodes: it lists, and reads metadata. */
  readonly isReadOnly?: boolean;
}

/** Sends no request. Throws INVALID_ARGUMENT. */
export function accessPolicy(setup: AccessSetup, env: Environment): string {
  const location = setup.objectStore === undefined ? undefined : parseObjectStoreUrl(setup.objectStore);
  // The policy is the same in most regions, so none needs to be named.
  const config = resolveObjectStoreConfig(location, { AWS_DEFAULT_REGION: 'us-east-1', ...env });
  if (config?.kind !== 's3')
    throw invalidArgument('--object-store', 'must name an S3 bucket, as in s3://BUCKET');
  return s3AccessPolicy(config, setup);
}

/**
 * Sexton's own objects, Parseable's deployment file, the metadata of streams in both of its layouts, and manifests. Scratch objects are
 * left out on purpose: the probe learns from them whether log data can be read, and therefore whether deletes may have a condition.
 */
const METADATA_KEYS = [
  OWNERSHIP_MARKER_KEY,
  `${ACKNOWLEDGED_PREFIX}*`,
  `${SCAN_PREFIX}*`,
  '.parseable/.parseable.json',
  '*/.stream/*',
  '*/.stream.json',
  '*/date=*/*manifest.json',
];
const REPAIR_KEYS = ['*/date=*/sexton-repair.txt'];

interface Statement {
  readonly Sid: string;
  readonly Effect: 'Allow';
  readonly Action: readonly string[];
  readonly Resource: readonly string[];
}

/** Throws INVALID_ARGUMENT. */
function s3AccessPolicy({ bucket, region, kmsKeyId }: S3Config, setup: AccessSetup): string {
  const arn = (path: string): string => `arn:${partition(region).name}:s3:::${path}`;
  const below = (keys: readonly string[]): string[] => keys.map((key) => arn(`${bucket}/${key}`));
  const list = allow(
    'ListBucket',
    ['s3:ListBucket', 's3:ListBucketVersions', 's3:ListBucketMultipartUploads'],
    [arn(bucket)],
  );
  const keys = kmsKeysOf(setup, kmsKeyId);
  if (setup.isReadOnly === true)
    return policyText([
      list,
      allow('ReadSettings', ['s3:GetBucketVersioning'], [arn(bucket)]),
      allow('Read', ['s3:GetObject'], below(METADATA_KEYS)),
      ...(keys.length > 0 ? [allow('UseKeys', ['kms:Decrypt'], keys)] : []),
    ]);
  const statements = [
    list,
    allow(
      'ReadSettings',
      ['s3:GetBucketVersioning', 's3:GetLifecycleConfiguration', 's3:GetReplicationConfiguration'],
      [arn(bucket)],
    ),
    allow(
      'Delete',
      ['s3:DeleteObject', ...(setup.versioning ? ['s3:DeleteObjectVersion'] : []), 's3:AbortMultipartUpload'],
      below(['*']),
    ),
    allow(
      'Read',
      ['s3:GetObject'],
      below(setup.isMetadataOnly ? [...METADATA_KEYS, `${BACKUP_PREFIX}*`] : ['*']),
    ),
    allow('WriteOwnObjects', ['s3:PutObject'], below(['.sexton/*'])),
    allow('SuspendRetentions', ['s3:PutObject'], below(['*/.stream/.stream.json'])),
  ];
  if (setup.allowsRepair) statements.push(allow('Repair', ['s3:PutObject'], below(REPAIR_KEYS)));
  const backups = backupPath(setup.backupTo);
  if (backups !== undefined) {
    // With the second, a read of a backup shows whether it is locked.
    const actions = [
      's3:GetObject',
      's3:GetObjectRetention',
      's3:PutObject',
      's3:DeleteObject',
      's3:AbortMultipartUpload',
    ];
    statements.push(
      allow('ListBackups', ['s3:ListBucket'], [arn(backups.slice(0, backups.indexOf('/')))]),
      allow('KeepBackups', actions, [arn(`${backups}*`)]),
    );
  }
  if (keys.length > 0) statements.push(allow('UseKeys', ['kms:Decrypt', 'kms:GenerateDataKey'], keys));
  return policyText(statements);
}

/** Throws INVALID_ARGUMENT. */
function kmsKeysOf(setup: AccessSetup, kmsKeyId: string | undefined): string[] {
  const ofBackups = new URLSearchParams(setup.backupTo?.split('?')[1]).get('sse-kms-key-id');
  const inUrls = [kmsKeyId, setup.isReadOnly === true ? undefined : ofBackups];
  const keys = [
    ...new Set([...setup.kmsKeys, ...inUrls.flatMap((id) => (id?.startsWith('arn:') === true ? id : []))]),
  ];
  for (const key of keys)
    if (!/^arn:[a-z-]+:kms:\S+:key\/\S+$/.test(key))
      throw configError(
        '--kms-key',
        `${JSON.stringify(key)} is not the ARN of a key, as in arn:aws:kms:REGION:ACCOUNT:key/ID`,
      );
  return keys;
}

function policyText(statements: readonly Statement[]): string {
  return JSON.stringify({ Version: '2012-10-17', Statement: statements }, undefined, 2);
}

function allow(Sid: string, Action: readonly string[], Resource: readonly string[]): Statement {
  return { Sid, Effect: 'Allow', Action, Resource };
}

/** The bucket and the prefix, with a slash at the end. Undefined: the backups are not in S3. */
function backupPath(location: string | undefined): string | undefined {
  if (location?.startsWith('s3://') !== true) return undefined;
  const path = /^s3:\/\/([^/?#][^?#]*)/.exec(location)?.[1];
  if (path === undefined) throw configError('--backup-to', 'must name a bucket: s3://BUCKET/PATH');
  return path.endsWith('/') ? path : `${path}/`;
}
