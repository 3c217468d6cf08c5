/** Shared by deletes, creates and retentions: the stream's prefix, its current incarnation, adoption, and errors as answers. */
import type {
  CallOptions,
  PurgeWait,
  SextonClient,
  Stream,
  StreamAnswer,
  Timed,
} from '../../../client/index.js';
import { SextonError } from '../../../shared/errors.js';
import { readName } from '../catalog-access.js';
import { nameOf, type StreamKey, prefixOf } from '../stream-key.js';
import { heldRefusal, STATE_UNKNOWN_RETRY_MS } from './decide.js';
import type { Refusal } from './refusal.js';

export type CatalogClient = Pick<
  SextonClient,
  'getStream' | 'createStream' | 'deleteStream' | 'adoptStream' | 'listStreams' | 'listPurgesPage'
> & { readonly storage: Pick<SextonClient['storage'], 'listRetentionWork'> };

/** Refusals of the catalog that a client can act on. Their message explains how. */
const CONFLICTS = new Set([
  'STREAM_EXISTS',
  'PREFIX_OVERLAP',
  'PREFIX_TOO_YOUNG',
  'PREFIX_NOT_RESIDUE',
  'PURGE_PENDING',
  'PURGE_STARTED',
  'INCARNATION_MISMATCH',
]);

const CAUSES: Partial<Record<SextonError['reason'], string>> = {
  UNAUTHENTICATED: "the catalog refuses the gateway's token; an admin of Sexton must correct it",
  PERMISSION_DENIED: "the gateway's token does not permit this; ask an admin of Sexton",
  STORAGE_NOT_READY: "Sexton cannot use the object store now; try again, or see 'sexton status'",
};

/**
 * The incarnation that owns Parseable's prefix, otherwise the current one. Includes every change that was acknowledged before
 * the call. Undefined: the catalog has no such name.
 */
export async function currentIncarnation(
  client: CatalogClient,
  stream: StreamKey,
  signal: AbortSignal,
): Promise<Timed<StreamAnswer> | undefined> {
  const { inParseable, current } = await readName(client, stream, signal);
  return inParseable === undefined || inParseable.stream.state === 'PURGED' ? current : inParseable;
}

/** What the leader says that the purge waits for. Empty: the purge has just ended, or the leader is too old to say. */
export async function waitsOf(
  client: CatalogClient,
  { tenant, name, incarnation }: Stream,
  options: CallOptions,
): Promise<readonly PurgeWait[]> {
  const { purges } = await client.listPurgesPage({ tenant, name }, options);
  return purges.find(({ stream }) => stream.incarnation === incarnation)?.stream.purge?.waitsFor ?? [];
}

/** Adopts the objects below the stream's prefix as an ACTIVE stream. Undefined: the prefix is empty. `throwaway`: the catalog leaves them to Parseable. */
export async function adopt(
  client: CatalogClient,
  stream: StreamKey,
  signal: AbortSignal,
  timeoutMs: number,
): Promise<Stream | 'throwaway' | undefined> {
  const input = {
    ...stream,
    prefix: prefixOf(stream),
    as: 'ACTIVE',
    execute: true,
    unlessThrowaway: true,
  } as const;
  try {
    const answer = await client.adoptStream(input, { signal, timeoutMs });
    return answer.throwaway ? 'throwaway' : answer.stream;
  } catch (error) {
    if (error instanceof SextonError && error.reason === 'PREFIX_EMPTY') return undefined;
    throw error;
  }
}

/**
 * Runs `step`, which reads a name and then adopts or creates it. The helper or another request may add the stream between the
 * read and the write. After a conflict the step therefore runs once more, and finds that stream.
 */
export async function retryOnConflict<Result>(step: () => Promise<Result>): Promise<Result> {
  try {
    return await step();
  } catch (error) {
    if (error instanceof SextonError && CONFLICTS.has(error.reason)) return step();
    throw error;
  }
}

/**
 * Converts a failed call to the cluster into an answer for the client. Rethrows errors that are not from the cluster.
 */
export function catalogRefusal(error: unknown, stream: StreamKey, what: string): Refusal {
  if (!(error instanceof SextonError)) throw error;
  const { reason, rawMessage, metadata } = error;
  const base = { stream, facts: { catalog_reason: reason } };
  if (reason === 'INVALID_ARGUMENT')
    return { ...base, status: 400, reason: 'INVALID_ARGUMENT', error: `${what}: ${rawMessage}` };
  if (reason === 'STREAM_HELD') return { ...heldRefusal(stream, 'cannot be deleted'), ...base };
  if (reason === 'STREAM_NOT_FOUND')
    return {
      ...base,
      status: 404,
      reason: 'STREAM_NOT_FOUND',
      error: `stream ${nameOf(stream)} is not found`,
    };
  if (CONFLICTS.has(reason)) {
    const waits = reason === 'PURGE_PENDING' || reason === 'PREFIX_TOO_YOUNG';
    const untilMs = Number(metadata['reusable_after_ms'] ?? NaN);
    const until = Number.isNaN(untilMs) ? {} : { reusable_after: new Date(untilMs).toISOString() };
    return {
      ...base,
      status: 409,
      reason: 'CONFLICT',
      error: `${what}: ${rawMessage}`,
      facts: { catalog_reason: reason, ...until },
      ...(waits ? { retryAfterMs: 60_000 } : {}),
    };
  }
  return {
    ...base,
    status: 503,
    reason: 'CATALOG_UNAVAILABLE',
    // The message is left out, because it contains addresses.
    error: `${what}: ${CAUSES[reason] ?? 'the catalog did not answer in time, or cannot do it now; try again'}`,
    retryAfterMs: error.retryAfterMs ?? STATE_UNKNOWN_RETRY_MS,
  };
}
