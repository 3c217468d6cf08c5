/** The permission that each request needs, in the words of IAM policies. Refusals name it, and `access-policy.ts` grants it. */
import type { DeleteTarget } from '../object-store.js';

/** By the parameter that selects the operation of a GET. */
const TO_READ: Readonly<Record<string, string>> = {
  'list-type': 's3:ListBucket',
  versions: 's3:ListBucketVersions',
  uploads: 's3:ListBucketMultipartUploads',
  versioning: 's3:GetBucketVersioning',
  lifecycle: 's3:GetLifecycleConfiguration',
  replication: 's3:GetReplicationConfiguration',
};

/** AWS asks for the second one, and MinIO for the first. */
const TO_DELETE_VERSIONS = 's3:DeleteObject and s3:DeleteObjectVersion';
export const TO_DELETE_WITH_CONDITION = 's3:DeleteObject and s3:GetObject';

/** For a batch delete, see {@link permissionToDelete}. */
export function permissionFor(method: string, query: object = {}): string {
  const has = (name: string): boolean => Object.hasOwn(query, name);
  if (method === 'GET') return Object.entries(TO_READ).find(([name]) => has(name))?.[1] ?? 's3:GetObject';
  if (method !== 'DELETE' && !has('delete')) return 's3:PutObject';
  if (has('uploadId')) return 's3:AbortMultipartUpload';
  return has('versionId') ? TO_DELETE_VERSIONS : 's3:DeleteObject';
}

/** AWS lets only those compare an etag who may read the object. */
export function permissionToDelete(targets: readonly DeleteTarget[]): string {
  if (targets.some(({ versionId }) => versionId !== undefined)) return TO_DELETE_VERSIONS;
  const isConditional = targets.some(({ ifMatch }) => ifMatch !== undefined);
  return isConditional ? TO_DELETE_WITH_CONDITION : 's3:DeleteObject';
}
