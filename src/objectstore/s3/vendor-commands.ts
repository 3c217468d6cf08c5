/** The commands that show the settings of an S3 bucket. */
import type { BucketSetting, VendorCommand } from '../object-store.js';
import type { S3Config } from './config.js';
import { softDeleteAt } from './retained-copies.js';

const OPERATION = { lifecycle: 'get-bucket-lifecycle-configuration', replication: 'get-bucket-replication' };

/** The name of a bucket has no character that a shell interprets. */
export function commandToShow(
  { bucket, endpoint }: S3Config,
  setting: BucketSetting,
): VendorCommand | undefined {
  if (setting === 'softDelete')
    return softDeleteAt(endpoint) === 'default'
      ? `gcloud storage buckets describe gs://${bucket}`
      : undefined;
  const where = endpoint === undefined ? '' : ` --endpoint-url '${endpoint.replaceAll("'", '%27')}'`;
  return `aws s3api ${OPERATION[setting]} --bucket '${bucket}'${where}`;
}
