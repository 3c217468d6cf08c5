/**
 * Asks a node on behalf of a client, with the client's own credentials. The gateway has no credentials. It acts for a
 * client only after Parseable has confirmed that this client has the permission.
 */
import type { IncomingHttpHeaders } from 'node:http';
import type { Clearance } from '../../../service/gate/destruction-gate.js';
import { assert } from '../../../shared/assert.js';
import type { Clock } from '../../../shared/clock.js';
import type { Logger } from '../../../shared/logger.js';
import { HttpFailure, type HttpAnswer, type HttpPort } from '../http-call.js';
import {
  hasTenants,
  IMPOSSIBLE_NAME,
  isStreamNotFound,
  parseRetention,
  TENANT_PROBE_HEADERS,
} from '../node-answers.js';
import { nameOf, prefixOf, type StreamKey } from '../stream-key.js';
import { ONLY_RELEASED, UNREACHABLE, type Refusal } from './refusal.js';
import { FIREHOSE_HEADER } from './route.js';
import type { Upstream, UpstreamPool } from './upstreams.js';

/** All headers by which Parseable identifies a caller. */
const CREDENTIALS = ['authorization', 'cookie', 'x-api-key', 'x-p-tenant', FIREHOSE_HEADER];

const ANSWER_BYTES_MAX = 65_536;

/** Why a request is not executed. */
export type Declined =
  /** `answer`: Parseable's refusal, to be passed on. */
  | { readonly kind: 'denied'; readonly answer: HttpAnswer }
  | { readonly kind: 'refused'; readonly refusal: Refusal };

export type Allowed = { readonly kind: 'allowed' } | Declined;

export function refused(refusal: Refusal): Declined {
  return { kind: 'refused', refusal };
}

export interface CallerDeps {
  readonly http: HttpPort;
  readonly pool: UpstreamPool;
  readonly clock: Clock;
  readonly logger: Logger;
  /**
   * The same as for a forwarded request. Before a query node of 2.9.5 answers 404, it lists every top-level folder of the bucket,
   * one after the other. With thousands of streams that takes minutes.
   */
  readonly timeoutMs: number;
}

export class Caller {
  readonly #deps: CallerDeps;

  constructor(deps: CallerDeps) {
    this.#deps = deps;
  }

  /** Whether this client may delete and create streams, and the request is for this stream. */
  async mayChangeStreams(
    stream: StreamKey,
    headers: IncomingHttpHeaders,
    signal: AbortSignal,
  ): Promise<Allowed> {
    const tenant = await this.#checkTenant(stream, headers, signal);
    if (tenant.kind !== 'allowed') return tenant;
    // oxlint-disable-next-line sexton/destruction-fence -- no stream can have this name.
    const answer = await this.#call('DELETE', `/api/v1/logstream/${IMPOSSIBLE_NAME}`, headers, signal);
    if ('reason' in answer) return refused(answer);
    if (isStreamNotFound(answer, IMPOSSIBLE_NAME)) return { kind: 'allowed' };
    return notAllowed('whether the caller may change streams', answer);
  }

  /** Whether Parseable accepts the credentials of this client, and the request is for this stream. */
  async isUser(stream: StreamKey, headers: IncomingHttpHeaders, signal: AbortSignal): Promise<Allowed> {
    const tenant = await this.#checkTenant(stream, headers, signal);
    return tenant.kind === 'allowed' ? this.mayRead(headers, signal) : tenant;
  }

  /** Whether this client is an admin of Parseable. No other role may read the default role. */
  async isAdmin(headers: IncomingHttpHeaders, signal: AbortSignal): Promise<Allowed> {
    const answer = await this.#call('GET', '/api/v1/role/default', headers, signal);
    if ('reason' in answer) return refused(answer);
    return answer.status === 200 ? { kind: 'allowed' } : notAllowed('whether the caller is an admin', answer);
  }

  /** Whether this client has a login that may do more than send events. Parseable denies a wrong login and a shipper's alike. */
  async mayRead(headers: IncomingHttpHeaders, signal: AbortSignal): Promise<Allowed> {
    const answer = await this.#call('GET', '/api/v1/about', headers, signal);
    if ('reason' in answer) return refused(answer);
    return answer.status === 200 ? { kind: 'allowed' } : notAllowed('whether it knows the caller', answer);
  }

  /**
   * Whether this client may send events to the stream. `pool`: the nodes that accept events. The request has no body, so a node refuses
   * it right after the check of the permission, and does not load the stream.
   */
  async maySendEvents(
    stream: StreamKey,
    pool: UpstreamPool,
    headers: IncomingHttpHeaders,
    signal: AbortSignal,
  ): Promise<Allowed> {
    const path = `/api/v1/logstream/${encodeURIComponent(stream.name)}`;
    const answer = await this.#call('POST', path, headers, signal, pool);
    if ('reason' in answer) return refused(answer);
    const isAllowed = answer.status < 500 && !isDenial(answer);
    return isAllowed ? { kind: 'allowed' } : notAllowed('whether the caller may send events', answer);
  }

  /**
   * Whether Parseable would apply a request of this client to this stream. With tenants, a request that names none
   * goes to the tenant of the credentials, which the gateway cannot learn. decide.ts has refused a tenant that is named
   * and not trusted.
   */
  async #checkTenant(stream: StreamKey, headers: IncomingHttpHeaders, signal: AbortSignal): Promise<Allowed> {
    const answer = await this.#call('GET', '/api/v1/about', { ...headers, ...TENANT_PROBE_HEADERS }, signal);
    if ('reason' in answer) return refused(answer);
    const found = hasTenants(answer);
    if (found === undefined) return notAllowed('whether it has tenants', answer);
    if (found === (stream.tenant !== '')) return { kind: 'allowed' };
    const error = found
      ? 'Parseable has tenants, and the request names none; have a proxy that knows the tenant set X-P-Tenant, and start the gateway with --trust-tenant-header'
      : 'the request names a tenant, but Parseable has no tenants; remove the header X-P-Tenant';
    return refused({ status: 400, reason: 'TENANT_UNPROVED', error, stream });
  }

  /** Whether Parseable has the stream. */
  async hasStream(
    stream: StreamKey,
    headers: IncomingHttpHeaders,
    signal: AbortSignal,
  ): Promise<boolean | Refusal> {
    const path = `/api/v1/logstream/${encodeURIComponent(stream.name)}/info`;
    const answer = await this.#call('GET', path, headers, signal);
    if ('reason' in answer) return answer;
    // Parseable answers 409 while it is deleting the stream.
    if (answer.status === 200 || answer.status === 409) return true;
    if (isStreamNotFound(answer, stream.name)) return false;
    return unusable(`whether there is a stream ${nameOf(stream)}`, answer);
  }

  /** Whether the node confirms to this client that the stream has no retention. */
  async showsNoRetention(
    stream: StreamKey,
    headers: IncomingHttpHeaders,
    signal: AbortSignal,
  ): Promise<boolean> {
    const path = `/api/v1/logstream/${encodeURIComponent(stream.name)}/retention`;
    const answer = await this.#call('GET', path, headers, signal);
    return !('reason' in answer) && parseRetention(answer.body)?.length === 0;
  }

  /** Has the node erase the stream. It is sent once, and runs to its end even if the client leaves. Rejects with HttpFailure. */
  async erase(
    clearance: Clearance<'pass'>,
    stream: StreamKey,
    from: IncomingHttpHeaders,
    timeoutMs: number,
  ): Promise<HttpAnswer | Refusal> {
    assert(clearance.scope === prefixOf(stream), 'the clearance is for another stream');
    const { http, clock, pool } = this.#deps;
    const upstream = pool.next(clock.monotonicMs());
    if (upstream === undefined) return ONLY_RELEASED;
    const url = `${upstream.url}/api/v1/logstream/${encodeURIComponent(stream.name)}`;
    return http.call(
      { method: 'DELETE', url, headers: credentialsOf(from), timeoutMs, bodyBytesMax: ANSWER_BYTES_MAX },
      new AbortController().signal,
    );
  }

  async #call(
    method: 'GET' | 'POST' | 'DELETE',
    path: string,
    from: IncomingHttpHeaders,
    signal: AbortSignal,
    pool = this.#deps.pool,
    tried: readonly Upstream[] = [],
  ): Promise<HttpAnswer | Refusal> {
    const { http, clock, logger, timeoutMs } = this.#deps;
    const upstream = pool.next(clock.monotonicMs(), tried);
    if (upstream === undefined) return tried.length === 0 ? ONLY_RELEASED : UNREACHABLE;
    const headers = credentialsOf(from);
    const url = `${upstream.url}${path}`;
    try {
      return await http.call({ method, url, headers, timeoutMs, bodyBytesMax: ANSWER_BYTES_MAX }, signal);
    } catch (error) {
      if (!(error instanceof HttpFailure)) throw error;
      logger.warn(
        { event: 'parseable.node_down', node: upstream.url, problem: error.message },
        'cannot reach the node',
      );
      // A question changes nothing, so another node may get it too.
      return this.#call(method, path, from, signal, pool, [...tried, upstream]);
    }
  }
}

function credentialsOf(from: IncomingHttpHeaders): Record<string, string> {
  const headers: Record<string, string> = {};
  for (const name of CREDENTIALS) {
    const value = from[name];
    if (typeof value === 'string') headers[name] = value;
  }
  return headers;
}

/** Parseable answers 401 without a login, and 403 for a wrong one. It refuses a wrong tenant before either. */
function isDenial({ status, body }: HttpAnswer): boolean {
  return status === 401 || status === 403 || (status === 400 && /tenant/i.test(body));
}

function notAllowed(what: string, answer: HttpAnswer): Allowed {
  return isDenial(answer) ? { kind: 'denied', answer } : refused(unusable(what, answer));
}

function unusable(what: string, { status }: HttpAnswer): Refusal {
  const error = `Parseable did not report ${what}: it answered with status ${status}`;
  return { status: 502, reason: 'NODE_ANSWER_UNUSABLE', error };
}
