/**
 * The nodes behind the gateway, their health, and the choice among them.
 *
 * - A node is down from the moment at which a request or a check fails, until a later check passes (node-checks.ts).
 *   The gateway keeps no idle connection to such a node, because that would delay the node's shutdown.
 * - After a failed request the node also rests, for longer each time. An overloaded Parseable passes the checks, but
 *   refuses events.
 * - A request goes to the healthiest node, and among equals to the one with the fewest requests in flight. A node that
 *   freezes therefore stops receiving requests even before a check notices. Remaining ties are broken in turn.
 * - A released node is never chosen (released-nodes.ts).
 * - An error that the request itself may have caused never marks a node as down. For a while it counts as a request in flight.
 *   A node that fails quickly therefore looks busy instead of idle, and a client's bad events weigh on all nodes alike.
 */
import { rootCertificates } from 'node:tls';
import type { Logger } from '../../../shared/logger.js';
import { FOR_SOCKETS, nameLookups } from '../../../shared/name-lookups.js';
import { type Authorities, pemOf } from '../http-call.js';
import { parseNodeUrl } from '../node-address.js';
import { FailedEvents } from './failed-events.js';
import { NodeConnections } from './node-connections.js';
import { NO_ANSWER_YET, NO_INGEST_NODE } from './refusal.js';

const REST = { initialMs: 1_000, maxMs: 30_000 };
/** One failed request marks a node as down until the next check. That alone is no outage. */
const OUTAGE_AFTER_MS = 3_000;
/** A report to the leader has a limited length, and its advice follows the nodes. */
const OUTAGES_NAMED_MAX = 3;
/** It grows with the time for which a node has only failed, so that the errors outlast the pause between two batches of a shipper. */
const ERROR_HALF_LIFE = { minMs: 5_000, maxMs: 40_000 };

export interface NodeAddress {
  readonly protocol: string;
  readonly hostname: string;
  readonly port: number;
  /** Comes before the path of each request. It is empty, or has no slash at its end. */
  readonly pathname: string;
}

export interface UpstreamOptions {
  /** PEM certificates to trust beside Node's own, for https. */
  readonly ca?: Authorities | undefined;
  /** Gets a line when a node goes down, and when it is back. */
  readonly logger?: Logger;
}

export class Upstream {
  readonly url: string;
  readonly address: NodeAddress;
  readonly connections: NodeConnections;
  readonly #ca: Authorities | undefined;
  readonly failedEvents = new FailedEvents();
  /** Requests that wait for this node's answer. */
  inFlight = 0;
  /** The URL under which an operator has released this node. Undefined: it is not released. */
  releasedAs: string | undefined;
  readonly #logger: Logger | undefined;
  #isDown = false;
  readonly #outage = { sinceMs: Infinity, problem: '' };
  #failedAtMs = -Infinity;
  #hasAnswered = false;
  #servedAtMs = -Infinity;
  #rests = 0;
  #restsUntilMs = -Infinity;
  #errors = { weight: 0, atMs: -Infinity };
  /** The time of the first error since the last success. */
  #errorsSinceMs: number | undefined;

  constructor(url: string, { ca, logger }: UpstreamOptions) {
    const { origin, protocol, hostname, port, pathname } = new URL(url);
    this.url = url;
    this.address = {
      protocol,
      hostname: hostname.replace(/^\[(.*)\]$/, '$1'),
      port: Number(port) || (protocol === 'https:' ? 443 : 80),
      pathname: pathname === '/' ? '' : pathname,
    };
    this.#ca = ca;
    this.connections = new NodeConnections(origin, ca);
    this.#logger = logger;
  }

  /** For WebSockets: all PEM certificates to trust. Undefined: Node's own. */
  get ca(): string | undefined {
    return this.#ca === undefined ? undefined : [...rootCertificates, pemOf(this.#ca)].join('\n');
  }

  get isDown(): boolean {
    return this.#isDown;
  }

  get isReleased(): boolean {
    return this.releasedAs !== undefined;
  }

  /** Whether a check or a request has ever passed. */
  get hasAnswered(): boolean {
    return this.#hasAnswered;
  }

  hasServedSince(sinceMs: number): boolean {
    return this.#servedAtMs > sinceMs;
  }

  /** Why the node is out of use: it is released, or has been down for several checks. A slow node that still serves requests is in use. */
  outage(nowMs: number): string | undefined {
    if (this.isReleased) return `${this.url}: it is released`;
    const { sinceMs, problem } = this.#outage;
    const silentMs = nowMs - Math.max(sinceMs, this.#servedAtMs);
    return this.#isDown && silentMs >= OUTAGE_AFTER_MS ? `${this.url}: ${problem}` : undefined;
  }

  /** 0: healthy, 1: resting, 2: down. */
  sickness(nowMs: number): 0 | 1 | 2 {
    if (this.#isDown) return 2;
    return nowMs < this.#restsUntilMs ? 1 : 0;
  }

  /** Parseable answers some bad events with 500, and closes the connection after some bad headers. A sick node does the same. */
  countError(nowMs: number): void {
    this.#errors = { weight: this.#errorWeight(nowMs) + 1, atMs: nowMs };
    this.#errorsSinceMs ??= nowMs;
  }

  recentErrors(nowMs: number): number {
    return Math.round(this.#errorWeight(nowMs));
  }

  #errorWeight(nowMs: number): number {
    const { weight, atMs } = this.#errors;
    const failingMs = this.#errorsSinceMs === undefined ? 0 : atMs - this.#errorsSinceMs;
    const halfLifeMs = Math.min(ERROR_HALF_LIFE.maxMs, Math.max(ERROR_HALF_LIFE.minMs, failingMs));
    return weight * 2 ** ((atMs - nowMs) / halfLifeMs);
  }

  /** A node that shuts down still answers the requests that it had begun. Only a request after the failure counts. */
  requestPassed(sentAtMs: number, nowMs: number): void {
    this.#hasAnswered = true;
    this.#servedAtMs = nowMs;
    if (sentAtMs <= this.#failedAtMs) return;
    this.#errorsSinceMs = undefined;
    this.#rests = 0;
    this.#restsUntilMs = -Infinity;
  }

  requestFailed(problem: string, nowMs: number): void {
    // Requests that fail together count once.
    if (nowMs >= this.#restsUntilMs) {
      this.#restsUntilMs = nowMs + Math.min(REST.maxMs, REST.initialMs * 2 ** this.#rests);
      this.#rests += 1;
    }
    this.checkFailed(problem, nowMs);
  }

  checkPassed(sentAtMs: number): void {
    this.#hasAnswered = true;
    if (!this.#isDown || sentAtMs <= this.#failedAtMs) return;
    this.#isDown = false;
    this.#logger?.info({ event: 'parseable.node_up', node: this.url }, 'node answers again');
  }

  checkFailed(problem: string, nowMs: number): void {
    this.#failedAtMs = nowMs;
    this.#outage.problem = problem;
    if (this.#isDown) return;
    this.#isDown = true;
    this.#outage.sinceMs = nowMs;
    this.connections.closeIdle();
    this.#logger?.warn({ event: 'parseable.node_down', node: this.url, problem }, 'node is down');
  }
}

export class UpstreamPool {
  readonly upstreams: readonly Upstream[];
  #turn = 0;

  /** `urls`: the value of the flag `field`. Throws INVALID_ARGUMENT that names the flag. */
  constructor(urls: readonly string[], field: string, options: UpstreamOptions = {}) {
    const spelt = [...new Set(urls.map((url) => parseNodeUrl(url, field)))];
    this.upstreams = spelt.map((url) => new Upstream(url, options));
  }

  /** Undefined: all nodes were tried, or are released. */
  next(nowMs: number, tried: readonly Upstream[] = []): Upstream | undefined {
    const { upstreams } = this;
    const first = this.#turn;
    let best: Upstream | undefined;
    for (let step = 0; step < upstreams.length; step++) {
      const at = (first + step) % upstreams.length;
      const each = upstreams[at];
      if (each === undefined || each.isReleased || tried.includes(each)) continue;
      if (best !== undefined && !isBetter(each, best, nowMs)) continue;
      best = each;
      this.#turn = at + 1;
    }
    return best;
  }

  /** Why no node can be used, with their addresses. Undefined: a node works, or has not been tried yet. */
  outage(nowMs: number): string | undefined {
    const outages = this.upstreams.map((upstream) => upstream.outage(nowMs));
    if (outages.includes(undefined)) return undefined;
    const more = outages.length - OUTAGES_NAMED_MAX;
    return outages.slice(0, OUTAGES_NAMED_MAX).join(', ') + (more > 0 ? `, and ${more} more` : '');
  }

  /** For /sexton/readyz. Undefined: a node has answered recently. */
  notReadyBecause(nowMs: number): string | undefined {
    if (this.upstreams.some((each) => each.hasAnswered && each.outage(nowMs) === undefined)) return undefined;
    return this.outage(nowMs) === undefined ? NO_ANSWER_YET : NO_INGEST_NODE;
  }

  /** No node has answered since the start, and their addresses may still be unknown. */
  get isCold(): boolean {
    return !this.upstreams.some((each) => each.hasAnswered);
  }

  /** Waits at most `waitMs` for the address of any node. */
  lookUp(waitMs: number): Promise<void> {
    const hosts = this.upstreams.map(({ address }) => address.hostname);
    return nameLookups.prepare(hosts, waitMs, FOR_SOCKETS);
  }

  close(): void {
    for (const { connections } of this.upstreams) connections.close();
  }
}

function isBetter(one: Upstream, other: Upstream, nowMs: number): boolean {
  return (rankOf(one, nowMs) - rankOf(other, nowMs) || loadOf(one, nowMs) - loadOf(other, nowMs)) < 0;
}

/** The lowest is the best. */
function rankOf(upstream: Upstream, nowMs: number): number {
  return upstream.outage(nowMs) === undefined ? upstream.sickness(nowMs) : 3;
}

function loadOf(upstream: Upstream, nowMs: number): number {
  return upstream.inFlight + upstream.recentErrors(nowMs);
}
