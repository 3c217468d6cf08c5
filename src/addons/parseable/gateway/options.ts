/** The gateway's settings, with their limits and defaults. */
import { hostname } from 'node:os';
import { invalidArgument } from '../../../shared/errors.js';
import { isHostPort } from '../../../shared/host-port.js';
import type { Logger } from '../../../shared/logger.js';
import { HOUR_MS, MINUTE_MS } from '../../../shared/time-units.js';
import { parseNodeUrl } from '../node-address.js';
import type { Authorities } from '../http-call.js';
import { UpstreamPool } from './upstreams.js';
import type { SessionTimes } from '../session-keeper.js';

export interface GatewaySettings {
  /** `host:port`; port 0 = any free one. */
  readonly listen: string;
  /** Wait at most a second for the catalog before the port opens, because clients were using it a moment ago. */
  readonly opensAtOnce?: boolean;
  /** URLs of ingest nodes; empty with `node`. */
  readonly ingest: readonly string[];
  /** URL of the query node; undefined with `node`. */
  readonly query: string | undefined;
  /** URL of a standalone node; undefined: use `ingest` and `query`. */
  readonly node: string | undefined;
  /** How long a deleted stream can be undeleted. 0 to 10 years. Undefined: the cluster's default. */
  readonly gracePeriodMs: number | undefined;
  /** The state of names is unknown when the catalog watch has been silent for this long. 1 s to 10 minutes. */
  readonly staleAfterMs: number;
  /** Events are refused too while the state of names is unknown, and not only changes of streams. */
  readonly refusesWhenStale: boolean;
  readonly unknownStreams: 'pass' | 'refuse';
  readonly trustsTenantHeader: boolean;
  /** The name of its session, unique among gateways; undefined: made from host and port. */
  readonly nodeId: string | undefined;
  /**
   * From the first byte of a write to the node's answer. 1 s to 30 minutes. Purges wait this long for a write that
   * hangs.
   */
  readonly writeTimeoutMs: number;
  /** How long a node may continue a write after its connection broke. 1 s to 10 minutes. */
  readonly brokenWriteMs: number;
  /** The time limit to connect to a node, and for its liveness check: 100 ms to 1 minute. */
  readonly connectTimeoutMs: number;
  /** How long a connection may stay open without a byte in either direction: 1 s to 1 h. */
  readonly idleTimeoutMs: number;
  /** Requests and WebSockets at once. 1 to 100,000. */
  readonly requestsMax: number;
  /** The size of all headers of one request. 4 KiB to 1 MiB. */
  readonly headerBytesMax: number;
  /** How long the shutdown waits for requests in flight. 0 to 10 minutes. */
  readonly drainTimeoutMs: number;
  /** PEM certificates to trust for https, beside Node's own. */
  readonly ca?: Authorities;
}

/**
 * Streams that are DELETED, PURGING or recently PURGED, about 250 bytes each. Beyond this limit the state of names is
 * unknown, because a name without an entry could be dead.
 */
export const DEAD_NAMES_MAX = 1_000_000;

/** With `--unknown-streams refuse` each living stream has an entry as well. */
export const NAMES_WITH_WRITES_MAX = 100_000;

/** `GET /api/v1/logstream` of half a million streams. The console's `datasets` has a schema for each stream. */
export const LIST_BYTES_MAX = 32 * 1_048_576;

/** Adoption lists the prefix. */
export const ADOPT_TIMEOUT_MS = MINUTE_MS;

/** How long the answer to a delete or create waits until the gateway's own view contains the change. */
export const OWN_CHANGE_WAIT_MS = 2_000;

/**
 * How long a gateway that starts waits for the catalog before it opens its port. Without this wait, every restart would
 * forward some events to deleted streams.
 */
export const FIRST_CONTACT_MS = 5_000;

/** Questions about callers that are sent at once, for each method. Further ones wait. */
export const PROBES_AT_ONCE = 32;

export interface Pools {
  readonly ingest: UpstreamPool;
  readonly query: UpstreamPool;
}

/** Throws INVALID_ARGUMENT that names the flag. */
export function poolsOf({ node, ingest, query, ca }: GatewaySettings, logger: Logger): Pools {
  const options = { ca, logger };
  if (node !== undefined) {
    if (ingest.length > 0 || query !== undefined)
      throw invalidArgument(
        '--node',
        'is for a standalone Parseable; use either --node, or --ingest and --query',
      );
    const both = new UpstreamPool([node], '--node', options);
    return { ingest: both, query: both };
  }
  if (ingest.length === 0)
    throw invalidArgument(
      '--ingest',
      'names no node; set --ingest and --query, or --node for a standalone Parseable',
    );
  if (ingest.length > 1_000) throw invalidArgument('--ingest', 'names more than 1000 nodes');
  if (query === undefined)
    throw invalidArgument(
      '--query',
      'is missing: name the query node, which serves everything except events',
    );
  return {
    ingest: new UpstreamPool(ingest, '--ingest', options),
    query: new UpstreamPool([query], '--query', options),
  };
}

/** Throws INVALID_ARGUMENT that names the flag. */
export function parseListen(listen: string): { readonly host: string; readonly port: number } {
  if (!isHostPort(listen))
    throw invalidArgument('--listen', 'is not host:port, for example 127.0.0.1:8080 or [::]:8080');
  const at = listen.lastIndexOf(':');
  return { host: listen.slice(0, at).replace(/^\[(.*)\]$/, '$1'), port: Number(listen.slice(at + 1)) };
}

/** Throws INVALID_ARGUMENT if the address is not valid, or if the gateway would forward requests to itself there. */
export function checkListen({ listen, node, ingest, query }: GatewaySettings): void {
  const { host, port } = parseListen(listen);
  const loopback = ['127.0.0.1', 'localhost'];
  const ownHosts = ['0.0.0.0', '::', ...loopback].includes(host) ? [host, ...loopback] : [host];
  for (const text of [node, query, ...ingest].filter((each) => each !== undefined)) {
    const url = new URL(parseNodeUrl(text, '--node'));
    if (
      Number(url.port || (url.protocol === 'https:' ? 443 : 80)) === port &&
      ownHosts.includes(url.hostname.replace(/^\[(.*)\]$/, '$1'))
    )
      throw invalidArgument(
        '--listen',
        `is the address of the Parseable node ${url.origin}, so the gateway would forward requests to itself. ` +
          "Give one of them another port. For 'sexton parseable run', these settings are --gateway-listen and P_ADDR",
      );
  }
}

/** Two gateways must not share a session, and a gateway that restarts does not resume its old one. */
export function nodeIdOf({ nodeId, listen }: GatewaySettings): string {
  const id = nodeId ?? `gateway ${hostname()} ${listen}`;
  if (Buffer.byteLength(id) > 255) throw invalidArgument('--node-id', 'is longer than 255 bytes');
  return id;
}

/**
 * The lease lasts longer than `staleAfterMs`. A short outage of the cluster therefore costs no session. After a crash
 * no write can be in flight for longer than the upload deadline.
 */
export function sessionTimesOf({
  staleAfterMs,
  writeTimeoutMs,
  brokenWriteMs,
}: GatewaySettings): SessionTimes {
  return {
    ttlMs: Math.min(HOUR_MS, Math.max(30_000, 2 * staleAfterMs)),
    uploadDeadlineMs: Math.min(HOUR_MS, writeTimeoutMs + brokenWriteMs),
  };
}
