/**
 * The options and the status of a session. Defaults are applied and values checked once. The server checks the values
 * that it stores again: node id, TTL and upload deadline.
 */
import { invalidArgument, type SextonError } from '../../shared/errors.js';
import { HOUR_MS, MINUTE_MS } from '../../shared/time-units.js';
import type { StreamName } from '../calls/requests.js';
import { within } from '../options.js';

/** A request that a slow or shared link delays must not time out, because repeating it only adds to the load. */
export const UPLOAD_DEADLINE_DEFAULT_MS = 10 * MINUTE_MS;

/** How a session behaves. All limits are checked when it is opened. */
export interface IngestSessionOptions {
  /**
   * The name of this node for people, for example its host or pod. 1 to 255 bytes of UTF-8. Two sessions may have the
   * same one.
   */
  readonly nodeId: string;
  /**
   * How long the lease lasts without a keep-alive. Purges wait for a dead node for this time and then for its upload
   * deadline. Default 30 s. 5 s to 1 hour.
   */
  readonly ttlMs?: number;
  /**
   * The longest time after the start of an upload at which the store may still apply it. It must be longer than any try
   * of the store's client plus the time that the store needs for a request that it has received. Purges wait this long
   * for an upload with an unknown outcome. Default 10 minutes. 1 s to 1 hour.
   */
  readonly uploadDeadlineMs?: number;
  /**
   * The time after which an unfinished upload is aborted. The store has the rest of the upload deadline to finish its
   * part. Default: three quarters of `uploadDeadlineMs`. 1 ms to `uploadDeadlineMs`.
   */
  readonly uploadTimeoutMs?: number;
  /** Limit of uploads in flight. `guard` refuses more, and `guardS3` lets them wait. Default 1,000. 1 to 100,000. */
  readonly maxUploads?: number;
  /** Watch, and upload to, only streams of this tenant; '' = streams without a tenant. Default: all tenants. */
  readonly tenant?: string;
  /** Watch, and upload to, only streams with names that start with this text. */
  readonly namePrefix?: string;
  /** Time limit for opening the session, including the first listing of the streams. Default 60 s. 1 ms to 1 hour. */
  readonly openTimeoutMs?: number;
  /** Aborts the opening with the signal's reason. Use `close` to end an open session. */
  readonly signal?: AbortSignal;
}

/** The stream that an upload writes to. Every `Stream` is a valid target. */
export interface UploadTarget extends StreamName {
  /** The incarnation that the objects belong to. */
  readonly incarnation: number;
}

/** Limits of a single upload. */
export interface GuardOptions {
  /**
   * The time after which this upload is aborted. Default: the session's `uploadTimeoutMs`. 1 ms to the upload deadline.
   */
  readonly timeoutMs?: number;
  /** Aborts this upload with the signal's reason. */
  readonly signal?: AbortSignal;
}

/**
 * Why a session is over. CLOSED: its holder closed it. EXPIRED: the cluster no longer knows it. FAILED: it could not be
 * kept alive; the error has the reason.
 */
export type IngestSessionEnd =
  | { readonly reason: 'CLOSED' }
  | { readonly reason: 'EXPIRED' | 'FAILED'; readonly error: SextonError };

/** The state of a session at this moment, for metrics. */
export interface IngestSessionStatus {
  /** How long the lease is certainly valid; 0: it is not, and no upload may begin. */
  readonly leaseRemainingMs: number;
  /** The revision that the watch has reached. */
  readonly viewRevision: number;
  /** All uploads of this node to streams with a tombstone up to this revision have settled. */
  readonly drainedRevision: number;
  /** The revision of the leader at its last answer. */
  readonly clusterRevision: number;
  /** A purge waits until this session has drained up to this revision; 0: no purge waits. */
  readonly awaitedRevision: number;
  readonly activeStreams: number;
  readonly uploadsInFlight: number;
  /** The writes of `guardS3` that wait for `maxUploads`, or for room on the link. */
  readonly uploadsWaiting: number;
  /** How often an upload was aborted at its timeout since the session opened. Each attempt of `guardS3` counts. */
  readonly uploadTimeouts: number;
}

export interface ResolvedIngestOptions {
  readonly nodeId: string;
  readonly ttlMs: number;
  readonly uploadDeadlineMs: number;
  /** Undefined: the default, which depends on the deadline that the cluster accepts. */
  readonly uploadTimeoutMs: number | undefined;
  readonly maxUploads: number;
  readonly openTimeoutMs: number;
  /** The filter of the watch. */
  readonly filter: { readonly tenant?: string; readonly namePrefix?: string };
}

/** Throws INVALID_ARGUMENT, which names the option. */
export function resolveIngestOptions(options: IngestSessionOptions): ResolvedIngestOptions {
  // A caller in JavaScript may omit the options.
  if (typeof (options as Partial<IngestSessionOptions> | undefined)?.nodeId !== 'string')
    throw invalidArgument(
      'nodeId',
      "is required and must be a string, as in openIngestSession({ nodeId: 'ingest-1' })",
    );
  const { nodeId, tenant, namePrefix, uploadTimeoutMs } = options;
  if (nodeId === '' || Buffer.byteLength(nodeId) > 255) {
    throw invalidArgument(
      'nodeId',
      `is ${Buffer.byteLength(nodeId)} bytes long, but must have 1 to 255 bytes`,
    );
  }
  const uploadDeadlineMs = within(
    'uploadDeadlineMs',
    options.uploadDeadlineMs ?? UPLOAD_DEADLINE_DEFAULT_MS,
    1_000,
    HOUR_MS,
  );
  const maxUploads = within('maxUploads', options.maxUploads ?? 1_000, 1, 100_000);
  return {
    nodeId,
    ttlMs: within('ttlMs', options.ttlMs ?? 30_000, 5_000, HOUR_MS),
    uploadDeadlineMs,
    uploadTimeoutMs:
      uploadTimeoutMs === undefined
        ? undefined
        : within('uploadTimeoutMs', uploadTimeoutMs, 1, uploadDeadlineMs),
    maxUploads,
    openTimeoutMs: within('openTimeoutMs', options.openTimeoutMs ?? 60_000, 1, HOUR_MS),
    filter: {
      ...(tenant === undefined ? {} : { tenant }),
      ...(namePrefix === undefined ? {} : { namePrefix }),
    },
  };
}
