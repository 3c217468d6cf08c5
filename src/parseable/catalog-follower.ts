/**
 * The helper's view of the catalog: first everything that exists, then every change. The client's watch continues
 * through broken connections and failovers. The follower lists everything again when the changes in between are no
 * longer kept (REVISION_COMPACTED), when the watch itself fails, or when a node needs a complete listing.
 */
import type { SextonClient, WatchItem, Timed } from '../client/index.js';
import { backoffMs, type BackoffOptions } from '../shared/backoff.js';
import { type Clock, sleep } from '../shared/clock.js';
import { SextonError } from '../shared/errors.js';
import type { Logger } from '../shared/logger.js';
import type { Random } from '../shared/random.js';
import { stepOf, type CatalogStep } from './tombstone.js';

export interface CatalogHandler {
  beginListing(): void;
  /** `clusterTimeMs`: as the cluster reported it with this step; undefined: unknown. */
  onStep(step: CatalogStep, clusterTimeMs: number | undefined): void;
  endListing(): void;
  /** The handler has received everything up to this revision. */
  onRevision(revision: number): void;
  /** Some node needs a complete listing. */
  wantsListing(): boolean;
}

export interface CatalogFollowerDeps {
  readonly client: Pick<SextonClient, 'watchStreams'>;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly backoff: BackoffOptions;
}

/**
 * Errors that end the helper. Any other one may pass, for example while the cluster is starting. After CLUSTER_REPLACED
 * all state here belongs to another cluster, and the supervisor must restart the program.
 */
const FATAL = new Set(['INVALID_ARGUMENT', 'UNIMPLEMENTED', 'CLUSTER_REPLACED']);

export class CatalogFollower {
  readonly #deps: CatalogFollowerDeps;
  readonly #handler: CatalogHandler;
  #error: string | undefined;

  constructor(deps: CatalogFollowerDeps, handler: CatalogHandler) {
    this.#deps = deps;
    this.#handler = handler;
  }

  /** Why the catalog is not followed at the moment; undefined: it is. */
  get error(): string | undefined {
    return this.#error;
  }

  /** Runs until `signal` aborts. Rejects with errors that no retry can cure. */
  async run(signal: AbortSignal): Promise<void> {
    const { clock, random, logger, backoff } = this.#deps;
    for (let failures = 0; !signal.aborted;) {
      try {
        await this.#follow(signal, () => (failures = 0));
      } catch (error) {
        if (signal.aborted) return;
        if (!(error instanceof SextonError) || FATAL.has(error.reason)) throw error;
        failures += 1;
        this.#error = error.message;
        logger.warn({ event: 'parseable.catalog_lost', err: error.message }, 'cannot follow the catalog');
        await sleep(clock, backoffMs(backoff, failures, random), signal);
      }
    }
  }

  async #follow(signal: AbortSignal, onItem: () => void): Promise<void> {
    const { client, logger } = this.#deps;
    const watch = client.watchStreams({
      from: 'list',
      onCompacted: 'relist',
      signal,
      onDisconnect: (error) => {
        this.#error = error.message;
        logger.debug({ err: error.message }, 'watch continues on another node');
      },
    });
    for await (const item of watch) {
      this.#error = undefined;
      onItem();
      this.#accept(item);
      if (item.kind !== 'snapshot' && this.#handler.wantsListing()) return;
    }
  }

  #accept(item: Timed<WatchItem>): void {
    const handler = this.#handler;
    switch (item.kind) {
      case 'progress':
        handler.onRevision(item.revision);
        return;
      case 'event':
        this.#step(stepOf(item.stream, item), item);
        return;
      case 'snapshot':
        if (item.first) handler.beginListing();
        for (const stream of item.streams) this.#step(stepOf(stream), item);
        if (!item.last) return;
        handler.endListing();
        handler.onRevision(item.revision);
    }
  }

  #step(step: CatalogStep | undefined, { clusterTimeMs }: Timed<WatchItem>): void {
    if (step !== undefined) this.#handler.onStep(step, clusterTimeMs);
  }
}
