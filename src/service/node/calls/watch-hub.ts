/**
 * Watches pull: each watch keeps a cursor and reads the events after it, from memory while it keeps up and from the
 * catalog's history when it does not. A slow watch therefore costs no queue, and no watch loses an event or sees one
 * twice (etcd #17529, #15220: events lost on starvation, progress reported too early).
 *
 * A node that no longer keeps up with the cluster ends its watches, and their clients continue on another node.
 */
import type { Revision, StreamEvent, StreamRecord } from '../../catalog/types.js';
import { sleep } from '../../../shared/clock.js';
import { SextonError } from '../../../shared/errors.js';
import type { PurgeProgressed, WatchedChange, WatchItem, WatchOptions } from '../api/streams-api.js';
import { Condition } from '../../../shared/condition.js';
import { Freshness, type FreshnessDeps } from './freshness.js';

/** Latest events kept decoded in memory for watches that keep up. */
const RECENT_EVENTS = 4_096;
/** The same while no watch is open. Events that are dropped this early cost the garbage collector nothing. */
const UNWATCHED_EVENTS = 256;
/** Latest progress of purges, enough for a watch that keeps up. Progress is not stored anywhere else. */
const RECENT_PROGRESS = 1_024;
/** Events read from the history in one step, for a watch that does not keep up. */
const HISTORY_PAGE = 500;
/** Watches that continue in one step of the work for clients. */
const WATCHES_PER_STEP = 16;
/**
 * A message costs far more than an event in it, and may cause a report of a session. After a message, a watch therefore rests for this
 * long for each open watch beyond the first few, and collects events meanwhile.
 */
const REST_MS_PER_WATCH = 3;
const UNRESTED_WATCHES = 100;
const REST_MS_MAX = 1_000;
const DEFAULT_PROGRESS_INTERVAL_MS = 10_000;

export interface WatchHubDeps extends FreshnessDeps {
  readonly maxWatches: number;
  readonly defer: (callback: () => void) => void;
  readonly appliedIndex: () => number;
  /** Oldest revision that a watch may start after. */
  readonly eventFloor: () => number;
  readonly readHistory: (afterRevision: Revision, limit: number) => Promise<readonly StreamEvent[]>;
}

export class WatchHub {
  readonly #deps: WatchHubDeps;
  #recent: StreamEvent[] = [];
  #progressed: PurgeProgressed[] = [];
  /** Every event after this revision is in `#recent`. */
  #recentFloor: number;
  /** A watch at or beyond this revision has nothing to read. Entries without an event, such as those of sessions, wake no watch. */
  #newestItem: number;
  #notifiedItem = 0;
  readonly #changed = new Condition();
  readonly #waitingForTurn: (() => void)[] = [];
  #open = 0;
  /** Exists while a watch is open. */
  #freshness: Freshness | undefined;
  #stopped = false;

  constructor(deps: WatchHubDeps) {
    this.#deps = deps;
    this.#recentFloor = deps.appliedIndex();
    this.#newestItem = this.#recentFloor;
  }

  get openCount(): number {
    return this.#open;
  }

  publish(events: readonly StreamEvent[], progressed: readonly PurgeProgressed[] = []): void {
    for (const event of events) this.#recent.push(event);
    for (const progress of progressed) this.#progressed.push(progress);
    this.#newestItem = Math.max(
      this.#newestItem,
      events.at(-1)?.revision ?? 0,
      progressed.at(-1)?.revision ?? 0,
    );
    if (this.#progressed.length > 2 * RECENT_PROGRESS)
      this.#progressed.splice(0, this.#progressed.length - RECENT_PROGRESS);
    const kept = this.#open > 0 ? RECENT_EVENTS : UNWATCHED_EVENTS;
    if (this.#recent.length > 2 * kept) {
      const dropped = this.#recent.splice(0, this.#recent.length - kept);
      this.#recentFloor = dropped[dropped.length - 1]?.revision ?? this.#recentFloor;
    }
  }

  /** The applied index moved, after its events were published. */
  applied(): void {
    if (this.#notifiedItem === this.#newestItem) return;
    this.#notifiedItem = this.#newestItem;
    this.#changed.notify();
  }

  /** A snapshot replaced the catalog: the events in memory are no longer complete. */
  reset(): void {
    this.#recent = [];
    this.#progressed = [];
    this.#recentFloor = this.#deps.appliedIndex();
    this.#newestItem = this.#recentFloor;
    this.applied();
  }

  stop(): void {
    this.#stopped = true;
    this.#freshness?.stop();
    this.#changed.notify();
  }

  async *watch(options: WatchOptions): AsyncGenerator<WatchItem, void, undefined> {
    if (this.#open >= this.#deps.maxWatches) {
      throw new SextonError('TOO_MANY_REQUESTS', `${this.#open} watches are open on this node`, {
        retryAfterMs: 1_000,
      });
    }
    this.#open++;
    const freshness = (this.#freshness ??= new Freshness(this.#deps, () => this.#changed.notify()));
    try {
      yield* this.#follow(options, freshness);
    } finally {
      if (--this.#open === 0) {
        freshness.stop();
        this.#freshness = undefined;
      }
    }
  }

  async *#follow(options: WatchOptions, freshness: Freshness): AsyncGenerator<WatchItem, void, undefined> {
    const firstCheck = freshness.check;
    const progressMs = options.progressIntervalMs ?? DEFAULT_PROGRESS_INTERVAL_MS;
    let cursor = options.startRevision ?? this.#deps.appliedIndex();
    if (cursor > this.#deps.appliedIndex()) {
      // Either this node is behind, or the revision comes from another cluster and would never be reached.
      const confirmed = await this.#deps.confirmedIndex();
      if (cursor > confirmed) throw neverReached(cursor, confirmed);
    }
    yield { kind: 'header', revision: cursor, oldestRevision: this.#deps.eventFloor() };
    let lastSentMs = this.#deps.clock.monotonicMs();
    while (!options.signal.aborted) {
      if (this.#stopped) throw new SextonError('NODE_STOPPING', 'this node is stopping; resume on another');
      if (freshness.isStaleSince(firstCheck)) throw freshness.refusal();
      // Read before the events: what is applied afterwards belongs to the next round.
      const upTo = this.#deps.appliedIndex();
      const keepsUp = cursor >= this.#recentFloor;
      const news = upTo > cursor ? await this.#newsAfter(cursor, options) : [];
      cursor = news.at(-1)?.revision ?? cursor;
      const changes = news.filter(({ stream }) => matches(stream, options));
      if (changes.length > 0) {
        yield { kind: 'changes', changes };
        lastSentMs = this.#deps.clock.monotonicMs();
        if (keepsUp && this.#open > UNRESTED_WATCHES) await this.#rest(progressMs, options.signal);
      }
      if (news.length > 0) continue;
      cursor = Math.max(cursor, upTo);
      // Progress makes a client forget which nodes have failed. It could then alternate between two stale nodes for ever.
      const { isFresh } = freshness;
      if (isFresh && this.#deps.clock.monotonicMs() - lastSentMs >= progressMs) {
        yield { kind: 'progress', revision: cursor };
        lastSentMs = this.#deps.clock.monotonicMs();
      }
      const hasWork = (): boolean => {
        const newest = Math.min(this.#newestItem, this.#deps.appliedIndex());
        if (newest > cursor && this.#mayHaveNews(cursor, options)) return true;
        // Passing over the events of other streams here costs far less than waking the watch for them.
        cursor = Math.max(cursor, newest);
        return this.#stopped || freshness.isFresh !== isFresh || freshness.isStaleSince(firstCheck);
      };
      await this.#changed.until(hasWork, {
        clock: this.#deps.clock,
        maxMs: isFresh ? Math.max(1, lastSentMs + progressMs - this.#deps.clock.monotonicMs()) : Infinity,
        signal: options.signal,
      });
      if (this.#open > WATCHES_PER_STEP) await this.#turn();
    }
  }

  async #rest(progressMs: number, signal: AbortSignal): Promise<void> {
    const restMs = Math.min((this.#open - UNRESTED_WATCHES) * REST_MS_PER_WATCH, REST_MS_MAX, progressMs);
    await sleep(this.#deps.clock, restMs, signal);
    await this.#turn();
  }

  #turn(): Promise<void> {
    const release = (): void => {
      for (const resume of this.#waitingForTurn.splice(0, WATCHES_PER_STEP)) resume();
      if (this.#waitingForTurn.length > 0) this.#deps.defer(release);
    };
    return new Promise((resolve) => {
      if (this.#waitingForTurn.push(resolve) === 1) this.#deps.defer(release);
    });
  }

  /** False: nothing after `revision` matches. */
  #mayHaveNews(revision: Revision, options: WatchOptions): boolean {
    return (
      revision < this.#recentFloor ||
      matchesAfter(this.#recent, revision, options) ||
      (options.includePurgeProgress === true && matchesAfter(this.#progressed, revision, options))
    );
  }

  /** In ascending revision. Progress exists only in memory: a watch that still reads the history gets only events. */
  async #newsAfter(revision: Revision, options: WatchOptions): Promise<readonly WatchedChange[]> {
    if (revision < this.#recentFloor) return this.#historyAfter(revision);
    // Both lists are read in one step. Progress that is newer than the events would move the cursor past an event.
    const news: WatchedChange[] = after(this.#recent, revision);
    if (options.includePurgeProgress !== true) return news;
    news.push(...after(this.#progressed, revision));
    // One entry makes an event or progress, never both.
    return news.sort((a, b) => a.revision - b.revision);
  }

  async #historyAfter(revision: Revision): Promise<readonly StreamEvent[]> {
    const events = await this.#deps.readHistory(revision, HISTORY_PAGE);
    // After the read: trimming never removes what was read, but may have removed what was before it.
    const floor = this.#deps.eventFloor();
    if (revision < floor) {
      throw new SextonError(
        'REVISION_COMPACTED',
        `events up to revision ${floor} are no longer kept; list again`,
        {
          metadata: { oldest_revision: String(floor) },
        },
      );
    }
    return events;
  }
}

/** Searches from the end, because most watches lack only the last few items. */
function after<Item extends { readonly revision: Revision }>(
  items: readonly Item[],
  revision: Revision,
): Item[] {
  return items.slice(items.findLastIndex((item) => item.revision <= revision) + 1);
}

function matchesAfter(items: readonly WatchedChange[], revision: Revision, options: WatchOptions): boolean {
  const found = items.findLast((item) => item.revision <= revision || matches(item.stream, options));
  return found !== undefined && found.revision > revision;
}

function neverReached(startRevision: Revision, confirmed: number): SextonError {
  const description =
    `is ${startRevision}, but the latest revision of the cluster is ${confirmed}: ` +
    'the revision is from another cluster, or this cluster was created again; list the streams again';
  return new SextonError('INVALID_ARGUMENT', `start_revision: ${description}`, {
    violations: [{ field: 'start_revision', description }],
    metadata: { confirmed_revision: String(confirmed) },
  });
}

function matches(stream: StreamRecord, options: WatchOptions): boolean {
  return (
    (options.tenant === undefined || stream.tenant === options.tenant) &&
    stream.name.startsWith(options.namePrefix) &&
    (options.isVisible?.(stream) ?? true)
  );
}
