/**
 * Decides how to handle a request, from its route and the known state of its streams. Pure.
 *
 * - A name that is DELETED or PURGING accepts no changes (410), its details are not found (404), and queries do not find it.
 * - A DELETED name accepts events, because an undelete must find them. The catalog must first record that there are any (P14). While
 *   its state is unknown, it may have passed its point of no return, and the client must keep its events (503).
 * - Events that would certainly be purged are refused: after a discard, and from the point of no return on. During the grace period,
 *   the client must drop them (410). Afterwards it must keep them for the next stream (503), however long the purge takes: one 410
 *   would drop all that it has kept.
 * - A refusal that depends on the state of a name is only for a caller with a login.
 * - While the state of names is unknown, creates, deletes and other changes are refused (503), and reads pass. Events are
 *   decided by the last known state, because logging must not depend on the catalog. With `refusesWhenStale` they are refused too.
 * - The removal of a retention passes in every state, because Parseable also deletes old days of a deleted or held stream.
 * - The removal of a hot tier also passes while the stream is DELETED. It rewrites the metadata, and must not do so during the purge.
 * - A delete becomes a delete in the catalog, unless the catalog calls the stream throwaway. Calls between nodes are refused (403).
 * - A name outside ASCII gets neither a create nor events (400), in any state. It can be deleted.
 * - A purged name accepts events again when its prefix is free again. Until then a late delete request may still
 *   reach the store (503).
 */
import { isInternalStream } from '../../../service/bucket-layout/parseable/internal-streams.js';
import { streamWord } from '../../../shared/text.js';
import type { StreamList } from './list-filter.js';
import type { QueryCall } from './query-filter.js';
import type { NameState } from './stream-states.js';
import type { Refusal } from './refusal.js';
import type { Route } from './route.js';
import { STATISTICS_STREAM } from '../field-statistics.js';
import { nameOf, type StreamKey } from '../stream-key.js';
import { hasUnusableName, UNUSABLE_NAME_CAUSE } from '../unusable-names.js';

export type Decision =
  /** `revealsState`: another name might get another answer. */
  | { readonly kind: 'refuse'; readonly refusal: Refusal; readonly revealsState?: true }
  /** `counts`: the streams that the request writes to. Their purges wait until it is answered. */
  | { readonly kind: 'forward'; readonly to: 'ingest' | 'query'; readonly counts: readonly StreamKey[] }
  /** The first events since the delete. The request is decided again when the catalog has recorded them. */
  | { readonly kind: 'recordEvents'; readonly stream: StreamKey }
  | { readonly kind: 'create'; readonly stream: StreamKey }
  | { readonly kind: 'delete'; readonly stream: StreamKey }
  /** Forwarded unless the stream is held. */
  | { readonly kind: 'retention'; readonly stream: StreamKey }
  /** Forwarded. Dead streams are removed from the answer. */
  | { readonly kind: 'list'; readonly list: StreamList }
  /** Forwarded. The node does not get the names of dead streams. */
  | { readonly kind: 'query'; readonly call: QueryCall }
  | { readonly kind: 'own'; readonly path: string };

export type Refused = Extract<Decision, { kind: 'refuse' }>;

export interface Knowledge {
  /** Why the state of names is unknown at the moment; undefined = it is known. */
  readonly unknownBecause: string | undefined;
  /** The last known state, also while `unknownBecause` is set. */
  readonly stateOf: (stream: StreamKey) => NameState | undefined;
  /** For a DELETED name. */
  readonly hasRecordedEvents: (known: NameState) => boolean;
  /** The catalog has been listed at least once. */
  readonly isListed: boolean;
  /** Deletes up to this revision may have lost their undelete (P10). */
  readonly inheritedRevision?: number;
  readonly hasDead: boolean;
  /** By the last known policy, and only for events. Absent: no name is. */
  readonly hasThrowawayName?: (stream: StreamKey) => boolean;
  /** The cluster compares `reusableAfterMs` with its own time. */
  readonly clusterTimeMs: number;
}

export interface Rules {
  readonly unknownStreams: 'pass' | 'refuse';
  /** Refuse events too while the state of names is unknown. */
  readonly refusesWhenStale: boolean;
  /** Trust `X-P-Tenant` in creates, deletes and changes of a retention. */
  readonly trustsTenantHeader: boolean;
}

export const STATE_UNKNOWN_RETRY_MS = 5_000;
const KEEP_EVENTS_RETRY_MS = 10_000;

/** Why events are refused, whatever their stream; undefined: they are not. The gateway is ready exactly then. */
export function notReadyBecause({ unknownBecause, isListed }: Knowledge, rules: Rules): string | undefined {
  const knowsNoActiveName = rules.unknownStreams === 'refuse' && !isListed;
  return rules.refusesWhenStale || knowsNoActiveName ? unknownBecause : undefined;
}

export function decide(route: Route, knowledge: Knowledge, rules: Rules): Decision {
  switch (route.kind) {
    case 'own':
      return { kind: 'own', path: route.path };
    case 'other':
      return { kind: 'forward', to: 'query', counts: [] };
    case 'health':
      return health(knowledge, rules);
    case 'ambiguous':
      return refuse({ status: 400, reason: 'AMBIGUOUS_PATH', error: route.why });
    case 'internal':
      return refuse({
        status: 403,
        reason: 'INTERNAL_CALL',
        error: 'calls between Parseable nodes must not pass through the gateway',
      });
    case 'list':
    case 'query':
      return knowledge.hasDead ? route : { kind: 'forward', to: 'query', counts: [] };
    case 'events':
      return events(route.streams, knowledge, rules);
    case 'detail':
      if (route.removesRetention) return { kind: 'forward', to: 'query', counts: [route.stream] };
      if (route.removesHotTier && knowledge.stateOf(route.stream)?.state === 'DELETED')
        return unknown(route.stream, knowledge) ?? { kind: 'forward', to: 'query', counts: [route.stream] };
      if (route.setsRetention) return retention(route.stream, knowledge, rules);
      return route.writes ? change(route.stream, knowledge) : detail(route.stream, knowledge);
    case 'create':
      if (route.isUpdate) return change(route.stream, knowledge);
      return unusable(route.stream) ?? inCatalog(route, knowledge, rules);
    case 'delete':
      return inCatalog(route, knowledge, rules);
  }
}

/** A load balancer that asks wants to know whether events pass. The query node has no part in that. */
function health(knowledge: Knowledge, rules: Rules): Decision {
  const problem = notReadyBecause(knowledge, rules);
  if (problem === undefined) return { kind: 'forward', to: 'ingest', counts: [] };
  const error = `the gateway refuses events: ${problem}`;
  return refuse({ status: 503, reason: 'STATE_UNKNOWN', error, retryAfterMs: STATE_UNKNOWN_RETRY_MS });
}

function inCatalog(
  route: Extract<Route, { readonly kind: 'create' | 'delete' }>,
  knowledge: Knowledge,
  rules: Rules,
): Decision {
  const { stream } = route;
  const dropsStatistics = route.kind === 'delete' && stream.name === STATISTICS_STREAM;
  if (dropsStatistics || !isInternalStream(stream.name))
    return unproved(stream, rules) ?? unknown(stream, knowledge) ?? route;
  const error = `stream ${nameOf(stream)} is Parseable's own, and cannot be created or deleted; a retention limits its size`;
  return refuse({ status: 409, reason: 'CONFLICT', error, stream });
}

function events(streams: readonly StreamKey[], knowledge: Knowledge, rules: Rules): Decision {
  let pass: Decision = { kind: 'forward', to: 'ingest', counts: streams };
  for (const stream of streams) {
    const misnamed = unusable(stream);
    if (misnamed !== undefined) return misnamed;
    const stale = unknown(stream, knowledge);
    if (stale !== undefined && rules.refusesWhenStale) return stale;
    const known = knowledge.stateOf(stream);
    const state = known?.state;
    if (known?.state === 'DELETED') {
      if (stale !== undefined) return reveal(stale.refusal);
      if (known.discardsNewWrites !== true) {
        if (!knowledge.hasRecordedEvents(known)) pass = { kind: 'recordEvents', stream };
        continue;
      }
    }
    const refused = refusedEvents(stream, knowledge);
    if (refused !== undefined) return refused;
    if (
      rules.unknownStreams === 'refuse' &&
      state !== 'ACTIVE' &&
      knowledge.hasThrowawayName?.(stream) !== true
    ) {
      const error = `stream ${nameOf(stream)} is not in the catalog; create it first: PUT /api/v1/logstream/${stream.name}`;
      // The stream may have been created meanwhile. A client repeats its events after 503, and drops them after 404.
      return reveal(stale?.refusal ?? { status: 404, reason: 'STREAM_UNKNOWN', error, stream });
    }
  }
  return pass;
}

function refusedEvents(stream: StreamKey, knowledge: Knowledge): Refused | undefined {
  const refused = unwritable(stream, knowledge);
  const known = knowledge.stateOf(stream);
  if (known === undefined || refused?.refusal.status !== 410) return refused;
  const { refusal } = refused;
  if (isDue(known, knowledge.clusterTimeMs)) {
    const error = `stream ${nameOf(stream)} is deleted and is being purged; send the events again, and the next stream of this name gets them`;
    return reveal({ ...refusal, status: 503, error, retryAfterMs: KEEP_EVENTS_RETRY_MS });
  }
  return reveal({
    ...refusal,
    error: `its new events would be purged too: ${refusal.error}`,
  });
}

function isDue({ state, purgeAfterMs = 0, hasGraceEnded }: NameState, clusterTimeMs: number): boolean {
  // The estimate of the cluster's time lags a little, and the grace period may have been ended just now.
  return state === 'PURGING' || hasGraceEnded === true || purgeAfterMs <= clusterTimeMs;
}

function change(stream: StreamKey, knowledge: Knowledge): Decision {
  const refused = unknown(stream, knowledge) ?? unwritable(stream, knowledge);
  return refused ?? { kind: 'forward', to: 'query', counts: [stream] };
}

function retention(stream: StreamKey, knowledge: Knowledge, rules: Rules): Decision {
  const refused = unproved(stream, rules) ?? unknown(stream, knowledge) ?? unwritable(stream, knowledge);
  return refused ?? { kind: 'retention', stream };
}

function detail(stream: StreamKey, knowledge: Knowledge): Decision {
  const known = knowledge.stateOf(stream);
  const dead = known === undefined ? undefined : deadRefusal(stream, known, 404, knowledge.clusterTimeMs);
  return dead === undefined ? { kind: 'forward', to: 'query', counts: [] } : reveal(dead);
}

function unknown(stream: StreamKey, { unknownBecause }: Knowledge): Refused | undefined {
  if (unknownBecause === undefined) return undefined;
  return refuse({
    status: 503,
    reason: 'STATE_UNKNOWN',
    error: `cannot determine whether stream ${nameOf(stream)} is deleted: ${unknownBecause}`,
    stream,
    retryAfterMs: STATE_UNKNOWN_RETRY_MS,
  });
}

function unwritable(stream: StreamKey, knowledge: Knowledge): Refused | undefined {
  const known = knowledge.stateOf(stream);
  if (known === undefined) return undefined;
  const dead = deadRefusal(stream, known, 410, knowledge.clusterTimeMs);
  if (dead !== undefined) {
    const isInherited = (known.tombstoneRevision ?? Infinity) <= (knowledge.inheritedRevision ?? 0);
    return reveal(isInherited ? untilRecovery(stream, dead) : dead);
  }
  return known.state === 'PURGED'
    ? reveal(fencedRefusal(stream, known, 503, knowledge.clusterTimeMs))
    : undefined;
}

/** A client repeats its events after 503, and drops them after 410. */
function untilRecovery(stream: StreamKey, { facts: _deadline, ...dead }: Refusal): Refusal {
  const error = `stream ${nameOf(stream)} is deleted in a catalog that may be outdated; try again when the delete is certain; 'sexton status' says more`;
  return { ...dead, status: 503, error, retryAfterMs: STATE_UNKNOWN_RETRY_MS };
}

/** Undefined: the stream is neither DELETED nor PURGING. */
export function deadRefusal(
  stream: StreamKey,
  {
    state,
    incarnation,
    purgeAfterMs,
    isHeld,
  }: Pick<NameState, 'state' | 'incarnation' | 'purgeAfterMs' | 'isHeld'>,
  status: number,
  clusterTimeMs: number,
): Refusal | undefined {
  if (state === 'PURGING') {
    const error = `stream ${nameOf(stream)} is deleted and its objects are being removed; it can no longer be undeleted`;
    return { status, reason: 'STREAM_PURGING', error, stream, state };
  }
  if (state !== 'DELETED') return undefined;
  // A pause, a hold or a node that is away keeps a stream DELETED beyond its grace period.
  const isAhead = isHeld !== true && purgeAfterMs !== undefined && purgeAfterMs > clusterTimeMs;
  const until = isAhead ? new Date(purgeAfterMs).toISOString() : undefined;
  const command = `sexton stream undelete ${streamWord(stream)} --incarnation ${incarnation}`;
  return {
    status,
    reason: 'STREAM_DELETED',
    error: `stream ${nameOf(stream)} is deleted; until ${until ?? 'its purge begins'} it can be undeleted: ${command}`,
    stream,
    state,
    ...(until === undefined ? {} : { facts: { undeletable_until: until } }),
  };
}

/** Follows Parseable's "not found" for a query of a deleted stream. Its author may just have sent events, and got 200. */
export function deletedHint(stream: StreamKey, knowledge: Knowledge): string {
  const known = knowledge.stateOf(stream);
  const dead = known && deadRefusal(stream, known, 404, knowledge.clusterTimeMs);
  if (dead === undefined) return '';
  return (
    `\n${dead.error}\nEvents that are sent to it meanwhile stay hidden. For streams that are deleted and created again at once, ` +
    'an admin can declare throwaway names; see docs/parseable/gateway.md#throwaway-streams\n'
  );
}

/** The reason of the hold is left out: Parseable's users need not have access to the catalog. */
export function heldRefusal(stream: StreamKey, consequence: string): Refusal {
  const error = `stream ${nameOf(stream)} is held and ${consequence}; only an admin of Sexton can release the hold`;
  return { status: 409, reason: 'STREAM_HELD', error, stream };
}

export function fencedRefusal(
  stream: StreamKey,
  { reusableAfterMs }: Pick<NameState, 'reusableAfterMs'>,
  status: number,
  clusterTimeMs: number,
): Refusal {
  const until = new Date(reusableAfterMs ?? clusterTimeMs).toISOString();
  return {
    status,
    reason: 'STREAM_FENCED',
    error: `stream ${nameOf(stream)} was purged recently; the name can be used again from ${until}`,
    stream,
    state: 'PURGED',
    facts: { reusable_after: until },
    retryAfterMs: Math.max(0, (reusableAfterMs ?? clusterTimeMs) - clusterTimeMs),
  };
}

/**
 * Except for events, a Parseable with tenants takes the tenant from the caller's session and ignores the header, and
 * one without tenants refuses the header. A caller that may delete in one tenant could therefore name another tenant
 * here.
 */
function unproved(stream: StreamKey, { trustsTenantHeader }: Rules): Decision | undefined {
  if (stream.tenant === '' || trustsTenantHeader) return undefined;
  return refuse({
    status: 400,
    reason: 'TENANT_UNPROVED',
    error:
      'the header X-P-Tenant proves nothing about the caller; if Parseable has tenants, have a proxy that knows the tenant set it and start the gateway with --trust-tenant-header',
    stream,
  });
}

/** A client drops its events after 400. After 503 it would repeat them for ever, and stall its other streams. */
function unusable(stream: StreamKey): Refused | undefined {
  if (!hasUnusableName(stream)) return undefined;
  const error = `stream ${nameOf(stream)} cannot be used: ${UNUSABLE_NAME_CAUSE}; choose a name of ASCII letters, digits, - and _`;
  return refuse({ status: 400, reason: 'INVALID_ARGUMENT', error, stream });
}

function refuse(refusal: Refusal): Refused {
  return { kind: 'refuse', refusal };
}

function reveal(refusal: Refusal): Refused {
  return { kind: 'refuse', refusal, revealsState: true };
}
