/**
 * Parses `--object-store` and its variable, one string that names the location of the objects, and combines it with the
 * environment into a complete configuration.
 */
import { assert } from '../../shared/assert.js';
import { invalidArgument } from '../../shared/errors.js';
import {
  readAzureParameters,
  resolveAzureConfig,
  type AzureConfig,
  type AzureOptions,
} from './azure/config.js';
import { resolveS3Config, type S3Config, type S3Options, readS3Parameters } from './s3/config.js';
import { configError, type Environment } from './settings.js';

export interface LocalConfig {
  readonly kind: 'local';
  readonly directory: string;
}

export type BucketConfig = S3Config | AzureConfig;
export type ObjectStoreConfig = BucketConfig | LocalConfig;

export type ObjectStoreLocation =
  | LocalConfig
  | ({ readonly kind: 's3' } & S3Options)
  | ({ readonly kind: 'azure' } & AzureOptions);

const FORMS =
  's3://BUCKET?endpoint=URL&region=NAME, azure://CONTAINER?account=NAME, local:DIRECTORY, or a path that begins with / or .';

/**
 * `s3://bucket?endpoint=…` with the parameters of `s3/config.ts`,
 * `azure://container?account=…&endpoint=…`, `local:/path`, `/path` or `./path`. Throws INVALID_ARGUMENT for `flag`, the setting that the text comes from.
 */
export function parseObjectStoreUrl(text: string, flag = '--object-store'): ObjectStoreLocation {
  if (text.startsWith('local:')) return local(text.slice('local:'.length));
  if (/^\.{0,2}\//.test(text)) return local(text);
  const isAzure = text.startsWith('azure://');
  if (!isAzure && !text.startsWith('s3://')) {
    const scheme = /^[A-Za-z][A-Za-z0-9+.-]*:/.exec(text)?.[0];
    throw configError(
      flag,
      scheme === undefined ? `must be ${FORMS}` : `has the unknown scheme ${scheme}; it must be ${FORMS}`,
    );
  }
  if (!URL.canParse(text)) throw configError(flag, `is not a URL; it must be ${FORMS}`);
  const url = new URL(text);
  if (url.port !== '') throw configError(flag, `names a server in place of the bucket; it must be ${FORMS}`);
  if (url.username !== '' || url.password !== '') {
    const variables = isAzure ? 'P_AZR_ACCESS_KEY' : 'AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY';
    throw configError(flag, `contains credentials; use ${variables} instead`);
  }
  if (url.pathname !== '' && url.pathname !== '/') {
    throw configError(
      flag,
      `names ${url.pathname} inside the bucket; the prefixes of streams begin at the root of the bucket`,
    );
  }
  if (isAzure)
    return {
      kind: 'azure',
      container: url.host || undefined,
      ...readAzureParameters(url.searchParams, flag),
    };
  return {
    kind: 's3',
    ...(url.host === '' ? {} : { bucket: url.host }),
    ...readS3Parameters(url.searchParams, flag),
  };
}

function local(directory: string): LocalConfig {
  if (directory === '')
    throw configError('--object-store', 'local: needs a directory, as in local:/var/lib/sexton/objects');
  return { kind: 'local', directory };
}

/**
 * Returns the complete configuration. Without a location, `P_S3_BUCKET` or `P_S3_URL` in the environment selects S3, and
 * `P_AZR_CONTAINER` selects Azure, so that the environment of a Parseable node works unchanged. Undefined: no store is named.
 */
export function resolveObjectStoreConfig(location: ObjectStoreLocation, env: Environment): ObjectStoreConfig;
export function resolveObjectStoreConfig(
  location: ObjectStoreLocation | undefined,
  env: Environment,
): ObjectStoreConfig | undefined;
export function resolveObjectStoreConfig(
  location: ObjectStoreLocation | undefined,
  env: Environment,
): ObjectStoreConfig | undefined {
  if (location?.kind === 'local') return location;
  if (location?.kind === 'azure') return resolveAzureConfig(location, env);
  if (location !== undefined || env['P_S3_BUCKET'] || env['P_S3_URL'])
    return resolveS3Config(location ?? {}, env);
  return env['P_AZR_CONTAINER'] ? resolveAzureConfig({}, env) : undefined;
}

export interface BucketPath {
  /** Scheme and name. */
  readonly bucket: string;
  readonly config: BucketConfig;
  readonly path: string;
}

/** A path inside a bucket, with the parameters of `--object-store`. Undefined: a file or directory. Throws INVALID_ARGUMENT for `field`. */
export function parseBucketPath(location: string, env: Environment, field: string): BucketPath | undefined {
  const scheme = /^[a-z][a-z0-9+.-]*:\/\//i.exec(location)?.[0];
  if (scheme === undefined) return undefined;
  const [, bucket, path = '', parameters = ''] =
    /^((?:s3|azure):\/\/[^/?#]+)\/?([^?#]*)(.*)$/s.exec(location) ?? [];
  // Without a name, the bucket would be that of the logs, which the environment names.
  if (bucket === undefined)
    throw invalidArgument(
      field,
      'must be a path, or name a bucket: s3://BUCKET/PATH or azure://CONTAINER/PATH',
    );
  const config = resolveObjectStoreConfig(parseObjectStoreUrl(bucket + parameters, field), env);
  assert(config.kind !== 'local', 'the scheme names a bucket');
  return { bucket, config, path };
}
