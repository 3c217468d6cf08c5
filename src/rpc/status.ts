/**
 * The only place that converts Sexton's reasons to gRPC statuses, and statuses back to reasons. Programs act
 * on the reason (google.rpc.ErrorInfo, domain `sexton`). The status code is for proxies and for other
 * clients.
 *
 * Both directions are total: any error that is thrown gets a status, and any end of a call becomes a
 * SextonError. One rule decides the second direction: a write that may have reached a node and got no answer
 * is OUTCOME_UNKNOWN, never a failure.
 */
import { Metadata, status, type ServiceError, type StatusObject } from '@grpc/grpc-js';
import type { Status, Status__Output } from '../generated/google/rpc/Status.js';
import { callErrorText } from './connection.js';
import { errorText } from '../shared/error-text.js';
import { isReason, type Reason, SextonError } from '../shared/errors.js';
import { cutMessage } from '../shared/text.js';
import {
  deserializeStatus,
  type ErrorDetails,
  MESSAGE_CHARACTERS_MAX,
  packStatus,
  serializeStatus,
  STATUS_DETAILS_KEY,
  unpackStatus,
} from './status-details.js';

/** Maps a reason to its code. {@link BARE_CODE} maps a code without a reason back. */
export const STATUS_CODE: Readonly<Record<Reason, status>> = {
  NOT_LEADER: status.UNAVAILABLE,
  NO_LEADER: status.UNAVAILABLE,
  NODE_STOPPING: status.UNAVAILABLE,
  OUTCOME_UNKNOWN: status.UNAVAILABLE,
  STREAM_EXISTS: status.ALREADY_EXISTS,
  STREAM_NOT_FOUND: status.NOT_FOUND,
  STREAM_NOT_DELETED: status.FAILED_PRECONDITION,
  PREFIX_OVERLAP: status.FAILED_PRECONDITION,
  PREFIX_TOO_YOUNG: status.FAILED_PRECONDITION,
  PREFIX_NOT_RESIDUE: status.FAILED_PRECONDITION,
  PREFIX_EMPTY: status.NOT_FOUND,
  PURGE_PENDING: status.FAILED_PRECONDITION,
  PURGE_STARTED: status.FAILED_PRECONDITION,
  STREAM_HELD: status.FAILED_PRECONDITION,
  FEATURE_NOT_ENABLED: status.FAILED_PRECONDITION,
  INCARNATION_MISMATCH: status.FAILED_PRECONDITION,
  ETAG_MISMATCH: status.ABORTED,
  INVALID_ARGUMENT: status.INVALID_ARGUMENT,
  TOO_MANY_REQUESTS: status.RESOURCE_EXHAUSTED,
  REVISION_COMPACTED: status.OUT_OF_RANGE,
  CLUSTER_REPLACED: status.FAILED_PRECONDITION,
  UNAUTHENTICATED: status.UNAUTHENTICATED,
  CREDENTIALS_EXPIRED: status.UNAUTHENTICATED,
  PERMISSION_DENIED: status.PERMISSION_DENIED,
  SESSION_EXPIRED: status.FAILED_PRECONDITION,
  SESSION_NOT_READY: status.FAILED_PRECONDITION,
  STORAGE_NOT_READY: status.FAILED_PRECONDITION,
  MEMBER_EXISTS: status.ALREADY_EXISTS,
  MEMBER_NOT_FOUND: status.NOT_FOUND,
  MEMBERSHIP_CHANGE_PENDING: status.FAILED_PRECONDITION,
  LEARNER_NOT_READY: status.FAILED_PRECONDITION,
  QUORUM_AT_RISK: status.FAILED_PRECONDITION,
  NOT_A_VOTER: status.FAILED_PRECONDITION,
  TRANSFER_FAILED: status.UNAVAILABLE,
  UNREACHABLE: status.UNAVAILABLE,
  DEADLINE_EXCEEDED: status.DEADLINE_EXCEEDED,
  CANCELLED: status.CANCELLED,
  UNIMPLEMENTED: status.UNIMPLEMENTED,
  INTERNAL: status.INTERNAL,
};

// ------------------------------------------------------------------------------------ node to wire

/** gRPC's own retries wait for this time (gRFC A6). Any value but a non-negative 32-bit integer would forbid the retry. */
const PUSHBACK_KEY = 'grpc-retry-pushback-ms';
const PUSHBACK_MS_MAX = 2 ** 31 - 1;

/** The status with which a gRPC handler ends its call. */
export interface CallStatus {
  readonly code: status;
  readonly details: string;
  readonly metadata: Metadata;
}

/**
 * An error within a stream of responses (MutateStreams). It has the same code and details as the end of a
 * call.
 */
export function toRpcStatus(error: SextonError): Status__Output {
  return packStatus({
    code: STATUS_CODE[error.reason],
    message: error.rawMessage,
    reason: error.reason,
    metadata: error.metadata,
    violations: error.violations,
    retryAfterMs: error.retryAfterMs,
  });
}

export function toCallStatus(error: SextonError): CallStatus {
  return callStatus(toRpcStatus(error), error.retryAfterMs);
}

/** For refusals that have no {@link Reason}: those between members. */
export function callStatusOf(details: ErrorDetails): CallStatus {
  return callStatus(packStatus(details), details.retryAfterMs);
}

/** The end of a call as an encoded google.rpc.Status, to send it inside a message. */
export function encodeCallStatus({ code, details, metadata }: CallStatus): Buffer {
  const [bytes] = metadata.get(STATUS_DETAILS_KEY);
  return Buffer.isBuffer(bytes) ? bytes : serializeStatus({ code, message: details });
}

function callStatus(packed: Status, retryAfterMs: number | undefined): CallStatus {
  const metadata = new Metadata();
  metadata.set(STATUS_DETAILS_KEY, serializeStatus(packed));
  if (retryAfterMs !== undefined)
    metadata.set(PUSHBACK_KEY, String(Math.min(PUSHBACK_MS_MAX, Math.max(0, Math.ceil(retryAfterMs)))));
  return { code: packed.code ?? status.UNKNOWN, details: packed.message ?? '', metadata };
}

// ------------------------------------------------------------------------------------ wire to node

/** What the caller knows about a call that failed. */
export interface CallFacts {
  /** The call changes nothing, so its outcome is never unknown. */
  readonly readOnly: boolean;
  /**
   * Some bytes of the call may have left this process. Absent: derived from the error, which is certain only
   * if there was no connection.
   */
  readonly sent?: boolean;
}

/** Sexton's own details in a status. Undefined if it has none, because gRPC or a proxy created it. */
export function errorDetails(error: unknown): ErrorDetails | undefined {
  if (!isGrpcError(error)) return undefined;
  const bytes = error.metadata.get(STATUS_DETAILS_KEY)[0];
  if (!Buffer.isBuffer(bytes)) return undefined;
  const decoded = deserializeStatus(bytes);
  return decoded === undefined ? undefined : unpackStatus(decoded);
}

/** The error of one response in a stream. */
export function fromRpcStatus(packed: Status__Output, facts: CallFacts): SextonError {
  const details = unpackStatus(packed);
  return details === undefined
    ? fromBareCode(packed.code, packed.message, facts, undefined)
    : fromDetails(details, facts, undefined);
}

/** Reverses {@link encodeCallStatus}: the error that gRPC would have reported if the call had ended with it. */
export function decodeCallStatus(bytes: Buffer): ServiceError {
  const { code, message } = deserializeStatus(bytes) ?? { code: status.UNKNOWN, message: '' };
  const metadata = new Metadata();
  metadata.set(STATUS_DETAILS_KEY, bytes);
  return Object.assign(new Error(message), { code, details: message, metadata });
}

/** Converts any error of a call to a SextonError. Total; `cause` keeps the original error. */
export function fromCallError(error: unknown, facts: CallFacts): SextonError {
  if (error instanceof SextonError) return error;
  if (!isGrpcError(error)) {
    const message = errorText(error);
    return new SextonError('INTERNAL', message, { cause: error });
  }
  const details = errorDetails(error);
  if (details !== undefined) return fromDetails(details, facts, error);
  const known = facts.sent === undefined && wasNeverSent(error) ? { ...facts, sent: false } : facts;
  return fromBareCode(error.code, error.details, known, error);
}

function fromDetails(details: ErrorDetails, facts: CallFacts, cause: unknown): SextonError {
  const { message, metadata, violations, retryAfterMs } = details;
  const rest = { violations, ...(retryAfterMs === undefined ? {} : { retryAfterMs }), cause };
  if (isReason(details.reason)) return new SextonError(details.reason, message, { ...rest, metadata });
  // A reason of a newer version: only the code shows what kind of error it is.
  return fromBareCode(details.code, message, facts, cause, { ...metadata, reason: details.reason });
}

/**
 * Codes without Sexton's details, from gRPC, a proxy or another service. `refusal`: this answer means that
 * the call was not executed, even if it is a write.
 */
const BARE_CODE: Readonly<Partial<Record<status, { readonly reason: Reason; readonly refusal: boolean }>>> = {
  [status.CANCELLED]: { reason: 'CANCELLED', refusal: false },
  [status.INVALID_ARGUMENT]: { reason: 'INVALID_ARGUMENT', refusal: true },
  [status.DEADLINE_EXCEEDED]: { reason: 'DEADLINE_EXCEEDED', refusal: false },
  [status.NOT_FOUND]: { reason: 'INTERNAL', refusal: true },
  [status.ALREADY_EXISTS]: { reason: 'INTERNAL', refusal: true },
  [status.PERMISSION_DENIED]: { reason: 'PERMISSION_DENIED', refusal: true },
  [status.UNAUTHENTICATED]: { reason: 'UNAUTHENTICATED', refusal: true },
  [status.FAILED_PRECONDITION]: { reason: 'INTERNAL', refusal: true },
  [status.UNIMPLEMENTED]: { reason: 'UNIMPLEMENTED', refusal: true },
  // Either a message exceeded a limit, of either side, or the server asked the connection to slow down.
  [status.RESOURCE_EXHAUSTED]: { reason: 'TOO_MANY_REQUESTS', refusal: false },
  [status.UNAVAILABLE]: { reason: 'UNREACHABLE', refusal: false },
  [status.OUT_OF_RANGE]: { reason: 'INTERNAL', refusal: false },
  [status.ABORTED]: { reason: 'INTERNAL', refusal: false },
};

function fromBareCode(
  code: status,
  message: string,
  facts: CallFacts,
  cause: unknown,
  more: Readonly<Record<string, string>> = {},
): SextonError {
  const { reason, refusal } = BARE_CODE[code] ?? { reason: 'INTERNAL', refusal: false };
  const codeName = status[code] ?? String(code);
  const metadata = { ...more, grpc_code: codeName };
  const text = cutMessage(callErrorText({ code, details: message }), MESSAGE_CHARACTERS_MAX);
  if (reason === 'UNIMPLEMENTED')
    return new SextonError(
      reason,
      `the node does not know this call; if it runs an older release, upgrade the members (${text})`,
      { metadata, cause },
    );
  if (facts.readOnly || refusal) return new SextonError(reason, text, { metadata, cause });
  if (facts.sent === false) {
    const unsent = reason === 'CANCELLED' || reason === 'DEADLINE_EXCEEDED' ? reason : 'UNREACHABLE';
    return new SextonError(unsent, text, { metadata, cause });
  }
  return new SextonError('OUTCOME_UNKNOWN', `${text}; repeat the call with the same request_id`, {
    metadata,
    cause,
  });
}

/**
 * True if grpc-js itself reports that there was no connection on which to send the call. These texts are not
 * part of the library's API. `test/unit/rpc/status.test.ts` provokes each of them, and fails if a new version
 * changes the text. If a text is not recognised, the call may have been sent, which is the safe assumption.
 */
function wasNeverSent(error: StatusObject): boolean {
  return (
    error.code === status.UNAVAILABLE &&
    /^(No connection established|Name resolution failed|Channel has been shut down)/.test(error.details)
  );
}

function isGrpcError(error: unknown): error is ServiceError {
  return (
    error instanceof Error &&
    'code' in error &&
    typeof error.code === 'number' &&
    'details' in error &&
    typeof error.details === 'string' &&
    'metadata' in error &&
    error.metadata instanceof Metadata
  );
}
