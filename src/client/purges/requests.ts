/** The inputs of the calls on purges, and their requests. */
import type { PurgePhase } from '../../generated/plain-types.js';
import type { ListPurgesRequest } from '../../generated/sexton/v1/ListPurgesRequest.js';
import { pageRequest, selector, type StreamSelector } from '../calls/requests.js';

/** The purge to retry. */
export interface RetryPurgeInput extends StreamSelector {
  /** Also remove data written after the tombstone, as `SextonClient.retryPurge` explains. Default false. */
  readonly discardNewWrites?: boolean;
}

/** Which purges to list. */
export interface ListPurgesInput {
  /** Only this tenant; '' = streams without a tenant. Default: all tenants. */
  readonly tenant?: string;
  /** Only the incarnations of this stream. A leader of 3.0.0 ignores it. */
  readonly name?: string;
  /** Default: all except DONE. With DONE, purged streams are listed too. */
  readonly phases?: readonly Exclude<PurgePhase, 'UNKNOWN'>[];
  /** Default 100. The maximum is 1,000; a higher value counts as 1,000. */
  readonly pageSize?: number;
  readonly pageToken?: string;
}

export function listPurgesRequest(input: ListPurgesInput): ListPurgesRequest {
  return {
    ...pageRequest(input),
    ...(input.name !== undefined && { name: input.name }),
    phases: (input.phases ?? []).map((phase) => `PURGE_PHASE_${phase}` as const),
  };
}

export function targetOf(target: StreamSelector | 'cluster'): { target?: ReturnType<typeof selector> } {
  return target === 'cluster' ? {} : { target: selector(target) };
}
