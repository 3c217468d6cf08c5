/** The errors that the endpoint answers with. */

/** Its name has the words with which servers report other causes. */
const ROLE = 'arn:aws:sts::111122223333:assumed-role/immutable-worm-retention-mfa/kms.content-md5';

export class S3Error extends Error {
  readonly status: number;
  readonly code: string;

  constructor(status: number, code: string, message: string) {
    super(message);
    this.status = status;
    this.code = code;
  }
}

/** Like Amazon's, a denial quotes the role, the bucket and the key. */
export function usualMessage(
  code: string,
  { operation, bucket, key }: Readonly<Record<'operation' | 'bucket' | 'key', string>>,
): string {
  return code === 'AccessDenied' ? denialText(`s3:${operation}`, `arn:aws:s3:::${bucket}/${key}`) : code;
}

export function denialText(action: string, resource: string): string {
  return `User: ${ROLE} is not authorized to perform: ${action} on resource: "${resource}"`;
}
