/** The options of an audit, and all its limits. */
import { invalidArgument } from '../../shared/errors.js';
import { tryDecode } from '../../shared/try-decode.js';

export interface AuditRequest {
  /** Only keys that start with this; '' = the whole bucket. */
  readonly prefix: string;
  /** Younger residue may belong to an upload in progress. */
  readonly minimumAgeMs: number;
  /** Also count the objects of living streams. */
  readonly includeUsage: boolean;
  /** Undefined: from the start; otherwise an {@link AuditProgress.resumeToken} of an audit with the same `prefix`. */
  readonly resumeToken: string | undefined;
}

export interface AuditLimits {
  /** Concurrent requests to the store. Each SlowDown halves them (P6). Default 16. */
  readonly requestsMax: number;
  /** Default 0: no limit. */
  readonly requestsPerSecondMax: number;
  /** Top-level prefixes that are explored in parallel. Default 16. */
  readonly unitsAtOnce: number;
  /** Findings that a prefix may buffer before it waits for its turn. Default 64. */
  readonly findingsBufferedMax: number;
  /** The maximum time between two progress items. Default 2 s. */
  readonly progressIntervalMs: number;
}

export const AUDIT_LIMITS: AuditLimits = {
  requestsMax: 16,
  requestsPerSecondMax: 0,
  unitsAtOnce: 16,
  findingsBufferedMax: 64,
  progressIntervalMs: 2_000,
};

/**
 * The position at which an audit resumes. It contains the prefix, because a token of another audit would skip prefixes
 * that were never explored.
 */
export function encodeResumeToken(prefix: string, after: string): string {
  return Buffer.from(JSON.stringify([1, prefix, after])).toString('base64url');
}

/** The top-level prefix after which the audit resumes; undefined: from the start. Throws INVALID_ARGUMENT. */
export function decodeResumeToken(token: string | undefined, prefix: string): string | undefined {
  if (token === undefined) return undefined;
  const parts = tryDecode<unknown>(() => JSON.parse(Buffer.from(token, 'base64url').toString()));
  const [version, bound, after] = Array.isArray(parts) ? (parts as unknown[]) : [];
  if (version !== 1 || typeof bound !== 'string' || typeof after !== 'string')
    throw invalidArgument('resume_token', 'is not a token from an audit of this version');
  if (bound !== prefix)
    throw invalidArgument(
      'resume_token',
      `belongs to an audit of prefix ${JSON.stringify(bound)}; use the same prefix`,
    );
  return after;
}

/** Throws INVALID_ARGUMENT. */
export function checkPrefix(prefix: string): void {
  if (Buffer.byteLength(prefix) > 1024)
    throw invalidArgument('prefix', 'is longer than 1,024 bytes, the maximum length of a key');
  if (prefix.startsWith('.'))
    throw invalidArgument('prefix', 'names a dot directory; those are never audited or touched');
}
