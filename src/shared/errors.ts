/**
 * The closed set of reasons in Sexton's answers, and the error class that carries them.
 * There is no gRPC here: `rpc/status.ts` maps reasons to status codes and back.
 *
 * Clients act on the reason, not on the status code or the message. Three reasons concern the outcome of a write and are separate on
 * purpose, because a dropped proposal is not a failed one: NOT_LEADER and NO_LEADER were certainly not proposed; OUTCOME_UNKNOWN may
 * still commit. The caller itself creates UNREACHABLE: no node accepted the call. DEADLINE_EXCEEDED and CANCELLED are for calls that
 * change nothing; a write that ends in this way is OUTCOME_UNKNOWN.
 */
export const REASONS = [
  'NOT_LEADER',
  'NO_LEADER',
  'NODE_STOPPING',
  /** Created by a client: no endpoint accepted the call in time, so it was never sent. Certainly not proposed. */
  'UNREACHABLE',
  'OUTCOME_UNKNOWN',
  'STREAM_EXISTS',
  'STREAM_NOT_FOUND',
  'STREAM_NOT_DELETED',
  /** The stream has a hold, which only an admin releases. */
  'STREAM_HELD',
  /** The members have not agreed on the feature level that the call needs. */
  'FEATURE_NOT_ENABLED',
  'PREFIX_OVERLAP',
  'PREFIX_TOO_YOUNG',
  'PREFIX_NOT_RESIDUE',
  'PREFIX_EMPTY',
  'PURGE_PENDING',
  'PURGE_STARTED',
  'INCARNATION_MISMATCH',
  'ETAG_MISMATCH',
  'INVALID_ARGUMENT',
  'TOO_MANY_REQUESTS',
  'REVISION_COMPACTED',
  /** The caller knows another cluster of the same name. Its state from that cluster is not valid here. */
  'CLUSTER_REPLACED',
  /** Nobody in the access file has the caller's token or certificate. */
  'UNAUTHENTICATED',
  /** A streaming call ended because its caller is no longer recognised, for one because its token has expired. Send the new one. */
  'CREDENTIALS_EXPIRED',
  'PERMISSION_DENIED',
  'SESSION_EXPIRED',
  /** The client's lease is not certain, its view is behind, or a restore is not finished. Nothing was uploaded. Temporary. */
  'SESSION_NOT_READY',
  'STORAGE_NOT_READY',
  'MEMBER_EXISTS',
  'MEMBER_NOT_FOUND',
  'MEMBERSHIP_CHANGE_PENDING',
  'LEARNER_NOT_READY',
  'QUORUM_AT_RISK',
  'NOT_A_VOTER',
  'TRANSFER_FAILED',
  'DEADLINE_EXCEEDED',
  'CANCELLED',
  'UNIMPLEMENTED',
  'INTERNAL',
] as const;

/** Why a call failed. Programs decide by it. */
export type Reason = (typeof REASONS)[number];

export function isReason(text: string): text is Reason {
  return (REASONS as readonly string[]).includes(text);
}

/**
 * What a caller may do about a reason, without knowing its name.
 *
 * - `never`: the answer will be the same; correct the request.
 * - `same-request`: retry on any node, but only with the same `request_id`.
 * - `other-node`: not proposed; retry freely with the leader in the metadata, or with another node.
 * - `later`: not proposed; retry after `retryAfterMs`.
 */
export type RetryAdvice = 'never' | 'same-request' | 'other-node' | 'later';

/** The advice for each reason. */
export const RETRY_ADVICE: Readonly<Record<Reason, RetryAdvice>> = {
  NOT_LEADER: 'other-node',
  NO_LEADER: 'other-node',
  NODE_STOPPING: 'other-node',
  UNREACHABLE: 'other-node',
  OUTCOME_UNKNOWN: 'same-request',
  STREAM_EXISTS: 'never',
  STREAM_NOT_FOUND: 'never',
  STREAM_NOT_DELETED: 'never',
  STREAM_HELD: 'never',
  FEATURE_NOT_ENABLED: 'never',
  PREFIX_OVERLAP: 'never',
  PREFIX_TOO_YOUNG: 'never',
  PREFIX_NOT_RESIDUE: 'never',
  PREFIX_EMPTY: 'never',
  PURGE_PENDING: 'never',
  PURGE_STARTED: 'never',
  INCARNATION_MISMATCH: 'never',
  ETAG_MISMATCH: 'never',
  INVALID_ARGUMENT: 'never',
  TOO_MANY_REQUESTS: 'later',
  REVISION_COMPACTED: 'never',
  CLUSTER_REPLACED: 'never',
  UNAUTHENTICATED: 'never',
  CREDENTIALS_EXPIRED: 'other-node',
  PERMISSION_DENIED: 'never',
  SESSION_EXPIRED: 'never',
  SESSION_NOT_READY: 'later',
  STORAGE_NOT_READY: 'later',
  MEMBER_EXISTS: 'never',
  MEMBER_NOT_FOUND: 'never',
  MEMBERSHIP_CHANGE_PENDING: 'later',
  LEARNER_NOT_READY: 'later',
  QUORUM_AT_RISK: 'never',
  NOT_A_VOTER: 'never',
  TRANSFER_FAILED: 'later',
  DEADLINE_EXCEEDED: 'never',
  CANCELLED: 'never',
  UNIMPLEMENTED: 'never',
  INTERNAL: 'never',
};

/** One thing that is wrong with a request. */
export interface FieldViolation {
  /** The request field in proto spelling (`grace_period`), or the flag (`--grace-period`). */
  readonly field: string;
  /** What is wrong and what is valid, as a clause. */
  readonly description: string;
}

/** What an error says besides its reason and message. */
export interface SextonErrorDetails {
  /** Facts for programs, for example `leader_address`. Keys in snake_case, short values. */
  readonly metadata?: Readonly<Record<string, string>>;
  /** INVALID_ARGUMENT: the fields. */
  readonly violations?: readonly FieldViolation[];
  /** How long to wait before a retry. Only with advice `later`. */
  readonly retryAfterMs?: number;
  readonly cause?: unknown;
}

/** An expected refusal that is returned to a caller. Bugs throw `AssertionError` instead. */
export class SextonError extends Error {
  override readonly name = 'SextonError';
  readonly reason: Reason;
  readonly rawMessage: string;
  readonly metadata: Readonly<Record<string, string>>;
  readonly violations: readonly FieldViolation[];
  readonly retryAfterMs: number | undefined;

  constructor(reason: Reason, message: string, details: SextonErrorDetails = {}) {
    super(`[${reason}] ${message}`, details.cause === undefined ? undefined : { cause: details.cause });
    this.reason = reason;
    this.rawMessage = message;
    this.metadata = details.metadata ?? {};
    this.violations = details.violations ?? [];
    this.retryAfterMs = details.retryAfterMs;
  }

  /** What the caller may do about it. */
  get advice(): RetryAdvice {
    return RETRY_ADVICE[this.reason];
  }
}

/** INVALID_ARGUMENT for one field. */
export function invalidArgument(field: string, description: string, cause?: unknown): SextonError {
  return new SextonError('INVALID_ARGUMENT', `${field}: ${description}`, {
    violations: [{ field, description }],
    ...(cause !== undefined && { cause }),
  });
}

/** Throws one INVALID_ARGUMENT that names all violations, if there are any. */
export function requireValid(violations: readonly FieldViolation[]): void {
  if (violations.length === 0) return;
  const text = violations.map(({ field, description }) => `${field}: ${description}`).join('; ');
  throw new SextonError('INVALID_ARGUMENT', text, { violations });
}

/** For `catch`: undefined after a refusal for one of these reasons. Every other error is thrown again. */
export function ignoreReasons(...expected: readonly Reason[]): (error: unknown) => undefined {
  return (error) => {
    if (!(error instanceof SextonError) || !expected.includes(error.reason)) throw error;
    return undefined;
  };
}
