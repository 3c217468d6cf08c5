/** Checks what the credentials in this environment may do in the bucket, and whether the bucket keeps the ownership marker. */
import type { BucketInspection } from '../../objectstore/bucket-inspection.js';
import { systemClock } from '../../shared/clock.js';
import { silentLogger } from '../../shared/logger.js';
import { DOCTOR, type NextCommand, quoted } from '../error-advice.js';
import { type Finding, error, ok, warning } from './finding.js';

const S3_PERMISSION = {
  list: 's3:ListBucket',
  put: 's3:PutObject for .sexton/*',
  get: 's3:GetObject',
  delete: 's3:DeleteObject',
} as const;

/** Throws INVALID_ARGUMENT if `url` is not valid. */
export async function examineBucket(
  url: string,
  env: NodeJS.ProcessEnv,
  signal: AbortSignal,
  onRequestsLeft: (count: number) => void,
): Promise<BucketInspection> {
  const [{ parseObjectStoreUrl, resolveObjectStoreConfig }, { openObjectStore }, { inspectBucket }] =
    await Promise.all([
      import('../../objectstore/object-store-url.js'),
      import('../../objectstore/open-object-store.js'),
      import('../../objectstore/bucket-inspection.js'),
    ]);
  const config = resolveObjectStoreConfig(parseObjectStoreUrl(url), env);
  const store = await openObjectStore(config, { clock: systemClock, logger: silentLogger });
  try {
    return await inspectBucket(store, { signal }, onRequestsLeft);
  } finally {
    await store.close();
  }
}

function showLifecycle(url: string): NextCommand {
  const { hostname, searchParams } = new URL(url);
  const endpoint = searchParams.get('endpoint');
  const where = endpoint === null ? '' : ` --endpoint-url ${quoted(endpoint)}`;
  return `aws s3api get-bucket-lifecycle-configuration --bucket ${hostname === '' ? 'BUCKET' : quoted(hostname)}${where}`;
}

/**
 * The store has accepted `url`, which therefore contains no credentials. `clusterId`: the cluster that was examined; undefined = not
 * known.
 */
export function judgeBucket(
  url: string,
  bucket: BucketInspection,
  clusterId: string | undefined,
): readonly Finding[] {
  const { description, permissions, ownerClusterId, markerExpiresBy, lifecycleProblem } = bucket;
  const refused = permissions.filter(({ problem }) => problem !== undefined);
  const found = refused.map(({ permission, problem }) =>
    error(
      `${description}: ${permission} fails: ${problem}`,
      description.startsWith('s3:')
        ? `check the credentials, and allow ${S3_PERMISSION[permission]} to them`
        : 'check that the directory exists, and that this user may read and write it',
      `${DOCTOR} --object-store ${quoted(url)}`,
    ),
  );
  if (refused.length === 0) found.push(ok(`${description}: list, put, get and delete are allowed`));
  if (ownerClusterId !== undefined && clusterId !== undefined && ownerClusterId !== clusterId)
    found.push(
      error(
        `${description} belongs to the cluster ${ownerClusterId}, and this one is ${clusterId}`,
        'give each cluster its own bucket, and check which one the nodes use',
        'sexton status',
      ),
    );
  for (const { id, prefix } of markerExpiresBy)
    found.push(
      error(
        `the lifecycle rule '${id}' removes everything below '${prefix}', also the ownership marker`,
        'limit the rule to other prefixes: without the marker, another cluster can take the bucket',
        showLifecycle(url),
      ),
    );
  if (lifecycleProblem !== undefined)
    found.push(
      warning(
        `the lifecycle rules are not known: ${lifecycleProblem}`,
        'check that no rule removes objects below .sexton/',
        showLifecycle(url),
      ),
    );
  return found;
}
