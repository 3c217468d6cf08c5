/**
 * grpc.health.v1 (Check and Watch), with these service names:
 *
 *   ''                        the process runs and accepts calls
 *   sexton.v1.StreamService   a linearizable read succeeds: load balancers should use this one
 *   readiness                 the same
 *   leader                    this node leads
 *
 * The state is updated at an interval and whenever the known leader changes. Watchers receive only changes.
 */
import type { Server } from '@grpc/grpc-js';
import { HealthImplementation } from 'grpc-health-check';
import type { ClusterApi } from '../../node/api/cluster-api.js';
import { STREAM_SERVICE } from '../../../rpc/proto.js';
import type { Clock, Timer } from '../../../shared/clock.js';
import type { ReadProbe } from '../process/read-probe.js';

const PROCESS = '';
const READINESS = 'readiness';
const LEADER = 'leader';

export interface HealthDeps {
  readonly cluster: ClusterApi;
  readonly clock: Clock;
  readonly probe: ReadProbe;
  readonly intervalMs: number;
}

export class Health {
  readonly #deps: HealthDeps;
  readonly #implementation = new HealthImplementation();
  readonly #serving = new Map<string, boolean>();
  readonly #unsubscribe: () => void;
  #timer: Timer | undefined;
  #stopped = false;

  constructor(deps: HealthDeps) {
    this.#deps = deps;
    this.#set(PROCESS, true);
    for (const service of [STREAM_SERVICE, READINESS, LEADER]) this.#set(service, false);
    this.#unsubscribe = deps.cluster.onLeaderChanged(() => {
      this.#observeLeader();
      void this.#observeReads();
    });
    this.#observeLeader();
    void this.#round();
  }

  addToServer(server: Server): void {
    this.#implementation.addToServer(server);
  }

  /**
   * Sets everything to NOT_SERVING before the server stops accepting calls, so that balancers use other
   * nodes.
   */
  stop(): void {
    this.#stopped = true;
    this.#unsubscribe();
    this.#timer?.cancel();
    for (const service of this.#serving.keys()) this.#apply(service, false);
  }

  async #round(): Promise<void> {
    await this.#observeReads();
    if (this.#stopped) return;
    this.#observeLeader();
    this.#timer = this.#deps.clock.setTimer(this.#deps.intervalMs, () => void this.#round());
  }

  async #observeReads(): Promise<void> {
    const { ready } = await this.#deps.probe.check();
    this.#set(STREAM_SERVICE, ready);
    this.#set(READINESS, ready);
  }

  #observeLeader(): void {
    const { cluster } = this.#deps;
    this.#set(LEADER, cluster.leaderHint()?.id === cluster.memberId);
  }

  #set(service: string, serving: boolean): void {
    if (!this.#stopped) this.#apply(service, serving);
  }

  #apply(service: string, serving: boolean): void {
    if (this.#serving.get(service) === serving) return;
    this.#serving.set(service, serving);
    this.#implementation.setStatus(service, serving ? 'SERVING' : 'NOT_SERVING');
  }
}
