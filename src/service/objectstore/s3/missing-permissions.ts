/** After one refusal, finds all other permissions that the identity lacks, so that an operator has to change the policy only once. */
import { ObjectStoreError, type CallOptions } from '../object-store.js';
import { OWNERSHIP_MARKER_KEY, SCRATCH_PREFIX } from '../reserved-keys.js';
import type { S3Calls } from './client.js';
import { permissionFor } from './permissions.js';
import type { Scratch } from './scratch.js';
import type { S3Transport } from './transport.js';

interface Requests {
  readonly transport: S3Transport;
  readonly calls: S3Calls;
  readonly scratch: Scratch;
}

const LISTING = { prefix: SCRATCH_PREFIX, 'max-keys': '1' };
const BUCKET_QUERIES: readonly Readonly<Record<string, string>>[] = [
  { 'list-type': '2', ...LISTING },
  { versions: '', ...LISTING },
  { uploads: '', prefix: SCRATCH_PREFIX },
  { versioning: '' },
  { lifecycle: '' },
  { replication: '' },
];

/** Returns `error` with a complete remedy, or unchanged if it is not about a permission. */
export async function withMissingPermissions(
  error: unknown,
  requests: Requests,
  call: CallOptions,
): Promise<unknown> {
  if (!(error instanceof ObjectStoreError) || error.permission === undefined) return error;
  const named = error.permission.split(' and ');
  const others = (await deniedPermissions(requests, call)).filter((each) => !named.includes(each));
  const remedy = [
    error.remedy,
    ...(others.length === 0 ? [] : [`the identity also lacks ${others.join(', ')}`]),
    "'sexton permissions --object-store s3://BUCKET' prints the whole policy",
  ].join('; ');
  return new ObjectStoreError(error.kind, error.code, error.problem, { cause: error, remedy });
}

/** Sends one request for each permission. None of them stores an object. */
async function deniedPermissions(
  { transport, calls, scratch }: Requests,
  call: CallOptions,
): Promise<string[]> {
  const doing = 'checking a permission';
  const exchange = { doing, call };
  const key = `${scratch.prefix}absent`;
  const readBucket = async (query: Readonly<Record<string, string>>): Promise<void> =>
    transport.throwIfFailed(await transport.tryCall({ method: 'GET', query }, doing, call), doing);
  const results = await Promise.all([
    ...BUCKET_QUERIES.map((query) => ifDenied(permissionFor('GET', query), readBucket(query))),
    ifDenied('s3:GetObject', calls.get(OWNERSHIP_MARKER_KEY, exchange)),
    ifDenied('s3:PutObject', calls.tryPut(key, undefined, exchange)),
    ifDenied('s3:DeleteObjectVersion', calls.delete(key, 'null', exchange)),
    ifDenied('s3:AbortMultipartUpload', calls.abortUpload({ key, uploadId: 'absent' }, exchange)),
  ]);
  const denied = results.flat();
  // In a versioned bucket this delete would leave a marker. An identity that may write can nearly always delete, so it is not tried.
  if (denied.includes('s3:PutObject'))
    denied.push(...(await ifDenied('s3:DeleteObject', calls.delete(key, undefined, exchange))));
  return denied;
}

/** Any other answer of the store says nothing about the permission. */
async function ifDenied(permission: string, request: Promise<unknown>): Promise<string[]> {
  try {
    await request;
    return [];
  } catch (error) {
    if (!(error instanceof ObjectStoreError)) throw error;
    return error.permission === undefined ? [] : [permission];
  }
}
