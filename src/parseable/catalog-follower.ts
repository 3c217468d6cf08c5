/**
 * Follows the catalog for the helper and for the gateway: first everything that exists, then every change. The client's
 * watch continues through broken connections and failovers. The follower lists everything again when the changes in
 * between are no longer kept (REVISION_COMPACTED), when the watch itself fails, or when the handler requests it.
 */
import type { SextonClient, WatchItem, Timed } from '../client/index.js';
import { backoffMs, type BackoffOptions } from '../shared/backoff.js';
import { type Clock, sleep } from '../shared/clock.js';
import { SextonError } from '../shared/errors.js';
import type { Logger } from '../shared/logger.js';
import type { Random } from '../shared/random.js';

export interface CatalogHandler {
  onItem(item: Timed<WatchItem>): void;
  /** The handler needs a complete listing. Called after each item that is not part of a listing. */
  wantsListing(): boolean;
}

export interface CatalogFollowerDeps {
  readonly client: Pick<SextonClient, 'watchStreams'>;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly backoff: BackoffOptions;
  /** Default: that of a watch. */
  readonly progressIntervalMs?: number;
}

/**
 * Errors that end the program. Any other one may pass, for example while the cluster is starting. After
 * CLUSTER_REPLACED all state here belongs to another cluster, and the supervisor must restart the program.
 */
const FATAL = new Set(['INVALID_ARGUMENT', 'UNIMPLEMENTED', 'CLUSTER_REPLACED']);

/** Retries of nodes, of streams, of sessions and of the watch. */
export const BACKOFF: BackoffOptions = { initialMs: 1_000, maxMs: 60_000 };

export class CatalogFollower {
  readonly #deps: CatalogFollowerDeps;
  readonly #handler: CatalogHandler;
  #error: string | undefined;

  constructor(deps: CatalogFollowerDeps, handler: CatalogHandler) {
    this.#deps = deps;
    this.#handler = handler;
  }

  /** Why the catalog is not followed at the moment; undefined: it is. The text contains addresses. */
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
    const { client, logger, progressIntervalMs } = this.#deps;
    const watch = client.watchStreams({
      from: 'list',
      onCompacted: 'relist',
      ...(progressIntervalMs === undefined ? {} : { progressIntervalMs }),
      signal,
      onDisconnect: (error) => {
        this.#error = error.message;
        logger.debug({ err: error.message }, 'watch continues on another node');
      },
    });
    for await (const item of watch) {
      this.#error = undefined;
      onItem();
      this.#handler.onItem(item);
      if (item.kind !== 'snapshot' && this.#handler.wantsListing()) return;
    }
  }
}
