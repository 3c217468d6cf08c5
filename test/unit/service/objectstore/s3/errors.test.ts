/** The mapping from a server's errors to the kinds by which the purger decides. */
import { describe, expect, it } from 'vitest';
import {
  STORE_ERROR_KINDS,
  type StoreErrorKind,
} from '../../../../../src/service/objectstore/object-store.js';
import { parseDeleteAnswer } from '../../../../../src/service/objectstore/s3/delete-answer.js';
import {
  classifyS3Error,
  isFull,
  networkError,
  s3Error,
} from '../../../../../src/service/objectstore/s3/errors.js';

describe('an S3 error', () => {
  it.each<[number, string, string, StoreErrorKind]>([
    [503, 'SlowDown', 'Please reduce your request rate.', 'THROTTLED'],
    [200, 'SlowDown', '', 'THROTTLED'],
    [0, 'SlowDown', '', 'THROTTLED'],
    [503, '', '', 'THROTTLED'],
    [429, '', '', 'THROTTLED'],
    [400, 'RequestLimitExceeded', '', 'THROTTLED'],
    [0, 'RateLimitExceeded', '', 'THROTTLED'],
    [429, 'InsufficientQuota', '', 'THROTTLED'],
    [403, 'InsufficientQuota', '', 'ACCESS_DENIED'],
    [400, 'UserProjectMissing', '', 'ACCESS_DENIED'],
    [0, 'ObjectUnderActiveHold', '', 'OBJECT_LOCKED'],
    [403, 'InvalidSecurity', '', 'BAD_CREDENTIALS'],
    [400, 'InvalidAuthentication', '', 'BAD_CREDENTIALS'],
    [400, 'SecureConnectionRequired', '', 'NO_SUCH_BUCKET'],
    [400, 'ConditionalDeleteNotAllowed', '', 'UNSUPPORTED'],
    [500, 'InternalError', '', 'TRANSIENT'],
    [502, '', '', 'TRANSIENT'],
    [504, '', '', 'TRANSIENT'],
    [400, 'RequestTimeout', '', 'TRANSIENT'],
    [409, 'OperationAborted', '', 'TRANSIENT'],
    [409, 'ExistingObjectIsDirectory', 'Existing Object is a directory.', 'TRANSIENT'],
    [503, 'XMinioServerNotInitialized', '', 'TRANSIENT'],
    [403, 'AccessDenied', 'Access Denied', 'ACCESS_DENIED'],
    [403, 'AllAccessDisabled', '', 'ACCESS_DENIED'],
    [403, 'SomethingNew', '', 'ACCESS_DENIED'],
    [403, 'InvalidAccessKeyId', '', 'BAD_CREDENTIALS'],
    [403, 'SignatureDoesNotMatch', '', 'BAD_CREDENTIALS'],
    [400, 'ExpiredToken', '', 'BAD_CREDENTIALS'],
    [403, 'RequestTimeTooSkewed', '', 'BAD_CREDENTIALS'],
    [401, '', '', 'BAD_CREDENTIALS'],
    [403, 'AccessDenied', 'Access Denied because object protected by object lock.', 'OBJECT_LOCKED'],
    [400, 'InvalidRequest', 'Object is WORM protected and cannot be overwritten', 'OBJECT_LOCKED'],
    [0, 'AccessDenied', 'forbidden by retention period', 'OBJECT_LOCKED'],
    [400, 'InvalidRequest', "Object 'web/a b' is WORM protected", 'OBJECT_LOCKED'],
    [403, 'AccessDenied', "'a' falls under the bucket's retention policy and can't go", 'OBJECT_LOCKED'],
    [400, 'ObjectLocked', '', 'OBJECT_LOCKED'],
    [404, 'NoSuchBucket', '', 'NO_SUCH_BUCKET'],
    [301, 'PermanentRedirect', '', 'NO_SUCH_BUCKET'],
    [404, '', '', 'NO_SUCH_BUCKET'],
    [404, 'NotFound', '', 'NO_SUCH_BUCKET'],
    [404, 'XAdminUserNotFound', 'user not found', 'BAD_CREDENTIALS'],
    [404, 'XMinioAdminNoSuchUser', '', 'BAD_CREDENTIALS'],
    [403, 'XMinioInvalidAccessKey', '', 'BAD_CREDENTIALS'],
    [404, 'SomethingNew', '', 'INVALID'],
    [404, 'NoSuchConfiguration', '', 'INVALID'],
    [403, 'InvalidObjectState', "The operation is not valid for the object's storage class", 'UNSUPPORTED'],
    [501, 'NotImplemented', '', 'UNSUPPORTED'],
    [405, 'MethodNotAllowed', '', 'UNSUPPORTED'],
    [405, '', '', 'UNSUPPORTED'],
    [412, 'PreconditionFailed', '', 'PRECONDITION_FAILED'],
    [409, 'ConditionalRequestConflict', '', 'PRECONDITION_FAILED'],
    [412, '', '', 'PRECONDITION_FAILED'],
    [400, 'MalformedXML', '', 'INVALID'],
    [400, 'BadDigest', '', 'INVALID'],
    [400, '', '', 'INVALID'],
  ])('%i %s "%s" is %s', (status, code, message, kind) => {
    expect(STORE_ERROR_KINDS).toContain(kind);
    expect(classifyS3Error(status, code, message)).toBe(kind);
  });

  const denial = { status: 403, code: 'AccessDenied', requestId: '', permission: 's3:DeleteObject' };
  const NAMES = [
    'retention',
    'immutable',
    'worm',
    'object-lock',
    'mfa',
    'kms.logs',
    'QuotaExceeded',
    'PathStyleDomainForbidden',
  ];
  const KEYS = ['my legal hold', 'a" object lock "b', 'a kms:Decrypt', 'has no space left'];

  it.each([
    ...NAMES.flatMap((name) => [`User: arn:aws:iam::1:role/${name} may not`, `No access to ${name}`]),
    ...KEYS.flatMap((key) => [`Denied on resource: arn:aws:s3:::logs/${key}`, `No access to "${key}".`]),
    'Role arn:aws:iam::1:role/worm protected by a boundary',
  ])('is not decided by a name: %s', (message) => {
    const error = s3Error({ ...denial, message }, 'deleting', 'bucket storagefull');
    expect(error).toMatchObject({ kind: 'ACCESS_DENIED', permission: 's3:DeleteObject' });
    expect(isFull(error)).toBe(false);
  });

  it.each([
    [400, 'AuthorizationHeaderMalformed', '', 'set region=eu-west-1'],
    [400, 'InvalidArgument', 'S3 API Requests must be made to API port.', 'web console'],
    [400, '', '', 'http or https'],
    [404, 'NoSuchKey', '', 'without the bucket'],
    [404, 'NoSuchBucket', '', 'name of the bucket'],
    [400, 'KMS.DisabledException', 'arn:aws:kms:eu-west-1:1:key/1 is disabled.', 'key is enabled'],
    [403, 'AccessDenied', 'Mfa Authentication is required', 'MFA Delete'],
  ])('%i %s "%s" says what to change', (status, code, message, remedy) => {
    const failure = { ...denial, status, code, message, region: 'eu-west-1' };
    expect(s3Error(failure, 'listing', 'here').remedy).toContain(remedy);
  });

  it.each([
    ['AccessDenied', 'https://storage.googleapis.com, bucket logs', /^check .*Storage Object User/],
    ['AccessDenied', 'AWS eu-west-1, bucket logs.googleapis.com', /^allow s3:DeleteObject/],
    ['InvalidAccessKeyId', 'AWS eu-west-1, bucket logs', /AWS profile/],
    ['InvalidAccessKeyId', 'http://minio, bucket logs', /new variables$/],
  ])('%s at %s has a remedy for that provider', (code, where, remedy) => {
    expect(s3Error({ ...denial, code, message: '' }, 'deleting', where).remedy).toMatch(remedy);
  });

  it('forms one sentence, with a helpful hint', () => {
    const error = s3Error(
      { status: 403, code: 'RequestTimeTooSkewed', message: 'too large', requestId: 'R1' },
      'listing "a/"',
      'http://h, bucket b',
    );
    expect(error.message).toBe(
      'listing "a/" at http://h, bucket b: RequestTimeTooSkewed: too large (HTTP 403, request R1); requests are signed with the time of the store\'s Date header: either the store\'s clocks differ, or it sends no Date and the clock of this machine is wrong',
    );
    expect(error.code).toBe('RequestTimeTooSkewed');
  });

  it.each([
    ['AccessDenied', /^allow s3:ListBucket/],
    ['', /proxy.*s3:ListBucket/],
    ['AllAccessDisabled', /^ask the provider/],
    ['SignatureDoesNotMatch', /secret key.*proxy/],
  ])('403 "%s" has the remedy of each cause that fits', (code, remedy) => {
    const failure = { status: 403, code, message: '', requestId: '', permission: 's3:ListBucket' };
    expect(s3Error(failure, 'listing', 'here').remedy).toMatch(remedy);
  });

  it.each([
    ['CERT_HAS_EXPIRED', 'certificate has expired', /has expired$/],
    [
      'ERR_TLS_CERT_ALTNAME_INVALID',
      "Hostname/IP does not match certificate's altnames",
      /altnames; give the endpoint/,
    ],
    ['ERR_SSL_WRONG_VERSION_NUMBER', 'wrong version number', /with http:/],
    ['EPROTO', 'wrong version number', /with http:/],
    ['UNABLE_TO_VERIFY_LEAF_SIGNATURE', 'unable to verify the first certificate', /AWS_CA_BUNDLE/],
    ['ENOTFOUND', 'getaddrinfo ENOTFOUND minio.example', /minio\.example; check.*host name.*region/],
    ['ECONNREFUSED', '', /ECONNREFUSED.*port/],
    ['DEPTH_ZERO_SELF_SIGNED_CERT', 'self-signed certificate', /NODE_EXTRA_CA_CERTS/],
  ])('of the network, %s, is transient and names the endpoint', (code, message, expected) => {
    const error = networkError(
      Object.assign(new Error(message), { code }),
      'listing',
      'http://minio.example, bucket b',
    );
    expect(error).toMatchObject({ kind: 'TRANSIENT', code });
    expect(error.message).toMatch(expected);
    expect(error.message).toContain('http://minio.example');
  });
});

describe('the answer to a batch delete', () => {
  const parse = (inner: string, ...targets: { key: string; versionId?: string }[]): string[] =>
    parseDeleteAnswer(`<DeleteResult>${inner}</DeleteResult>`, targets, 'deleting', 'here').map((outcome) =>
      outcome.kind === 'failed' ? outcome.error.kind : outcome.kind,
    );

  it('accounts for each key by name and version', () => {
    expect(
      parse(
        '<Deleted><Key>a</Key><VersionId>2</VersionId></Deleted><Error><Key>a</Key><VersionId>1</VersionId><Code>AccessDenied</Code></Error>',
        { key: 'a', versionId: '1' },
        { key: 'a', versionId: '2' },
        { key: 'a', versionId: '3' },
        { key: 'b' },
      ),
    ).toEqual(['ACCESS_DENIED', 'deleted', 'unaccounted', 'unaccounted']);
  });

  it('accepts a response without a version for an unversioned object, and with one for a marker', () => {
    expect(parse('<Deleted><Key>a</Key></Deleted>', { key: 'a', versionId: 'null' })).toEqual(['deleted']);
    expect(parse('<Deleted><Key>a</Key><VersionId>v</VersionId></Deleted>', { key: 'a' })).toEqual([
      'deleted',
    ]);
    expect(parse('<Deleted><Key>a</Key></Deleted>', { key: 'a', versionId: 'v1' })).toEqual(['unaccounted']);
  });

  it('counts a missing key as deleted', () => {
    expect(parse('<Error><Key>a</Key><Code>NoSuchKey</Code></Error>', { key: 'a' })).toEqual(['deleted']);
  });

  it('keeps white space and entities in keys', () => {
    expect(parse('<Deleted><Key> a&amp;b&#10;</Key></Deleted>', { key: ' a&b\n' })).toEqual(['deleted']);
  });

  it.each(['', '\n'])('accounts for no key when it is %j', (body) => {
    expect(parseDeleteAnswer(body, [{ key: 'a' }, { key: 'b' }], 'deleting', 'here')).toEqual([
      { kind: 'unaccounted' },
      { kind: 'unaccounted' },
    ]);
  });

  it.each(['<DeleteResult>', '<DeleteResult><Deleted><Key>a</Key></Deleted>', '<html></html>', 'no XML'])(
    'is rejected as a whole when it is %j',
    (body) => {
      expect(() => parseDeleteAnswer(body, [{ key: 'a' }], 'deleting', 'here')).toThrow(
        /may or may not be deleted/,
      );
    },
  );
});
