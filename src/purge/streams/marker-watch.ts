/**
 * Finds the markers of Parseable's own deletes that threaten a stream which should be kept. A node that starts obeys such a marker, so
 * the daily scan comes too late. It only reads, and therefore also runs while purges are stopped.
 */
import { layoutOf, MARKERS_FOLDER, prefixesMarkedBy } from '../../bucket-layout/layouts.js';
import type { StreamRecord } from '../../catalog/types.js';
import { listPages } from '../../objectstore/lister.js';
import { sleep } from '../../shared/clock.js';
import { isUnrecoverable } from '../../shared/fatal.js';
import { MINUTE_MS } from '../../shared/time-units.js';
import type { PurgeEnvironment } from '../environment.js';
import type { MarkedStream } from '../purge-status.js';
import type { StoreReadiness } from '../store/store-readiness.js';

/** The findings of the previous leader are lost, so the first round hurries. */
const FIRST_ROUND_MS = 3_000;
/** A healthy delete of Parseable is over by then. */
const MARKER_AGE_MS_MIN = 15_000;
const PAGES_MAX = 20;

export class MarkerWatch {
  readonly #env: PurgeEnvironment;
  readonly #readiness: StoreReadiness;
  #marked: readonly MarkedStream[] = [];
  /** The keys of {@link marked}, and when the last listing that had each began. Wall clock. */
  #listedMs = new Map<string, number>();

  constructor(env: PurgeEnvironment, readiness: StoreReadiness) {
    this.#env = env;
    this.#readiness = readiness;
  }

  get marked(): readonly MarkedStream[] {
    return this.#marked;
  }

  /** Runs until `env.leading` aborts. Throws only bugs and fatal errors. */
  async run(): Promise<void> {
    const { clock, cluster, leading, logger } = this.#env;
    for (let waitMs = FIRST_ROUND_MS; ; waitMs = MINUTE_MS) {
      await sleep(clock, waitMs, leading);
      if (leading.aborted) return;
      // A release of all nodes removes no marker.
      if (this.#marked.length === 0 && !cluster.servesParseable()) continue;
      try {
        await this.#list();
      } catch (error) {
        if (isUnrecoverable(error)) throw error;
        if (!this.#env.leading.aborted) logger.warn({ err: error }, `could not list ${MARKERS_FOLDER}`);
      }
      if (!this.#env.leading.aborted) this.#judge();
    }
  }

  /** Only a complete listing shows that a marker is gone. */
  async #list(): Promise<void> {
    const { clock, leading, requests, store } = this.#env;
    const startedMs = clock.wallMs();
    const storeMs = startedMs + (this.#readiness.found?.capabilities.clockOffsetMs ?? 0);
    const gone = new Set(this.#listedMs.keys());
    const pages = listPages({ prefix: MARKERS_FOLDER }, (page) =>
      requests.run('list', leading, () => store.listObjects(page, { signal: leading })),
    );
    let pageCount = 0;
    for await (const { items, isLast } of pages) {
      for (const { key, lastModifiedMs } of items)
        if (gone.delete(key) || storeMs - lastModifiedMs >= MARKER_AGE_MS_MIN)
          this.#listedMs.set(key, startedMs);
      if (++pageCount === PAGES_MAX && !isLast) throw new Error(`it has more than ${PAGES_MAX} pages`);
    }
    for (const key of gone) this.#listedMs.delete(key);
  }

  #judge(): void {
    const marked: MarkedStream[] = [];
    for (const [key, listedMs] of this.#listedMs) {
      const stream = this.#ownerOf(key);
      // The marker may be that of a purge which has ended since the listing, and whose name is in use again.
      if (stream !== undefined && isKept(stream) && stream.createTimeMs < listedMs)
        marked.push({ stream, key });
      else this.#listedMs.delete(key);
    }
    this.#marked = marked;
  }

  #ownerOf(key: string): StreamRecord | undefined {
    return prefixesMarkedBy(key)
      .map((prefix) => this.#env.cluster.ownerOf(prefix))
      .find((owner) => owner !== undefined && layoutOf(owner).deployment !== undefined);
  }
}

function isKept({ state, hold }: StreamRecord): boolean {
  return state === 'ACTIVE' || state === 'DELETED' || hold !== undefined;
}
