/**
 * Follows the catalog for the helper and for the gateway, with the loop of the client library: first everything that
 * exists, then every change. Unlike a view, these programs outlast almost every error and show it in their status, and
 * they can request another listing.
 */
import type { SextonClient, Timed, WatchItem, WatchOptions } from '../../client/index.js';
import { followStreams } from '../../client/streaming/follow.js';
import type { InternalWatchOptions } from '../../client/streams/watch.js';
import type { BackoffOptions } from '../../shared/backoff.js';
import type { Clock } from '../../shared/clock.js';
import { SextonError } from '../../shared/errors.js';
import type { Logger } from '../../shared/logger.js';
import type { Random } from '../../shared/random.js';

export interface CatalogHandler {
  onItem(item: Timed<WatchItem>): void;
  /** The handler needs a complete listing. Called after each item that is not part of a listing. */
  wantsListing(): boolean;
  /** Retry after UNIMPLEMENTED too. It may be the answer of a proxy that has no member behind it at the moment. */
  readonly outlastsUnimplemented?: boolean;
  /**
   * See {@link InternalWatchOptions}.
   * The helper does without, because it asks the leader before each delete, and a listing costs it requests to every node.
   */
  readonly listsAfterDisconnect?: boolean;
  /** See {@link WatchOptions}. */
  readonly includePurgeProgress?: boolean;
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
    const failure = await followStreams(
      {
        ...this.#deps,
        signal,
        watch: (options) => this.#watch(options),
        onError: (error) => this.#onError(error),
      },
      (item) => this.#handler.onItem(item),
    );
    if (failure === undefined) return;
    if (!showsRollback(failure)) throw failure;
    const text = 'the catalog has lost changes, for example because its disks were rolled back; start again';
    throw new SextonError('CLUSTER_REPLACED', text, { cause: failure });
  }

  async *#watch(options: WatchOptions): AsyncGenerator<Timed<WatchItem>, void, undefined> {
    const { client, logger } = this.#deps;
    const onDisconnect = (error: Error): void => {
      this.#error = error.message;
      logger.debug({ err: error.message }, 'watch continues on another node');
    };
    const { listsAfterDisconnect = false, includePurgeProgress = false } = this.#handler;
    const all: InternalWatchOptions = {
      ...options,
      onCompacted: 'relist',
      listsAfterDisconnect,
      includePurgeProgress,
      onDisconnect,
    };
    for await (const item of client.watchStreams(all)) {
      this.#error = undefined;
      yield item;
      if (item.kind !== 'snapshot' && this.#handler.wantsListing()) return;
    }
  }

  #onError(error: SextonError): 'retry' | 'end' {
    if (showsRollback(error)) return 'end';
    const isOutlasted = error.reason === 'UNIMPLEMENTED' && this.#handler.outlastsUnimplemented === true;
    if (FATAL.has(error.reason) && !isOutlasted) return 'end';
    this.#error = error.message;
    this.#deps.logger.warn(
      { event: 'parseable.catalog_lost', err: error.message },
      'cannot follow the catalog',
    );
    return 'retry';
  }
}

/** The cluster's revision is lower than one that it has sent. It will use those revisions again, as a restored cluster does. */
function showsRollback({ metadata }: SextonError): boolean {
  return metadata['confirmed_revision'] !== undefined;
}
