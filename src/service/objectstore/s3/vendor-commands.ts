/** The commands that show the settings and the objects of an S3 bucket. */
import { quoted } from '../../../shared/text.js';
import type { BucketSetting, VendorCommand } from '../object-store.js';
import type { S3Config } from './config.js';
import { isGoogle } from './google.js';

const OPERATION = { lifecycle: 'get-bucket-lifecycle-configuration', replication: 'get-bucket-replication' };

/** The name of a bucket has no character that a shell interprets. */
export function commandToShow(
  { bucket, endpoint }: S3Config,
  setting: BucketSetting,
): VendorCommand | undefined {
  if (isGoogle(endpoint)) return `gcloud storage buckets describe gs://${bucket}`;
  if (setting === 'softDelete') return undefined;
  return `aws s3api ${OPERATION[setting]} --bucket '${bucket}'${at(endpoint)}`;
}

export function commandToList({ bucket, endpoint }: S3Config, prefix: string): VendorCommand {
  return `aws s3 ls ${quoted(`s3://${bucket}/${prefix}`)}${at(endpoint)}`;
}

function at(endpoint: string | undefined): string {
  return endpoint === undefined ? '' : ` --endpoint-url ${quoted(endpoint)}`;
}
