/**
 * `PUT /api/v1/logstream/NAME`: creates the stream in the catalog, at the prefix that Parseable uses, and then in
 * Parseable. In the other order, a stream could exist in Parseable and not in the catalog, and a delete would leave its
 * objects behind.
 *
 * - Nothing is created for a caller that Parseable does not permit to create streams.
 * - A throwaway stream is created only in Parseable.
 * - Objects that already lie below the prefix are adopted.
 * - If Parseable refuses the create, the stream stays ACTIVE in the catalog, and a corrected request continues. A delete
 *   could hit the stream of a concurrent request, also through another gateway, and would block the name for the grace
 *   period.
 */
import type { IncomingHttpHeaders } from 'node:http';
import type { PurgeWait, Stream, StreamAnswer, Timed } from '../../../client/index.js';
import { streamWord } from '../../../shared/text.js';
import { prefixOf, nameOf, type StreamKey } from '../stream-key.js';
import { refused, type Caller, type Declined } from './caller.js';
import {
  adopt,
  catalogRefusal,
  currentIncarnation,
  retryOnConflict,
  waitsOf,
  type CatalogClient,
} from './catalog-calls.js';
import { deadRefusal, fencedRefusal } from './decide.js';
import type { Refusal } from './refusal.js';

export interface CreateStreamDeps {
  readonly client: CatalogClient;
  readonly caller: Caller;
  readonly adoptTimeoutMs: number;
}

export type CreateOutcome =
  /** The request can be forwarded. */
  | { readonly kind: 'ready'; readonly stream: Stream }
  /** So can this one. The catalog does not get the stream. */
  | { readonly kind: 'throwaway' }
  | Declined;

export async function createStream(
  deps: CreateStreamDeps,
  stream: StreamKey,
  headers: IncomingHttpHeaders,
  signal: AbortSignal,
): Promise<CreateOutcome> {
  try {
    const allowed = await deps.caller.mayChangeStreams(stream, headers, signal);
    if (allowed.kind !== 'allowed') return allowed;
    return await retryOnConflict(() => ensureActive(deps, stream, signal));
  } catch (error) {
    return refused(catalogRefusal(error, stream, `stream ${nameOf(stream)} was not created`));
  }
}

async function ensureActive(
  { client, adoptTimeoutMs }: CreateStreamDeps,
  stream: StreamKey,
  signal: AbortSignal,
): Promise<CreateOutcome> {
  const current = await currentIncarnation(client, stream, signal);
  if (current?.stream.state === 'ACTIVE') return { kind: 'ready', stream: current.stream };
  const refusal = current && (await notReusable(client, stream, current, signal));
  if (refusal !== undefined) return refused(refusal);
  const adopted = await adopt(client, stream, signal, adoptTimeoutMs);
  if (adopted === 'throwaway') return { kind: 'throwaway' };
  if (adopted !== undefined) return { kind: 'ready', stream: adopted };
  const created = await client.createStream({ ...stream, prefix: prefixOf(stream) }, { signal });
  return { kind: 'ready', stream: created };
}

/** Without the cluster's time nothing is refused here: the catalog refuses what comes too early. */
async function notReusable(
  client: CatalogClient,
  stream: StreamKey,
  current: Timed<StreamAnswer>,
  signal: AbortSignal,
): Promise<Refusal | undefined> {
  const { stream: incarnation, clusterTimeMs = Infinity } = current;
  const dead = deadRefusal(
    stream,
    { ...incarnation, isHeld: incarnation.hold !== undefined },
    409,
    current.clusterTimeMs ?? -Infinity,
  );
  if (dead !== undefined) return blocked(dead, incarnation, await waitsOf(client, incarnation, { signal }));
  const isFenced = incarnation.state === 'PURGED' && (incarnation.reusableAfterMs ?? 0) > clusterTimeMs;
  return isFenced ? fencedRefusal(stream, incarnation, 409, clusterTimeMs) : undefined;
}

/**
 * Adds how long a deleted stream blocks its name, and what shortens that. `blocked_until` is the earliest possible end. The leader's
 * messages are left out: Parseable's users need not have access to the catalog.
 */
function blocked(dead: Refusal, stream: Stream, waits: readonly PurgeWait[]): Refusal {
  const graceEndMs = waits.find(({ kind }) => kind === 'GRACE_PERIOD' || kind === 'EXTENSION')?.endTimeMs;
  const until = graceEndMs === undefined ? undefined : new Date(graceEndMs).toISOString();
  const adding = (text: string): Refusal => ({
    ...dead,
    error: `${dead.error}. The name is blocked until ${text}`,
    ...(until !== undefined && { facts: { ...dead.facts, blocked_until: until } }),
  });
  const details = `sexton purge list ${streamWord(stream)}`;
  if (waits.some(({ kind }) => kind === 'HOLD'))
    return adding('an admin of Sexton has released the hold of the stream, and its purge has ended');
  if (waits.some(({ needsDecision }) => needsDecision))
    return adding(`its purge has ended, which waits for a decision of an operator of Sexton: ${details}`);
  if (until === undefined)
    return adding(`shortly after its purge has ended; to see the progress: ${details}`);
  const command = `sexton purge now ${streamWord(stream)} --incarnation ${stream.incarnation}`;
  return adding(
    `${until}, and then until its purge has ended. An admin of Sexton can destroy the data earlier: ${command}`,
  );
}
