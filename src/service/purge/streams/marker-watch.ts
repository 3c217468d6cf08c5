/**
 * Finds the markers of Parseable's own deletes that threaten a stream which should be kept. A node that starts obeys such a marker, so
 * the daily scan comes too late. It only reads, and therefore also runs while purges are stopped.
 *
 * The end of a marker does not show that its stream is whole. The watch asks for a scan when a marker appears, and for another one after
 * it has gone. The first raises an alarm that outlasts the marker and the leader, and the second ends it or names the loss.
 */
import { layoutOf, MARKERS_FOLDER, streamsMarkedBy } from '../../bucket-layout/layouts.js';
import type { StreamRecord } from '../../catalog/types.js';
import { listPages } from '../../objectstore/lister.js';
import { sleep } from '../../../shared/clock.js';
import { errorText } from '../../../shared/error-text.js';
import { isUnrecoverable } from '../../../shared/fatal.js';
import { MINUTE_MS } from '../../../shared/time-units.js';
import type { PurgeEnvironment } from '../environment.js';
import type { MarkedStream } from '../purge-status.js';
import type { StoreReadiness } from '../store/store-readiness.js';

/** The findings of the previous leader are lost, so the first round hurries. */
const FIRST_ROUND_MS = 3_000;
/** A healthy delete of Parseable is over by then. */
const MARKER_AGE_MS_MIN = 15_000;
const PAGES_MAX = 20;
/** A node that ran while the marker went may hide its files with its next upload, and a scan judges only files older than an hour. */
const RESCAN_AFTER_MS = 65 * MINUTE_MS;
/** A restart of the store is no reason for an alarm. */
const FAILED_ROUNDS_MIN = 3;

export class MarkerWatch {
  readonly #env: PurgeEnvironment;
  readonly #readiness: StoreReadiness;
  readonly #requestScan: () => Promise<void>;
  #marked: readonly MarkedStream[] = [];
  /** The keys of {@link marked}, and when the last listing that had each began. Wall clock. */
  #listedMs = new Map<string, number>();
  /** Monotonic clock. */
  #rescanMs = Infinity;
  #failures: { readonly rounds: number; readonly cause: string } | undefined;

  constructor(env: PurgeEnvironment, readiness: StoreReadiness, requestScan: () => Promise<void>) {
    this.#env = env;
    this.#readiness = readiness;
    this.#requestScan = requestScan;
  }

  get marked(): readonly MarkedStream[] {
    return this.#marked;
  }

  /** Why the last rounds could not list the markers. Undefined: they could, or the store has an alarm of its own. */
  get problem(): string | undefined {
    const { rounds = 0, cause } = this.#failures ?? {};
    return rounds >= FAILED_ROUNDS_MIN && this.#readiness.isUsable ? cause : undefined;
  }

  /** Runs until `env.leading` aborts. Throws only bugs and fatal errors. */
  async run(): Promise<void> {
    const { clock, leading } = this.#env;
    for (let waitMs = FIRST_ROUND_MS; ; waitMs = MINUTE_MS) {
      await sleep(clock, waitMs, leading);
      if (leading.aborted) return;
      try {
        await this.#round();
      } catch (error) {
        if (isUnrecoverable(error) || !this.#env.leading.aborted) throw error;
      }
    }
  }

  async #round(): Promise<void> {
    const { clock, cluster, leading } = this.#env;
    const known = new Set(this.#listedMs.keys());
    // A release of all nodes removes no marker.
    if (known.size > 0 || cluster.servesParseable()) await this.#tryToList();
    else this.#failures = undefined;
    leading.throwIfAborted();
    this.#judge();
    const isRescanDue = clock.monotonicMs() >= this.#rescanMs;
    if (isRescanDue) this.#rescanMs = Infinity;
    if (isRescanDue || this.#marked.some(({ key }) => !known.has(key))) await this.#requestScan();
  }

  async #tryToList(): Promise<void> {
    try {
      await this.#list();
      this.#failures = undefined;
    } catch (error) {
      if (isUnrecoverable(error) || this.#env.leading.aborted) throw error;
      this.#env.logger.warn({ err: error }, `could not list ${MARKERS_FOLDER}`);
      this.#failures = {
        rounds: (this.#failures?.rounds ?? 0) + 1,
        cause: `the leader cannot list ${MARKERS_FOLDER}: ${errorText(error)}`,
      };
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
    if (gone.size > 0) this.#rescanMs = clock.monotonicMs() + RESCAN_AFTER_MS;
  }

  #judge(): void {
    const marked: MarkedStream[] = [];
    for (const [key, listedMs] of this.#listedMs) {
      const threatened = this.#threatenedBy(key, listedMs);
      if (threatened === undefined) this.#listedMs.delete(key);
      else marked.push(threatened);
    }
    this.#marked = marked;
  }

  #threatenedBy(key: string, listedMs: number): MarkedStream | undefined {
    const named = streamsMarkedBy(key).filter(({ prefix }) => !this.#env.cluster.isThrowaway(prefix));
    const owners = named
      .flatMap(({ prefix }) => this.#env.cluster.ownerOf(prefix) ?? [])
      .filter((owner) => layoutOf(owner).deployment !== undefined);
    // The marker may be that of a purge which has ended since the listing. Its name may even be in use again.
    if (owners.some(({ createTimeMs, purgeTimeMs }) => (purgeTimeMs ?? createTimeMs) >= listedMs))
      return undefined;
    const stream = owners.find(({ state }) => state !== 'PURGED');
    if (stream !== undefined && !isKept(stream)) return undefined;
    const found = stream ?? named[0];
    return found && { tenant: found.tenant, name: found.name, key, stream };
  }
}

function isKept({ state, hold }: StreamRecord): boolean {
  return state === 'ACTIVE' || state === 'DELETED' || hold !== undefined;
}
