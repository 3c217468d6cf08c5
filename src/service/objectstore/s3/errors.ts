/**
 * Maps the errors of S3 servers to the error kinds of the port. One table serves every operation, and the errors of single
 * keys inside a batch response (P6). Servers use different status codes. Therefore the error code decides if there is one, and
 * the status otherwise.
 */
import { unlessEmpty } from '../../../shared/absent.js';
import { errorText } from '../../../shared/error-text.js';
import { nameLookups } from '../../../shared/name-lookups.js';
import { ObjectStoreError, type StoreErrorKind } from '../object-store.js';
import { PROFILE_HINT } from './config.js';
import { googleRemedy } from './google.js';
import { ignoredHint, UNTRUSTED, type IgnoredVariables } from './ignored-variables.js';
import { TO_DELETE_WITH_CONDITION } from './permissions.js';
import { childOf, childText, parseXml, XmlError, type XmlElement } from './xml.js';

const KIND_BY_CODE: Readonly<Record<string, StoreErrorKind>> = {
  SlowDown: 'THROTTLED',
  SlowDownRead: 'THROTTLED',
  SlowDownWrite: 'THROTTLED',
  ServiceUnavailable: 'THROTTLED',
  ServerBusy: 'THROTTLED',
  RequestLimitExceeded: 'THROTTLED',
  RateLimitExceeded: 'THROTTLED',
  BandwidthLimitExceeded: 'THROTTLED',
  Throttling: 'THROTTLED',
  ThrottlingException: 'THROTTLED',
  RequestThrottled: 'THROTTLED',
  TooManyRequests: 'THROTTLED',
  TooManyRequestsException: 'THROTTLED',

  InternalError: 'TRANSIENT',
  InternalServerError: 'TRANSIENT',
  RequestTimeout: 'TRANSIENT',
  OperationAborted: 'TRANSIENT',
  IncompleteBody: 'TRANSIENT',

  AccessDenied: 'ACCESS_DENIED',
  AllAccessDisabled: 'ACCESS_DENIED',
  AccountProblem: 'ACCESS_DENIED',
  InvalidPayer: 'ACCESS_DENIED',
  UserProjectMissing: 'ACCESS_DENIED',
  UserProjectAccountProblem: 'ACCESS_DENIED',

  InvalidAccessKeyId: 'BAD_CREDENTIALS',
  InvalidSecurity: 'BAD_CREDENTIALS',
  InvalidAuthentication: 'BAD_CREDENTIALS',
  SignatureDoesNotMatch: 'BAD_CREDENTIALS',
  ExpiredToken: 'BAD_CREDENTIALS',
  InvalidToken: 'BAD_CREDENTIALS',
  TokenRefreshRequired: 'BAD_CREDENTIALS',
  AuthorizationHeaderMalformed: 'BAD_CREDENTIALS',
  AuthorizationQueryParametersError: 'BAD_CREDENTIALS',
  CredentialsNotSupported: 'BAD_CREDENTIALS',
  MissingSecurityHeader: 'BAD_CREDENTIALS',
  NotSignedUp: 'BAD_CREDENTIALS',
  RequestTimeTooSkewed: 'BAD_CREDENTIALS',
  RequestExpired: 'BAD_CREDENTIALS',
  RequestInTheFuture: 'BAD_CREDENTIALS',

  ObjectLocked: 'OBJECT_LOCKED',
  ObjectLockedByBucketPolicy: 'OBJECT_LOCKED',
  ObjectUnderActiveHold: 'OBJECT_LOCKED',
  RetentionPolicyNotMet: 'OBJECT_LOCKED',

  NoSuchBucket: 'NO_SUCH_BUCKET',
  InvalidBucketName: 'NO_SUCH_BUCKET',
  PermanentRedirect: 'NO_SUCH_BUCKET',
  TemporaryRedirect: 'NO_SUCH_BUCKET',
  IllegalLocationConstraintException: 'NO_SUCH_BUCKET',
  IllegalEndpoint: 'NO_SUCH_BUCKET',
  SecureConnectionRequired: 'NO_SUCH_BUCKET',

  NotImplemented: 'UNSUPPORTED',
  MethodNotAllowed: 'UNSUPPORTED',
  UnsupportedOperation: 'UNSUPPORTED',
  ConditionalDeleteNotAllowed: 'UNSUPPORTED',
  InvalidObjectState: 'UNSUPPORTED',

  PreconditionFailed: 'PRECONDITION_FAILED',
  ConditionalRequestConflict: 'PRECONDITION_FAILED',
};

/** Most servers have no separate code for a lock: AWS and MinIO return AccessDenied or InvalidRequest. */
const LOCK_CODES = new Set(['', 'AccessDenied', 'InvalidRequest', 'InvalidObjectState', 'MethodNotAllowed']);
const LOCK_MESSAGE =
  /object lock|worm protected|retention (period|policy|rule)|under retention|legal hold|is immutable/i;

/** The codes with which a 404 means a missing bucket, besides NoSuchBucket. */
const NOT_FOUND_CODES = new Set(['', 'NotFound', 'NoSuchKey']);
/** Codes of servers with their own name for an unknown access key, for example 404 XAdminUserNotFound. */
const UNKNOWN_KEY_CODE = /NoSuchUser|UserNotFound|AccessKey/;

/** The server refused the date of the signature, before it checked anything else. */
const WRONG_DATE_CODES = new Set(['RequestTimeTooSkewed', 'RequestExpired', 'RequestInTheFuture']);
const WRONG_DATE_HINT =
  "requests are signed with the time of the store's Date header: either the store's clocks differ, or it sends no Date and the clock of this machine is wrong";

const OLD_CREDENTIALS_HINT =
  'check the credentials; a running program reads a credentials file again, but needs a restart for new variables';

/** Alibaba OSS and Tencent COS refuse a bucket in the path with a 403. */
const PATH_STYLE_REFUSED = /^(SecondLevel|PathStyle)DomainForbidden|virtual[ -]hosted style/i;

export const MFA_REMEDY =
  'the bucket has MFA Delete, and a program cannot delete versions there: the root user of the account must disable it';
const FULL_REMEDY = 'the store is full: free space, or raise its quota';
const KMS_REMEDY =
  "allow kms:Decrypt and kms:GenerateDataKey on the bucket's key to Sexton's identity, as 'sexton permissions --kms-key ARN' does, and check that the key is enabled";
export const ENDPOINT_REMEDY =
  "check that the endpoint has the scheme (http or https) and the port of the store's S3 API, and not those of its web console";

/** Other refusals may name the region too, although it is not their cause. */
const WRONG_REGION_CODE = /Redirect$|^AuthorizationHeaderMalformed|^IllegalLocationConstraint|^InvalidRegion/;

/** Refusals that no permission of S3 resolves, by the code and the message of the server. */
const REMEDY_BY_TEXT: readonly (readonly [RegExp, string])[] = [
  [
    PATH_STYLE_REFUSED,
    'the store needs the bucket in the host name: add path-style=false to the URL of the bucket',
  ],
  [/\bMFA (authentication|delete)/i, MFA_REMEDY],
  // Servers have no common code for it. Ceph answers 403, and MinIO 400 or 507.
  [/^\w*(QuotaExceeded|StorageFull|InsufficientStorage)|quota is reached|no space left/i, FULL_REMEDY],
  [/^KMS\.|\bkms:\w|customer master key/i, KMS_REMEDY],
  [/^CloudKms/, "check that the bucket's Cloud KMS key exists, and is enabled"],
  [/^IllegalEndpoint|^SecureConnectionRequired|made to API port/, ENDPOINT_REMEDY],
  [
    /stored using a form of Server Side Encryption|must provide the correct secret key/i,
    'the object is encrypted with a customer-provided key (SSE-C): set P_S3_SSEC_ENCRYPTION_KEY to the value that Parseable uses',
  ],
];

const REMEDY_BY_CODE: Readonly<Record<string, string>> = {
  InvalidAccessKeyId: OLD_CREDENTIALS_HINT,
  InvalidSecurity: OLD_CREDENTIALS_HINT,
  InvalidAuthentication: OLD_CREDENTIALS_HINT,
  ExpiredToken: OLD_CREDENTIALS_HINT,
  InvalidToken: OLD_CREDENTIALS_HINT,
  TokenRefreshRequired: OLD_CREDENTIALS_HINT,
  SignatureDoesNotMatch: 'the secret key is wrong, or a proxy changes the requests',
  AllAccessDisabled: 'ask the provider of the store why it has blocked the bucket',
  AccountProblem: 'ask the provider of the store why it has blocked the account',
  InvalidPayer: 'ask the provider of the store why it has blocked the object',
  UserProjectAccountProblem: 'check the billing account of the project',
  UserProjectMissing: 'switch off Requester Pays for the bucket',
  InsufficientQuota: 'check the quotas of the project',
  InvalidObjectState:
    'the object is in an archive storage class: restore it, and keep metadata out of transition rules',
};

const OTHER_REMEDY_BY_PERMISSION: Readonly<Record<string, string>> = {
  's3:PutObject': ', or set the parameter sse or sse-kms-key-id if the bucket demands encryption headers',
  [TO_DELETE_WITH_CONDITION]:
    ', or also withhold s3:GetObject below .sexton/probe/, so that deletes have no condition',
};

const NETWORK_REMEDY_BY_CODE: readonly (readonly [RegExp, string])[] = [
  [
    UNTRUSTED,
    'trust its certificate with AWS_CA_BUNDLE or NODE_EXTRA_CA_CERTS, or set P_S3_TLS_SKIP_VERIFY=true',
  ],
  [/ALTNAME_INVALID/, 'give the endpoint a host name that is in its certificate'],
  [/EPROTO|WRONG_VERSION_NUMBER/, 'if the server has no TLS, begin the endpoint with http://'],
  [/ECONNREFUSED/, 'check that the store is running, and the port of its endpoint'],
  [/ENOTFOUND/, "check the endpoint's host name; at AWS, the region must be a code such as eu-central-1"],
];

/**
 * The text to which patterns are applied. A message may quote the role, the bucket and the key, and those names must decide nothing.
 * A bare name cannot be recognised, so a pattern must match the code at the start, or a phrase that no such name can contain.
 */
export function withoutNames(code: string, message: string): string {
  const words = message
    .replace(/ on resource\b.*/s, '')
    .replace(/\B(["'`]).*\1\B/s, '')
    .split(' ');
  return [code, ...words.filter((word) => !/arn:|[/@]/.test(word))].join(' ');
}

/** `status` 0: the error of one key inside a batch response. */
export function classifyS3Error(status: number, code: string, message: string): StoreErrorKind {
  const said = withoutNames(code, message);
  if (LOCK_CODES.has(code) && (status === 0 || status >= 400) && LOCK_MESSAGE.test(said))
    return 'OBJECT_LOCKED';
  if (PATH_STYLE_REFUSED.test(said)) return 'NO_SUCH_BUCKET';
  const kind = KIND_BY_CODE[code];
  if (kind !== undefined) return kind;
  if ([401, 403, 404].includes(status) && UNKNOWN_KEY_CODE.test(code)) return 'BAD_CREDENTIALS';
  if (code.startsWith('XMinioStorage') || code.startsWith('XMinioServer')) return 'TRANSIENT';
  switch (status) {
    case 301:
    case 307:
    case 308:
      return 'NO_SUCH_BUCKET';
    case 401:
      return 'BAD_CREDENTIALS';
    case 403:
      return 'ACCESS_DENIED';
    case 404:
      // Callers have already handled a missing key or upload. What remains is a wrong address, unless the server has its own
      // code for what it did not find.
      return NOT_FOUND_CODES.has(code) ? 'NO_SUCH_BUCKET' : 'INVALID';
    case 405:
    case 501:
      return 'UNSUPPORTED';
    case 408:
      return 'TRANSIENT';
    case 409:
      // A conflict with another request. versitygw 1.8 refuses a put with it while the probe of another node removes the
      // folder beside it. A node must not refuse to start because of that.
      return 'TRANSIENT';
    case 412:
      return 'PRECONDITION_FAILED';
    case 429:
    case 503:
      return 'THROTTLED';
    default:
      return status >= 500 ? 'TRANSIENT' : 'INVALID';
  }
}

/** The server has answered, and would give the same answer again. */
export function isRefusal(
  error: unknown,
): error is ObjectStoreError & { readonly kind: Exclude<StoreErrorKind, 'TRANSIENT' | 'THROTTLED'> } {
  return error instanceof ObjectStoreError && error.kind !== 'TRANSIENT' && error.kind !== 'THROTTLED';
}

export function isFull(error: unknown): boolean {
  return error instanceof ObjectStoreError && error.remedy === FULL_REMEDY;
}

export function isFromKms(error: ObjectStoreError): boolean {
  return error.remedy === KMS_REMEDY;
}

export function isWrongDate(code: string): boolean {
  return WRONG_DATE_CODES.has(code);
}

/** Whether a delete may count the error as success, because there was nothing to delete. */
export function isGone(code: string | undefined): boolean {
  return code === 'NoSuchKey' || code === 'NoSuchVersion' || code === 'NoSuchUpload';
}

export interface S3Failure {
  readonly status: number;
  readonly code: string;
  readonly message: string;
  /** Google has a fixed message for each code, and gives the cause here. */
  readonly details?: string | undefined;
  readonly requestId: string;
  /** The region of the bucket, if the response names it. */
  readonly region?: string | undefined;
  /** What the request needs. */
  readonly permission?: string | undefined;
}

/** `doing` and `where` form the message, for example: "listing "a/" at http://host/bucket: SlowDown: …". */
export function s3Error(
  failure: S3Failure,
  doing: string,
  where: string,
  kind: StoreErrorKind = classifyS3Error(failure.status, failure.code, failure.message),
): ObjectStoreError {
  const { status, code, message, details = '', requestId } = failure;
  const facts = [status > 0 ? `HTTP ${status}` : '', requestId === '' ? '' : `request ${requestId}`].filter(
    (fact) => fact !== '',
  );
  const said =
    [code, details === '' ? message : `${message} ${details}`].filter((part) => part !== '').join(': ') ||
    'no error code';
  const text = `${doing} at ${where}: ${said}${facts.length > 0 ? ` (${facts.join(', ')})` : ''}`;
  return new ObjectStoreError(kind, unlessEmpty(code), text, adviceFor(failure, kind, where));
}

function adviceFor(
  { status, code, message, details = '', region, permission }: S3Failure,
  kind: StoreErrorKind,
  where: string,
): Partial<Pick<ObjectStoreError, 'remedy' | 'permission'>> {
  if (isWrongDate(code)) return { remedy: WRONG_DATE_HINT };
  if (WRONG_REGION_CODE.test(code))
    return {
      remedy: `set ${region ? `region=${region}` : 'the right region'} in the bucket's URL, and use no endpoint of another region`,
    };
  if (code === 'InvalidAccessKeyId' && where.startsWith('AWS '))
    return { remedy: `${OLD_CREDENTIALS_HINT}; ${PROFILE_HINT}` };
  const said = withoutNames(code, message);
  const known = REMEDY_BY_TEXT.find(([text]) => text.test(said))?.[1] ?? REMEDY_BY_CODE[code];
  if (known !== undefined) return { remedy: known };
  if (code === '' && (status === 400 || kind === 'NO_SUCH_BUCKET')) return { remedy: ENDPOINT_REMEDY };
  if (kind === 'NO_SUCH_BUCKET')
    return {
      remedy: 'check the name of the bucket, and that the endpoint names only the server, without the bucket',
    };
  if (kind !== 'ACCESS_DENIED' || permission === undefined) return {};
  const ofGoogle = googleRemedy(details, where);
  if (ofGoogle !== undefined) return { remedy: ofGoogle };
  const remedy = `allow ${permission} to Sexton's identity${OTHER_REMEDY_BY_PERMISSION[permission] ?? ''}`;
  // S3 names each of its own refusals.
  if (code === '') return { remedy: `check whether a proxy has refused the request; otherwise ${remedy}` };
  return { remedy, permission };
}

/** The contents of an `<Error>` element. */
export function readErrorElement(element: XmlElement): Omit<S3Failure, 'status'> {
  return {
    code: childText(element, 'Code') ?? '',
    message: childText(element, 'Message') ?? '',
    details: childText(element, 'Details'),
    requestId: childText(element, 'RequestId') ?? '',
    region: childText(element, 'Region'),
  };
}

/** The `<Error>` in a body, at the root or below it. Undefined when the body has none. */
export function findErrorElement(body: string): XmlElement | undefined {
  try {
    const root = parseXml(body);
    return root.name === 'Error' ? root : childOf(root, 'Error');
  } catch (error) {
    if (error instanceof XmlError) return undefined;
    throw error;
  }
}

/** An error of a socket, a name or a certificate. The request may have been applied. */
export function networkError(
  error: unknown,
  doing: string,
  where: string,
  host = '',
  ignored?: IgnoredVariables,
): ObjectStoreError {
  const code = (error instanceof Error ? (error as NodeJS.ErrnoException).code : undefined) ?? '';
  const usual = NETWORK_REMEDY_BY_CODE.find(([codes]) => codes.test(code))?.[1];
  const remedy = unlessEmpty([usual ?? [], ignoredHint(error, ignored) ?? []].flat().join('; '));
  const problem = `${doing} at ${where}: ${nameLookups.delayOf(host) ?? errorText(error)}`;
  return new ObjectStoreError('TRANSIENT', unlessEmpty(code), problem, { cause: error, remedy });
}
