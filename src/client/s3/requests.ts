/**
 * What a request to S3 can change. This follows from the HTTP request and not from the class of the command, so it also holds in a
 * minified bundle and for commands that do not exist yet.
 */
import { invalidArgument } from '../../shared/errors.js';
import type { HandlerArguments, HttpRequest } from './sdk.js';

export type RequestKind = 'read' | 'abort' | 'write';

/** A proxy or a store may resolve these segments, and the object would then be outside the prefix. */
const DOT_SEGMENT = /(^|[/\\])\.\.?([/\\]|$)/;

export function kindOf({ method, query = {} }: HttpRequest): RequestKind {
  if (method === 'GET' || method === 'HEAD' || (method === 'POST' && 'select' in query)) return 'read';
  return method === 'DELETE' && 'uploadId' in query ? 'abort' : 'write';
}

/** Throws INVALID_ARGUMENT if the request names another bucket than the one that the cluster purges. An empty `bucket` is unknown. */
export function requireBucket(bucket: string, alias: string | undefined, { input }: HandlerArguments): void {
  if (bucket === '' || input.Bucket === bucket || input.Bucket === alias) return;
  throw invalidArgument(
    'Bucket',
    `is ${JSON.stringify(input.Bucket)}, but the cluster purges only "${bucket}". If both are the same bucket, pass this name as bucketAlias to guardS3`,
  );
}

/** Throws INVALID_ARGUMENT unless everything that the request changes is below `prefix`. */
export function requireBelow(prefix: string, args: HandlerArguments): void {
  for (const key of changedKeys(args)) {
    if (typeof key !== 'string' || !key.startsWith(prefix) || key === prefix)
      throw invalidArgument('Key', `${JSON.stringify(key)} is not below the stream's prefix "${prefix}"`);
    if (DOT_SEGMENT.test(key))
      throw invalidArgument(
        'Key',
        `${JSON.stringify(key)} has a segment "." or "..", which may leave the prefix`,
      );
  }
}

function changedKeys({ input, request }: HandlerArguments): readonly unknown[] {
  const { method, path, query = {}, headers } = request;
  if (method === 'POST' && 'delete' in query) return (input.Delete?.Objects ?? []).map(({ Key }) => Key);
  // A command for a whole bucket ignores a Key in its input.
  const isForKey = typeof input.Key === 'string' && decodeURIComponent(path).endsWith(`/${input.Key}`);
  const changesAnotherKey =
    'x-amz-rename-source' in headers || input.RestoreRequest?.OutputLocation !== undefined;
  if (isForKey && !changesAnotherKey) return [input.Key];
  throw invalidArgument(
    'command',
    `${method} ${path} may change more than an object of the stream; send it with the unguarded client`,
  );
}

/**
 * Returns the size of the body. Throws INVALID_ARGUMENT for a body that is a stream. The SDK cannot send it a second time, and by default wraps it in `aws-chunked`,
 * which a store may not recognise in a presigned request.
 */
export function bodyBytesOf({ body }: HttpRequest): number {
  if (body === undefined || body === null) return 0;
  if (typeof body === 'string') return Buffer.byteLength(body);
  if (ArrayBuffer.isView(body) || body instanceof ArrayBuffer) return body.byteLength;
  throw invalidArgument(
    'Body',
    'must be a string or a Buffer under guardS3; to upload a stream, use Upload of @aws-sdk/lib-storage',
  );
}
