/** Maps the failures of Azure Blob Storage and of its SDK to the error kinds of the port, each with its remedy. */
import { errorText } from '../../../shared/error-text.js';
import { ObjectStoreError, type StoreErrorKind } from '../object-store.js';

/** What the service answered to a request, or to one part of a batch. */
export interface Refusal {
  readonly status: number;
  /** '' = none. */
  readonly code: string;
  readonly message: string;
}

const ROLES =
  "give Sexton's identity the role Storage Blob Data Contributor on the container (with versioning: Storage Blob Data Owner), " +
  'or a SAS the permissions rwdxl';
const IMMUTABLE = 'wait for the end of the immutability policy, or clear the legal hold';

/** The error codes of OAuth 2.0 for wrong credentials. */
const TOKEN_REFUSED = /\b(invalid_(client|grant|scope|tenant)|unauthorized_client)\b/;

const BY_CODE: Readonly<Record<string, readonly [StoreErrorKind, remedy?: string]>> = {
  AuthenticationFailed: [
    'BAD_CREDENTIALS',
    "check the key or the SAS, the name of the account, and this machine's clock",
  ],
  AuthorizationFailure: [
    'ACCESS_DENIED',
    'check the key, and that the network rules of the account admit this machine',
  ],
  KeyBasedAuthenticationNotPermitted: [
    'BAD_CREDENTIALS',
    'the account forbids keys: use an identity of Microsoft Entra ID',
  ],
  AccountIsDisabled: ['ACCESS_DENIED', 'enable the storage account'],
  AccountRequiresHttps: ['UNSUPPORTED', 'use an https endpoint'],
  ContainerNotFound: ['NO_SUCH_BUCKET', 'create the container, or correct its name'],
  ContainerBeingDeleted: ['NO_SUCH_BUCKET'],
  BlobAlreadyExists: ['PRECONDITION_FAILED'],
  ConditionNotMet: ['PRECONDITION_FAILED'],
  BlobImmutableDueToPolicy: ['OBJECT_LOCKED', IMMUTABLE],
  BlobImmutableDueToLegalHold: ['OBJECT_LOCKED', IMMUTABLE],
  LeaseIdMissing: ['OBJECT_LOCKED', 'break the lease of the blob, or stop the program that holds it'],
  BlobArchived: ['UNSUPPORTED', 'move the blob out of the archive tier'],
  ServerBusy: ['THROTTLED'],
  // The version became the current one after it was listed.
  OperationNotAllowedOnRootBlob: ['PRECONDITION_FAILED'],
};

function byStatus(status: number): readonly [StoreErrorKind, remedy?: string] {
  if (status === 401) return ['BAD_CREDENTIALS'];
  if (status === 403) return ['ACCESS_DENIED', ROLES];
  if (status === 404) return ['NO_SUCH_BUCKET', 'check the endpoint, the account and the container'];
  if (status === 412) return ['PRECONDITION_FAILED'];
  if (status === 429 || status === 503) return ['THROTTLED'];
  if (status === 501) return ['UNSUPPORTED'];
  return [status >= 400 && status < 500 && status !== 408 ? 'INVALID' : 'TRANSIENT'];
}

/** `what`: the request and the container. */
export function refusalError({ status, code, message }: Refusal, what: string): ObjectStoreError {
  const [kind, remedy] = (Object.hasOwn(BY_CODE, code) ? BY_CODE[code] : undefined) ?? byStatus(status);
  const problem = `${what}: HTTP ${status} ${code} ${summary(message)}`.trim();
  return new ObjectStoreError(kind, code === '' ? undefined : code, problem, { remedy });
}

/**
 * The SDK's errors hold the request with its signature, and therefore do not become the cause. `proxyRemedy`: the advice for a
 * failure that a proxy may have caused, if one is in use.
 */
export function azureError(error: unknown, what: string, proxyRemedy?: string): ObjectStoreError {
  if (error instanceof ObjectStoreError) return error;
  const {
    name = '',
    statusCode,
    code,
    details,
  } = error as {
    readonly name?: string;
    readonly statusCode?: number;
    readonly code?: string;
    readonly details?: { readonly errorCode?: string };
  };
  const message = errorText(error);
  if (/Authentication|Credential/.test(name)) return tokenError(error as Error, what);
  if (statusCode === undefined)
    return new ObjectStoreError('TRANSIENT', code, `${what}: ${summary(message)}`, { remedy: proxyRemedy });
  const refused = refusalError({ status: statusCode, code: details?.errorCode ?? code ?? '', message }, what);
  // Azure names each of its own refusals. PARSE_ERROR is the SDK's code for a page that it cannot read.
  const isFromAzure = refused.code !== undefined && refused.code !== 'PARSE_ERROR';
  if (isFromAzure || proxyRemedy === undefined) return refused;
  return new ObjectStoreError(refused.kind, refused.code, refused.problem, { remedy: proxyRemedy });
}

/** Only a refusal by Microsoft Entra ID is final. The SDK reports an outage in the same way as a machine without an identity. */
function tokenError(error: Error & { readonly errors?: readonly Error[] }, what: string): ObjectStoreError {
  // The SDK's chain lists the errors of all its sources, and most of those are only not configured.
  const failed = error.errors
    ? error.errors.find(({ name }) => name !== 'CredentialUnavailableError')
    : error;
  const problem = `${what}: no token: ${summary(errorText(failed ?? error))}`;
  if (TOKEN_REFUSED.test(errorText(error)))
    return new ObjectStoreError('BAD_CREDENTIALS', error.name, problem, {
      remedy: "check the tenant, the client id and the secret or federated credential of Sexton's identity",
    });
  const remedy =
    'unless Microsoft Entra ID or the metadata service has an outage, or a proxy from the environment blocks it, set P_AZR_ACCESS_KEY, ' +
    'or give Sexton a service principal, a workload identity or a managed identity';
  return new ObjectStoreError('TRANSIENT', 'CredentialsUnavailable', problem, failed ? {} : { remedy });
}

/** A missing container is also a 404, and must never look like a missing blob. */
export function isBlobAbsent(error: unknown): boolean {
  return error instanceof ObjectStoreError && error.code === 'BlobNotFound';
}

/** The service adds lines with the id and the time of the request. */
function summary(message: string): string {
  return (message.split('\n')[0] ?? '').replaceAll(/sig=[^&\s"]+/g, 'sig=…').slice(0, 400);
}
