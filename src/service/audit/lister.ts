/**
 * Listings for an audit. They run at the speed that the store permits (P6), page by page, with a few retries, and count
 * only if they are complete. On a bucket that has or had versions, all versions are listed: objects that exist only as
 * old versions are stored and billed like any other.
 *
 * Listings fail closed. If a page fails after its retries, or `service/objectstore/lister.ts` does not believe it, the listing ends
 * with {@link ListingFailed}, and nothing may be concluded from its earlier pages.
 */
import {
  firstItems,
  listPages,
  type FetchPage,
  type ListedEntry,
  type ListedPage,
} from '../objectstore/lister.js';
import {
  isStoreError,
  mayHaveVersions,
  ObjectStoreError,
  type ReadCapabilities,
  type ListOptions,
  type ObjectInfo,
  type ObjectReader,
  type UploadInfo,
  type VersionInfo,
} from '../objectstore/object-store.js';
import { addCounts } from '../objectstore/store-numbers.js';
import { Throttle } from '../objectstore/pacing/throttle.js';
import { backoffMs } from '../../shared/backoff.js';
import { delay, type Clock } from '../../shared/clock.js';
import type { Random } from '../../shared/random.js';
import type { AuditCounts } from './findings.js';

const THROTTLED_TRIES_MAX = 10;
const DIED_TRIES_MAX = 5;
/** The caller hears nothing during a probe, so one that has run into a timeout is not repeated. */
const PROBE_RETRY_MS_MAX = 10_000;
const BACKOFF = { initialMs: 200, maxMs: 5_000 };
const QUIET = { quietInitialMs: 1_000, quietMaxMs: 32_000 };

/** One object, version or delete marker. */
export interface Listed {
  readonly key: string;
  readonly sizeBytes: number;
  readonly lastModifiedMs: number;
  readonly etag?: string | undefined;
  /** False for older versions and delete markers, which a plain listing does not contain. */
  readonly current: boolean;
  readonly isDeleteMarker?: true;
  /** A delete marker that is the latest version of its key. */
  readonly isDeleted?: true;
  readonly isLink?: true;
}

/** An entry directly below a prefix. */
export type Child =
  | { readonly kind: 'folder'; readonly prefix: string }
  | { readonly kind: 'object'; readonly object: Listed };

export class ListingFailed extends Error {
  override readonly name = 'ListingFailed';
  /** Undefined: the store has answered, but the answer is not credible. */
  readonly error: ObjectStoreError | undefined;

  constructor(subject: string, why: string, error?: ObjectStoreError) {
    super(`listing ${JSON.stringify(subject)}: ${why}`, error === undefined ? undefined : { cause: error });
    this.error = error;
  }

  /** The store has not failed: the object is larger than the caller accepts. */
  get isTooLarge(): boolean {
    return this.error?.code === 'EntityTooLarge';
  }
}

export interface ListerDeps {
  readonly store: ObjectReader;
  readonly capabilities: ReadCapabilities;
  readonly clock: Clock;
  readonly random: Random;
  readonly requestsMax: number;
  /** Absent or 0: no limit. */
  readonly requestsPerSecondMax?: number;
  /** Aborts when the audit ends, for any reason. */
  readonly signal: AbortSignal;
}

/** The probe that precedes the listings survives the same passing failures as they do. Throws the store's last error. */
export async function probeWithRetries({
  store,
  clock,
  random,
  signal,
}: Pick<ListerDeps, 'store' | 'clock' | 'random' | 'signal'>): Promise<ReadCapabilities> {
  const untilMs = clock.monotonicMs() + PROBE_RETRY_MS_MAX;
  for (let tries = 1; ; tries++) {
    try {
      return await store.probe({ signal });
    } catch (error) {
      const mayPass = isStoreError(error, 'TRANSIENT') || isStoreError(error, 'THROTTLED');
      if (!mayPass || tries >= DIED_TRIES_MAX || clock.monotonicMs() >= untilMs) throw error;
    }
    await delay(clock, backoffMs(BACKOFF, tries, random), signal);
  }
}

export class Lister {
  readonly #deps: ListerDeps;
  readonly #throttle: Throttle;
  #objectsListed = 0;
  #bytesListed = 0;
  #requestsMade = 0;
  #lastKey: string | undefined;

  constructor(deps: ListerDeps) {
    this.#deps = deps;
    const { requestsMax, requestsPerSecondMax = 0, clock, random } = deps;
    const limits = { initialLimit: Math.min(4, requestsMax), maxLimit: requestsMax, requestsPerSecondMax };
    this.#throttle = new Throttle({ ...limits, ...QUIET }, clock, random, () => undefined);
  }

  get counts(): AuditCounts {
    return {
      objectsListed: this.#objectsListed,
      bytesListed: this.#bytesListed,
      requestsMade: this.#requestsMade,
    };
  }

  get lastKey(): string | undefined {
    return this.#lastKey;
  }

  /** Undefined: the store is not a local directory. */
  get directory(): string | undefined {
    return this.#deps.store.directory;
  }

  get versioned(): boolean {
    return mayHaveVersions(this.#deps.capabilities);
  }

  get mayHidePrefixes(): boolean {
    return this.#deps.store.isHiddenByObject !== undefined;
  }

  /** See `ObjectStore.isHiddenByObject`. */
  async isHidden(prefix: string): Promise<boolean> {
    const ask = this.#deps.store.isHiddenByObject?.bind(this.#deps.store);
    return ask !== undefined && this.#request(prefix, (signal) => ask(prefix, { signal }));
  }

  /** Every object below a prefix, page by page. */
  async *objects(prefix: string): AsyncGenerator<readonly Listed[], void, undefined> {
    for await (const { items } of this.#listing({ prefix })) yield items;
  }

  /** The first objects below a prefix, in the store's order. Their absence proves nothing. */
  peek(prefix: string, maxKeys: number): Promise<readonly Listed[]> {
    return firstItems(this.#listing({ prefix, maxKeys }));
  }

  /** The folders and objects that start with `prefix` and have no further slash. Folders come in key order, each once. */
  async *children(prefix: string, startAfter?: string): AsyncGenerator<readonly Child[], void, undefined> {
    // Not every store can begin a listing of versions at a key.
    const from = startAfter === undefined || this.versioned ? {} : { startAfter };
    for await (const { items, folders } of this.#listing({ prefix, delimiter: '/', ...from })) {
      yield [
        ...folders.map((folder): Child => ({ kind: 'folder', prefix: folder })),
        ...items.map((object): Child => ({ kind: 'object', object })),
      ];
    }
  }

  async *uploads(prefix: string): AsyncGenerator<readonly UploadInfo[], void, undefined> {
    const { store, capabilities, signal } = this.#deps;
    if (!capabilities.multipartUploads) return;
    for await (const { items } of this.#pages({ prefix }, (page) => store.listUploads(page, { signal })))
      yield items;
  }

  /** Reads an object, by default a small one. Undefined: it does not exist. It does not count as listed. */
  get(key: string, maxBytes?: number): Promise<Uint8Array | undefined> {
    const limit = maxBytes === undefined ? {} : { maxBytes };
    return this.#request(key, (signal) => this.#deps.store.getObject(key, { signal, ...limit }));
  }

  async *#listing(options: ListOptions): AsyncGenerator<ListedPage<Listed>, void, undefined> {
    const { store, signal } = this.#deps;
    const pages = this.#pages<ObjectInfo | VersionInfo>(options, (page) =>
      this.versioned ? store.listVersions(page, { signal }) : store.listObjects(page, { signal }),
    );
    for await (const page of pages) {
      const items = page.items.map(listedOf);
      this.#objectsListed += items.length;
      for (const { sizeBytes } of items) this.#bytesListed = addCounts(this.#bytesListed, sizeBytes);
      this.#lastKey = items.at(-1)?.key ?? this.#lastKey;
      yield { ...page, items };
    }
  }

  async *#pages<T extends ListedEntry>(
    options: ListOptions,
    fetch: FetchPage<T>,
  ): AsyncGenerator<ListedPage<T>, void, undefined> {
    const { prefix } = options;
    try {
      yield* listPages(options, (page) => this.#request(prefix, () => fetch(page)));
    } catch (error) {
      if (!(error instanceof ObjectStoreError)) throw error;
      throw new ListingFailed(
        prefix,
        error.code === undefined ? error.message : `${error.code}: ${error.message}`,
      );
    }
  }

  async #request<T>(subject: string, run: (signal: AbortSignal) => Promise<T>): Promise<T> {
    const { clock, random, signal } = this.#deps;
    let throttled = 0;
    let died = 0;
    for (;;) {
      const permit = await this.#throttle.acquire(signal);
      let clean = false;
      try {
        signal.throwIfAborted();
        this.#requestsMade++;
        const answer = await run(signal);
        clean = true;
        return answer;
      } catch (error) {
        if (signal.aborted) throw signal.reason;
        if (!(error instanceof ObjectStoreError)) throw error;
        if (error.kind === 'THROTTLED') {
          permit.throttled();
          if (++throttled < THROTTLED_TRIES_MAX) continue;
        }
        if (error.kind !== 'TRANSIENT' || ++died >= DIED_TRIES_MAX)
          throw new ListingFailed(subject, `${error.code ?? error.kind}: ${error.message}`, error);
      } finally {
        permit.release(clean);
      }
      await delay(clock, backoffMs(BACKOFF, died, random), signal);
    }
  }
}

function listedOf(item: ObjectInfo | VersionInfo): Listed {
  const { key, sizeBytes, lastModifiedMs, etag } = item;
  if (!('versionId' in item))
    return { key, sizeBytes, lastModifiedMs, etag, current: true, ...(item.isLink && { isLink: true }) };
  const { isLatest, isDeleteMarker } = item;
  return {
    key,
    sizeBytes: isDeleteMarker ? 0 : sizeBytes,
    lastModifiedMs,
    etag,
    current: isLatest && !isDeleteMarker,
    ...(isDeleteMarker && { isDeleteMarker }),
    ...(isDeleteMarker && isLatest && { isDeleted: true }),
  };
}
