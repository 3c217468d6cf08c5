/** The production gateway, helper and ingest session of a story, and a record of their calls. */
import type { IngestSession } from '../../../src/client/index.js';
import { SextonError } from '../../../src/shared/errors.js';
import { Gateway, GATEWAY_HOST } from '../absences/gateway.js';
import { hostOf } from '../cast.js';
import type { Machine } from '../machine.js';
import { HELPER_HOST } from '../parseable/helper.js';
import { prefixOf } from '../parseable/layout.js';
import { NAME, Site } from '../scenes/site.js';
import type { Stage } from '../scenes/stage.js';

const SESSION_HOST = 'ingest-1';
export const HOSTS = [GATEWAY_HOST, HELPER_HOST, SESSION_HOST] as const;

/** The number of calls, by host and method. */
export type Calls = ReadonlyMap<string, number>;

export class Programs {
  /** The hosts whose program has ended with CLUSTER_REPLACED. Any other end fails the run. */
  readonly replaced = new Set<string>();
  readonly #stage: Stage;
  readonly #site: Site;
  readonly #gateway: Gateway;
  readonly #watchedHosts = new Map<string, string>();
  #calls = new Map<string, number>();

  constructor(stage: Stage) {
    this.#stage = stage;
    this.#site = new Site(stage, { ingestNodes: 0, onHelperEnd: (error) => this.#ended(HELPER_HOST, error) });
    this.#gateway = new Gateway(stage, this.#site);
    stage.onCall = (host, method, endpoint) => {
      if (!HOSTS.some((each) => each === host)) return;
      const key = `${method} of ${host}`;
      this.#calls.set(key, (this.#calls.get(key) ?? 0) + 1);
      if (method === 'WatchStreams') this.#watchedHosts.set(host, hostOf(endpoint));
    };
  }

  /** Creates the stream, and resolves when the gateway passes its events. */
  async start(): Promise<IngestSession> {
    const stage = this.#stage;
    await stage.client.createStream({ name: NAME, prefix: prefixOf(NAME) });
    this.#site.start();
    this.#gateway.run().catch((error: unknown) => this.#ended(GATEWAY_HOST, error));
    const session = await stage.clientAt(SESSION_HOST).openIngestSession({ nodeId: SESSION_HOST });
    await stage.until(() => this.passesEvent(), 'the gateway to pass an event');
    return session;
  }

  async passesEvent(): Promise<boolean> {
    return (await this.#gateway.send(this.#site.writers[0])) !== undefined;
  }

  hidesStream(): boolean {
    return this.#gateway.hidesStream();
  }

  memberWatchedBy(host: string): Machine {
    return this.#stage.members.find((member) => member.host === this.#watchedHosts.get(host))!;
  }

  async countCalls(forMs: number): Promise<Calls> {
    this.#calls = new Map();
    await this.#stage.wait(forMs);
    return new Map(this.#calls);
  }

  #ended(host: string, error: unknown): void {
    if (error instanceof SextonError && error.reason === 'CLUSTER_REPLACED') this.replaced.add(host);
    else this.#stage.loop.surprised(error);
  }
}
