/**
 * P16: passes the delete of a throwaway stream to Parseable, which erases it at once. The catalog decides for each delete, and no copy
 * of the policy is used. The delete counts in the gateway's session from before that decision until Parseable has answered, so that a
 * hold which comes later waits for it.
 */
import type { IncomingHttpHeaders } from 'node:http';
import { type Clearance, clearPass, type Denial } from '../../../service/gate/destruction-gate.js';
import { ignoreReasons } from '../../../shared/errors.js';
import type { Logger } from '../../../shared/logger.js';
import { HttpFailure, type HttpAnswer } from '../http-call.js';
import { nameOf, prefixOf, type StreamKey } from '../stream-key.js';
import type { Caller } from './caller.js';
import { catalogRefusal, type CatalogClient } from './catalog-calls.js';
import type { CatalogLink } from './catalog-link.js';
import { STATE_UNKNOWN_RETRY_MS } from './decide.js';
import { type Refusal, UNREACHABLE } from './refusal.js';
import { senderOf } from './sender.js';

export interface PassDeleteDeps {
  readonly client: CatalogClient;
  readonly caller: Caller;
  readonly link: CatalogLink;
  readonly logger: Logger;
  /** The session's upload deadline covers a write of this length. */
  readonly writeTimeoutMs: number;
}

/** For a caller whom Parseable permits to delete streams. Returns Parseable's answer. */
export async function passDelete(
  deps: PassDeleteDeps,
  stream: StreamKey,
  headers: IncomingHttpHeaders,
  signal: AbortSignal,
): Promise<HttpAnswer | Refusal> {
  const { caller, link, logger, writeTimeoutMs } = deps;
  const facts = { stream: nameOf(stream), by: senderOf(headers) };
  const write = link.beginDelete(stream);
  let mayStillRun = false;
  try {
    const clearance = await askGate(deps, stream, signal);
    if (typeof clearance === 'string') return notPassed(stream, clearance);
    mayStillRun = true;
    const answer = await caller.erase(clearance, stream, headers, writeTimeoutMs);
    if ('reason' in answer) return answer;
    // A proxy in front of the node may have given up waiting for it.
    mayStillRun = answer.status >= 500;
    logger.info({ ...facts, status: answer.status }, 'throwaway delete passed');
    return answer;
  } catch (error) {
    if (!(error instanceof HttpFailure))
      return catalogRefusal(error, stream, `stream ${nameOf(stream)} is not deleted`);
    logger.warn({ ...facts, problem: error.message }, 'throwaway delete passed, but not answered');
    const text = `stream ${nameOf(stream)} may or may not be deleted: Parseable did not answer`;
    return { ...UNREACHABLE, error: text, stream };
  } finally {
    link.end(write, mayStillRun ? 'broken' : 'answered');
  }
}

async function askGate(
  { client, link }: PassDeleteDeps,
  stream: StreamKey,
  signal: AbortSignal,
): Promise<Clearance<'pass'> | Denial> {
  const { sessionId } = link;
  const prefix = prefixOf(stream);
  const question = { ...stream, prefix, as: 'ACTIVE', unlessThrowaway: true } as const;
  // A hold may have adopted the stream meanwhile.
  const ask = async (): Promise<boolean> =>
    (await client.adoptStream(question, { signal }).catch(ignoreReasons('STREAM_EXISTS')))?.throwaway ===
    true;
  // The list of purges makes the leader check for a rollback. An answer from only before it, or only after it, could be unchecked.
  const wasThrowaway = await ask();
  const { summary } = await client.listPurgesPage({ ...stream, pageSize: 1 }, { signal });
  const isThrowaway = wasThrowaway && (await ask());
  const isAwaited = link.unknownBecause() === undefined && link.sessionId === sessionId;
  return clearPass({ prefix, isThrowaway, isClusterPaused: summary.clusterPaused, isAwaited });
}

function notPassed(stream: StreamKey, denial: Denial): Refusal {
  const cause =
    denial === 'paused'
      ? "it would be erased at once, and all purges are paused; see 'sexton status'"
      : "the catalog or the gateway's session has just changed; try again";
  const error = `stream ${nameOf(stream)} is not deleted: ${cause}`;
  return { status: 503, reason: 'CONFLICT', error, stream, retryAfterMs: STATE_UNKNOWN_RETRY_MS };
}
