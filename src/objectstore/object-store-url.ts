/**
 * Parses `--object-store` and its variable, one string that names the location of the objects, and combines it with the
 * environment into a complete configuration.
 */
import { configError, resolveS3Config } from './s3/config.js';
import type { Environment, S3Config, S3Options } from './s3/config.js';
import { readS3Parameters } from './s3/parameters.js';

export interface LocalConfig {
  readonly kind: 'local';
  readonly directory: string;
}

export type ObjectStoreConfig = S3Config | LocalConfig;

export type ObjectStoreLocation = LocalConfig | ({ readonly kind: 's3' } & S3Options);

const FORMS = 's3://BUCKET?endpoint=URL&region=NAME, local:DIRECTORY, or a path that begins with / or .';

/**
 * `s3://bucket?endpoint=…` with the parameters of `s3/parameters.ts`,
 * `local:/path`, `/path` or `./path`. Throws INVALID_ARGUMENT for `flag`, the setting that the text comes from.
 */
export function parseObjectStoreUrl(text: string, flag = '--object-store'): ObjectStoreLocation {
  if (text.startsWith('local:')) return local(text.slice('local:'.length));
  if (/^\.{0,2}\//.test(text)) return local(text);
  if (!text.startsWith('s3://')) {
    const scheme = /^[A-Za-z][A-Za-z0-9+.-]*:/.exec(text)?.[0];
    throw configError(
      flag,
      scheme === undefined ? `must be ${FORMS}` : `has the unknown scheme ${scheme}; it must be ${FORMS}`,
    );
  }
  let url;
  try {
    url = new URL(text);
  } catch {
    throw configError(flag, `is not a URL; it must be ${FORMS}`);
  }
  if (url.username !== '' || url.password !== '') {
    throw configError(flag, 'contains credentials; use AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY instead');
  }
  if (url.pathname !== '' && url.pathname !== '/') {
    throw configError(
      flag,
      `names ${url.pathname} inside the bucket; the prefixes of streams begin at the root of the bucket`,
    );
  }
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
 * Returns the complete configuration. Without a location, `P_S3_BUCKET` or `P_S3_URL` in the environment selects S3, so that
 * the environment of a Parseable node works unchanged. Undefined: no store is named, use the embedded default.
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
  if (location === undefined && !env['P_S3_BUCKET'] && !env['P_S3_URL']) return undefined;
  return resolveS3Config(location ?? {}, env);
}
