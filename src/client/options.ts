/**
 * The options of the client. Their defaults are applied and their values checked once. All other code uses only
 * {@link ResolvedOptions}.
 */
import { randomUUID } from 'node:crypto';
import { isClusterUid } from '../rpc/cluster-uid.js';
import { systemClock, systemTimer, type Clock } from '../shared/clock.js';
import { invalidArgument } from '../shared/errors.js';
import { silentLogger, type Logger } from '../shared/logger.js';
import { systemRandom, type Random } from '../shared/random.js';
import { type OpenTelemetryApi, Tracer } from '../shared/tracing.js';
import type { RetryLimits } from './calls/retry.js';
import type { ClientCredentials } from './transport/credentials.js';
import type { ClientTransport } from './transport/transport.js';

/** How to reach the cluster, and how long to try. Only `endpoints` is required. */
export interface SextonClientOptions extends ClientCredentials {
  /**
   * `host:port` of one or more nodes, as a list or as `'a:7401,b:7401'`. Every node accepts every call. Name all nodes,
   * so that the client can use another one when a node is down. 1 to 32.
   */
  readonly endpoints: string | readonly string[];
  /** Time limit for a whole call, including all tries and waits. Default 10 s. 1 ms to 10 minutes. */
  readonly requestTimeoutMs?: number;
  /**
   * Time limit for one try on one node. After it, the client tries another node. Default 2 s. 1 ms to 10 minutes.
   * Writes are repeated under the same request id. A try that must connect first has up to 1.5 times as long for that, and twice the
   * time that connecting took is added to its limit. Each timeout doubles the limit for the rest of the call, up to four times this value.
   */
  readonly perTryTimeoutMs?: number;
  /**
   * Maximum number of tries for one call. Default 10 for each second of `requestTimeoutMs`, at least 100. 1 to 10,000.
   */
  readonly maxTries?: number;
  /** The wait after all endpoints have failed once. It doubles after each further round, with jitter. Default 25 ms. */
  readonly initialBackoffMs?: number;
  /** The maximum of this wait. Default 1 s. */
  readonly maxBackoffMs?: number;
  /** Default: no log. Logs retries and leader changes at debug level, and broken watches as warnings. */
  readonly logger?: Logger;
  /** Default: the system clock, with timers that keep the process alive while a call is in progress. */
  readonly clock?: Clock;
  readonly random?: Random;
  /**
   * The module `@opentelemetry/api`, if the program uses OpenTelemetry: each call then is a span below the active one, and the
   * nodes continue its trace. Default: calls are not traced.
   */
  readonly openTelemetry?: OpenTelemetryApi;
  /** Creates the request ids of writes, which must be UUIDs. Default `crypto.randomUUID`. */
  readonly newRequestId?: () => string;
  /**
   * The cluster to which data that the caller has stored belongs: a revision to watch from, a session, a request id. It
   * is the value that `SextonClient.clusterUid` had at that time. If another cluster has replaced that one, every call
   * fails with CLUSTER_REPLACED, also `openIngestSession`. Default: the first cluster that answers. Has no effect with a custom `transport`.
   */
  readonly clusterUid?: string;
  /** Default: gRPC. */
  readonly transport?: ClientTransport;
}

export interface ResolvedOptions {
  readonly endpoints: readonly string[];
  readonly requestTimeoutMs: number;
  readonly perTryTimeoutMs: number;
  readonly limits: RetryLimits;
  readonly logger: Logger;
  readonly clock: Clock;
  readonly random: Random;
  readonly newRequestId: () => string;
  readonly tracer: Tracer | undefined;
}

const ENDPOINTS_MAX = 32;
const TIMEOUT_MAX_MS = 600_000;

/**
 * Like `systemClock`, but its timers keep the process alive. Otherwise a program could exit while its only pending work
 * is a call that waits for its next try.
 */
const callClock: Clock = {
  ...systemClock,
  setTimer: (delayMs, callback) => systemTimer(delayMs, callback, { keepsAlive: true }),
};

/** Throws INVALID_ARGUMENT, which names the option. */
export function resolveOptions(options: SextonClientOptions): ResolvedOptions {
  const { clusterUid = '' } = options;
  if (clusterUid !== '' && !isClusterUid(clusterUid))
    throw invalidArgument(
      'clusterUid',
      'must be 32 lower-case hexadecimal digits: the value of SextonClient.clusterUid',
    );
  const initialMs = within('initialBackoffMs', options.initialBackoffMs ?? 25, 1, TIMEOUT_MAX_MS);
  const maxMs = within(
    'maxBackoffMs',
    options.maxBackoffMs ?? Math.max(1_000, initialMs),
    initialMs,
    TIMEOUT_MAX_MS,
  );
  const requestTimeoutMs = within('requestTimeoutMs', options.requestTimeoutMs ?? 10_000, 1, TIMEOUT_MAX_MS);
  // A call with a timeout of minutes can outlast a long election, and needs more tries than a call with ten seconds.
  const maxTries = within('maxTries', options.maxTries ?? Math.max(100, requestTimeoutMs / 100), 1, 10_000);
  return {
    endpoints: parseEndpoints(options.endpoints, 'endpoints'),
    requestTimeoutMs,
    perTryTimeoutMs: within('perTryTimeoutMs', options.perTryTimeoutMs ?? 2_000, 1, TIMEOUT_MAX_MS),
    limits: { maxTries, backoff: { initialMs, maxMs } },
    logger: options.logger ?? silentLogger,
    clock: options.clock ?? callClock,
    random: options.random ?? systemRandom,
    newRequestId: options.newRequestId ?? randomUUID,
    tracer: options.openTelemetry && new Tracer(options.openTelemetry),
  };
}

/**
 * Parses `host:port` addresses; IPv6 as `[::1]:7401`. Removes duplicates. Errors name `field`: an option of the client,
 * or a flag of the command line.
 */
export function parseEndpoints(value: string | readonly string[], field: string): string[] {
  const texts = (typeof value === 'string' ? value.split(',') : value).map((text) => text.trim());
  const endpoints = [...new Set(texts.filter((text) => text !== ''))];
  if (endpoints.length === 0)
    throw invalidArgument(
      field,
      'is empty; it must name at least one node as host:port, for example db1:7401',
    );
  if (endpoints.length > ENDPOINTS_MAX)
    throw invalidArgument(field, `names ${endpoints.length} nodes; at most ${ENDPOINTS_MAX} are allowed`);
  for (const endpoint of endpoints) {
    const match = /^(?:\[[0-9a-fA-F:.]+\]|[^\s:/[\]]+):(\d{1,5})$/.exec(endpoint);
    const port = Number(match?.[1] ?? 0);
    if (port < 1 || port > 65_535) {
      throw invalidArgument(field, `"${endpoint}" is not host:port, for example db1:7401 or [::1]:7401`);
    }
  }
  return endpoints;
}

/** Returns the number if it is finite and from `min` to `max`. Otherwise throws INVALID_ARGUMENT. */
export function within(field: string, value: number, min: number, max: number): number {
  if (Number.isFinite(value) && value >= min && value <= max) return value;
  throw invalidArgument(field, `${value} is not a number from ${min} to ${max}`);
}
