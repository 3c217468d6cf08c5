/**
 * The CORS headers for the gateway's own answers. Without them, a browser reports a network error instead of a refusal or a
 * successful delete. The gateway has no policy: it asks the query node, which also answers the browser's preflight requests.
 */
import type { Logger } from '../../../shared/logger.js';
import { HttpFailure, type HttpAnswer, type HttpHeaders } from '../http-call.js';
import { askLiveness, type NodeCheckDeps } from './node-checks.js';
import type { UpstreamPool } from './upstreams.js';

const ORIGINS_MAX = 256;
const ASK_EVERY_MS = 60_000;

export interface CrossOriginDeps extends NodeCheckDeps {
  readonly pool: UpstreamPool;
  readonly logger: Logger;
}

interface Policy {
  headers: HttpHeaders;
  askedAtMs: number;
  answered?: Promise<void>;
}

export class CrossOrigin {
  readonly #deps: CrossOriginDeps;
  /** By origin. The least recently used comes first. */
  readonly #policies = new Map<string, Policy>();

  constructor(deps: CrossOriginDeps) {
    this.#deps = deps;
  }

  /** Prepares `headersFor`. Waits at most for `timeoutMs`. */
  async learn(origin: string): Promise<void> {
    const policy = this.#policies.get(origin) ?? { headers: {}, askedAtMs: -Infinity };
    this.#policies.delete(origin);
    this.#policies.set(origin, policy);
    const [oldest = origin] = this.#policies.keys();
    if (this.#policies.size > ORIGINS_MAX) this.#policies.delete(oldest);
    // Events must not wait for a query node that hangs.
    if (this.#deps.pool.upstreams.every(({ isDown }) => isDown)) return;
    const nowMs = this.#deps.clock.monotonicMs();
    if (nowMs - policy.askedAtMs >= ASK_EVERY_MS) {
      policy.askedAtMs = nowMs;
      policy.answered = this.#ask(origin, policy);
    }
    await policy.answered;
  }

  headersFor(origin: string | undefined): HttpHeaders {
    return origin === undefined ? {} : { vary: 'Origin', ...this.#policies.get(origin)?.headers };
  }

  /** The last known policy stays while the node is away, so that a browser can read the gateway's 503. */
  async #ask(origin: string, policy: Policy): Promise<void> {
    const { pool, logger } = this.#deps;
    const upstream = pool.next(policy.askedAtMs);
    if (upstream === undefined) return;
    try {
      // Several requests wait for this answer. None of them may abort it.
      const answer = await askLiveness(upstream, this.#deps, new AbortController().signal, { origin });
      if (answer.status < 500) policy.headers = headersOf(answer);
    } catch (error) {
      if (!(error instanceof HttpFailure)) throw error;
      logger.warn({ node: upstream.url, problem: error.message }, 'cannot read the CORS policy of the node');
    }
  }
}

function headersOf({ allowOrigin, allowCredentials }: HttpAnswer): HttpHeaders {
  if (allowOrigin === undefined) return {};
  return {
    'access-control-allow-origin': allowOrigin,
    'access-control-expose-headers': 'retry-after',
    ...(allowCredentials === undefined ? {} : { 'access-control-allow-credentials': allowCredentials }),
  };
}
