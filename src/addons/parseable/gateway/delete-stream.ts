/**
 * `DELETE /api/v1/logstream/NAME`: executed by the catalog instead of Parseable. The stream is marked deleted and can
 * be undeleted during the grace period. Its objects are removed after every node has forgotten it.
 *
 * - Nothing happens for a caller that Parseable does not permit to delete streams.
 * - A stream that only Parseable knows is adopted first, and then deleted like any other. If Parseable does not know
 *   the stream, it is not touched, whatever lies below the prefix.
 * - A held stream is not deleted.
 * - A throwaway stream is not adopted, and Parseable gets its delete (pass-delete.ts).
 * - So does the delete of `pstats`, but only an admin's: it is final, and erases the statistics of held streams too.
 * - A repetition changes nothing: for a stream that is DELETED or PURGING the request succeeds.
 */
import type { IncomingHttpHeaders } from 'node:http';
import type { Stream } from '../../../client/index.js';
import type { Denial } from '../../../service/gate/destruction-gate.js';
import { SextonError } from '../../../shared/errors.js';
import { lateEventsText, replaceCommand, senderText } from '../../../shared/vocabulary/late-events.js';
import { undeleteCommand } from '../../../shared/vocabulary/undelete-command.js';
import { clearOrder, orderDelete, otherPrefixText } from '../catalog-access.js';
import { STATISTICS_STREAM } from '../field-statistics.js';
import { prefixOf, nameOf, type StreamKey } from '../stream-key.js';
import { refused, type Caller, type Declined } from './caller.js';
import {
  adopt,
  catalogRefusal,
  currentIncarnation,
  retryOnConflict,
  type CatalogClient,
} from './catalog-calls.js';
import { heldRefusal } from './decide.js';
import type { LateEvents } from './late-events.js';
import type { Refusal } from './refusal.js';
import { senderOf } from './sender.js';

export interface DeleteStreamDeps {
  readonly client: CatalogClient;
  readonly caller: Caller;
  /** Undefined: the cluster's default. */
  readonly gracePeriodMs: number | undefined;
  readonly adoptTimeoutMs: number;
}

export type DeleteOutcome =
  /** `isNew`: this request deleted it. */
  | { readonly kind: 'deleted'; readonly stream: Stream; readonly isNew: boolean }
  /** Nothing has happened yet: see pass-delete.ts. */
  | { readonly kind: 'throwaway' }
  | Declined;

export async function deleteStream(
  deps: DeleteStreamDeps,
  stream: StreamKey,
  headers: IncomingHttpHeaders,
  signal: AbortSignal,
): Promise<DeleteOutcome> {
  const allowed = await deps.caller.mayChangeStreams(stream, headers, signal);
  if (allowed.kind !== 'allowed') return allowed;
  if (stream.name === STATISTICS_STREAM) {
    const admin = await deps.caller.isAdmin(headers, signal);
    if (admin.kind !== 'allowed') return admin;
  }
  try {
    const incarnation = await retryOnConflict(() => incarnationToDelete(deps, stream, headers, signal));
    if (incarnation === 'throwaway') return { kind: 'throwaway' };
    if ('reason' in incarnation) return refused(incarnation);
    if (incarnation.state === 'DELETED' || incarnation.state === 'PURGING')
      return { kind: 'deleted', stream: incarnation, isNew: false };
    const clearance = clearOrder(incarnation, prefixOf(stream));
    if (typeof clearance === 'string') return refused(notCleared(stream, incarnation, clearance));
    const { gracePeriodMs } = deps;
    const grace = gracePeriodMs === undefined ? {} : { gracePeriodMs };
    const deleted = await orderDelete(
      clearance,
      deps.client,
      incarnation,
      { ...grace, note: senderOf(headers) },
      signal,
    );
    return { kind: 'deleted', stream: deleted ?? incarnation, isNew: true };
  } catch (error) {
    const mayCommit = error instanceof SextonError && error.reason === 'OUTCOME_UNKNOWN';
    const outcome = mayCommit ? 'may or may not be deleted' : 'is not deleted';
    return refused(catalogRefusal(error, stream, `stream ${nameOf(stream)} ${outcome}`));
  }
}

/** For the answer to a delete. `recent`: the latest events of the name at this gateway. */
export function inUseLines(stream: Stream, recent: ReturnType<LateEvents['recent']>): readonly string[] {
  const { state, purge } = stream;
  if (state !== 'DELETED' || purge?.discardNewWrites === true) return [];
  const use = purge?.lateEvents
    ? lateEventsText(purge.lateEvents)
    : recent && `${senderText(recent.sender)} sent events to it ${Math.ceil(recent.ageMs / 1_000)} s ago`;
  if (use === undefined) return [];
  return [
    `The stream seems to be in use: ${use}. Further events are stored but hidden, and the stream is then not purged until you decide.`,
    `To keep the stream with all its events: ${undeleteCommand(stream)}`,
    `To drop it, and give the next events to a new stream: ${replaceCommand(stream)}`,
  ];
}

async function incarnationToDelete(
  { client, caller, adoptTimeoutMs }: DeleteStreamDeps,
  stream: StreamKey,
  headers: IncomingHttpHeaders,
  signal: AbortSignal,
): Promise<Stream | Refusal | 'throwaway'> {
  const current = (await currentIncarnation(client, stream, signal))?.stream;
  if (current !== undefined && current.state !== 'PURGED') {
    return current.prefix === prefixOf(stream) ? current : otherPrefix(stream, current);
  }
  const isKnown = await caller.hasStream(stream, headers, signal);
  if (typeof isKnown !== 'boolean') return isKnown;
  // A stream that is not in the bucket is a stale entry in a node's memory. It disappears at the next restart of
  // the node.
  const adopted = isKnown ? await adopt(client, stream, signal, adoptTimeoutMs) : undefined;
  return (
    adopted ?? {
      status: 404,
      reason: 'STREAM_NOT_FOUND',
      error: `Stream ${nameOf(stream)} not found`,
      stream,
    }
  );
}

function notCleared(stream: StreamKey, { state }: Stream, denial: Denial): Refusal {
  if (denial === 'held') return heldRefusal(stream, 'cannot be deleted');
  const error = `stream ${nameOf(stream)} may not be deleted: ${denial}`;
  return { status: 409, reason: 'CONFLICT', error, stream, state };
}

function otherPrefix(stream: StreamKey, current: Stream): Refusal {
  const { state, incarnation } = current;
  return {
    status: 409,
    reason: 'CONFLICT',
    error: otherPrefixText(current),
    stream,
    state,
    facts: { incarnation: String(incarnation) },
  };
}
