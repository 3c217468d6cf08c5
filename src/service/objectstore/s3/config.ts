/**
 * The settings of an S3 bucket. For each field, an explicit setting comes first, then Parseable's `P_S3_*`, then the usual
 * `AWS_*`. A missing or contradictory setting is rejected with the names of the option and the variables that would fix it.
 *
 * Credentials come only from the environment or the SDK's default chain, never from a URL. No message here contains one.
 */
import { parseCertificates } from '../../../shared/pem-file.js';
import { readUserFile } from '../../../shared/user-file.js';
import { configError, signable, variable, type Environment } from '../settings.js';
import { ignoredVariables, type IgnoredVariables } from './ignored-variables.js';

/** The settings from `--object-store`. Every field is optional, and many also have an environment variable. */
export interface S3Options {
  readonly bucket?: string | undefined;
  /** `http://host:port` or `https://…`. Absent: AWS. */
  readonly endpoint?: string | undefined;
  readonly region?: string | undefined;
  readonly pathStyle?: boolean | undefined;
  readonly tlsSkipVerify?: boolean | undefined;
  readonly checksum?: DeleteChecksum | undefined;
  readonly deleteBatchMax?: number | undefined;
  readonly sse?: Encryption | undefined;
  readonly kmsKeyId?: string | undefined;
  readonly softDelete?: boolean | undefined;
  readonly proxy?: string | undefined;
}

/** The values of the header `x-amz-server-side-encryption`, and `customer` for the key in `P_S3_SSEC_ENCRYPTION_KEY`. */
export const ENCRYPTIONS = ['AES256', 'aws:kms', 'aws:kms:dsse', 'customer'] as const;
export type Encryption = (typeof ENCRYPTIONS)[number];

/** The integrity header of a batch delete. `auto` starts with CRC32 and changes to MD5 if the server requires it. */
export type DeleteChecksum = 'auto' | 'md5';

export interface StaticCredentials {
  readonly accessKeyId: string;
  readonly secretAccessKey: string;
  readonly sessionToken?: string;
}

export interface S3Config {
  readonly kind: 's3';
  readonly bucket: string;
  /** The URL of the store. If it is undefined, the region selects an endpoint of AWS. */
  readonly endpoint: string | undefined;
  readonly region: string;
  readonly pathStyle: boolean;
  readonly tlsSkipVerify: boolean;
  readonly checksum: DeleteChecksum;
  /** 1 to 1,000. */
  readonly deleteBatchMax: number;
  /** Without static credentials, the SDK's default chain is used (profiles, web identity, container and instance roles). */
  readonly credentials: StaticCredentials | undefined;
  /** How Sexton's own objects are encrypted. Undefined: as the bucket decides. */
  readonly sse?: Encryption | undefined;
  readonly kmsKeyId?: string | undefined;
  /** The key of SSE-C, in base64. A secret. */
  readonly customerKey?: string | undefined;
  /** The operator's statement on whether the store keeps deleted objects. The S3 API cannot ask for it. */
  readonly softDelete?: boolean | undefined;
  /** The URL of an HTTP proxy. It may contain a password. */
  readonly proxy?: string | undefined;
  /** The CA certificates to trust, in PEM. Default: those that Node trusts. */
  readonly caBundle?: string | undefined;
  /** The file from which `caBundle` is read again after a failure. */
  readonly caBundlePath?: string | undefined;
  /** These two select one of the endpoints of AWS. They have no effect beside `endpoint`. */
  readonly usesFips?: boolean | undefined;
  readonly usesDualStack?: boolean | undefined;
  /** Only for messages. */
  readonly ignored?: IgnoredVariables | undefined;
}

export const PROFILE_HINT =
  "Sexton reads neither the region nor the endpoint of an AWS profile, so a server other than AWS needs endpoint= in the bucket's URL";

/** Throws INVALID_ARGUMENT. */
export function resolveS3Config(options: S3Options, env: Environment): S3Config {
  const bucket = options.bucket ?? variable(env, 'P_S3_BUCKET')?.value;
  if (bucket === undefined || bucket === '') {
    throw configError('bucket', 'no bucket is named; use --object-store s3://BUCKET or set P_S3_BUCKET');
  }
  // The rule of S3, extended by what some servers allow (underscores, capitals). Only names that do not fit in a URL are rejected.
  if (!/^[A-Za-z0-9][A-Za-z0-9._-]{1,254}$/.test(bucket)) {
    throw configError(
      'bucket',
      `${JSON.stringify(bucket)} is not a bucket name (letters, digits, '.', '-', '_'; at least 2)`,
    );
  }
  // AWS reserves these suffixes for directory buckets and their access points.
  if (/--xa?-s3$/.test(bucket)) {
    throw configError(
      'bucket',
      `${bucket} is a directory bucket (S3 Express One Zone), which does not list keys in order; use a general purpose bucket`,
    );
  }
  const endpoint = withoutBucket(readEndpoint(options, env), bucket, options, env);
  const usesFips = readBoolean(env, 'AWS_USE_FIPS_ENDPOINT');
  // The FIPS endpoints of AWS need the bucket in the host name.
  const isPathStyleUsual = endpoint !== undefined || usesFips !== true;
  const caPath = variable(env, 'AWS_CA_BUNDLE')?.value;
  const proxy = readProxy(options, env);
  return {
    kind: 's3',
    bucket,
    endpoint,
    region: readRegion(options, env, endpoint),
    pathStyle: options.pathStyle ?? readBoolean(env, 'P_S3_PATH_STYLE') ?? isPathStyleUsual,
    tlsSkipVerify: options.tlsSkipVerify ?? readBoolean(env, 'P_S3_TLS_SKIP_VERIFY') ?? false,
    checksum: options.checksum ?? 'auto',
    deleteBatchMax: options.deleteBatchMax ?? 1000,
    credentials: readCredentials(env),
    ...readEncryption(options, env),
    softDelete: options.softDelete,
    proxy,
    caBundle: caPath && readUserFile({ field: 'AWS_CA_BUNDLE', path: caPath }, parseCertificates).pem,
    caBundlePath: caPath,
    usesFips,
    usesDualStack: readBoolean(env, 'AWS_USE_DUALSTACK_ENDPOINT'),
    ignored: ignoredVariables(env, endpoint, proxy !== undefined),
  };
}

/** With `P_S3_PATH_STYLE=false`, Parseable uses `P_S3_URL` as it is. The host name then begins with Parseable's bucket. */
function withoutBucket(
  endpoint: string | undefined,
  bucket: string,
  options: S3Options,
  env: Environment,
): string | undefined {
  const isOfParseable = options.endpoint === undefined && variable(env, 'P_S3_URL') !== undefined;
  if (!isOfParseable || readBoolean(env, 'P_S3_PATH_STYLE') !== false) return endpoint;
  return endpoint?.replace(`://${variable(env, 'P_S3_BUCKET')?.value ?? bucket}.`, '://');
}

function readEncryption(
  { sse, kmsKeyId }: S3Options,
  env: Environment,
): Pick<S3Config, 'sse' | 'kmsKeyId' | 'customerKey'> {
  const name = 'P_S3_SSEC_ENCRYPTION_KEY';
  const found = variable(env, name);
  const customerKey = found && /^SSE-C:AES256:([A-Za-z0-9+/]{43}=)$/.exec(signable(found))?.[1];
  if (found !== undefined && customerKey === undefined)
    throw configError(name, 'must be SSE-C:AES256: and a key of 32 bytes in base64');
  if (sse === 'customer' && customerKey === undefined)
    throw configError(name, 'is not set, but sse=customer needs it');
  if (kmsKeyId === undefined) return { sse, customerKey };
  if (sse?.startsWith('aws:kms') === false)
    throw configError('sse-kms-key-id', `cannot be used with sse=${sse}`);
  if (!/^[!-~]+$/.test(kmsKeyId))
    throw configError('sse-kms-key-id', 'must be the id, the alias or the ARN of a key');
  return { sse: sse ?? 'aws:kms', kmsKeyId, customerKey };
}

function readProxy(options: S3Options, env: Environment): string | undefined {
  const found =
    options.proxy === undefined
      ? variable(env, 'S3_PROXY_URL')
      : { name: '--object-store proxy', value: options.proxy };
  if (found === undefined) return undefined;
  const url = URL.canParse(found.value) ? new URL(found.value) : undefined;
  if (url?.protocol !== 'http:')
    throw configError(found.name, 'must be the URL of a proxy, as in http://HOST:PORT');
  if (options.proxy !== undefined && (url.username !== '' || url.password !== ''))
    throw configError(found.name, 'contains credentials; set S3_PROXY_URL instead');
  return url.href;
}

function readEndpoint(options: S3Options, env: Environment): string | undefined {
  const found =
    options.endpoint === undefined
      ? (variable(env, 'P_S3_URL') ??
        variable(env, 'AWS_ENDPOINT_URL_S3') ??
        variable(env, 'AWS_ENDPOINT_URL'))
      : { name: '--object-store endpoint', value: options.endpoint };
  if (found === undefined) return undefined;
  if (!URL.canParse(found.value))
    throw configError(found.name, 'is not a URL; write it as http://HOST:PORT or https://HOST');
  const url = new URL(found.value);
  if (url.protocol !== 'http:' && url.protocol !== 'https:') {
    throw configError(
      found.name,
      `has the scheme ${url.protocol}//; write it as http://HOST:PORT or https://HOST`,
    );
  }
  if (url.username !== '' || url.password !== '') {
    throw configError(
      found.name,
      'contains credentials; use AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY instead',
    );
  }
  if (url.search !== '' || url.hash !== '')
    throw configError(found.name, 'must not have a query or a fragment; put & between parameters');
  return url.href.replace(/\/+$/, '');
}

function readRegion(options: S3Options, env: Environment, endpoint: string | undefined): string {
  const region =
    options.region === undefined
      ? (variable(env, 'P_S3_REGION') ?? variable(env, 'AWS_REGION') ?? variable(env, 'AWS_DEFAULT_REGION'))
      : { name: '--object-store region', value: options.region };
  // The SDK refuses other characters, even beside an endpoint.
  if (region !== undefined && !/^[a-z0-9*-]+$/i.test(region.value.trim()))
    throw configError(region.name, 'must be a code such as eu-central-1, of letters, digits and hyphens');
  if (region !== undefined) return signable(region);
  // Other servers than AWS have one region, and most accept this name for it.
  const isAws = endpoint === undefined || /\.amazonaws\.com(\.cn)?$/.test(new URL(endpoint).hostname);
  if (!isAws) return 'us-east-1';
  throw configError(
    'region',
    `AWS needs a region; use --object-store "s3://BUCKET?region=REGION" or set P_S3_REGION or AWS_REGION; ${PROFILE_HINT}`,
  );
}

/** Reads a pair from one family of variables. Half a pair is an error; other families are not tried then. */
function readCredentials(env: Environment): StaticCredentials | undefined {
  for (const [idName, secretName, tokenName] of [
    ['P_S3_ACCESS_KEY', 'P_S3_SECRET_KEY', undefined],
    ['AWS_ACCESS_KEY_ID', 'AWS_SECRET_ACCESS_KEY', 'AWS_SESSION_TOKEN'],
  ] as const) {
    const id = variable(env, idName);
    const secret = variable(env, secretName);
    if (id === undefined && secret === undefined) continue;
    if (id === undefined || secret === undefined) {
      const [set, missing] = id === undefined ? [secretName, idName] : [idName, secretName];
      throw configError(
        missing,
        `is not set but ${set} is; set both, or neither for the default credential chain`,
      );
    }
    const token = tokenName === undefined ? undefined : variable(env, tokenName);
    return {
      accessKeyId: signable(id),
      secretAccessKey: signable(secret),
      ...(token === undefined ? {} : { sessionToken: signable(token) }),
    };
  }
  return undefined;
}

function readBoolean(env: Environment, name: string): boolean | undefined {
  const found = variable(env, name);
  return found === undefined ? undefined : parseBoolean(name, found.value);
}

function parseBoolean(field: string, value: string): boolean {
  if (/^(true|1|yes|on)$/i.test(value)) return true;
  if (/^(false|0|no|off)$/i.test(value)) return false;
  throw configError(field, `${JSON.stringify(value)} is neither true nor false`);
}

// --------------------------------------------------------------------------- the parameters in the URL

type Reader = (value: string, field: string) => S3Options;

const READERS: ReadonlyMap<string, Reader> = new Map<string, Reader>([
  ['endpoint', (endpoint) => ({ endpoint })],
  ['region', (region) => ({ region })],
  ['path-style', (value, field) => ({ pathStyle: parseBoolean(field, value) })],
  ['tls-skip-verify', (value, field) => ({ tlsSkipVerify: parseBoolean(field, value) })],
  ['checksum', (value, field) => ({ checksum: oneOf(['auto', 'md5'], value, field) })],
  ['delete-batch-max', (value, field) => ({ deleteBatchMax: batchSize(value, field) })],
  ['sse', (value, field) => ({ sse: oneOf(ENCRYPTIONS, value, field) })],
  ['sse-kms-key-id', (kmsKeyId) => ({ kmsKeyId })],
  ['soft-delete', (value, field) => ({ softDelete: parseBoolean(field, value) })],
  ['proxy', (proxy) => ({ proxy })],
]);

/** Throws INVALID_ARGUMENT for `flag`, the setting that the URL comes from. */
export function readS3Parameters(parameters: URLSearchParams, flag: string): S3Options {
  const options: S3Options = {};
  for (const [name, value] of parameters) {
    const read = READERS.get(name);
    // The value may be a secret in the wrong place, so the message does not repeat it.
    if (read === undefined)
      throw configError(
        flag,
        `has the unknown parameter ${JSON.stringify(name)}; it takes ${[...READERS.keys()].join(', ')} (credentials come from the environment)`,
      );
    Object.assign(options, read(value, `${flag} ${name}`));
  }
  return options;
}

function oneOf<const T extends string>(choices: readonly T[], value: string, field: string): T {
  const found = choices.find((choice) => choice === value);
  if (found !== undefined) return found;
  throw configError(
    field,
    `${JSON.stringify(value)} must be ${choices.slice(0, -1).join(', ')} or ${choices.at(-1)}`,
  );
}

function batchSize(value: string, field: string): number {
  const size = Number(value);
  if (/^\d+$/.test(value) && size >= 1 && size <= 1000) return size;
  throw configError(field, `${JSON.stringify(value)} must be a whole number from 1 to 1000`);
}

/** Describes the bucket for messages. The description never contains a credential. */
export function describe({ bucket, endpoint, region }: S3Config): string {
  return `s3://${bucket} at ${endpoint ?? `AWS ${region}`}`;
}
