/**
 * `PUT /api/v1/logstream/NAME`: creates the stream in the catalog, at the prefix that Parseable uses, and then in
 * Parseable. In the other order, a stream could exist in Parseable and not in the catalog, and a delete would leave its
 * objects behind.
 *
 * - Nothing is created for a caller that Parseable does not permit to create streams.
 * - Objects that already lie below the prefix are adopted. A new life begins only over an empty prefix. Taking it
 *   back can therefore remove nothing that was there before.
 * - If Parseable answers with an error and has no such stream, the life that this request created is deleted again
 *   at once. In any other case it stays, and a repetition of the request finds it and continues.
 */
import type { IncomingHttpHeaders } from 'node:http';
import type { Stream, StreamAnswer, Timed } from '../../client/index.js';
import type { Logger } from '../../shared/logger.js';
import { SextonError } from '../../shared/errors.js';
import type { HttpAnswer } from '../http-call.js';
import type { Caller } from './caller.js';
import { adopt, catalogRefusal, currentLife, prefixOf, type CatalogClient } from './catalog-calls.js';
import { deadRefusal, fencedRefusal, nameOf } from './decide.js';
import type { Refusal } from './refusal.js';
import type { StreamKey } from './route.js';

export interface CreateStreamDeps {
  readonly client: CatalogClient;
  readonly caller: Caller;
  readonly adoptTimeoutMs: number;
  readonly logger: Logger;
}

export type CreateOutcome =
  /** The request can be forwarded. `createdHere`: this request created the life, over an empty prefix. */
  | { readonly kind: 'ready'; readonly stream: Stream; readonly createdHere: boolean }
  | { readonly kind: 'denied'; readonly answer: HttpAnswer }
  | { readonly kind: 'refused'; readonly refusal: Refusal };

export async function createStream(
  deps: CreateStreamDeps,
  stream: StreamKey,
  headers: IncomingHttpHeaders,
  signal: AbortSignal,
): Promise<CreateOutcome> {
  const { client, caller, adoptTimeoutMs } = deps;
  try {
    const current = await currentLife(client, stream, signal);
    if (current?.stream.state === 'ACTIVE')
      return { kind: 'ready', stream: current.stream, createdHere: false };
    const refusal = current === undefined ? undefined : notReusable(stream, current);
    if (refusal !== undefined) return { kind: 'refused', refusal };
    const allowed = await caller.mayChangeStreams(headers, signal);
    if (allowed.kind === 'denied') return allowed;
    if (allowed.kind === 'failed') return { kind: 'refused', refusal: allowed.refusal };
    const adopted = await adopt(client, stream, signal, adoptTimeoutMs);
    if (adopted !== undefined) return { kind: 'ready', stream: adopted, createdHere: false };
    const created = await client.createStream({ ...stream, prefix: prefixOf(stream) }, { signal });
    return { kind: 'ready', stream: created, createdHere: true };
  } catch (error) {
    const refusal = catalogRefusal(error, stream, `stream ${nameOf(stream)} is not created`);
    return { kind: 'refused', refusal };
  }
}

/**
 * Returns the state of the stream in the catalog afterwards. Errors of the cluster and the nodes never reject it.
 */
export async function takeBack(
  { client, caller, logger }: CreateStreamDeps,
  stream: StreamKey,
  { incarnation }: Stream,
  headers: IncomingHttpHeaders,
  signal: AbortSignal,
): Promise<string> {
  const exists = await caller.hasStream(stream, headers, signal);
  if (exists !== false) {
    const why = exists === true ? 'Parseable has the stream' : exists.error;
    logger.warn(
      { stream: nameOf(stream), incarnation, why },
      'stream stays in the catalog although Parseable refused it',
    );
    return 'ACTIVE';
  }
  try {
    const deleted = await client.deleteStream({ ...stream, incarnation, gracePeriodMs: 0 }, { signal });
    return deleted?.state ?? 'DELETED';
  } catch (error) {
    if (!(error instanceof SextonError)) throw error;
    const fields = { stream: nameOf(stream), incarnation, err: error.message };
    logger.warn(fields, 'cannot delete the stream again that Parseable refused; it stays in the catalog');
    return 'ACTIVE';
  }
}

/** Without the cluster's time nothing is refused here: the catalog refuses what comes too early. */
function notReusable(stream: StreamKey, current: Timed<StreamAnswer>): Refusal | undefined {
  const { stream: life, clusterTimeMs = Infinity } = current;
  const dead = deadRefusal(stream, life, 409);
  if (dead !== undefined) return dead;
  const isFenced = life.state === 'PURGED' && (life.reusableAfterMs ?? 0) > clusterTimeMs;
  return isFenced ? fencedRefusal(stream, life, 409, clusterTimeMs) : undefined;
}
