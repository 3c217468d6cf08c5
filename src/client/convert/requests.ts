/**
 * The inputs of the client's methods, and their conversion to request messages. They are in one place because single
 * calls and the pipeline use the same requests.
 *
 * The server checks all values. This file refuses only values that a message cannot represent.
 */
import type { Timestamp } from '../../generated/google/protobuf/Timestamp.js';
import type { CreateStreamRequest } from '../../generated/sexton/v1/CreateStreamRequest.js';
import type { DeleteStreamRequest } from '../../generated/sexton/v1/DeleteStreamRequest.js';
import type { ListPurgesRequest } from '../../generated/sexton/v1/ListPurgesRequest.js';
import type { ListStreamsRequest } from '../../generated/sexton/v1/ListStreamsRequest.js';
import { wireDuration, wireTimestamp } from './streams.js';
import { within } from '../options.js';
import type { Consistency, PurgePhase, Stream, StreamState } from '../types.js';

export const TEN_YEARS_MS = 3_653 * 24 * 3_600_000;
/** The end of the year 9999, which is the limit of a Timestamp. */
const TIME_MAX_MS = 253_402_300_799_999;

/** What people call a stream. */
export interface StreamName {
  /** Default '': no tenant. */
  readonly tenant?: string;
  /** 1 to 255 bytes of UTF-8: Unicode letters and digits, `-` and `_`. */
  readonly name: string;
}

/** One incarnation of a stream. */
export interface StreamSelector extends StreamName {
  /**
   * One incarnation of the name. Default: the current one for a read or a delete, and all that have data for a hold. Any other
   * change takes the only one that it can apply to, or fails with INCARNATION_MISMATCH and the metadata `candidates`.
   */
  readonly incarnation?: number;
}

/** The stream to create. */
export interface CreateStreamInput extends StreamName {
  /**
   * The prefix of the stream's objects; must end in `/`. Default: `name/<incarnation>/`, or
   * `tenant/name/<incarnation>/`. In a bucket that a Parseable deployment uses, the default is the prefix where
   * Parseable keeps a stream of this name.
   */
  readonly prefix?: string;
  /** Use `name/<incarnation>/` as the default prefix also in a bucket that Parseable uses. Default false. */
  readonly prefixPerLife?: boolean;
  /** At most 64; key 1 to 63 bytes, value up to 255. */
  readonly labels?: Readonly<Record<string, string>>;
}

/** The stream to delete, and when its purge may begin. */
export interface DeleteStreamInput extends StreamSelector {
  /**
   * How long the stream can be undeleted. Default: the cluster's setting (24 h unless changed). 0 to 10 years. A period below
   * the policy's minimum is raised to the minimum.
   */
  readonly gracePeriodMs?: number;
  /** The last known `Stream.etag`. If the stream has changed since, the delete fails with ETAG_MISMATCH. */
  readonly etag?: string;
  /** Succeed if the stream does not exist. Default false. */
  readonly allowMissing?: boolean;
}

/** Which streams to list. Default: all that are ACTIVE. */
export interface ListStreamsInput {
  /** Only this tenant; '' = streams without a tenant. Default: all tenants. */
  readonly tenant?: string;
  /** Default: 1,000 for all streams, 100 for a single page. The maximum is 1,000; a higher value counts as 1,000. */
  readonly pageSize?: number;
  /** `nextPageToken` of the previous page. All other fields must stay the same. */
  readonly pageToken?: string;
  /** Also list streams that are not ACTIVE. */
  readonly showDeleted?: boolean;
  /** Only these states. */
  readonly states?: readonly Exclude<StreamState, 'UNKNOWN'>[];
  /** Only names that start with this text. */
  readonly namePrefix?: string;
  /** Only streams that this principal deleted. This filter and the following ones imply `showDeleted`. */
  readonly deletedBy?: string;
  /** Only streams that were deleted at or after this time. */
  readonly deletedSinceMs?: number;
  /** Only streams with a hold. */
  readonly held?: boolean;
  /** Only streams whose purge waits for approval. */
  readonly awaitsApproval?: boolean;
}

/** The purge to retry. */
export interface RetryPurgeInput extends StreamSelector {
  /** Also remove data written after the tombstone. Cannot be undone. Default false. */
  readonly discardNewWrites?: boolean;
}

/** Which purges to list. */
export interface ListPurgesInput {
  /** Only this tenant; '' = streams without a tenant. Default: all tenants. */
  readonly tenant?: string;
  /** Default: all except DONE. With DONE, purged streams are listed too. */
  readonly phases?: readonly Exclude<PurgePhase, 'UNKNOWN'>[];
  /** Default 100. The maximum is 1,000; a higher value counts as 1,000. */
  readonly pageSize?: number;
  readonly pageToken?: string;
}

/** Which sessions to list. Default: all that are OPEN or EXPIRED. */
export interface ListSessionsInput {
  /** Only sessions of this node. Default: all nodes. */
  readonly nodeId?: string;
  /** Only sessions that a purge waits for. */
  readonly waitingOnly?: boolean;
  /** Default 100. The maximum is 1,000; a higher value counts as 1,000. */
  readonly pageSize?: number;
  readonly pageToken?: string;
}

export function createRequest(
  input: CreateStreamInput,
  requestId: string,
  validateOnly: boolean,
): CreateStreamRequest & { readonly requestId: string } {
  return {
    tenant: input.tenant ?? '',
    name: input.name,
    prefix: input.prefix ?? '',
    prefixPerLife: input.prefixPerLife ?? false,
    labels: { ...input.labels },
    requestId,
    validateOnly,
  };
}

export function deleteRequest(
  input: DeleteStreamInput,
  requestId: string,
  validateOnly: boolean,
): DeleteStreamRequest & { readonly requestId: string } {
  const { gracePeriodMs } = input;
  return {
    ...selector(input),
    ...(gracePeriodMs === undefined
      ? {}
      : { gracePeriod: wireDuration(within('grace_period', gracePeriodMs, 0, TEN_YEARS_MS)) }),
    etag: input.etag ?? '',
    requestId,
    allowMissing: input.allowMissing ?? false,
    validateOnly,
  };
}

export const WIRE_CONSISTENCY = {
  linearizable: 'CONSISTENCY_LINEARIZABLE',
  local: 'CONSISTENCY_LOCAL',
} as const satisfies Record<Consistency, string>;

export function listStreamsRequest(input: ListStreamsInput, consistency: Consistency): ListStreamsRequest {
  const { deletedBy, deletedSinceMs, held = false, awaitsApproval = false } = input;
  const impliesDeleted = deletedBy !== undefined || deletedSinceMs !== undefined || held || awaitsApproval;
  return {
    ...pageRequest(input),
    showDeleted: impliesDeleted || (input.showDeleted ?? false),
    deletedBy: deletedBy ?? '',
    deletedSince: optionalTimestamp('deleted_since', deletedSinceMs),
    held,
    awaitsApproval,
    states: (input.states ?? []).map((state) => `STREAM_STATE_${state}` as const),
    namePrefix: input.namePrefix ?? '',
    consistency: WIRE_CONSISTENCY[consistency],
  };
}

/** A node of an older version ignores these filters. A caller that acts on the answer must not get all streams then. */
export function matchesGuardFilters(stream: Stream, input: ListStreamsInput): boolean {
  const { deletedBy, deletedSinceMs, held, awaitsApproval } = input;
  const { deleteTimeMs = -Infinity } = stream;
  return (
    (deletedBy === undefined || (stream.state !== 'ACTIVE' && stream.deletedBy === deletedBy)) &&
    (deletedSinceMs === undefined || deleteTimeMs >= Math.floor(deletedSinceMs)) &&
    (held !== true || stream.hold !== undefined) &&
    (awaitsApproval !== true || stream.purge?.awaitsApproval === true)
  );
}

export function optionalTimestamp(field: string, timeMs: number | undefined): Timestamp | null {
  return timeMs === undefined ? null : wireTimestamp(within(field, timeMs, 0, TIME_MAX_MS));
}

export function listPurgesRequest(input: ListPurgesInput): ListPurgesRequest {
  return {
    ...pageRequest(input),
    phases: (input.phases ?? []).map((phase) => `PURGE_PHASE_${phase}` as const),
  };
}

export function pageRequest({ tenant, pageSize = 0, pageToken = '' }: Omit<ListPurgesInput, 'phases'>) {
  return { tenant: tenant ?? '', allTenants: tenant === undefined, pageSize, pageToken };
}

/** The three fields that identify one incarnation of a stream. */
export function selector(input: StreamSelector): { tenant: string; name: string; incarnation: number } {
  const incarnation = within('incarnation', input.incarnation ?? 0, 0, Number.MAX_SAFE_INTEGER);
  return { tenant: input.tenant ?? '', name: input.name, incarnation };
}
