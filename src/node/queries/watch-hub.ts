/**
 * Watches pull: each watch keeps a cursor and reads the events after it, from memory while it keeps up and from the
 * catalog's history when it does not. A slow watch therefore costs no queue, and no watch loses an event or sees one
 * twice (etcd #17529, #15220: events lost on starvation, progress reported too early).
 */
import type { Revision, StreamEvent, StreamRecord } from '../../catalog/types.js';
import type { Clock } from '../../shared/clock.js';
import { SextonError } from '../../shared/errors.js';
import type { PurgeProgressed, WatchItem, WatchOptions } from '../api/streams-api.js';
import { Condition } from '../../shared/condition.js';

/** Latest events kept decoded in memory for watches that keep up. */
const RECENT_EVENTS = 4_096;
/** The same while no watch is open. Events that are dropped this early cost the garbage collector nothing. */
const UNWATCHED_EVENTS = 256;
/** Latest progress of purges, enough for a watch that keeps up. Progress is not stored anywhere else. */
const RECENT_PROGRESS = 1_024;
/** Events read from the history in one step, for a watch that does not keep up. */
const HISTORY_PAGE = 500;
const DEFAULT_PROGRESS_INTERVAL_MS = 10_000;

export interface WatchHubDeps {
  readonly clock: Clock;
  readonly maxWatches: number;
  readonly appliedIndex: () => number;
  /** Resolves with the last index that a majority has committed, once it is applied here. */
  readonly confirmedIndex: () => Promise<number>;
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
  readonly #applied = new Condition();
  #open = 0;
  #stopped = false;

  constructor(deps: WatchHubDeps) {
    this.#deps = deps;
    this.#recentFloor = deps.appliedIndex();
  }

  get openCount(): number {
    return this.#open;
  }

  publish(events: readonly StreamEvent[], progressed: readonly PurgeProgressed[] = []): void {
    for (const event of events) this.#recent.push(event);
    for (const progress of progressed) this.#progressed.push(progress);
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
    this.#applied.notify();
  }

  /** A snapshot replaced the catalog: the events in memory are no longer complete. */
  reset(): void {
    this.#recent = [];
    this.#progressed = [];
    this.#recentFloor = this.#deps.appliedIndex();
    this.applied();
  }

  stop(): void {
    this.#stopped = true;
    this.applied();
  }

  async *watch(options: WatchOptions): AsyncGenerator<WatchItem, void, undefined> {
    if (this.#open >= this.#deps.maxWatches) {
      throw new SextonError('TOO_MANY_REQUESTS', `${this.#open} watches are open on this node`, {
        retryAfterMs: 1_000,
      });
    }
    this.#open++;
    try {
      yield* this.#follow(options);
    } finally {
      this.#open--;
    }
  }

  async *#follow(options: WatchOptions): AsyncGenerator<WatchItem, void, undefined> {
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
      // Read before the events: what is applied afterwards belongs to the next round.
      const upTo = this.#deps.appliedIndex();
      const news = upTo > cursor ? await this.#newsAfter(cursor, options) : [];
      for (const { revision, stream, item } of news) {
        cursor = revision;
        if (!matches(stream, options)) continue;
        yield item;
        lastSentMs = this.#deps.clock.monotonicMs();
      }
      if (news.length > 0) continue;
      cursor = Math.max(cursor, upTo);
      if (this.#deps.clock.monotonicMs() - lastSentMs >= progressMs) {
        yield { kind: 'progress', revision: cursor };
        lastSentMs = this.#deps.clock.monotonicMs();
      }
      await this.#applied.until(() => this.#stopped || this.#deps.appliedIndex() > cursor, {
        clock: this.#deps.clock,
        maxMs: Math.max(1, lastSentMs + progressMs - this.#deps.clock.monotonicMs()),
        signal: options.signal,
      });
    }
  }

  /** In ascending revision. Progress exists only in memory: a watch that still reads the history gets only events. */
  async #newsAfter(revision: Revision, options: WatchOptions): Promise<readonly News[]> {
    const keepsUp = revision >= this.#recentFloor;
    const news = (await this.#eventsAfter(revision)).map((event): News => {
      return { revision: event.revision, stream: event.stream, item: { kind: 'event', event } };
    });
    if (!keepsUp || options.includePurgeProgress !== true) return news;
    for (const progress of this.#progressed) {
      if (progress.revision > revision) news.push({ ...progress, item: { kind: 'purgeProgress', progress } });
    }
    // One entry makes an event or progress, never both.
    return news.sort((a, b) => a.revision - b.revision);
  }

  async #eventsAfter(revision: Revision): Promise<readonly StreamEvent[]> {
    if (revision >= this.#recentFloor) {
      return this.#recent.filter((event) => event.revision > revision);
    }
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

function neverReached(startRevision: Revision, confirmed: number): SextonError {
  const description =
    `is ${startRevision}, but the latest revision of the cluster is ${confirmed}: ` +
    'the revision is from another cluster, or this cluster was created again; list the streams again';
  return new SextonError('INVALID_ARGUMENT', `start_revision: ${description}`, {
    violations: [{ field: 'start_revision', description }],
    metadata: { confirmed_revision: String(confirmed) },
  });
}

interface News {
  readonly revision: Revision;
  readonly stream: StreamRecord;
  readonly item: WatchItem;
}

function matches(stream: StreamRecord, options: WatchOptions): boolean {
  return (
    (options.tenant === undefined || stream.tenant === options.tenant) &&
    stream.name.startsWith(options.namePrefix)
  );
}
