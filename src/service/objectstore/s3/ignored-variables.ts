/**
 * Other programs, Parseable among them, reach S3 by variables that Sexton does not read for it. An error that such a variable could
 * explain names it. It never quotes the value, which may contain a password.
 */
import { isProxyException } from '../../../shared/proxy-exceptions.js';
import { variable, type Environment } from '../settings.js';

const PROXY_VARIABLES = ['HTTPS_PROXY', 'https_proxy', 'HTTP_PROXY', 'http_proxy', 'ALL_PROXY', 'all_proxy'];
const AUTHORITY_VARIABLES = ['SSL_CERT_FILE', 'SSL_CERT_DIR'];

/** The codes of a certificate whose authority is not trusted. */
export const UNTRUSTED = /SELF_SIGNED|UNABLE_TO_GET_ISSUER|UNABLE_TO_VERIFY_LEAF/;
/** The codes and names of errors that a network causes if it allows connections only through a proxy. */
const UNREACHED = /ECONN(REFUSED|RESET)|E(NET|HOST)UNREACH|ENOTFOUND|EAI_AGAIN|ETIMEDOUT|TimeoutError/;

/** The names of variables that are set. */
export interface IgnoredVariables {
  readonly proxy: string | undefined;
  readonly authority: string | undefined;
}

/** `hasProxy`: Sexton's own setting names one. `endpoint` is undefined for AWS. */
export function ignoredVariables(
  env: Environment,
  endpoint: string | undefined,
  hasProxy: boolean,
): IgnoredVariables | undefined {
  const isSet = (name: string): boolean => variable(env, name) !== undefined;
  // Other programs use no proxy for an exception either.
  const isDirect = hasProxy || isProxyException(env, new URL(endpoint ?? 'https://s3.amazonaws.com'));
  const proxy = isDirect ? undefined : PROXY_VARIABLES.find(isSet);
  const authority = AUTHORITY_VARIABLES.find(isSet);
  return proxy === undefined && authority === undefined ? undefined : { proxy, authority };
}

/** The hint for a request that got no answer. */
export function proxyHint(ignored: IgnoredVariables | undefined): string | undefined {
  if (ignored?.proxy === undefined) return undefined;
  return `Sexton ignores ${ignored.proxy} for S3: if the store needs that proxy, set S3_PROXY_URL`;
}

/** Undefined if no ignored variable can explain the error. */
export function ignoredHint(error: unknown, ignored: IgnoredVariables | undefined): string | undefined {
  if (!(error instanceof Error)) return undefined;
  const kind = `${error.name} ${(error as NodeJS.ErrnoException).code ?? ''}`;
  if (UNREACHED.test(kind)) return proxyHint(ignored);
  if (!UNTRUSTED.test(kind) || ignored?.authority === undefined) return undefined;
  return `Sexton ignores ${ignored.authority} for S3: name the file of the certificate authority in AWS_CA_BUNDLE`;
}
