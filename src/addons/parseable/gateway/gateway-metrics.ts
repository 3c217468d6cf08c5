/** The gateway's metrics. Labels are closed sets and the configured nodes. */
import { MetricSet } from '../../../shared/metric-set.js';
import type { RefusalReason } from './refusal.js';
import type { RouteKind } from './route.js';

export interface GatewayGauges {
  readonly requestsInFlight: number;
  readonly writesInFlight: number;
  readonly knownNames: number;
  /** Infinity: the catalog was never followed. */
  readonly catalogAgeMs: number;
  readonly isReady: boolean;
  readonly isStateKnown: boolean;
}

/** The histogram buckets range from a refusal (below 1 ms) to a query that takes minutes. */
const SECONDS = [0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 60];

export class GatewayMetrics {
  readonly #set = new MetricSet();
  readonly #requests = this.#set.counter(
    'sexton_gateway_requests_total',
    'Requests that were answered, by what they asked for and by the class of the status.',
    ['route', 'status'],
  );
  readonly #seconds = this.#set.histogram(
    'sexton_gateway_request_seconds',
    'Time from the arrival of the request headers to the end of the response.',
    SECONDS,
    ['route'],
  );
  readonly #refusals = this.#set.counter(
    'sexton_gateway_refusals_total',
    'Requests that the gateway answered itself instead of forwarding them, and those that no node answered.',
    ['reason'],
  );
  readonly #unreachable = this.#set.counter(
    'sexton_gateway_node_unreachable_total',
    'Failed connection attempts to a node.',
    ['node'],
  );
  readonly #uncheckedRequests = this.#set.counter(
    'sexton_gateway_unchecked_requests_total',
    'Requests with events that were forwarded while the gateway did not know which streams are deleted.',
  );
  #refused = 0;
  #unchecked = 0;

  constructor(gauges: () => GatewayGauges) {
    const sampled = this.#set.sampled(gauges);
    sampled.gauge(
      'sexton_gateway_requests_in_flight',
      'Requests and WebSockets under way.',
      (now) => now.requestsInFlight,
    );
    sampled.gauge(
      'sexton_gateway_writes_in_flight',
      'Writes that no node has answered yet; purges wait for them.',
      (now) => now.writesInFlight,
    );
    sampled.gauge(
      'sexton_gateway_known_names',
      'Names that are deleted, being purged, or fenced.',
      (now) => now.knownNames,
    );
    sampled.gauge(
      'sexton_gateway_catalog_age_seconds',
      'Time since the last message of the catalog watch.',
      (now) => now.catalogAgeMs / 1_000,
    );
    sampled.gauge('sexton_gateway_ready', '1 while events pass.', (now) => Number(now.isReady));
    sampled.gauge(
      'sexton_gateway_state_known',
      '1 while the gateway follows the catalog and holds a session. At 0, creates and deletes are refused.',
      (now) => Number(now.isStateKnown),
    );
  }

  get refusedTotal(): number {
    return this.#refused;
  }

  get uncheckedTotal(): number {
    return this.#unchecked;
  }

  get contentType(): string {
    return this.#set.contentType;
  }

  answered(route: RouteKind, status: number, durationMs: number): void {
    this.#requests.inc({ route, status: status === 0 ? 'aborted' : `${Math.floor(status / 100)}xx` });
    this.#seconds.observe({ route }, durationMs / 1_000);
  }

  refused(reason: RefusalReason): void {
    this.#refused += 1;
    this.#refusals.inc({ reason });
  }

  forwardedUnchecked(): void {
    this.#unchecked += 1;
    this.#uncheckedRequests.inc();
  }

  unreachable(node: string): void {
    this.#unreachable.inc({ node });
  }

  render(): Promise<string> {
    return this.#set.render();
  }
}
