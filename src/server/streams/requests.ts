/**
 * Checks requests of StreamService, and converts them to the node's types.
 *
 * The catalog checks each command by itself (`validateCommand`), and the node calls this check before it
 * proposes. It is called here only if something else is already wrong. The caller then gets all errors at
 * once, and a valid request is not checked twice.
 */
import type { BucketLayout } from '../../bucket-layout/bucket-layout.js';
import { DEFAULT_LAYOUT } from '../../bucket-layout/default-layout.js';
import { decodeStreamListKey } from '../../catalog/keys.js';
import { GRACE_PERIOD_MS_MAX } from '../../catalog/limits.js';
import { nameViolations, requestIdViolations, tenantViolations } from '../../catalog/names.js';
import type {
  Command,
  CreateStream,
  MarkDeleted,
  Revision,
  StreamRecord,
  Undelete,
} from '../../catalog/types.js';
import { validateCommand } from '../../catalog/validate-command.js';
import type { CreateStreamRequest__Output } from '../../generated/sexton/v1/CreateStreamRequest.js';
import type { DeleteStreamRequest__Output } from '../../generated/sexton/v1/DeleteStreamRequest.js';
import type { GetStreamRequest__Output } from '../../generated/sexton/v1/GetStreamRequest.js';
import type { ListStreamsRequest__Output } from '../../generated/sexton/v1/ListStreamsRequest.js';
import type { UndeleteStreamRequest__Output } from '../../generated/sexton/v1/UndeleteStreamRequest.js';
import type { WatchStreamsRequest__Output } from '../../generated/sexton/v1/WatchStreamsRequest.js';
import type { Consistency } from '../../node/api/calls.js';
import type { ListStreamsQuery, StreamSelector, WatchOptions } from '../../node/api/streams-api.js';
import { unlessEmpty, unlessZero } from '../../shared/absent.js';
import {
  consistencyOf,
  namePrefixOf,
  pageSizeOf,
  safeInteger,
  statesOf,
  tenantFilterOf,
} from '../convert/common-fields.js';
import { decodePageToken, encodePageToken } from '../convert/page-token.js';
import { type DurationBounds, durationMs, timestampMs } from '../convert/time.js';
import { Checks } from '../convert/violations.js';
import { fromEtag } from './etag.js';

export const GRACE_PERIOD: DurationBounds = {
  minMs: 0,
  maxMs: GRACE_PERIOD_MS_MAX,
  text: '0 to 10 years (3,650 days)',
};
const PROGRESS_INTERVAL: DurationBounds = { minMs: 100, maxMs: 600_000, text: '100 ms to 10 minutes' };

/** A write that is either proposed or only validated (AIP-163). */
export interface WriteRequest<C extends Command = Command> {
  readonly command: C;
  readonly requestId: string | undefined;
  readonly validateOnly: boolean;
}

/** `layout` gives the prefix of a stream that is created without one. */
export function fromCreateStream(
  request: CreateStreamRequest__Output,
  layout: BucketLayout = DEFAULT_LAYOUT,
): WriteRequest<CreateStream> {
  const checks = new Checks();
  const { tenant, name, prefixPerLife, requestId, validateOnly } = request;
  if (prefixPerLife && request.prefix !== '')
    checks.add('prefix_per_life', 'is allowed only without a prefix');
  const isDefault = request.prefix === '' && !prefixPerLife;
  const command: CreateStream = {
    kind: 'createStream',
    tenant,
    name,
    // Without a name, the error about the name is enough.
    prefix: isDefault && name !== '' ? layout.defaultPrefix(tenant, name) : unlessEmpty(request.prefix),
    labels: Object.entries(request.labels),
  };
  return finish(command, requestId, validateOnly, checks);
}

export function fromDeleteStream(
  request: DeleteStreamRequest__Output,
  defaultGracePeriodMs: number,
): WriteRequest<MarkDeleted> {
  const checks = new Checks();
  const { tenant, name, incarnation, allowMissing, requestId, validateOnly } = request;
  const command: MarkDeleted = {
    kind: 'markDeleted',
    tenant,
    name,
    incarnation: unlessZero(incarnation),
    gracePeriodMs:
      durationMs(request.gracePeriod, 'grace_period', GRACE_PERIOD, checks) ?? defaultGracePeriodMs,
    ifRevision: fromEtag(request.etag, checks),
    allowMissing,
    ...(request.gracePeriod === null ? { usesDefaultGrace: true } : {}),
  };
  return finish(command, requestId, validateOnly, checks);
}

export function fromUndeleteStream(request: UndeleteStreamRequest__Output): WriteRequest<Undelete> {
  const checks = new Checks();
  const { tenant, name, incarnation, requestId, validateOnly } = request;
  const command: Undelete = {
    kind: 'undelete',
    tenant,
    name,
    incarnation: unlessZero(incarnation),
    ifRevision: fromEtag(request.etag, checks),
  };
  return finish(command, requestId, validateOnly, checks);
}

/** Throws everything in `checks`. If there is anything, the catalog's check of the command is added first. */
export function finish<C extends Command>(
  command: C,
  requestId: string,
  validateOnly: boolean,
  checks: Checks,
): WriteRequest<C> {
  if (requestId !== '') checks.addAll(requestIdViolations(requestId));
  if (!checks.isEmpty) checks.addAll(validateCommand(command));
  checks.throwIfAny();
  return { command, requestId: unlessEmpty(requestId), validateOnly };
}

export interface GetStreamQuery {
  readonly selector: StreamSelector;
  readonly consistency: Consistency;
}

export function fromGetStream(request: GetStreamRequest__Output): GetStreamQuery {
  const checks = new Checks();
  const { tenant, name } = request;
  checks.addAll(tenantViolations(tenant));
  checks.addAll(nameViolations(name));
  const incarnation = safeInteger(request.incarnation, 'incarnation', checks);
  const consistency = consistencyOf(request.consistency, checks);
  checks.throwIfAny();
  return { selector: { tenant, name, incarnation: unlessZero(incarnation) }, consistency };
}

export interface ListStreamsCall {
  readonly query: ListStreamsQuery;
  readonly consistency: Consistency;
  /** The revision of the first page; undefined on the first page itself. */
  readonly revision: Revision | undefined;
  readonly nextToken: (after: Uint8Array, revision: Revision) => string;
}

export function fromListStreams(request: ListStreamsRequest__Output): ListStreamsCall {
  const checks = new Checks();
  const tenant = tenantFilterOf(request, checks);
  const namePrefix = namePrefixOf(request.namePrefix, checks);
  const filters = deletionFiltersOf(request, checks);
  const states = statesOf({ ...request, showDeleted: request.showDeleted || filters !== undefined }, checks);
  const consistency = consistencyOf(request.consistency, checks);
  const pageSize = pageSizeOf(request.pageSize, checks);
  // Without filters, a token is the same as that of a version without them, and is valid on its nodes.
  const bound = [
    'ListStreams',
    tenant ?? null,
    namePrefix,
    states,
    consistency,
    ...(filters ? [filters] : []),
  ];
  const position = decodePageToken(request.pageToken, bound, decodeStreamListKey, checks);
  checks.throwIfAny();
  return {
    query: {
      tenant,
      namePrefix,
      states,
      pageSize,
      after: position?.after,
      select: filters && ((record) => matches(filters, record)),
    },
    consistency,
    revision: position?.revision,
    nextToken: (after, revision) => encodePageToken({ revision, stage: 0, after }, bound),
  };
}

interface DeletionFilters {
  readonly deletedBy: string | undefined;
  readonly deletedSinceMs: number | undefined;
  readonly held: boolean;
  readonly awaitsApproval: boolean;
}

/** Undefined: the request has none. */
function deletionFiltersOf(request: ListStreamsRequest__Output, checks: Checks): DeletionFilters | undefined {
  const { held, awaitsApproval } = request;
  const deletedBy = unlessEmpty(request.deletedBy);
  const deletedSinceMs = timestampMs(request.deletedSince, 'deleted_since', checks);
  const hasAny = held || awaitsApproval || deletedBy !== undefined || deletedSinceMs !== undefined;
  return hasAny ? { deletedBy, deletedSinceMs, held, awaitsApproval } : undefined;
}

function matches(
  { deletedBy, deletedSinceMs, held, awaitsApproval }: DeletionFilters,
  record: StreamRecord,
): boolean {
  return (
    (deletedBy === undefined || record.deletedBy === deletedBy) &&
    (deletedSinceMs === undefined || (record.deleteTimeMs ?? -1) >= deletedSinceMs) &&
    (!held || record.hold !== undefined) &&
    (!awaitsApproval || record.awaitsApproval === true)
  );
}

export function fromWatchStreams(request: WatchStreamsRequest__Output): Omit<WatchOptions, 'signal'> {
  const checks = new Checks();
  const tenant = tenantFilterOf(request, checks);
  const namePrefix = namePrefixOf(request.namePrefix, checks);
  const { startRevision } = request;
  if (startRevision !== undefined) safeInteger(startRevision, 'start_revision', checks);
  const progressIntervalMs = durationMs(
    request.progressInterval,
    'progress_interval',
    PROGRESS_INTERVAL,
    checks,
  );
  checks.throwIfAny();
  const { includePurgeProgress } = request;
  return { startRevision, tenant, namePrefix, progressIntervalMs, includePurgeProgress };
}
