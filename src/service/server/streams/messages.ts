/** Streams: validates the requests of StreamService, and converts records and events to messages. */
import { holdsOf } from '../../catalog/guards/holds.js';
import { asksForApproval } from '../../catalog/guards/short-grace.js';
import type { BucketLayout } from '../../bucket-layout/bucket-layout.js';
import { DEFAULT_LAYOUT } from '../../bucket-layout/default-layout.js';
import { decodeStreamListKey } from '../../catalog/keys.js';
import { nameViolations, tenantViolations } from '../../catalog/names.js';
import {
  type CreateStream,
  type MarkDeleted,
  type Policy,
  type Revision,
  STREAM_STATES,
  type StreamEvent,
  type StreamRecord,
  type StreamState,
  type Undelete,
} from '../../catalog/types.js';
import type { CreateStreamRequest__Output } from '../../../generated/sexton/v1/CreateStreamRequest.js';
import type { DeleteStreamRequest__Output } from '../../../generated/sexton/v1/DeleteStreamRequest.js';
import type { GetStreamRequest__Output } from '../../../generated/sexton/v1/GetStreamRequest.js';
import type { ListStreamsRequest__Output } from '../../../generated/sexton/v1/ListStreamsRequest.js';
import type { Stream__Output } from '../../../generated/sexton/v1/Stream.js';
import type { StreamEvent__Output } from '../../../generated/sexton/v1/StreamEvent.js';
import type { UndeleteStreamRequest__Output } from '../../../generated/sexton/v1/UndeleteStreamRequest.js';
import type { WatchStreamsRequest__Output } from '../../../generated/sexton/v1/WatchStreamsRequest.js';
import type { Consistency } from '../../node/api/calls.js';
import type {
  ListStreamsQuery,
  PurgeProgressed,
  StreamSelector,
  WatchOptions,
} from '../../node/api/streams-api.js';
import { unlessEmpty } from '../../../shared/absent.js';
import { MINUTE_MS } from '../../../shared/time-units.js';
import { isDeletedBy } from '../../../shared/vocabulary/deleter.js';
import {
  consistencyOf,
  GRACE_PERIOD,
  namePrefixOf,
  pageSizeOf,
  safeInteger,
  targetOf,
  tenantFilterOf,
  toWrite,
  type WriteRequest,
} from '../convert/common-fields.js';
import { fromEtag, toEtag } from '../convert/etag.js';
import { decodePageToken, encodePageToken } from '../convert/page-token.js';
import { type DurationBounds, durationMs, timestampMs, toTimestamp } from '../convert/time.js';
import { Violations } from '../convert/violations.js';
import { toHold } from '../guards/messages.js';
import { type LivePurgeView, toPurgeStatus } from '../purges/messages.js';

// ------------------------------------------------------------------------------------------------- requests

const PROGRESS_INTERVAL: DurationBounds = { minMs: 100, maxMs: 10 * MINUTE_MS, text: '100 ms to 10 minutes' };

/** `layout` gives the prefix of a stream that is created without one. */
export function fromCreateStream(
  request: CreateStreamRequest__Output,
  layout: BucketLayout = DEFAULT_LAYOUT,
): WriteRequest<CreateStream> {
  const violations = new Violations();
  const { tenant, name, prefixPerLife } = request;
  if (prefixPerLife && request.prefix !== '')
    violations.add('prefix_per_life', 'is allowed only without a prefix');
  const isDefault = request.prefix === '' && !prefixPerLife;
  // Without a name, the error about the name is enough.
  const derived = isDefault && name !== '' ? layout.defaultPrefix(tenant, name) : undefined;
  const command: CreateStream = {
    kind: 'createStream',
    tenant,
    name,
    prefix: derived ?? unlessEmpty(request.prefix),
    labels: Object.entries(request.labels),
    ...(derived !== undefined && { isPrefixDerived: true }),
  };
  return toWrite(command, request, violations);
}

export function fromDeleteStream(
  request: DeleteStreamRequest__Output,
  defaultGracePeriodMs: number,
): WriteRequest<MarkDeleted> {
  const violations = new Violations();
  const command: MarkDeleted = {
    kind: 'markDeleted',
    ...targetOf(request),
    gracePeriodMs:
      durationMs(request.gracePeriod, 'grace_period', GRACE_PERIOD, violations) ?? defaultGracePeriodMs,
    ifRevision: fromEtag(request.etag, violations),
    allowMissing: request.allowMissing,
    ...(request.gracePeriod === null ? { usesDefaultGrace: true } : {}),
    ...(request.note === '' ? {} : { note: request.note }),
  };
  return toWrite(command, request, violations);
}

export function fromUndeleteStream(request: UndeleteStreamRequest__Output): WriteRequest<Undelete> {
  const violations = new Violations();
  const command: Undelete = {
    kind: 'undelete',
    ...targetOf(request),
    ifRevision: fromEtag(request.etag, violations),
  };
  return toWrite(command, request, violations);
}

export interface GetStreamQuery {
  readonly selector: StreamSelector;
  readonly consistency: Consistency;
}

export function fromGetStream(request: GetStreamRequest__Output): GetStreamQuery {
  const violations = new Violations();
  violations.addAll(tenantViolations(request.tenant));
  violations.addAll(nameViolations(request.name));
  safeInteger(request.incarnation, 'incarnation', violations);
  const consistency = consistencyOf(request.consistency, violations);
  violations.throwIfAny();
  return { selector: targetOf(request), consistency };
}

export interface ListStreamsCall {
  readonly query: ListStreamsQuery;
  readonly consistency: Consistency;
  /** The revision of the first page; undefined on the first page itself. */
  readonly revision: Revision | undefined;
  readonly nextToken: (after: Uint8Array, revision: Revision) => string;
}

export function fromListStreams(request: ListStreamsRequest__Output): ListStreamsCall {
  const violations = new Violations();
  const tenant = tenantFilterOf(request, violations);
  const namePrefix = namePrefixOf(request.namePrefix, violations);
  const filters = deletionFiltersOf(request, violations);
  const states = statesOf(
    { ...request, showDeleted: request.showDeleted || filters !== undefined },
    violations,
  );
  const consistency = consistencyOf(request.consistency, violations);
  const pageSize = pageSizeOf(request.pageSize, violations);
  // Without filters, a token is the same as that of a version without them, and is valid on its nodes.
  const bound = [
    'ListStreams',
    tenant ?? null,
    namePrefix,
    states,
    consistency,
    ...(filters ? [filters] : []),
  ];
  const position = decodePageToken(request.pageToken, bound, decodeStreamListKey, violations);
  violations.throwIfAny();
  return {
    query: {
      tenant,
      namePrefix,
      states,
      pageSize,
      after: position?.after,
      select: filters && ((record, policy) => matches(filters, record, policy)),
    },
    consistency,
    revision: position?.revision,
    nextToken: (after, revision) => encodePageToken({ revision, stage: 0, after }, bound),
  };
}

/** The states to list. Empty: all of them. */
function statesOf(
  request: { readonly states: readonly (string | number)[]; readonly showDeleted: boolean },
  violations: Violations,
): readonly StreamState[] {
  if (request.states.length === 0) return request.showDeleted ? [] : ['ACTIVE'];
  const states = new Set<StreamState>();
  request.states.forEach((wire, at) => {
    const state = STREAM_STATES.find((each) => WIRE_STATE[each] === wire);
    if (state === undefined) violations.add(`states[${at}]`, `has the unknown value ${wire}`);
    else states.add(state);
  });
  return [...states].sort();
}

interface DeletionFilters {
  readonly deletedBy: string | undefined;
  readonly deletedSinceMs: number | undefined;
  readonly held: boolean;
  readonly awaitsApproval: boolean;
}

/** Undefined: the request has none. */
function deletionFiltersOf(
  request: ListStreamsRequest__Output,
  violations: Violations,
): DeletionFilters | undefined {
  const { held, awaitsApproval } = request;
  const deletedBy = unlessEmpty(request.deletedBy);
  const deletedSinceMs = timestampMs(request.deletedSince, 'deleted_since', violations);
  const hasAny = held || awaitsApproval || deletedBy !== undefined || deletedSinceMs !== undefined;
  return hasAny ? { deletedBy, deletedSinceMs, held, awaitsApproval } : undefined;
}

function matches(
  { deletedBy, deletedSinceMs, held, awaitsApproval }: DeletionFilters,
  record: StreamRecord,
  policy: Policy | undefined,
): boolean {
  return (
    (deletedBy === undefined || isDeletedBy(record, deletedBy)) &&
    (deletedSinceMs === undefined || (record.deleteTimeMs ?? -1) >= deletedSinceMs) &&
    (!held || record.hold !== undefined) &&
    (!awaitsApproval || asksForApproval(record, policy))
  );
}

export function fromWatchStreams(request: WatchStreamsRequest__Output): Omit<WatchOptions, 'signal'> {
  const violations = new Violations();
  const tenant = tenantFilterOf(request, violations);
  const namePrefix = namePrefixOf(request.namePrefix, violations);
  const { startRevision } = request;
  if (startRevision !== undefined) safeInteger(startRevision, 'start_revision', violations);
  const progressIntervalMs = durationMs(
    request.progressInterval,
    'progress_interval',
    PROGRESS_INTERVAL,
    violations,
  );
  violations.throwIfAny();
  const { includePurgeProgress } = request;
  return { startRevision, tenant, namePrefix, progressIntervalMs, includePurgeProgress };
}

// -------------------------------------------------------------------------------------------------- answers

export const WIRE_STATE = {
  ACTIVE: 'STREAM_STATE_ACTIVE',
  DELETED: 'STREAM_STATE_DELETED',
  PURGING: 'STREAM_STATE_PURGING',
  PURGED: 'STREAM_STATE_PURGED',
} as const satisfies Record<StreamState, string>;

/** Every read and write passes here, and a list of fields is faster than a spread. */
export function toStream(record: StreamRecord, live?: LivePurgeView): Stream__Output {
  const holds = holdsOf(record).map(toHold);
  return {
    tenant: record.tenant,
    name: record.name,
    incarnation: record.incarnation,
    state: WIRE_STATE[record.state],
    prefix: record.prefix,
    labels: Object.fromEntries(record.labels),
    revision: record.revision,
    createTime: toTimestamp(record.createTimeMs),
    deleteTime: toTimestamp(record.deleteTimeMs),
    purgeAfter: toTimestamp(record.purgeAfterMs),
    purgeTime: toTimestamp(record.purgeTimeMs),
    reusableAfter: toTimestamp(record.reusableAfterMs),
    purge: toPurgeStatus(record, live),
    etag: toEtag(record.revision),
    tombstoneRevision: record.tombstoneRevision ?? 0,
    drainRevision: record.drainRevision ?? 0,
    createdBy: record.createdBy ?? '',
    deletedBy: record.deletedBy ?? '',
    hold: holds[0] ?? null,
    holds,
    adopted: record.origin === 'ADOPTED',
  };
}

/** The approximate size of a stream on the wire, estimated high, to keep messages below their limit. */
export function estimateStreamBytes(record: StreamRecord): number {
  let characters =
    record.tenant.length + record.name.length + record.prefix.length + (record.purge.lastError?.length ?? 0);
  for (const [key, value] of record.labels) characters += key.length + value.length + 4;
  characters += (record.createdBy?.length ?? 0) + (record.deletedBy?.length ?? 0);
  // The oldest hold is sent twice.
  characters += (record.hold?.reason.length ?? 0) + (record.hold?.by?.length ?? 0);
  for (const { reason, by = '' } of holdsOf(record)) characters += reason.length + by.length + 8;
  for (const pause of [record.purge.pause, record.purge.laterPause])
    characters += (pause?.reason.length ?? 0) + (pause?.by?.length ?? 0);
  characters += record.approval?.by?.length ?? 0;
  characters += (record.deleteNote?.length ?? 0) + (record.lateEvents?.sender.length ?? 0);
  return 200 + 3 * characters;
}

export function toProgressEvent({ revision, stream }: PurgeProgressed): StreamEvent__Output {
  return { type: 'STREAM_EVENT_TYPE_PURGE_PROGRESSED', revision, stream: toStream(stream) };
}

export function toEvent({ kind, revision, stream }: StreamEvent): StreamEvent__Output {
  return { type: `STREAM_EVENT_TYPE_${kind}`, revision, stream: toStream(stream) };
}
