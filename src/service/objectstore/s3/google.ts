/** Google Cloud Storage has the API of S3, but its own permissions. Advice in Amazon's terms does not help there. */

const PERMISSION = /\bstorage\.(buckets|objects|multipartUploads)\.\w+/;
const ROLES = 'the nodes need the roles Storage Object User and Storage Legacy Bucket Reader on the bucket';

/** `address`: an endpoint, or a description of the bucket that contains it. */
export function isGoogle(address = ''): boolean {
  return /\bhttps?:\/\/[\w.-]+\.googleapis\.com(?![\w.-])/.test(address);
}

/** The remedy for a denied request. Undefined: the store is not Google's. */
export function googleRemedy(details: string, where: string): string | undefined {
  const permission = PERMISSION.exec(details)?.[0];
  if (permission !== undefined) return `allow ${permission} to Sexton's service account; ${ROLES}`;
  return isGoogle(where)
    ? `check the service account and the policies of its organisation; ${ROLES}`
    : undefined;
}
