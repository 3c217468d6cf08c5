/**
 * Prepared deletes (P2, P11): the request is built and signed when the batch is listed, the caller confirms leadership, and
 * then exactly those bytes are sent, or nothing.
 *
 * Invariants:
 * - Nothing is prepared before the server has reported its time, which is used for signing (P11).
 * - Nothing is sent after `expiresAtMs`, neither by our wall clock nor by the monotonic one (a wall clock may be set back).
 * - Every request carries an expiry that the server enforces, unless the server forbids presigned requests.
 * - Each key gets an outcome. A key that the response does not mention is `unaccounted`, never `deleted`.
 *
 * A batch is one DeleteObjects request. Keys that it cannot carry unchanged, and every key on a server without DeleteObjects, are sent
 * as single DeleteObject requests under the same rules.
 */
import { assert } from '../../../shared/assert.js';
import type { Clock } from '../../../shared/clock.js';
import { mapParallel } from '../../../shared/parallel.js';
import { checkDeleteTargets, DELETE_EXPIRY_MS, PAGE_KEYS_MAX } from '../limits.js';
import {
  ObjectStoreError,
  type CallOptions,
  type DeleteOutcome,
  type DeleteTarget,
  type PreparedDelete,
} from '../object-store.js';
import { deleteExpiry, onlyOnce } from '../prepared-delete.js';
import { parseDeleteAnswer } from './delete-answer.js';
import { classifyS3Error, isGone, s3Error, withoutNames, type S3Failure } from './errors.js';
import { permissionToDelete } from './permissions.js';
import type { S3Request, S3Response, S3Transport } from './transport.js';
import { checksumHeader } from './write-headers.js';
import { escapeXml, isXmlText, textOf } from './xml.js';

/** Limit on parallel single deletes of one batch. */
const SINGLE_DELETES = 16;
/** Work on so few keys does not delay the event loop, even if each key needs a signature of its own. */
const FEW_KEYS = 16;
/** Google trims the keys of a batch, and would delete another object. It also trims U+0085, which JavaScript does not. */
const OUTER_SPACE = /^[\s\u0085]|[\s\u0085]$/;

/** The form of batch deletes that this server accepts. The probe, or the first refusal, determines it. */
export interface DeleteDialect {
  checksum: 'crc32' | 'md5';
  /** False: the server has no DeleteObjects. Each key needs a request. */
  batches: boolean;
  /** False: the server ignores etags in a batch, so a conditional delete is sent alone (seen: versitygw 1.8). */
  batchConditions: boolean;
  /** False: the server or a policy forbids signatures in the query string. Requests then have no expiry of their own. */
  presigned: boolean;
}

type SignedRequest = Parameters<S3Transport['send']>[0];

/** One request, with the targets of the batch that it carries. */
interface Part {
  readonly indexes: readonly number[];
  readonly request: SignedRequest;
  readonly isBatch: boolean;
}

export interface PrepareOptions {
  readonly transport: S3Transport;
  readonly clock: Clock;
  readonly dialect: DeleteDialect;
  /** Whole seconds. Default: {@link DELETE_EXPIRY_MS}. */
  readonly expiryMs?: number;
  /** Only the probe sets these two, to verify that the server refuses an expired request. */
  readonly signedAtMs?: number;
  readonly sendExpired?: boolean;
}

export async function prepareDelete(
  targets: readonly DeleteTarget[],
  options: PrepareOptions,
): Promise<PreparedDelete> {
  checkDeleteTargets(targets, PAGE_KEYS_MAX);
  const { transport, clock, dialect, expiryMs = DELETE_EXPIRY_MS } = options;
  // A purge probes before it deletes, so there has been a response. We use our own clock only if the server sends no Date.
  assert(transport.time.hasAnswer, 'a delete is prepared before the store has reported its time');
  // Before the request gets its date: the wait must not shorten its lifetime.
  if (targets.length > FEW_KEYS) await transport.turns.take();
  const { signedAtMs, expiresAtMs, isExpired, mayBeExpiredAtStore } = deleteExpiry(
    clock,
    transport.time,
    expiryMs,
    options.signedAtMs,
  );
  const parts = await signParts(targets, transport, dialect, signedAtMs, expiryMs);
  const signedWith = transport.credentialsGeneration;

  const send = async (call: CallOptions): Promise<readonly DeleteOutcome[]> => {
    const outcomes: DeleteOutcome[] = targets.map(() => ({ kind: 'unaccounted' }));
    await mapParallel(parts, SINGLE_DELETES, async (part) => {
      if (options.sendExpired !== true && isExpired()) {
        throw new ObjectStoreError(
          'EXPIRED',
          undefined,
          `deleting ${targets.length} keys at ${transport.where}: the request is older than ${expiryMs} ms`,
        );
      }
      const doing = part.isBatch
        ? `deleting ${part.indexes.length} keys`
        : `deleting ${JSON.stringify(targets[part.indexes[0] as number]?.key)}`;
      const response = await transport.send(part.request, doing, call);
      const refusal = response.status < 400 ? undefined : transport.failureOf(response);
      // A plain denial is reported as it is. A role gets new credentials at each renewal, which would hide a missing permission.
      const isKeyInvalid =
        refusal !== undefined &&
        classifyS3Error(refusal.status, refusal.code, refusal.message) === 'BAD_CREDENTIALS';
      if (isKeyInvalid && (await transport.hasNewCredentials(refusal, signedWith))) {
        const message = `${refusal.message} (the credentials have been replaced)`.trim();
        throw s3Error({ ...refusal, message }, doing, transport.where, 'EXPIRED');
      }
      if (part.indexes.length > FEW_KEYS) await transport.turns.take();
      const results = part.isBatch
        ? readBatch(
            response,
            part.indexes.map((index) => targets[index] as DeleteTarget),
            doing,
          )
        : [readSingle(response, doing)];
      part.indexes.forEach((index, at) => {
        outcomes[index] = results[at] as DeleteOutcome;
      });
    });
    for (const outcome of outcomes) if (outcome.kind === 'failed') transport.failed(outcome.error);
    return outcomes;
  };

  const readBatch = (
    response: S3Response,
    asked: readonly DeleteTarget[],
    doing: string,
  ): readonly DeleteOutcome[] => {
    const failure = transport.failureOf(response);
    if (failure !== undefined) throw wholeFailure(failure, doing);
    return parseDeleteAnswer(textOf(response), asked, doing, transport.where);
  };

  const readSingle = (response: S3Response, doing: string): DeleteOutcome => {
    const failure = transport.failureOf(response);
    if (failure === undefined || isGone(failure.code)) return { kind: 'deleted' };
    const error = wholeFailure(failure, doing);
    // An error that concerns one key is reported for that key. Any other error stops the batch.
    if (error.kind === 'PRECONDITION_FAILED' || error.kind === 'OBJECT_LOCKED')
      return { kind: 'failed', error };
    if (error.kind === 'ACCESS_DENIED' && parts.length > 1) return { kind: 'failed', error };
    throw error;
  };

  /**
   * The server answers an expired request like a forbidden one, with 403 AccessDenied. The request's own age shows which one
   * it is. So does the time in the refusal, if the server's clock was set in the meantime or ours stood still. Preparing the
   * request again helps, because it is then signed with that time. Undefined: refused for another reason.
   */
  const wrongTimeOf = ({ status, code, message }: S3Failure): string | undefined => {
    // rclone refuses an expired request with 400 and AccessDenied.
    const isRefusal =
      status === 403 || (status === 400 && /expired|AccessDenied/i.test(withoutNames(code, message)));
    if (!isRefusal) return undefined;
    if (isExpired() || mayBeExpiredAtStore()) return 'the request had expired';
    return transport.time.nowMs() <= signedAtMs - expiryMs ? "the store's clock was set back" : undefined;
  };

  const wholeFailure = (failure: S3Failure, doing: string): ObjectStoreError => {
    const wrongTime = wrongTimeOf(failure);
    if (wrongTime !== undefined) {
      const message = `${failure.message} (${wrongTime})`.trim();
      return s3Error({ ...failure, message }, doing, transport.where, 'EXPIRED');
    }
    if (adaptDialect(failure, dialect)) {
      const how = dialect.batches ? 'with Content-MD5 from now on' : 'one key per request from now on';
      return s3Error(
        { ...failure, message: `${failure.message} (deleting ${how})` },
        doing,
        transport.where,
        'TRANSIENT',
      );
    }
    return s3Error({ ...failure, permission: permissionToDelete(targets) }, doing, transport.where);
  };

  return { targets, expiresAtMs, send: onlyOnce(send) };
}

/** Learns from a refusal what the server does not support. True: another attempt will use a different form. */
function adaptDialect({ status, code, message }: S3Failure, dialect: DeleteDialect): boolean {
  const said = withoutNames(code, message);
  const wantsMd5 =
    /^MissingContentMD5|^NotImplemented .*header/i.test(said) ||
    (/content-?md5/i.test(said) && status >= 400);
  if (dialect.batches && dialect.checksum === 'crc32' && wantsMd5) {
    dialect.checksum = 'md5';
    return true;
  }
  const noBatches =
    code === 'NotImplemented' || code === 'MethodNotAllowed' || status === 501 || status === 405;
  if (!dialect.batches || !noBatches) return false;
  dialect.batches = false;
  return true;
}

async function signParts(
  targets: readonly DeleteTarget[],
  transport: S3Transport,
  dialect: DeleteDialect,
  signedAtMs: number,
  expiryMs: number,
): Promise<Part[]> {
  const batch: number[] = [];
  const single: number[] = [];
  targets.forEach(({ key, ifMatch }, index) => {
    const isPlain = isXmlText(key) && !OUTER_SPACE.test(key);
    const fits = dialect.batches && isPlain && (ifMatch === undefined || dialect.batchConditions);
    (fits ? batch : single).push(index);
  });
  const parts: Part[] = [];
  const sign = (request: S3Request): Promise<SignedRequest> =>
    dialect.presigned
      ? transport.presign(request, signedAtMs, expiryMs / 1000)
      : transport.sign(request, signedAtMs);
  if (batch.length > 0) {
    const body = Buffer.from(deleteBody(batch.map((index) => targets[index] as DeleteTarget)));
    const headers = { 'content-type': 'application/xml', ...checksumHeader(body, dialect.checksum) };
    const request = await sign({ method: 'POST', query: { delete: '' }, headers, body });
    parts.push({ indexes: batch, request, isBatch: true });
  }
  for (const [nth, index] of single.entries()) {
    if (nth > 0 && nth % FEW_KEYS === 0) await transport.turns.takeNext();
    const { key, versionId, ifMatch } = targets[index] as DeleteTarget;
    const query = versionId === undefined ? {} : { versionId };
    const headers = ifMatch === undefined ? {} : { 'if-match': ifMatch };
    const request = await sign({ method: 'DELETE', key, query, headers });
    parts.push({ indexes: [index], request, isBatch: false });
  }
  return parts;
}

/** Not in quiet mode, because a quiet response leaves every key unaccounted (P6). */
function deleteBody(targets: readonly DeleteTarget[]): string {
  const objects = targets.map(({ key, versionId, ifMatch }) => {
    const version = versionId === undefined ? '' : `<VersionId>${escapeXml(versionId)}</VersionId>`;
    const etag = ifMatch === undefined ? '' : `<ETag>${escapeXml(ifMatch)}</ETag>`;
    return `<Object><Key>${escapeXml(key)}</Key>${version}${etag}</Object>`;
  });
  return (
    '<?xml version="1.0" encoding="UTF-8"?>' +
    `<Delete xmlns="http://s3.amazonaws.com/doc/2006-03-01/">${objects.join('')}<Quiet>false</Quiet></Delete>`
  );
}
