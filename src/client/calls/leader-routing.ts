/**
 * Decides which endpoint to try next. It has no connection, no clock and no randomness of its own. Every rule below can
 * therefore be unit-tested, and the simulator can replay it from a seed.
 *
 * - Calls that the leader must execute go to the leader, if it is known. Any node would forward them; the direct call
 *   saves one hop.
 * - The client learns the leader from hints in refusals (`leader_address`) and from status answers. It forgets a leader
 *   that fails a try or reports that it does not lead.
 * - An address that is not configured may be unreachable from here, for example behind a load balancer. It is used only
 *   after it has answered a request in the background, or if a refusal names it and it has never failed.
 * - An endpoint that failed cools down for a while. It is used only if all other endpoints cool down too. A hint does
 *   not end the cooldown; otherwise two nodes with old information could send a call back and forth.
 * - Within one round of a call, no endpoint is tried twice (`tried`).
 * - All other calls use the first configured endpoint that is not cooling down. Each client starts at a different
 *   position in the list. The load is therefore spread over the nodes, and the local reads of one client do not
 *   alternate between an up-to-date node and one that lags.
 *
 * In addition to the configured endpoints, only the latest few hinted addresses are kept.
 */
import { assert, assertDefined } from '../../shared/assert.js';
import { keepNewest } from '../../shared/bounded-map.js';

/** 'leader': prefer the leader, but any node can execute the call. 'any': no preference for the leader. */
export type Route = 'leader' | 'any';

export interface RoutingOptions {
  /** `host:port` each, at least one. */
  readonly endpoints: readonly string[];
  /** The index of the first endpoint to use. It is random, so that clients spread over the nodes. */
  readonly startAt: number;
  /**
   * The cooldown after the first failure of an endpoint. It doubles with each further failure in a row, up to the
   * maximum.
   */
  readonly cooldownInitialMs: number;
  readonly cooldownMaxMs: number;
}

/** More than the members of a cluster. */
const HINTED_ADDRESSES_MAX = 16;

interface Cooldown {
  readonly failures: number;
  readonly untilMs: number;
}

export class LeaderRouting {
  readonly #options: RoutingOptions;
  /** The configured endpoints, starting at this client's first one. */
  #order: readonly string[];
  readonly #cooldowns = new Map<string, Cooldown>();
  /** Whether calls may use an address that is not configured. Absent: it was never tried. */
  readonly #hinted = new Map<string, boolean>();
  #leader: string | undefined;
  #leaderLearnedMs = -Infinity;

  constructor(options: RoutingOptions) {
    assert(options.endpoints.length > 0, 'routing needs an endpoint');
    this.#options = options;
    const from = options.startAt % options.endpoints.length;
    this.#order = [...options.endpoints.slice(from), ...options.endpoints.slice(0, from)];
  }

  /** The last known leader; undefined = not known. */
  get leader(): string | undefined {
    return this.#leader;
  }

  /** How long ago the leader was last confirmed; Infinity when none is known. */
  leaderAgeMs(nowMs: number): number {
    return this.#leader === undefined ? Infinity : nowMs - this.#leaderLearnedMs;
  }

  /** False: the address must answer a request in the background before calls go to it. */
  mayUse(address: string): boolean {
    return this.#order.includes(address) || this.#hinted.get(address) === true;
  }

  /** The configured endpoints that are left in this round. */
  untried(tried: ReadonlySet<string>): readonly string[] {
    return this.#order.filter((endpoint) => !tried.has(endpoint));
  }

  /** Returns the next endpoint, or undefined if all endpoints were tried in this round. */
  pick(route: Route, tried: ReadonlySet<string>, nowMs: number): string | undefined {
    const leader = this.#leader;
    if (route === 'leader' && leader !== undefined && this.mayUse(leader)) {
      if (!tried.has(leader) && !this.#coolsDown(leader, nowMs)) return leader;
    }
    const untried = this.untried(tried);
    if (untried.length === 0) return undefined;
    const available = untried.find((endpoint) => !this.#coolsDown(endpoint, nowMs));
    return available ?? this.#firstAvailable(untried);
  }

  /** Returns the next endpoint and adds it to `tried`. Starts a new round if all endpoints were tried. */
  next(route: Route, tried: Set<string>, nowMs: number): string {
    let endpoint = this.pick(route, tried, nowMs);
    if (endpoint === undefined) {
      tried.clear();
      endpoint = assertDefined(this.pick(route, tried, nowMs), 'routing has at least one endpoint');
    }
    tried.add(endpoint);
    return endpoint;
  }

  /** A server named the leader. '' means that the server does not know the leader. */
  onHint(leaderAddress: string, nowMs: number): void {
    if (leaderAddress === '') return;
    this.#leader = leaderAddress;
    this.#leaderLearnedMs = nowMs;
  }

  /** A server refused a call and named the leader. The call may have no other way to it. */
  onRedirect(leaderAddress: string, nowMs: number): void {
    this.onHint(leaderAddress, nowMs);
    if (leaderAddress !== '' && !this.#hinted.has(leaderAddress)) this.#remember(leaderAddress, true);
  }

  /** The endpoint answered a call, with success or with an error. */
  onAnswered(endpoint: string): void {
    this.#cooldowns.delete(endpoint);
    this.#remember(endpoint, true);
  }

  /** The endpoint answered that it does not lead, or that there is no leader. */
  onDenied(endpoint: string): void {
    this.#cooldowns.delete(endpoint);
    if (this.#leader === endpoint) this.#leader = undefined;
  }

  /** Only this member may lack the token. It becomes the last choice, because a cooldown could end before the next call. */
  onTokenRefused(endpoint: string): void {
    this.#makeLastChoice(endpoint);
  }

  /** The first choice belongs to a cluster that gives this client no session. Another endpoint may belong to the right one. */
  onOtherCluster(nowMs: number): void {
    this.#makeLastChoice(this.next('leader', new Set(), nowMs));
  }

  #makeLastChoice(endpoint: string): void {
    this.onDenied(endpoint);
    if (this.#order.includes(endpoint))
      this.#order = [...this.#order.filter((each) => each !== endpoint), endpoint];
  }

  /** The endpoint could not be reached, broke the connection, or did not answer in time. */
  onFailed(endpoint: string, nowMs: number): void {
    const failures = (this.#cooldowns.get(endpoint)?.failures ?? 0) + 1;
    const { cooldownInitialMs, cooldownMaxMs } = this.#options;
    const cooldownMs = Math.min(cooldownMaxMs, cooldownInitialMs * 2 ** Math.min(failures - 1, 30));
    if (this.#leader === endpoint) this.#leader = undefined;
    if (this.#order.includes(endpoint))
      this.#cooldowns.set(endpoint, { failures, untilMs: nowMs + cooldownMs });
    this.#remember(endpoint, false);
  }

  #remember(address: string, mayUse: boolean): void {
    if (this.#order.includes(address)) return;
    this.#hinted.set(address, mayUse);
    keepNewest(this.#hinted, HINTED_ADDRESSES_MAX);
  }

  #coolsDown(endpoint: string, nowMs: number): boolean {
    const cooldown = this.#cooldowns.get(endpoint);
    return cooldown !== undefined && nowMs < cooldown.untilMs;
  }

  #firstAvailable(endpoints: readonly string[]): string {
    const sorted = [...endpoints].sort(
      (a, b) => (this.#cooldowns.get(a)?.untilMs ?? 0) - (this.#cooldowns.get(b)?.untilMs ?? 0),
    );
    return assertDefined(sorted[0], 'an endpoint to choose from');
  }
}
