/**
 * Asks the nodes once a second whether they are alive. Parseable's liveness page needs no credentials, and answers 503 from
 * the start of a shutdown. Because of these checks, no event has to be risked to find out whether a node is back, and
 * readiness rests on a recent answer even without traffic.
 */
import { sleep, type Clock } from '../../../shared/clock.js';
import { HttpFailure, type HttpAnswer, type HttpHeaders, type HttpPort } from '../http-call.js';
import type { Pools } from './options.js';
import type { Upstream } from './upstreams.js';

const CHECK_EVERY_MS = 1_000;
const ANSWER_BYTES_MAX = 65_536;
/** A kept connection would delay the node's shutdown. */
const HEADERS = { connection: 'close' };

export interface NodeCheckDeps {
  readonly http: HttpPort;
  readonly clock: Clock;
  readonly timeoutMs: number;
}

/** Runs until `signal` aborts. */
export async function checkNodes(pools: Pools, deps: NodeCheckDeps, signal: AbortSignal): Promise<void> {
  const loops = [...new Set([pools.ingest, pools.query])].flatMap(({ upstreams }) =>
    upstreams.map(async (upstream) => {
      while (!signal.aborted) {
        // A served request is a recent answer too. A check then helps only to move requests away from a node that shuts down.
        const isServing =
          !upstream.isDown && upstream.hasServedSince(deps.clock.monotonicMs() - CHECK_EVERY_MS);
        if (upstreams.length > 1 || !isServing) await check(upstream, deps, signal);
        await sleep(deps.clock, CHECK_EVERY_MS, signal);
      }
    }),
  );
  await Promise.all(loops);
}

/** Rejects with HttpFailure, or with the signal's reason. */
export function askLiveness(
  upstream: Upstream,
  { http, timeoutMs }: NodeCheckDeps,
  signal: AbortSignal,
  more: HttpHeaders = {},
): Promise<HttpAnswer> {
  const url = `${upstream.url}/api/v1/liveness`;
  const headers = { ...HEADERS, ...more };
  return http.call({ method: 'GET', url, headers, timeoutMs, bodyBytesMax: ANSWER_BYTES_MAX }, signal);
}

async function check(upstream: Upstream, deps: NodeCheckDeps, signal: AbortSignal): Promise<void> {
  const { clock } = deps;
  const sentAtMs = clock.monotonicMs();
  try {
    const { status } = await askLiveness(upstream, deps, signal);
    // A proxy in front of the node may hide the page with 401 or 404. That says nothing against the node.
    if (status < 500) upstream.checkPassed(sentAtMs);
    else upstream.checkFailed(`the liveness check got status ${status}`, clock.monotonicMs());
  } catch (error) {
    if (signal.aborted) return;
    if (!(error instanceof HttpFailure)) throw error;
    upstream.checkFailed(`the liveness check failed: ${error.message}`, clock.monotonicMs());
  }
}
